using System.Runtime.InteropServices;
using Egregore.Protocol;

namespace Egregore.World.Replication;

/// <summary>A connection's unreliable channel, as replication needs it.</summary>
internal interface IRowChannel
{
    bool IsOpen { get; }

    /// <summary>The datagrams with rows that the client claims to have, and its last reliable delta.</summary>
    (SnapshotSet Datagrams, uint Delta) AckedRows { get; }

    void SendRows(uint number, ReadOnlySpan<byte> payload);

    /// <summary>Closes the channel, and tells the client.</summary>
    void GiveUp();
}

/// <summary>The versions of a fast row on which one client can build.</summary>
internal sealed class Baseline(Member member, RowVersion reliable)
{
    public Member Member => member;

    /// <summary>The version of the last reliable record, on which the next reliable one builds.</summary>
    public RowVersion Reliable { get; private set; } = reliable;

    /// <summary>The number of its delta; 0 if deltas were not counted yet.</summary>
    public uint Delta { get; private set; }

    /// <summary>That record has replaced the versions in the datagrams before this one.</summary>
    public uint FirstDatagram { get; private set; }

    /// <summary>The version on which datagrams build, and the datagram that had it, or 0.</summary>
    public (RowVersion Version, uint Datagram) Acked { get; set; } = (reliable, 0);

    /// <summary>The last datagram with the row; 0 if none needs to arrive.</summary>
    public uint Sent { get; set; }

    /// <summary>Notes that the next reliable delta has the row.</summary>
    public void Restart(FastLane lane)
    {
        Reliable = member.Entry.Version;
        Delta = lane.NextDelta;
        FirstDatagram = lane.NextDatagram;
        (Acked, Sent) = ((Reliable, 0), 0);
    }

    public void Acknowledge(RowVersion version, uint datagram)
    {
        if (datagram >= FirstDatagram && datagram > Acked.Datagram)
            Acked = (version, datagram);
    }
}

/// <summary>
/// Follows one connection's datagrams with rows until they are acknowledged, and makes the rows of lost ones pending
/// again. See docs/reference/server-protocol.md.
/// </summary>
/// <remarks>
/// As in QUIC (RFC 9002), a datagram is lost when a clearly later one is acknowledged, and an empty probe follows the
/// last one. Acknowledgements are read once in a flush, so a false one only spoils its sender's rows.
/// </remarks>
internal sealed class FastLane(IRowChannel channel)
{
    /// <summary>With this many datagrams unacknowledged, rows wait.</summary>
    public const int InFlightMax = 128;

    // The datagrams of one flush must fit an acknowledgement's 32 bits.
    private const int BurstBytesMax = 12_000;

    // IPv4, UDP, DTLS, SCTP, and the kind and number.
    private const int OverheadBytes = 98;

    private const int ReorderingMs = 30;
    private const int ProbeMs = 2 * ProtocolLimits.SnapshotAckMs;
    private const int SilenceMsMax = 1_500;

    private readonly SendWindow _window = new(BurstBytesMax);
    private readonly List<Datagram> _inFlight = [];

    // The records of the datagrams in flight, in their order.
    private readonly List<Record> _records = [];
    private readonly List<(View View, Baseline Baseline)> _starts = [];
    private int _unsentRecords;
    private uint _mark;
    private long _sentMs;

    /// <summary>Whether this flush can send datagrams.</summary>
    public bool IsOpen { get; private set; }

    /// <summary>The number of the next reliable delta. It is 0 until the channel first opens.</summary>
    public uint NextDelta { get; private set; }

    /// <summary>The last reliable delta that the client has.</summary>
    public uint AckedDelta { get; private set; }

    public uint NextDatagram { get; private set; } = 1;

    /// <summary>Whether rows await their acknowledgement.</summary>
    public bool IsWaiting => _records.Count > 0;

    /// <summary>The bytes that this flush may send.</summary>
    public long Room => IsOpen && _inFlight.Count < InFlightMax ? Math.Min(_window.Portion, BurstBytesMax) : 0;

    /// <summary>Counts a reliable delta. Returns whether it is the first that has a number.</summary>
    public bool CountDelta() => NextDelta > 0 && NextDelta++ == 1;

    /// <summary>Handles acknowledgements and losses. Call it first in each flush.</summary>
    public void Update(long nowMs)
    {
        if (NextDelta == 0 && !channel.IsOpen)
            return;
        var (datagrams, delta) = channel.AckedRows;
        NextDelta = Math.Max(NextDelta, 1);
        AckedDelta = Math.Clamp(delta, AckedDelta, NextDelta - 1);
        Retire(lostBeforeMs: Acknowledge(datagrams) - ReorderingMs, nowMs);
        foreach (var (view, baseline) in _starts)
            view.RepeatIfUnacked(baseline);
        _starts.Clear();
        if (IsWaiting && nowMs - _inFlight[0].SentMs > SilenceMsMax && channel.IsOpen)
            channel.GiveUp();
        IsOpen = channel.IsOpen && AckedDelta > 0;
        if (!IsOpen || !IsWaiting)
            Retire(lostBeforeMs: long.MaxValue, nowMs);
        else if (nowMs - _sentMs >= ProbeMs)
            Send([0, 0], nowMs);
    }

    /// <summary>
    /// Sends a row that starts to move again in the next flush. Dead reckoning needs no further record, so after a loss
    /// the row would stand still for a round trip.
    /// </summary>
    public void RepeatStart(View view, Baseline baseline) => _starts.Add((view, baseline));

    /// <summary>Notes that the next datagram has a view's clock.</summary>
    public void AddClock(View view)
    {
        view.SentClock = (view.Feed.ClockMs, NextDatagram);
        Add(new Record(view, null, null));
    }

    /// <summary>Notes that the next datagram has a row. Returns the name of its baseline on the wire.</summary>
    public ulong AddRow(View view, Baseline baseline)
    {
        baseline.Sent = NextDatagram;
        // A client skips a record whose delta it lacks, so the datagram's acknowledgement would prove nothing.
        var isAhead = baseline.Delta > AckedDelta;
        Add(new Record(view, baseline, isAhead ? null : baseline.Member.Entry.Version));
        if (baseline.Acked.Datagram > 0)
            return (2UL * (NextDatagram - baseline.Acked.Datagram)) + 1;
        return isAhead ? 2UL * (baseline.Delta - AckedDelta) : 0;
    }

    /// <summary>Sends the next datagram, and returns its IP bytes.</summary>
    public int Send(ReadOnlySpan<byte> payload, long nowMs)
    {
        var bytes = OverheadBytes + payload.Length;
        _mark = Math.Max(_mark, _window.Add(bytes, nowMs));
        _inFlight.Add(new Datagram(NextDatagram, nowMs, bytes, _mark, _unsentRecords));
        _unsentRecords = 0;
        _sentMs = nowMs;
        channel.SendRows(NextDatagram++, payload);
        return bytes;
    }

    private void Add(in Record record)
    {
        _records.Add(record);
        _unsentRecords++;
    }

    /// <summary>Advances the baselines. Returns when the newest acknowledged datagram was sent, or 0.</summary>
    private long Acknowledge(SnapshotSet acked)
    {
        var (first, newestMs) = (0, 0L);
        foreach (ref var datagram in CollectionsMarshal.AsSpan(_inFlight))
        {
            var isNews = !datagram.IsAcked && acked.Contains(datagram.Number);
            for (var i = first; isNews && i < first + datagram.Records; i++)
            {
                if (_records[i] is (_, { } baseline, { } version))
                    baseline.Acknowledge(version, datagram.Number);
            }

            datagram.IsAcked |= isNews;
            newestMs = datagram.IsAcked ? datagram.SentMs : newestMs;
            first += datagram.Records;
        }

        return newestMs;
    }

    /// <summary>Forgets the oldest datagrams, as far as their fate is known.</summary>
    private void Retire(long lostBeforeMs, long nowMs)
    {
        var (datagrams, records) = (0, 0);
        foreach (var datagram in _inFlight)
        {
            if (!datagram.IsAcked && datagram.SentMs >= lostBeforeMs)
                break;
            _window.Acknowledge(datagram.Mark, nowMs);
            if (datagram is { IsAcked: false, Records: > 0 })
                _window.OnLost(datagram.Bytes);
            for (var i = 0; i < datagram.Records; i++)
                RepeatIfMissing(_records[records++], datagram);
            datagrams++;
        }

        _inFlight.RemoveRange(0, datagrams);
        _records.RemoveRange(0, records);
    }

    private static void RepeatIfMissing(in Record record, in Datagram datagram)
    {
        var (view, baseline, _) = record;
        if (baseline?.Sent == datagram.Number)
        {
            view.RepeatIfUnacked(baseline);
        }
        else if (baseline is null && !datagram.IsAcked && view.SentClock.Datagram == datagram.Number)
        {
            view.SentClock = default;
            view.MarkDue();
        }
    }

    private record struct Datagram(uint Number, long SentMs, int Bytes, uint Mark, int Records, bool IsAcked = false);

    /// <summary>A row, or else the view's clock. The version is null if the client may have skipped it.</summary>
    private readonly record struct Record(View View, Baseline? Baseline, RowVersion? Version);
}
