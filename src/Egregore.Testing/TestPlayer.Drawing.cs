using Egregore.Client.Core;
using Egregore.Protocol;

namespace Egregore.Testing;

/// <content>What the player's frames draw.</content>
public sealed partial class TestPlayer
{
    private const int RecordedFramesPerSecond = 60;

    // Unless it records, a player draws a frame when a test looks at it, and at least this often.
    private const int UndrawnMsMax = 250;

    private readonly List<object> _frameEvents = [];
    private Action<object[]>? _record;
    private double _drawnMs;

    /// <summary>The current interpolation delay, in milliseconds.</summary>
    public int SmoothDelayMs => ClientCore.ServerClock.DelayMs;

    /// <inheritdoc/>
    public override IReadOnlyList<TRow> Smoothed<TRow, TKey>()
    {
        Look();
        return base.Smoothed<TRow, TKey>();
    }

    /// <summary>Records what each frame draws of a table. From now on, the player runs 60 frames a second.</summary>
    /// <exception cref="KeyNotFoundException">The game has no such table.</exception>
    /// <example><code>
    /// var shots = ada.Record&lt;Shot, int&gt;();
    /// world.Advance(seconds: 10);
    /// Assert.Equal(0, shots.Measure(shot => (shot.At.X, shot.At.Y)).Jumps);
    /// </code></example>
    public TestRecording<TRow> Record<TRow, TKey>()
        where TRow : class, IFlatTable<TRow>
        where TKey : notnull
    {
        var table = Timeline.Table<TRow, TKey>();
        return Record<TRow>(table.Interpolate, row => table.KeyOf(row));
    }

    /// <summary>The same for the built-in bodies of this player and of those that it sees.</summary>
    public TestRecording<DrawnPlayer> RecordPlayers() => Record(DrawPlayers, player => player.Id);

    private TestRecording<TRow> Record<TRow>(Func<IReadOnlyList<TRow>> draw, Func<TRow, object> keyOf)
    {
        var recording = new TestRecording<TRow>(keyOf);
        FrameMs = 1_000.0 / RecordedFramesPerSecond;
        _record += events => recording.Add(new(NowMs, draw(), events));
        return recording;
    }

    private IReadOnlyList<DrawnPlayer> DrawPlayers()
    {
        List<DrawnPlayer> players = [Drawn(Id, ClientCore.Player.ShownAt(NowMs))];
        foreach (var neighbour in ClientCore.Neighbours)
        {
            if (ClientCore.TryShow(neighbour, NowMs, out var at, out _))
                players.Add(Drawn(neighbour.Peer, at));
        }

        return players;

        static DrawnPlayer Drawn(PeerId id, ShownPosition at) =>
            new(id, at.X / Position.RawPerUnit, at.Y / Position.RawPerUnit, at.Z / Position.RawPerUnit);
    }

    private void OnPlayed(object value, bool isCancelled)
    {
        Collect(isCancelled ? _cancelledEvents : _events, value);
        if (_record is not null && !isCancelled)
            _frameEvents.Add(value);
    }

    /// <summary>Draws a frame for a test, unless this moment has one. A recording has its own frames.</summary>
    private void Look()
    {
        if (_record is null && _drawnMs != NowMs)
            Draw();
        else if (_record is null)
            Timeline.PlayEvents();
    }

    private void DrawIfDue()
    {
        if (_record is null && NowMs - _drawnMs < UndrawnMsMax)
            return;
        Draw();
        _record?.Invoke([.. _frameEvents]);
        _frameEvents.Clear();
    }

    private void Draw()
    {
        _drawnMs = NowMs;
        Timeline.Draw(NowMs);
    }
}
