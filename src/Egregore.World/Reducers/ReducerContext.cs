using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Egregore.World;

namespace Egregore;

/// <summary>
/// Everything a reducer may use: the tables, the caller, player positions, the world time and random numbers. Valid
/// only during the call.
/// </summary>
/// <remarks>
/// A reducer must be deterministic, so it reads nothing else. The server, client-side prediction and replays all run
/// the same code.
/// </remarks>
public sealed partial class ReducerContext
{
    [ThreadStatic]
    private static ReducerContext? _s_current;

    private readonly DeterministicRandom _random = new(0);
    private ulong _seed;
    private bool _seeded;
    private bool _isPredictableSeeded;

    // The player whose input the reducer has read last, or else the sender.
    private PeerId _actor;

    internal ReducerContext(Database db)
    {
        Db = db;
        _states = new Avatars(db.Definition.Motion);
    }

    /// <summary>The context of the reducer that runs on this thread.</summary>
    /// <exception cref="InvalidOperationException">No reducer or query is running on this thread.</exception>
    public static ReducerContext Current
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        get => _s_current ?? throw NotRunning();
    }

    /// <summary>The tables.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public Database Db { get; }

    /// <summary>The caller; the default value for scheduled reducers.</summary>
    /// <example><code>var score = Scores.Find(ctx.Sender);</code></example>
    public PeerId Sender { get; private set; }

    /// <summary>
    /// The server's time, in milliseconds since the Unix epoch. It never decreases. In a prediction, it is the client's
    /// estimate.
    /// </summary>
    /// <example><code>var reloadedAtMs = ctx.WorldTimeMs + 400;</code></example>
    public long WorldTimeMs { get; private set; }

    /// <summary>
    /// In <c>OnEnter</c> and <c>OnExit</c>: the world time within the tick at which the player crossed the boundary, in
    /// milliseconds. It is finer than <see cref="WorldTimeMs"/>, so it suits lap times. Otherwise 0.
    /// </summary>
    public long CrossedAtMs { get; internal set; }

    /// <summary>The transaction's number, from 1; 0 in a prediction.</summary>
    public ulong Transaction
    {
        get => Secret(field, "ctx.Transaction");
        private set;
    }

    /// <summary>
    /// Whether this is a client-side prediction, which runs on the client's cache ahead of the server.
    /// </summary>
    /// <remarks>In a rollback room, a reducer that reads it runs on the server alone.</remarks>
    public bool IsPrediction
    {
        get => Secret(field, "ctx.IsPrediction");
        internal set;
    }

    /// <summary>
    /// Whether <c>OnCreate</c>, <c>OnJoin</c> or <c>OnSpectatorJoin</c> is running again, to refill the non-durable
    /// tables after a restart. Only its changes of those tables are kept, so it need not check this before it grants
    /// something. Check it before a rejection that a player who is already here would get.
    /// </summary>
    public bool IsRebuild { get; internal set; }

    internal static bool IsRebuilding => _s_current is { IsRebuild: true };

    /// <summary>
    /// Cryptographic random numbers: players cannot predict them, and a replay draws the same ones. A client-side
    /// prediction draws different numbers from the server's, so keep what depends on them out of predicted reducers.
    /// </summary>
    /// <example><code>var die = ctx.Random.Next(1, 7);</code></example>
    public DeterministicRandom Random
    {
        get
        {
            RequireReducer("ctx.Random");
            if (!_seeded)
            {
                _seeded = true;
                _random.Reset(_seed);
                _random.Source = RandomSource;
            }
            return Secret(_random, "ctx.Random");
        }
    }

    /// <summary>
    /// Random numbers that depend only on the world's seed and time, so that simulated code in a rollback room can use
    /// them. Players can compute them in advance, and all calls of one tick draw the same ones.
    /// </summary>
    public DeterministicRandom PredictableRandom
    {
        get
        {
            field ??= new(0);
            if (!_isPredictableSeeded)
                field.Reset(Db.Definition.Options.Seed ^ (ulong)WorldTimeMs ^ PredictableSalt);
            _isPredictableSeeded = true;
            return field;
        }
    }

    /// <summary>Aborts the reducer: its transaction is rolled back, and the caller receives the reason.</summary>
    /// <returns>Never returns. Write <c>throw ctx.Reject(…)</c> where the compiler needs a value.</returns>
    /// <exception cref="ReducerRejectedException">Always.</exception>
    /// <example><code>var coin = Coins.Find(id) ?? throw ctx.Reject("Somebody was faster.");</code></example>
    [DoesNotReturn]
    [SuppressMessage("Performance", "CA1822", Justification = "An instance method reads better at the call site.")]
    public Exception Reject(string reason) => throw new ReducerRejectedException(reason);

    /// <summary>
    /// Reports a hit by the sender to the server's aimbot detector. Many hits within 150 ms flag the player for the
    /// operator, but never cause a sanction. Only the last report in a reducer call counts, even if the call is
    /// rejected.
    /// </summary>
    /// <param name="visibleMs">How long the target was visible to the sender, in milliseconds.</param>
    public void ReportHit(int visibleMs) => HitAfterMs = visibleMs;

    /// <summary>
    /// Reports to the server's wallhack detector that the sender acted on something that may be hidden. The player is
    /// convicted when hidden targets outnumber visible ones by twelve. Only the last report in a reducer call counts,
    /// even if the call is rejected.
    /// </summary>
    /// <param name="wasVisible">
    /// Whether the sender could see the target. Pass false only for cases that honest players reach less than one time
    /// in five.
    /// </param>
    public void ReportTarget(bool wasVisible) => WasTargetVisible = wasVisible;

    /// <summary>Gives each bot its own <see cref="PredictableRandom"/>.</summary>
    internal ulong PredictableSalt { get; set; }

    internal ReducerDefinition? Running { get; set; }

    /// <summary>The source of <see cref="Random"/>. It is null in predictions, which use a seed.</summary>
    internal Func<ulong>? RandomSource { get; set; }

    /// <summary>Whether the running reducer has had access to hidden rows, or to positions under fog of war.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public bool HasSeenSecrets =>
        Db.HasOpenedHiddenRows || (HasReadStates && Db.Definition.HidesPositions?.Value == true);

    internal int? HitAfterMs { get; private set; }

    internal bool? WasTargetVisible { get; private set; }

    /// <summary>Makes a context the current one, and returns the previous one.</summary>
    internal static ReducerContext? Enter(ReducerContext? context)
    {
        var before = _s_current;
        _s_current = context;
        return before;
    }

    /// <summary>Whether it belongs to code that clients repeat freely, and that must have no effects.</summary>
    internal bool IsPure { get; init; }

    private static InvalidOperationException NotRunning() =>
        new("A game's tables can be used only inside a reducer or query.");

    private void RequireReducer(string what)
    {
        if (IsPure)
        {
            throw new InvalidOperationException(
                $"{what} works only in a reducer or a hook, such as OnTick. A step or a bot can read tables and "
                    + "ctx.PredictableRandom, and return its result."
            );
        }
    }

    /// <summary>Marks the transaction as one that clients of a rollback room cannot compute.</summary>
    private T Secret<T>(T value, string name)
    {
        Db.UsedSecret ??= name;
        return value;
    }

    /// <summary>Whether the clients of a rollback room run this transaction too.</summary>
    internal bool IsSimulated { get; set; }

    /// <summary>The <see cref="KeySeries"/> for a new row, which may name the player who has caused it.</summary>
    internal int KeySeriesOf(PeerId? spawner)
    {
        var series = KeySeries.FirstSlot + _states.Get(spawner ?? _actor)?.Slot ?? KeySeries.Ownerless;
        return Db.RecordOrReplay(IsSimulated ? series : KeySeries.Server);
    }

    /// <summary>Where the keys of the running call's spawns begin; 0 if no client predicts them.</summary>
    internal int FirstSpawnKey { get; set; }

    /// <summary>The first key to try for a new row that is drawn; 0 if it takes one from its table's counter.</summary>
    internal static int TakeSpawnKey() =>
        _s_current is { Running.IsPredicted: true, Db.Definition.IsRollback: false } context
            ? context.Db.RecordOrReplay(context.FirstSpawnKey)
            : 0;

    internal void Begin(
        PeerId sender,
        long worldTimeMs,
        ulong transaction,
        ulong seed,
        int scheduledMax,
        Avatars states,
        bool prediction
    )
    {
        BeginPlayers(states);
        HitAfterMs = null;
        WasTargetVisible = null;
        CrossedAtMs = 0;
        Sender = _actor = sender;
        WorldTimeMs = worldTimeMs;
        Db.HasOpenedHiddenRows = false;
        Transaction = transaction;
        IsPrediction = prediction;
        _seed = seed;
        _seeded = _isPredictableSeeded = false;
        BeginTimers(scheduledMax);
    }
}
