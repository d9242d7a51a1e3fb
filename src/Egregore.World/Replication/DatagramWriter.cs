using Egregore.Protocol;

namespace Egregore.World.Replication;

/// <summary>Packs the records that were chosen for a viewer into as many datagrams as they need.</summary>
internal sealed class DatagramWriter
{
    /// <summary>A longer record takes the socket.</summary>
    public const int RecordBytesMax = ProtocolLimits.DatagramBytesMax - HeadsBytesMax;

    // The heads of a datagram, of one section and of one record.
    private const int HeadsBytesMax = 50;

    private readonly PartWriter _rows = new();
    private readonly PartWriter _sections = new();
    private readonly PartWriter _message = new();
    private bool _isTimed;

    /// <summary>Adds a view's clock and its chosen rows, and sends each datagram that is full.</summary>
    public void Add(View view, ReadOnlySpan<byte> records, long nowMs)
    {
        var (lane, count, handle) = (view.Viewer.Lane!, 0, 0);
        if (_sections.Length > RecordBytesMax)
            Send(view.Viewer, view.Feed.Publisher.Timeline.TimeMs, nowMs);
        foreach (var (next, bytes, baseline) in view.Chosen)
        {
            if (_sections.Length + _rows.Length + records[bytes].Length > RecordBytesMax)
            {
                if (count > 0)
                    EndSection(view, count);
                Send(view.Viewer, view.Feed.Publisher.Timeline.TimeMs, nowMs);
                count = 0;
                handle = 0;
            }

            _rows.Signed(next - handle);
            _rows.Varint(lane.AddRow(view, baseline!));
            _rows.Raw(records[bytes]);
            (count, handle) = (count + 1, next);
        }

        EndSection(view, count);
        view.EndSection();
    }

    /// <summary>Sends what has been added, if anything.</summary>
    public void Send(Viewer viewer, long timeMs, long nowMs)
    {
        if (_sections.Length == 0)
            return;
        _message.Varint(viewer.Lane!.AckedDelta);
        _message.Varint(_isTimed ? (ulong)timeMs : 0);
        _message.Raw(_sections.Written.Span);
        var bytes = viewer.Lane.Send(_message.Written.Span, nowMs);
        viewer.Budget?.Changes.Charge(bytes);
        _message.Clear();
        _sections.Clear();
        _isTimed = false;
    }

    private void EndSection(View view, int count)
    {
        new SectionHead(view.Feed.Definition.Ordinal, SectionParts.Clock).Write(_sections);
        _sections.Varint((ulong)view.Feed.ClockMs);
        _sections.Varint((ulong)count);
        _sections.Raw(_rows.Written.Span);
        _rows.Clear();
        _isTimed |= view.Feed.IsTimed;
        view.Viewer.Lane!.AddClock(view);
    }
}
