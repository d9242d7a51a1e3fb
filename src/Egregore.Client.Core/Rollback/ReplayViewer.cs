using Egregore.World;
using Egregore.World.Client;
using Egregore.World.Rollback;

namespace Egregore.Client.Core;

/// <summary>
/// Plays a <see cref="ReplayFile"/> on tables of its own, by running the game's rules on the recorded inputs. A seek
/// starts from the last keyframe before its target, unless the current tick is nearer.
/// </summary>
public sealed class ReplayViewer
{
    private readonly List<ReplayFile.Part> _parts;
    private readonly IMotionRules _motion;
    private readonly MotionClock _clock;
    private readonly Replica _replica;
    private readonly GameEvents _skipped;
    private readonly List<ReplayedPlayer> _players = [];
    private int _next;

    /// <param name="game">Created with the file's options.</param>
    /// <param name="file">The match.</param>
    /// <param name="viewer">Gets the events that were for one player, or for an area.</param>
    /// <exception cref="InvalidDataException">The replay is from a different game or version.</exception>
    public ReplayViewer(WorldDefinition game, ReplayFile file, PeerId viewer)
    {
        file.Check(game);
        (_parts, _motion, _clock) = ([.. file.Parts], game.Motion!, new MotionClock(game.Motion!.TickRateHz));
        (Cache, Events, _skipped) = (new ClientCache(game, viewer), new GameEvents(game), new GameEvents(game));
        _replica = Cache.BeginRollback();
        _replica.Stepped = OnStepped;
    }

    /// <summary>The public rows, as of the tick at or after <see cref="TimeMs"/>.</summary>
    public ClientCache Cache { get; }

    /// <summary>The events of simulated code. A seek skips them.</summary>
    public GameEvents Events { get; }

    /// <summary>The server's time at the start of the replay, in milliseconds since the Unix epoch.</summary>
    public long StartMs => _clock.TimeOf(_parts[0].Tick);

    /// <summary>The server's time at the end of the replay.</summary>
    public long EndMs => _clock.TimeOf(_parts[^1].Tick);

    /// <summary>The current playback time.</summary>
    public double TimeMs { get; private set; }

    /// <summary>The time between two ticks, in milliseconds.</summary>
    public int TickMs => (int)_clock.TimeOf(1);

    /// <summary>The players in the match at that time.</summary>
    public IReadOnlyList<ReplayedPlayer> Players => _players;

    /// <summary>Moves to a time. Periods in which the room did not run are skipped.</summary>
    /// <param name="timeMs">It is clamped to the replay.</param>
    /// <param name="isSeek">Whether to jump there, without events and interpolation.</param>
    /// <param name="ticksMax">It stops early after this many ticks, and the next call continues there.</param>
    /// <exception cref="InvalidDataException">These rules do not reproduce the recorded result.</exception>
    public void MoveTo(double timeMs, bool isSeek, int ticksMax = int.MaxValue)
    {
        timeMs = Math.Clamp(timeMs, StartMs, EndMs);
        var tick = _clock.TickAt((long)Math.Ceiling(timeMs) - 1) + 1;
        isSeek |= timeMs < TimeMs || _replica.Tick == 0;
        if (isSeek)
            LoadKeyframeBefore(tick);
        if (tick - _replica.Tick > ticksMax)
            timeMs = _clock.TimeOf(tick = _replica.Tick + ticksMax);
        while (_replica.Tick < tick && (_replica.Tick < _replica.ConfirmedTick || TryApplyNextPart()))
            _replica.Advance(Math.Min(tick, _replica.ConfirmedTick));
        Cache.RaiseChanges(isSeek ? default : new(ChangeKind.Early, _clock.TimeOf(tick)));
        if (_replica.State != ReplicaState.Synchronized)
            throw new InvalidDataException("The rules have changed since this replay was recorded.");
        _replica.RaiseEvents(isSeek ? _skipped : Events);
        _players.RemoveAll(player => player.Tick != _replica.Tick);
        TimeMs = _replica.Tick > tick ? _clock.TimeOf(_replica.Tick) : timeMs;
    }

    /// <summary>Appends what a newer file of the match adds, and forgets what lies before the last keyframe.</summary>
    public void Extend(ReplayFile file)
    {
        var passed = Math.Max(0, _next - 1);
        while (passed > 0 && (_parts[passed].Keyframe.IsEmpty || _clock.TimeOf(_parts[passed].Tick) > TimeMs))
            passed--;
        _parts.RemoveRange(0, passed);
        _next -= passed;
        var endTick = _parts[^1].Tick;
        foreach (var part in file.Parts)
        {
            if (part.Tick > endTick)
                _parts.Add(part);
        }
    }

    /// <summary>Where to draw a player.</summary>
    public ShownPosition PositionOf(ReplayedPlayer player) =>
        ShownPosition.Between(
            player.Before,
            _motion.Position(player.State),
            Math.Clamp(1 - ((_clock.TimeOf(player.Tick) - TimeMs) / TickMs), 0, 1)
        );

    private void LoadKeyframeBefore(long tick)
    {
        var start = _parts.Count - 1;
        while (start > 0 && (_parts[start].Keyframe.IsEmpty || _parts[start].Tick > tick))
            start--;
        if (_parts[start].Tick <= _replica.Tick && _replica.Tick < tick)
            return;
        _replica.Load(_parts[start].Keyframe);
        _next = start + 1;
    }

    private bool TryApplyNextPart()
    {
        if (_next == _parts.Count || _replica.State != ReplicaState.Synchronized)
            return false;
        var part = _parts[_next++];
        if (!_replica.Confirm(part.Tick, part.Confirmation) && !part.Keyframe.IsEmpty)
            _replica.Load(part.Keyframe);
        return true;
    }

    private void OnStepped(PeerId id, byte[] state, bool isTeleport)
    {
        var player = _players.Find(known => known.Id == id);
        if (player is null)
            _players.Add(player = new ReplayedPlayer(id, state.Length));
        player.Before = _motion.Position(isTeleport || player.Tick != _replica.Tick - 1 ? state : player.State);
        player.Tick = _replica.Tick;
        state.CopyTo(player.Bytes, 0);
    }
}

/// <summary>A player or a bot in a replay.</summary>
public sealed class ReplayedPlayer
{
    internal ReplayedPlayer(PeerId id, int stateBytes) => (Id, Bytes) = (id, new byte[stateBytes]);

    /// <summary>The player's id.</summary>
    public PeerId Id { get; }

    /// <summary>Its motion state, which ends with its input.</summary>
    public ReadOnlySpan<byte> State => Bytes;

    internal byte[] Bytes { get; }

    internal long Tick { get; set; }

    internal Position Before { get; set; }
}
