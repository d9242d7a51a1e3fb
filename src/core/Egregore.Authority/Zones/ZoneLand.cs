using Egregore.Authority.Sessions;
using Egregore.Authority.Telemetry;
using Egregore.World;
using Egregore.World.Zones;

namespace Egregore.Authority.Zones;

/// <summary>
/// Carries out a zone's splits and merges: sends parcels of land until they are confirmed, and takes those that come.
/// Players follow by themselves, since they then stand beyond a border.
/// </summary>
/// <remarks>Belongs to the world's loop.</remarks>
internal sealed partial class ZoneLand(
    Truth truth,
    ZoneMail mail,
    SessionTable sessions,
    AuthorityOptions options,
    int sideCellsMin,
    ILogger log
) : IZoneLand
{
    /// <summary>The upper bound of <see cref="AuthorityOptions.LandBytesMax"/>.</summary>
    public const int BytesMax = 8 * 1024 * 1024;

    /// <summary>Land that was too large, or that came back at once, is not packed again for so long.</summary>
    private const int StayMs = 60_000;

    private readonly List<(ulong Transaction, PendingReply Done)> _receipts = [];
    private readonly Dictionary<ZoneId, long> _staysUntilMs = [];
    private bool _isSending;
    private bool _isRecalling;
    private bool _hasFarRows = truth.Deeds.Count > 0;
    private long _retryAtMs;
    private long _nowMs;

    public bool TrySplit() =>
        sideCellsMin > 0 && !truth.IsLandOnTheWay && truth.Map.QuartersToSplit(Players, sideCellsMin).Any(TryGive);

    public void Merge(int roomPercent)
    {
        if (!_isRecalling && !truth.IsLandOnTheWay)
            Recall(new Queue<ZoneId>(truth.Map.SplitOff), roomPercent);
    }

    /// <summary>Gives this zone's land back to its parent, unless a quarter of it is still split off.</summary>
    public bool TryReturn() => truth.Map.IsZone(truth.Map.Here) && !truth.Map.SplitOff.Any() && TryGive(truth.Map.Here);

    /// <summary>Takes land; the reply waits until the journal has it.</summary>
    public void Take(ZoneLandParcel parcel, PendingReply done, long nowMs)
    {
        var (deed, version) = (ZoneMail.Read(parcel.Deed), truth.Map.Version);
        if (!truth.TakeLand(new LandParcel(deed, parcel.Rows), nowMs))
        {
            done.Send(new ZoneReply { Refusal = "its journal or its version of the game does not fit" });
            return;
        }

        _receipts.Add((truth.Transaction, done));
        if (version != truth.Map.Version && deed.Quarter != truth.Map.Here && truth.Map.IsZone(deed.Quarter))
        {
            _staysUntilMs[deed.Quarter] = nowMs + StayMs;
            LogStays(log, deed.Quarter, "one of its rows has the key of a row in its parent");
        }
    }

    /// <summary>After each turn: sends what has become durable.</summary>
    public void Settle(long nowMs)
    {
        _nowMs = nowMs;
        // Where the journal could not keep the land, the reply lacks its deed, and the giver sends it again.
        while (_receipts.Count > 0 && truth.DurableTransaction >= Math.Min(_receipts[0].Transaction, truth.Transaction))
        {
            _receipts[0].Done.Send(new ZoneReply { Deeds = mail.Deeds });
            _receipts.RemoveAt(0);
        }

        if (truth.IsLandOnTheWay && !_isSending && nowMs >= _retryAtMs)
        {
            foreach (var parcel in truth.LandParcels.Take(1).ToArray())
                Send(parcel);
        }
    }

    /// <summary>Deletes the copies of land that was given away, once its players have followed it.</summary>
    public void Tidy(long nowMs)
    {
        if (!_hasFarRows || truth.IsLandOnTheWay || Players.Any(cell => truth.Map.Outside(truth.Map.Here, cell) > 2))
            return;
        _hasFarRows = false;
        truth.ForgetFarRows(options.BorderCells, nowMs);
    }

    public void Stop() => _receipts.ForEach(receipt => receipt.Done.Cancel());

    private IEnumerable<Cell> Players =>
        sessions.All.Where(one => one.Connection is not null).Select(one => truth.CellOf(one.LastState)).OfType<Cell>();

    private bool Stays(ZoneId quarter) => _nowMs < _staysUntilMs.GetValueOrDefault(quarter);

    private bool TryGive(ZoneId quarter)
    {
        if (Stays(quarter))
            return false;
        if (!truth.GiveLand(quarter, options.BorderCells, options.LandBytesMax, _nowMs))
        {
            _staysUntilMs[quarter] = _nowMs + StayMs;
            LogStays(log, quarter, "its rows take more than LandBytesMax");
            return false;
        }

        _hasFarRows = true;
        var isMerge = quarter == truth.Map.Here;
        (isMerge ? ServerMeter.ZoneMerges : ServerMeter.ZoneSplits).Add(1);
        LogMoves(log, quarter, isMerge ? "merges into" : "splits from", quarter.Parent);
        return true;
    }

    private void Send(LandParcel parcel)
    {
        _isSending = true;
        var land = new ZoneLandParcel { Deed = ZoneMail.Write(parcel.Deed), Rows = parcel.Rows };
        mail.Post(parcel.Deed.Holder, new ZoneMessage { Land = land }, (reply, now) => Sent(reply.Refusal, now), Sent);

        void Sent(string trouble, long nowMs)
        {
            (_isSending, _retryAtMs) = (false, nowMs + ZoneMail.RetryMs);
            if (trouble.Length > 0)
                LogWaits(log, parcel.Deed.Quarter, parcel.Deed.Holder, trouble);
        }
    }

    /// <summary>Asks one quarter after the other, until one comes back: there may be no room for two.</summary>
    private void Recall(Queue<ZoneId> quarters, int roomPercent)
    {
        _isRecalling = quarters.TryDequeue(out var quarter);
        if (!_isRecalling)
            return;
        if (Stays(quarter))
        {
            Recall(quarters, roomPercent);
            return;
        }

        mail.Post(
            quarter,
            new ZoneMessage { RoomPercent = roomPercent },
            (reply, _) => Recall(reply.Merges ? [] : quarters, roomPercent),
            (_, _) => Recall(quarters, roomPercent)
        );
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "zone {Quarter} {Move} {Parent}")]
    private static partial void LogMoves(ILogger log, ZoneId quarter, string move, ZoneId parent);

    [LoggerMessage(Level = LogLevel.Warning, Message = "the land of {Quarter} stays where it is: {Why}")]
    private static partial void LogStays(ILogger log, ZoneId quarter, string why);

    [LoggerMessage(Level = LogLevel.Warning, Message = "the land of {Quarter} waits for zone {Zone}: {Why}")]
    private static partial void LogWaits(ILogger log, ZoneId quarter, ZoneId zone, string why);
}
