using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using Egregore.Wire;
using Egregore.World;

namespace Egregore;

/// <summary>
/// What a reducer may use: the tables, who calls, where players are, the time of the world and seeded random numbers.
/// Valid during the call only.
/// </summary>
/// <remarks>
/// A reducer is deterministic: it reads nothing else. Truth, a client's prediction and a replay run the same code.
/// </remarks>
public sealed class ReducerContext
{
    [ThreadStatic]
    private static ReducerContext? _s_current;

    private readonly DeterministicRandom _random = new(0);
    private ulong _seed;
    private bool _seeded;
    private int _scheduled;
    private int _scheduledMax;
    private readonly ArrayBufferWriter<byte> _asked = new();
    private readonly List<PeerId> _askedPeers = [];
    private PeerStates _states;
    private int _statesMax;

    internal ReducerContext(Database db)
    {
        Db = db;
        _states = new PeerStates(db.Definition.Reflex);
    }

    /// <summary>The context of the reducer that runs on this thread.</summary>
    /// <exception cref="InvalidOperationException">None runs: a game's tables are open to its reducers and queries
    /// only.</exception>
    public static ReducerContext Current =>
        _s_current
        ?? throw new InvalidOperationException("A game's tables are open while one of its reducers or queries runs.");

    /// <summary>The tables.</summary>
    public Database Db { get; }

    /// <summary>A table by its handle: the same as <c>Db.Table(table)</c>.</summary>
    public Table<TRow, TKey> Table<TRow, TKey>(TableDefinition<TRow, TKey> table)
        where TRow : class, IFlatTable<TRow>
        where TKey : notnull, IComparable<TKey> => Db.Table(table);

    /// <summary>The peer that asked; default for scheduled reducers.</summary>
    public PeerId Sender { get; private set; }

    /// <summary>
    /// Milliseconds since the Unix epoch as truth counts them; never falls. In a prediction: the client's estimate of
    /// it.
    /// </summary>
    public long WorldTimeMs { get; private set; }

    /// <summary>The transaction's number, from 1; 0 in a prediction.</summary>
    public ulong Transaction { get; private set; }

    /// <summary>Whether this runs on a client's cache ahead of truth.</summary>
    public bool IsPrediction { get; private set; }

    /// <summary>
    /// Where the sender is: judged by the game's movement rules when the action came, and kept with the transaction.
    /// </summary>
    /// <exception cref="ReducerRejectedException">Nobody knows: the sender has not moved yet, or is no
    /// player.</exception>
    public ReflexPosition Here =>
        State(Sender) is { IsEmpty: false } state
            ? _states.PositionOf(state)
            : throw new ReducerRejectedException("You are not in the world yet.");

    /// <summary>
    /// A peer's movement state as truth had it when the transaction ran; empty: the peer is not here. A replay gives
    /// the same bytes, because the journal keeps what was asked for.
    /// </summary>
    public ReadOnlySpan<byte> State(PeerId peer)
    {
        var state = _states.Find(peer);
        AskedForStates = true;
        if (_askedPeers.Contains(peer))
        {
            return state;
        }
        if (_askedPeers.Count >= _statesMax)
        {
            throw new ReducerRejectedException($"more than {_statesMax} players' places in one transaction");
        }
        _askedPeers.Add(peer);
        if (peer != Sender)
        {
            _states.Asked?.Invoke(peer);
        }
        PeerStates.Write(_asked, peer, state);
        return state;
    }

    /// <summary>The peers that are at most <paramref name="distance"/> from a place, by rising id.</summary>
    /// <param name="place">The middle.</param>
    /// <param name="distance">In 1/256 block.</param>
    public IReadOnlyList<PeerId> PeersNear(ReflexPosition place, int distance)
    {
        AskedForStates = true;
        var near = _states.Near(place, distance);
        foreach (var peer in near)
        {
            State(peer);
        }
        return near;
    }

    /// <summary>
    /// Cryptographic random numbers: players cannot predict them, and a replay draws the same ones. A client-side
    /// prediction draws other numbers than the server will, so keep what depends on them out of predicted reducers.
    /// </summary>
    public DeterministicRandom Random
    {
        get
        {
            if (!_seeded)
            {
                _seeded = true;
                _random.Reset(_seed);
                _random.Source = RandomSource;
            }
            return _random;
        }
    }

    /// <summary>Ends the reducer; its transaction leaves no trace and the caller gets the reason.</summary>
    /// <returns>Never; <c>throw ctx.Reject(…)</c> tells the compiler so where a value is needed.</returns>
    /// <exception cref="ReducerRejectedException">Always.</exception>
    [DoesNotReturn]
    [SuppressMessage("Performance", "CA1822", Justification = "Reads as what the context does.")]
    public Exception Reject(string reason) => throw new ReducerRejectedException(reason);

    /// <summary>
    /// Lets a reducer run at a time of the world (at once when it has passed, in a transaction of its own). Kept in the
    /// journal.
    /// </summary>
    /// <returns>The call's id, for <see cref="Cancel"/>.</returns>
    /// <exception cref="ReducerRejectedException">Over the bound of scheduled calls of a transaction or of the
    /// world.</exception>
    public ScheduledId Schedule<TArgs>(string reducer, TArgs arguments, long atMs)
        where TArgs : class, IFlatTable<TArgs>
    {
        if (Db.Definition.FindReducer(reducer) is not ReducerDefinition<TArgs>)
        {
            throw new InvalidOperationException($"No reducer {reducer} with arguments {typeof(TArgs)}.");
        }
        return Schedule(new ReducerCall(reducer, arguments.ToArray()), atMs);
    }

    /// <summary>The same, with a call that the build made for the game.</summary>
    public ScheduledId Schedule(ReducerCall call, long atMs)
    {
        if (IsPrediction)
        {
            return default;
        }
        var calls = Db.Table(Db.Definition.Scheduled);
        if (_scheduled >= 0xFFFF || calls.Count >= _scheduledMax)
        {
            throw new ReducerRejectedException(
                _scheduled < 0xFFFF
                    ? $"more than {_scheduledMax} scheduled calls in the world"
                    : "too many scheduled calls at once"
            );
        }
        var id = new ScheduledId(atMs, (Transaction << 16) | (uint)_scheduled++);
        calls.Insert(
            new ScheduledCall
            {
                Id = id.Number,
                At = atMs,
                Reducer = call.Reducer,
                Arguments = call.Arguments,
            }
        );
        return id;
    }

    /// <summary>Takes back a scheduled call; false when it is not there (any more).</summary>
    public bool Cancel(ScheduledId id) => !IsPrediction && Db.Table(Db.Definition.Scheduled).Delete(id);

    /// <summary>
    /// Tells truth's detector of aim that the sender hit something. Many hits within 150 ms are a suspicion that the
    /// operator reads, and never a penalty. The last call of an action counts, also if the action is rejected.
    /// </summary>
    /// <param name="visibleMs">For how long the sender could see the target.</param>
    public void NoteHit(int visibleMs) => HitAfterMs = visibleMs;

    /// <summary>
    /// Tells truth's detector of clairvoyance that the sender acted on something that may be hidden. Twelve more
    /// unknown things than known ones are a conviction. The last call of an action counts, also if it is rejected.
    /// </summary>
    /// <param name="couldKnow">False only where honest players get there less than once in five times.</param>
    public void NoteKnowledge(bool couldKnow) => CouldKnow = couldKnow;

    internal ReducerDefinition? Running { get; set; }

    /// <summary>Supplies <see cref="Random"/>; null: the seed does, in predictions and for old journals.</summary>
    internal Func<ulong>? RandomSource { get; set; }

    internal int? HitAfterMs { get; private set; }

    internal bool? CouldKnow { get; private set; }

    /// <summary>Whether the reducer asked where anybody is.</summary>
    internal bool AskedForStates { get; private set; }

    /// <summary>How many peers' states it was given.</summary>
    internal int AskedCount => _askedPeers.Count;

    /// <summary>These, as <see cref="PeerStates.Load"/> reads them.</summary>
    internal ReadOnlySpan<byte> AskedStates => _asked.WrittenSpan;

    /// <summary>Makes a context the current one; gives the one before.</summary>
    internal static ReducerContext? Enter(ReducerContext? context)
    {
        var before = _s_current;
        _s_current = context;
        return before;
    }

    internal void Begin(
        PeerId sender,
        long worldTimeMs,
        ulong transaction,
        ulong seed,
        int scheduledMax,
        PeerStates states,
        int statesMax,
        bool prediction
    )
    {
        _states = states;
        _statesMax = statesMax;
        _asked.ResetWrittenCount();
        _askedPeers.Clear();
        AskedForStates = false;
        (HitAfterMs, CouldKnow) = (null, null);
        Sender = sender;
        WorldTimeMs = Db.ReducerTimeMs = worldTimeMs;
        Transaction = transaction;
        IsPrediction = prediction;
        _seed = seed;
        _seeded = false;
        _scheduled = 0;
        _scheduledMax = scheduledMax;
    }
}
