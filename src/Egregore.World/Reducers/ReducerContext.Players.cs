using System.Buffers;
using System.ComponentModel;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Egregore.Protocol;
using Egregore.World;

namespace Egregore;

// Reads and changes players' motion states. Reads are journaled for replays. Changes take effect at the commit.
public sealed partial class ReducerContext
{
    private readonly ArrayBufferWriter<byte> _statesRead = new();
    private readonly HashSet<PeerId> _peersRead = [];
    private readonly HashSet<PeerId> _seenPeers = [];
    private readonly List<(PeerId Player, Position At)> _positions = [];
    private readonly Dictionary<PeerId, Move> _moves = [];
    private readonly List<(PeerId Seat, bool IsAdded)> _botChanges = [];
    private readonly List<(PeerId Player, string Reason)> _removals = [];
    private Avatars _states;

    /// <summary>The sender's position when it made the call, as the server has computed it from its inputs.</summary>
    /// <exception cref="ReducerRejectedException">The sender is not a connected player.</exception>
    /// <example><code>var coin = Coins.Nearest(ctx.Here, radius: 1.5);</code></example>
    public Position Here => PositionOf(Sender) ?? throw new ReducerRejectedException("You are not in the world yet.");

    /// <summary>Called with each player that a committed transaction has kicked. It must not run a reducer.</summary>
    internal Action<PeerId, string>? Kicked { get; set; }

    /// <summary>Whether the reducer has read a motion state.</summary>
    internal bool HasReadStates { get; private set; }

    /// <summary>The number of entries in <see cref="AskedStates"/>.</summary>
    internal int StatesReadCount => _peersRead.Count + _seenPeers.Count;

    /// <summary>The states that the reducer has read, in the format of <see cref="Avatars.Load"/>.</summary>
    internal ReadOnlySpan<byte> AskedStates => _statesRead.WrittenSpan;

    private bool HasMoves
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        get => _moves.Count + _botChanges.Count + _removals.Count > 0;
    }

    /// <summary>
    /// A player's newest position on the server. Null if the player is not in the world: it has left, or has been
    /// disconnected for longer than the server's <c>LingerSeconds</c> (default 5).
    /// </summary>
    /// <example><code>var distance = ctx.PositionOf(player)?.DistanceTo(ctx.Here);</code></example>
    public Position? PositionOf(PeerId player) =>
        State(player) is { IsEmpty: false } state ? _states.PositionOf(state) : null;

    /// <summary>A player's newest motion state on the server; null if the player is not in the world.</summary>
    /// <typeparam name="TState">The state of the game's motion, such as <c>TopDownState</c>.</typeparam>
    /// <exception cref="ArgumentException">The game's motion has a different state type.</exception>
    public TState? State<TState>(PeerId player)
        where TState : unmanaged =>
        State(player) is { IsEmpty: false } state ? MemoryMarshal.Read<TState>(state[..SizeOf<TState>()]) : null;

    /// <summary>
    /// The input with which a player took its last step; null if the player is not in the world. In <c>OnTick</c>, each
    /// press of a button is seen for at least one tick.
    /// </summary>
    /// <typeparam name="TInput">The input of the game's motion, such as <c>TopDownInput</c>.</typeparam>
    /// <exception cref="ArgumentException">The game's motion has an input of a different size.</exception>
    public TInput? Input<TInput>(PeerId player)
        where TInput : unmanaged =>
        SizeOfInput<TInput>() is var size && State(_actor = player) is { IsEmpty: false } state
            ? MemoryMarshal.Read<TInput>(state[^size..])
            : null;

    /// <summary>
    /// Every player and bot in the world, with the input of its last step, in the order in which they joined.
    /// </summary>
    /// <inheritdoc cref="Input{TInput}(PeerId)"/>
    public IEnumerable<(PeerId Player, TInput Input)> Inputs<TInput>()
        where TInput : unmanaged
    {
        foreach (var player in Players())
            yield return (player, Input<TInput>(player)!.Value);
        _actor = Sender;
    }

    /// <summary>Every player and bot in the world, in the order in which they joined.</summary>
    public PeerId[] Players()
    {
        HasReadStates = true;
        var players = new List<PeerId>(_states.Count);
        foreach (var avatar in CollectionsMarshal.AsSpan(_states.All))
        {
            if (avatar.IsPresent)
                players.Add(avatar.Id);
        }

        PeerId[] ordered = [.. players];
        if (Db is { Reads: null, Recorded: null })
            return ordered;
        List<PeerId> byId = [.. players];
        byId.Sort(static (left, right) => left.CompareTo(right));
        // A replay does not know the server's order, so the journal stores it.
        foreach (var player in byId)
        {
            ordered[Db.RecordOrReplay(players.IndexOf(player))] = player;
            State(player);
        }

        return ordered;
    }

    /// <summary>
    /// The bytes of a player's motion state; empty if the player is not in the world. Reading more players' states
    /// than the limit per transaction rejects the call.
    /// </summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public ReadOnlySpan<byte> State(PeerId peer)
    {
        if (FindMove(peer) is { IsAbsent: false } move)
        {
            return move.State;
        }
        HasReadStates = true;
        // A replica has no journal.
        if (Db.SimulationState is { IsReplica: true } || _peersRead.Contains(peer))
        {
            return _states.Find(peer);
        }
        if (_peersRead.Count >= WorldLimits.PlayersReadMax)
        {
            throw new ReducerRejectedException(
                $"more than {WorldLimits.PlayersReadMax} players' positions in one transaction"
            );
        }
        _peersRead.Add(peer);
        var state = _states.Find(peer);
        Avatars.Write(_statesRead, peer, state);
        return state;
    }

    /// <summary>
    /// Returns the players within a circle, or a sphere in a 3D game, the nearest first. Ids never decide the order.
    /// </summary>
    /// <param name="centre">Its centre.</param>
    /// <param name="radius">Its radius in units, 0 or more.</param>
    /// <exception cref="ArgumentOutOfRangeException">The radius is negative or NaN.</exception>
    public IReadOnlyList<PeerId> PeersNear(Position centre, double radius) => PeersAlong(centre, centre, radius);

    /// <summary>The nearest player within a radius who passes a test; null if there is none.</summary>
    /// <param name="centre">The point from which distances count.</param>
    /// <param name="radius">In units, 0 or more. Default: any distance.</param>
    /// <param name="where">Default: every player passes, including the sender.</param>
    /// <exception cref="ArgumentOutOfRangeException">The radius is negative or NaN.</exception>
    public PeerId? NearestPeer(
        Position centre,
        double radius = double.PositiveInfinity,
        Func<PeerId, bool>? where = null
    )
    {
        foreach (var player in Find(new SpatialQuery(centre, centre, radius)))
        {
            if (where?.Invoke(player) != false)
                return player;
        }

        return null;
    }

    /// <summary>The players near a line segment, as for a shot, in the order in which the line passes them.</summary>
    /// <param name="from">The start.</param>
    /// <param name="to">The end.</param>
    /// <param name="radius">The largest distance between a player and the segment, in units, 0 or more.</param>
    /// <exception cref="ArgumentOutOfRangeException">The radius is negative or NaN.</exception>
    public IReadOnlyList<PeerId> PeersAlong(Position from, Position to, double radius) =>
        [.. Find(new SpatialQuery(from, to, radius))];

    /// <summary>Enumerates the matches in order. Only those that it reaches are recorded for a replay.</summary>
    private IEnumerable<PeerId> Find(SpatialQuery query)
    {
        HasReadStates = true;
        if (_positions.Count == 0)
            _states.ListPositions(_positions);
        var matches = new PriorityQueue<int, double>();
        for (var i = 0; i < _positions.Count; i++)
        {
            var move = FindMove(_positions[i].Player);
            if (query.Measure(move is null ? _positions[i].At : _states.PositionOf(move.State)) is { } measure)
                matches.Enqueue(i, measure);
        }

        List<(PeerId Player, int Order)> tied = [];
        while (matches.TryDequeue(out var index, out var measure))
        {
            tied.Add((_positions[index].Player, index));
            if (matches.TryPeek(out _, out var next) && next == measure)
                continue;
            tied.Sort(static (left, right) => left.Player.CompareTo(right.Player));
            for (var i = 0; i < tied.Count; i++)
            {
                State(tied[i].Player);
                // Ties keep the server's order of its players. A replay does not know it, so the journal stores it.
                tied[i] = (tied[i].Player, tied.Count > 1 ? Db.RecordOrReplay(tied[i].Order) : 0);
            }

            tied.Sort(static (left, right) => left.Order.CompareTo(right.Order));
            foreach (var (player, _) in tied)
                yield return player;
            tied.Clear();
        }
    }

    /// <summary>
    /// Lag compensation: where the sender's screen showed another player at the moment of the call. Test hits against
    /// it. The server rewinds the target through its own history, by at most the motion's <c>RewindMs</c>.
    /// </summary>
    /// <returns>
    /// Null if the target is not in the world. Its newest position in a prediction, and if the target was neither
    /// an argument of the call nor among the 16 players nearest to the sender.
    /// </returns>
    /// <exception cref="InvalidOperationException">The motion's <c>RewindMs</c> is 0.</exception>
    public Position? SeenBySender(PeerId target)
    {
        RequireRewind();
        var state = State(target);
        if (state.IsEmpty || FindMove(target) is not null)
        {
            return PositionOf(target);
        }
        var seen = _states.Seen(Sender, target, state);
        if (_seenPeers.Add(target))
        {
            Avatars.WriteSeen(_statesRead, target, seen);
        }
        return seen;
    }

    /// <summary>
    /// Lag compensation for a shot that is an input: about where a player's screen showed another one when it chose
    /// this tick's input. Use it in <c>OnTick</c>. It rewinds by at most the motion's <c>RewindMs</c>.
    /// </summary>
    /// <returns>Null if the target is not in the world. Its newest position with rollback, and for a bot.</returns>
    /// <exception cref="InvalidOperationException">The motion's <c>RewindMs</c> is 0.</exception>
    public Position? SeenBy(PeerId player, PeerId target)
    {
        RequireRewind();
        var newest = PositionOf(target);
        if (newest is null || player == target || Db.Definition.IsRollback || FindMove(target) is { IsTeleport: true })
            return newest;
        var at = _states.Rewind?.SeenBy(player, target) ?? _states.Rewind?.SeenInTick(player, target) ?? newest.Value;
        return Position.FromRaw(Db.RecordOrReplay(at.RawX), Db.RecordOrReplay(at.RawY), Db.RecordOrReplay(at.RawZ));
    }

    /// <summary>
    /// Whether a player belongs to the zone in which the reducer runs. Changing any other player or its rows is a write
    /// across the border. Always true in a game without zones, and in a prediction.
    /// </summary>
    public bool IsLocal(PeerId player) => Db.Partition?.Owns(player) ?? true;

    /// <summary>For modules: a random id for a computer player who starts in this world or zone.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public PeerId NewResident()
    {
        var id = new PeerId(Random.NextUInt64(), Random.NextUInt64());
        return Db.Partition?.ResidentId(id.Low) ?? id;
    }

    /// <summary>
    /// Moves a player to a position at once. It enters no area on the way or at the destination, so a pair of doors
    /// does not send it back; see <see cref="Area.IsEnteredByTeleport"/>. It also works in <c>OnJoin</c>.
    /// Like all moves, it applies to a disconnected player who can still resume, and does nothing for one who has left
    /// or has not connected since a restart. For a player who is in another zone, or has left from one, see
    /// <see cref="IsLocal"/>.
    /// </summary>
    /// <exception cref="NotSupportedException">The game's motion does not override <c>Teleport</c>.</exception>
    /// <example><code>ctx.Teleport(ctx.Sender, Position.At(20, 20));</code></example>
    public void Teleport(PeerId player, Position destination)
    {
        if (BeginMove(player) is not { } move)
        {
            return;
        }
        _states.Rules.Teleport(move.State, destination);
        move.IsTeleport = true;
    }

    /// <summary>Adds an impulse to a player's velocity, as for a knockback or a jump pad.</summary>
    /// <param name="player">The player.</param>
    /// <param name="velocity">In units per second, as in <c>Position.At(12, 0)</c>.</param>
    /// <exception cref="NotSupportedException">The game's motion does not override <c>Push</c>.</exception>
    public void Push(PeerId player, Position velocity)
    {
        if (BeginMove(player) is not { } move)
        {
            return;
        }
        _states.Rules.Push(move.State, velocity);
    }

    /// <summary>
    /// Changes a player's motion state, as in <c>ctx.Change&lt;TopDownState&gt;(player, s =&gt; s with { StunMs = 500
    /// })</c>. Use <see cref="Teleport"/> for its position.
    /// </summary>
    /// <exception cref="ArgumentException">The game's motion has a different state type.</exception>
    public void Change<TState>(PeerId player, Func<TState, TState> change)
        where TState : unmanaged
    {
        if (BeginMove(player) is not { } move)
        {
            return;
        }
        var state = move.State.AsSpan(0, SizeOf<TState>());
        MemoryMarshal.Write(state, change(MemoryMarshal.Read<TState>(state)));
        _states.Rules.Normalize(state);
    }

    /// <summary>Gives a new bot its state, which this transaction can read and change.</summary>
    internal void AddSeat(PeerId bot, byte[] state)
    {
        _moves[bot] = new Move(state);
        _botChanges.Add((bot, true));
    }

    /// <summary>Takes a seat that a bot has played out of the world, at the commit.</summary>
    internal void RemoveSeat(PeerId seat) => _botChanges.Add((seat, false));

    /// <summary>Runs a hook with another sender, within this transaction and its budget.</summary>
    internal void RunAs(PeerId sender, Action<ReducerContext> hook)
    {
        var outer = (Sender, _actor);
        Sender = _actor = sender;
        try
        {
            hook(this);
        }
        finally
        {
            (Sender, _actor) = outer;
        }
    }

    /// <summary>Ends a player's session after the commit.</summary>
    internal void Remove(PeerId player, string reason)
    {
        Db.Partition?.RequireOwn(player);
        _removals.Add((player, reason));
    }

    internal void DiscardMoves()
    {
        _moves.Clear();
        _botChanges.Clear();
        _removals.Clear();
    }

    /// <summary>On the server, the transaction that is being committed, if it is a player's call or touch.</summary>
    internal ulong? PlayersCall { get; set; }

    /// <summary>Applies the changes of motion states. Call it after the transaction has been committed.</summary>
    internal void CommitMoves()
    {
        if (!HasMoves)
            return;
        foreach (var (seat, isAdded) in _botChanges)
        {
            if (isAdded)
                _states.Add(new Avatar(seat, _states.Rules.StateSizeBytes) { IsBot = true, RunsBot = true });
            _states.Get(seat)?.IsPresent = isAdded;
        }
        foreach (var (player, move) in _moves)
        {
            var avatar = _states.Get(player)!;
            move.State.CopyTo(avatar.State, 0);
            avatar.Changes |= move.IsTeleport ? AvatarChanges.Edited | AvatarChanges.Teleported : AvatarChanges.Edited;
            avatar.IsMispredicted = true;
            avatar.CalledIn = PlayersCall ?? avatar.CalledIn;
            avatar.Teleports += move.IsTeleport ? (byte)1 : (byte)0;
        }
        foreach (var (player, reason) in _removals)
        {
            Kicked?.Invoke(player, reason);
        }
    }

    private int SizeOfInput<TInput>() =>
        Unsafe.SizeOf<TInput>() == _states.Rules.InputSizeBytes
            ? Unsafe.SizeOf<TInput>()
            : throw new ArgumentException($"{typeof(TInput).Name} is not the input of the game's motion.");

    private int SizeOf<TState>() =>
        typeof(TState) == _states.Rules.StateType
            ? Unsafe.SizeOf<TState>()
            : throw new ArgumentException(
                $"The state of the game's motion is {_states.Rules.StateType?.Name}, not {typeof(TState).Name}."
            );

    private Move? BeginMove(PeerId player)
    {
        if (FindMove(player) is { } begun)
        {
            return begun;
        }
        RequireReducer("Moving a player");
        Db.Partition?.RequireOwn(player);
        var state = State(player);
        var isAbsent = state.IsEmpty;
        // The reducer cannot read this state, so a replay does not need it.
        if (isAbsent)
        {
            state = _states.Get(player)?.State;
        }
        if (state.IsEmpty)
        {
            return null;
        }
        return _moves[player] = new Move(state.ToArray()) { IsAbsent = isAbsent };
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    internal Move? FindMove(PeerId player) => _moves.Count == 0 ? null : _moves.GetValueOrDefault(player);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private void BeginPlayers(Avatars states)
    {
        if (HasMoves)
            DiscardMoves();
        _states = states;
        if (!HasReadStates)
            return;
        HasReadStates = false;
        _positions.Clear();
        if (_statesRead.WrittenCount == 0)
            return;
        _statesRead.ResetWrittenCount();
        _peersRead.Clear();
        _seenPeers.Clear();
    }

    /// <summary>Takes the calls of the <c>[Bot]</c> method; null in the context of any other code.</summary>
    internal BotCalls? BotCalls { get; init; }

    /// <summary>
    /// In the <c>[Bot]</c> method: calls a reducer as this seat, with the checks of a player's call. It runs in this
    /// tick, after all bots have chosen and before the steps. A rejection is silent.
    /// </summary>
    /// <param name="call">As in <c>Calls.Board()</c>.</param>
    /// <exception cref="InvalidOperationException">
    /// This is not the <c>[Bot]</c> method, or the seat has already made four calls in this tick.
    /// </exception>
    /// <example><code>ctx.Call(Calls.Board());</code></example>
    public void Call(ReducerCall call)
    {
        if (BotCalls is null)
        {
            throw new InvalidOperationException(
                "ctx.Call works only in the [Bot] method. In a reducer or a hook, call the method itself, or use "
                    + "ctx.Schedule."
            );
        }

        BotCalls.Add(Sender, call);
    }

    internal sealed class Move(byte[] state)
    {
        public byte[] State => state;

        public bool IsAbsent { get; init; }

        public bool IsTeleport { get; set; }
    }
}
