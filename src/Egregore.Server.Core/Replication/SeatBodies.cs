using Egregore.Protocol;
using Egregore.Server.Core.Sessions;
using Egregore.Server.Core.Telemetry;
using Egregore.World;
using Egregore.World.Replication;

namespace Egregore.Server.Core.Replication;

/// <summary>
/// Keeps a body in the <see cref="InterestManager"/> for each seat that is in the world, and decides its visibility.
/// </summary>
/// <remarks>Belongs to the world's loop.</remarks>
internal sealed class SeatBodies
{
    // A change has reached every viewer after this long.
    private const int BusyMs = 1_100;

    private readonly IMotion _motion;
    private readonly Simulation _simulation;
    private readonly WorldLog _log;
    private readonly TimeProvider _time;
    private readonly VisibilityRule? _visibility;
    private readonly StepThrottle _visibilityThrottle = new();
    private readonly IStateCompression _states;
    private readonly Seat?[] _byHandle;
    private readonly byte[] _packed;
    private long _busyUntilMs;

    /// <param name="settings">The world's.</param>
    /// <param name="botsMax">The most bots that it has at a time.</param>
    /// <param name="simulation">Has the tables that the game's visibility rule reads.</param>
    /// <param name="log">Gets the exceptions of that rule.</param>
    /// <param name="time">The clock.</param>
    public SeatBodies(WorldSettings settings, int botsMax, Simulation simulation, WorldLog log, TimeProvider time)
    {
        _motion = settings.Motion;
        _simulation = simulation;
        _log = log;
        _time = time;
        _visibility = settings.Game.ActiveVisibility;
        _states = UncompressedStates.Of(_motion);
        _packed = new byte[_states.PackedBytes + 1];
        var capacity = settings.Options.SessionsMax + settings.SpectatorsMax + botsMax;
        _byHandle = new Seat?[capacity + 1];
        var options = settings.Options.Interest with
        {
            Radius = settings.Game.SightRange,
            RelevantMax = settings.IsRollback ? byte.MaxValue : settings.Options.Interest.RelevantMax,
        };
        // A shot counts only if its target was drawn from a recent state.
        var needsRecentStates = _motion.RewindMs > 0 || settings.IsRollback;
        Interest = new InterestManager(
            options,
            Math.Min(ushort.MaxValue, capacity),
            settings.SendRateHz,
            _packed.Length
        )
        {
            IsVisible = _visibility is null && settings.SpectatorsMax == 0 ? null : IsVisible,
            IsRangeUnlimited = settings.IsRollback,
            NearRateHz = needsRecentStates ? settings.SendRateHz : InterestManager.NearRateHzDefault,
        };
    }

    public InterestManager Interest { get; }

    public int Count => Interest.Count;

    /// <summary>
    /// Whether the game hides players from each other, so that public reports must not show positions.
    /// </summary>
    public bool HidesPlayers => _visibility is not null;

    /// <summary>Whether the next tick has something to send.</summary>
    public bool IsBusy => _time.NowMs() < _busyUntilMs || HidesPlayers;

    /// <summary>
    /// Whether a body has jumped. Its destination must not be sent before the visibility rule has run.
    /// </summary>
    public bool MustCheckVisibility { get; private set; }

    /// <summary>The seat that has a handle; null if none has.</summary>
    public Seat? this[ushort handle] => _byHandle[handle];

    /// <summary>Gives a seat a handle, unless it has one. Returns false if the world is full.</summary>
    /// <param name="seat">The seat.</param>
    /// <param name="before">
    /// The seat that has represented the same player until now, if any. It passes its handle on.
    /// </param>
    public bool TryAdd(Seat seat, Seat? before = null)
    {
        // A player who has lingered keeps its handle.
        var handle = seat.Handle != 0 ? seat.Handle : before?.Handle ?? 0;
        before?.Handle = 0;
        if (handle == 0 && !Interest.TryJoin(out handle))
            return false;
        Invariant.Check(_byHandle[handle] is not { } holder || holder == seat || holder == before);
        seat.Handle = handle;
        _byHandle[handle] = seat;
        return true;
    }

    public void Remove(Seat seat)
    {
        Invariant.Check(_byHandle[seat.Handle] == seat);
        _byHandle[seat.Handle] = null;
        Interest.Leave(seat.Handle);
        seat.Handle = 0;
    }

    /// <summary>Copies a seat's state to its body.</summary>
    public void Update(Seat seat, AvatarChanges changes)
    {
        // The state of a player who is catching up is older than what its neighbours have drawn.
        if (seat.Handle == 0 || seat.IsCatchingUp)
            return;
        var position = PositionOf(seat);
        Span<byte> shown = stackalloc byte[seat.State.Length];
        seat.State.CopyTo(shown);
        if (HidesPlayers)
            _motion.Conceal(shown);
        _states.Pack(shown, _packed.AsSpan(..^1));
        _packed[^1] = (byte)seat.Marks;
        if (_motion.IsFlat)
            position = Position.FromRaw(position.RawX, position.RawZ, position.RawY);
        Interest.SetBody(seat.Handle, position.RawX, position.RawY, position.RawZ, _packed);
        // An order goes on whether or not its button is still held.
        var isRelease =
            changes == (AvatarChanges.Stepped | AvatarChanges.InputChanged)
            && _motion.FollowsOrders
            && IsReleased(seat);
        if (changes != AvatarChanges.Stepped && !isRelease)
            Interest.MarkUnpredictable(seat.Handle, changes.HasFlag(AvatarChanges.Teleported));
        StayBusy();
    }

    public void OnJumped() => MustCheckVisibility |= HidesPlayers;

    public void OnVisibilityChecked() => MustCheckVisibility = false;

    /// <summary>Keeps the world from resting until a change has reached every viewer.</summary>
    public void StayBusy() => _busyUntilMs = _time.NowMs() + BusyMs;

    /// <summary>Whether no key is pressed in the input that has produced a seat's state.</summary>
    public bool IsReleased(Seat seat)
    {
        Span<byte> released = stackalloc byte[_motion.InputSizeBytes];
        _simulation.Release(seat.State, released);
        return seat.State.AsSpan().EndsWith(released);
    }

    /// <summary>Whether a viewer has been told of a seat.</summary>
    public bool Sees(Seat viewer, Seat other) =>
        viewer.Handle != 0 && Interest.IsRelevantTo(viewer.Handle, other.Handle);

    /// <summary>Where viewers are shown a seat, in 1/256 unit.</summary>
    public bool TryPosition(Seat seat, out int x, out int y, out int z)
    {
        x = y = z = 0;
        if (seat.Handle == 0)
            return false;
        // Interest management uses x and z only, so a flat game's y and z are swapped.
        return _motion.IsFlat
            ? Interest.TryPosition(seat.Handle, out x, out z, out y)
            : Interest.TryPosition(seat.Handle, out x, out y, out z);
    }

    /// <summary>Applies the game's visibility rule. Nobody sees a spectator.</summary>
    public bool IsVisible(ushort viewerHandle, ushort targetHandle)
    {
        var viewer = _byHandle[viewerHandle]!;
        var target = _byHandle[targetHandle]!;
        if (target.Kind == SeatKind.Spectator)
            return false;
        if (_visibility is null)
            return true;
        var outer = ReducerContext.Enter(_simulation.Db.Reading);
        try
        {
            using var scope = _simulation.Db.Meter.BeginShort(_visibilityThrottle);
            return _visibility(viewer.Id, PositionOf(viewer), target.Id, PositionOf(target));
        }
        // A bug in the game must neither stop the world nor reveal a player.
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            _log.RuleFailed("the visibility rule", e);
            return false;
        }
        finally
        {
            ReducerContext.Enter(outer);
        }
    }

    /// <summary>Where a seat is, or where a spectator looks.</summary>
    public Position PositionOf(Seat seat) => seat.Camera ?? _motion.Position(seat.State);
}
