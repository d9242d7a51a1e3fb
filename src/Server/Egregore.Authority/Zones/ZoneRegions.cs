using Egregore.Authority.Sessions;
using Egregore.Authority.Telemetry;
using Egregore.World;
using Egregore.World.Zones;

namespace Egregore.Authority.Zones;

/// <summary>
/// Carries out a zone's splits and merges: it sends regions until they are confirmed, and accepts those that arrive.
/// Players follow by themselves, since they then stand beyond a border.
/// </summary>
/// <remarks>Belongs to the world's loop.</remarks>
internal sealed partial class ZoneRegions(
    Transactor transactor,
    ZonePartition zone,
    ZoneMessenger mail,
    SessionTable sessions,
    AuthorityOptions options,
    int sideCellsMin,
    ILogger log
) : IZoneRegions
{
    /// <summary>
    /// The size of the rows that can move in a split or a merge. A larger quadrant stays in its zone.
    /// </summary>
    public const int BytesMax = 8 * 1024 * 1024;

    /// <summary>A region that was too large, or that came back at once, is not sent again for this long.</summary>
    private const int StayMs = 60_000;

    private readonly ZoneMap _map = zone.Map;
    private readonly List<(ulong Transaction, PendingReply Done)> _receipts = [];
    private readonly Dictionary<ZoneId, long> _staysUntilMs = [];
    private bool _isSending;
    private bool _isRecalling;
    private bool _hasFarRows = zone.Regions.Ownerships.Count > 0;
    private long _retryAtMs;
    private long _nowMs;

    public bool TrySplit() =>
        sideCellsMin > 0 && !zone.Regions.IsInTransit && _map.QuadrantsToSplit(Players, sideCellsMin).Any(TryHandOff);

    public void Merge(int roomPercent)
    {
        if (!_isRecalling && !zone.Regions.IsInTransit)
            Recall(new Queue<ZoneId>(_map.SplitOff), roomPercent);
    }

    /// <summary>Returns this zone's region to its parent, unless one of its quadrants is still split off.</summary>
    public bool TryReturn() => _map.IsZone(_map.Here) && !_map.SplitOff.Any() && TryHandOff(_map.Here);

    /// <summary>Accepts a region. The reply waits until it is durable.</summary>
    public void Accept(ZoneRegionHandoff handoff, bool fits, PendingReply done, long nowMs)
    {
        var (ownership, version) = (ZoneMessenger.Read(handoff.Ownership), _map.Version);
        if (!fits || !zone.Regions.Accept(new RegionHandoff(ownership, handoff.Rows), nowMs))
        {
            done.Send(new ZoneReply { Refusal = "it cannot store the rows, or runs another game version" });
            return;
        }

        _receipts.Add((transactor.Transaction, done));
        if (version != _map.Version && ownership.Quadrant != _map.Here && _map.IsZone(ownership.Quadrant))
        {
            _staysUntilMs[ownership.Quadrant] = nowMs + StayMs;
            LogStays(log, ownership.Quadrant, "one of its rows has the key of a row in its parent");
        }
    }

    /// <summary>After each iteration: sends what has become durable.</summary>
    public void Settle(long nowMs)
    {
        _nowMs = nowMs;
        // If the region could not be stored, the reply lacks its ownership record, so the sender repeats it.
        while (
            _receipts.Count > 0
            && transactor.DurableTransaction >= Math.Min(_receipts[0].Transaction, transactor.Transaction)
        )
        {
            _receipts[0].Done.Send(new ZoneReply { Ownerships = mail.Ownerships });
            _receipts.RemoveAt(0);
        }

        if (zone.Regions.IsInTransit && !_isSending && nowMs >= _retryAtMs)
        {
            foreach (var handoff in zone.Regions.Handoffs.Take(1).ToArray())
                Send(handoff);
        }
    }

    /// <summary>Deletes the copies of a region that was handed off, once its players have followed it.</summary>
    public void DeleteCopies(long nowMs)
    {
        if (!_hasFarRows || zone.Regions.IsInTransit || Players.Any(cell => _map.Outside(_map.Here, cell) > 2))
            return;
        _hasFarRows = false;
        zone.Regions.ForgetFarRows(options.BorderCells, nowMs);
    }

    public void Stop() => _receipts.ForEach(receipt => receipt.Done.Cancel());

    private IEnumerable<Cell> Players =>
        sessions.All.Where(one => one.Connection is not null).Select(one => zone.CellOf(one.LastState)).OfType<Cell>();

    private bool MustStay(ZoneId quadrant) => _nowMs < _staysUntilMs.GetValueOrDefault(quadrant);

    private bool TryHandOff(ZoneId quadrant)
    {
        if (MustStay(quadrant))
            return false;
        if (!zone.Regions.Give(quadrant, options.BorderCells, BytesMax, _nowMs))
        {
            _staysUntilMs[quadrant] = _nowMs + StayMs;
            LogStays(log, quadrant, $"its rows take more than {BytesMax} bytes");
            return false;
        }

        _hasFarRows = true;
        var isMerge = quadrant == _map.Here;
        (isMerge ? ServerMeter.ZoneMerges : ServerMeter.ZoneSplits).Add(1);
        LogMoves(log, quadrant, isMerge ? "merges into" : "splits from", quadrant.Parent);
        return true;
    }

    private void Send(RegionHandoff handoff)
    {
        _isSending = true;
        var region = new ZoneRegionHandoff { Ownership = ZoneMessenger.Write(handoff.Ownership), Rows = handoff.Rows };
        mail.Post(
            handoff.Ownership.Holder,
            new ZoneMessage { Land = region },
            (reply, now) => OnSent(reply.Refusal, now),
            OnSent
        );

        void OnSent(string trouble, long nowMs)
        {
            (_isSending, _retryAtMs) = (false, nowMs + ZoneMessenger.RetryMs);
            if (trouble.Length > 0)
                LogWaits(log, handoff.Ownership.Quadrant, handoff.Ownership.Holder, trouble);
        }
    }

    /// <summary>
    /// Asks the quadrants to merge one at a time, until one does, since there may be no capacity for two.
    /// </summary>
    private void Recall(Queue<ZoneId> quadrants, int headroomPercent)
    {
        _isRecalling = quadrants.TryDequeue(out var quadrant);
        if (!_isRecalling)
            return;
        if (MustStay(quadrant))
        {
            Recall(quadrants, headroomPercent);
            return;
        }

        mail.Post(
            quadrant,
            new ZoneMessage { RoomPercent = headroomPercent },
            (reply, _) => Recall(reply.Merges ? [] : quadrants, headroomPercent),
            (_, _) => Recall(quadrants, headroomPercent)
        );
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "zone {Quadrant} {Move} {Parent}")]
    private static partial void LogMoves(ILogger log, ZoneId quadrant, string move, ZoneId parent);

    [LoggerMessage(Level = LogLevel.Warning, Message = "the region of {Quadrant} stays where it is: {Why}")]
    private static partial void LogStays(ILogger log, ZoneId quadrant, string why);

    [LoggerMessage(Level = LogLevel.Warning, Message = "the region of {Quadrant} waits for zone {Zone}: {Why}")]
    private static partial void LogWaits(ILogger log, ZoneId quadrant, ZoneId zone, string why);
}
