using System.Runtime.CompilerServices;
using Egregore.Browser.Format;
using Egregore.Client.Core;
using Egregore.World.Rollback;

namespace Egregore.Browser;

/// <summary>Turns a replay into the same records as a live frame.</summary>
internal sealed class ReplayFeed
{
    private readonly ReplayViewer _viewer;
    private readonly FrameRecords _records = new();
    private readonly List<PeerId> _introduced = [];

    public ReplayFeed(ReplayViewer viewer, string[] tables)
    {
        _viewer = viewer;
        _ = new RowFeed(viewer.Cache, tables, _records);
        viewer.Events.Received += (index, _, bytes) =>
            bytes.CopyTo(_records.Add(RecordType.Event, index, bytes.Length));
    }

    /// <summary>See <see cref="ReplayViewer.Extend"/>. Returns the times of the start and the end.</summary>
    public double[] Extend(byte[] file)
    {
        _viewer.Extend(new ReplayFile(file));
        return [_viewer.StartMs, _viewer.EndMs];
    }

    /// <inheritdoc cref="ReplayViewer.MoveTo"/>
    public byte[] MoveTo(double timeMs, bool isSeek, int ticksMax)
    {
        _viewer.MoveTo(timeMs, isSeek, ticksMax);
        var clock = new ClockHead
        {
            TimeMs = _viewer.TimeMs,
            SmoothTimeMs = _viewer.TimeMs,
            PlayersTimeMs = _viewer.TimeMs,
            DelayMs = _viewer.TickMs,
        };
        _records.Add(RecordType.Clock, clock, "");
        var players = _viewer.Players;
        // A player's handle is its index in the list, plus one. The page has the names in a table.
        for (var i = 0; i < players.Count; i++)
        {
            if (i >= _introduced.Count || _introduced[i] != players[i].Id)
                _records.Add(RecordType.Person, new PersonHead { Id = players[i].Id, Handle = (uint)i + 1 }, "");
        }

        _introduced.Clear();
        var size = Unsafe.SizeOf<PlayerHead>() + _viewer.Cache.Db.Definition.Motion!.StateSizeBytes;
        var body = _records.Add(RecordType.Players, 0, size * players.Count);
        foreach (var player in players)
        {
            _introduced.Add(player.Id);
            var head = new PlayerHead
            {
                Handle = (uint)_introduced.Count,
                RttMs = -1,
                Path = NeighbourPath.Server,
            };
            PlayerFeed.Write(body, head, _viewer.PositionOf(player), player.State);
            body = body[size..];
        }

        return _records.Take();
    }
}
