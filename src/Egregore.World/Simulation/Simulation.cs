using System.ComponentModel;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using Egregore.Protocol;
using Egregore.World.Journal;

namespace Egregore.World;

/// <summary>
/// A world's state, and the rules that change it: rows, motion states, who is in which area, timers and the random
/// counter. It has no sessions, sockets or clock. The server, a client's predictions and replays all run this class.
/// </summary>
/// <remarks>
/// <para>
/// The invariant: the state after <see cref="Step"/> depends only on the state before it, and on the tick's calls and
/// inputs. A tick runs in this order:
/// </para>
/// <list type="number">
/// <item>scheduled calls and game loops that are due;</item>
/// <item>the players' reducer calls, which therefore see the positions that their senders predicted;</item>
/// <item>in a rollback room, the modules' step rules, such as physics;</item>
/// <item>the <c>[Bot]</c> method for each bot, and then the calls that it has made;</item>
/// <item>one step of each avatar and of the rows that it controls, with one input;</item>
/// <item>each seat's <c>[AfterStep]</c> methods and touches;</item>
/// <item><c>OnEnter</c> and <c>OnExit</c>, in the order of the crossings within the step;</item>
/// <item>the game's <c>OnTick</c>, except in a rollback room without players.</item>
/// </list>
/// <para>
/// This is the fixed command frame of Overwatch (Ford, GDC 2017). A game without a motion has no ticks: its host runs
/// <see cref="Timers"/> by the clock, and calls as they arrive. Not thread-safe.
/// </para>
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class Simulation : ISimulationState
{
    private readonly TransactorOptions? _server;
    private readonly IMotionRules? _motion;
    private readonly MotionClock _clock;
    private readonly byte[] _input;
    private readonly byte[] _next;
    private Crossings? _crossings;
    private UndoLog? _undo;

    /// <param name="db">The tables.</param>
    /// <param name="server">Null on a client, which schedules no calls.</param>
    internal Simulation(Database db, TransactorOptions? server = null)
    {
        Db = db;
        _server = server;
        _motion = db.Definition.Motion;
        Avatars = new Avatars(_motion);
        Context = new ReducerContext(db);
        db.SimulationState = this;
        _clock = new MotionClock(_motion?.TickRateHz ?? 1);
        _input = new byte[_motion?.InputSizeBytes ?? 0];
        _next = new byte[_motion?.StateSizeBytes ?? 0];
        if (db.Definition.HasControlledRows)
            Rows = new RowSteps(this) { Changes = server is null ? null : [] };
        if (db.Definition.HasSeatRules)
            SeatRules = new SeatRules(this);
    }

    /// <summary>The tables.</summary>
    public Database Db { get; }

    /// <summary>The players.</summary>
    public Avatars Avatars { get; }

    /// <summary>The last tick that has run; see <see cref="MotionClock"/>.</summary>
    public long Tick { get; internal set; }

    /// <summary>The time that reducers see, in milliseconds since the Unix epoch.</summary>
    public long WorldTimeMs { get; internal set; }

    /// <summary>The number of the last transaction.</summary>
    public ulong Transaction { get; internal set; }

    /// <summary>How far world time lags behind tick time because of time dilation, in milliseconds.</summary>
    internal long LagMs { get; set; }

    /// <summary>
    /// Whether its transactions are a client's predictions, which have no numbers and move no player.
    /// </summary>
    internal bool IsPrediction { get; init; }

    /// <summary>Whether it is a client's copy of a rollback room, in which only the server runs timers.</summary>
    internal bool IsReplica { get; init; }

    bool ISimulationState.IsReplica => IsReplica;

    /// <summary>Called with the input with which each avatar takes its step.</summary>
    internal Rollback.TickRecorder? Recorder { get; set; }

    /// <summary>The same on a client, also for bots.</summary>
    internal Action<Avatar, long, byte[]>? InputRead { get; set; }

    /// <summary>Null if each call has a seed instead.</summary>
    internal ICallRandom? Random
    {
        get;
        set => (field, Context.RandomSource) = (value, value is null ? null : value.NextUInt64);
    }

    internal ReducerContext Context { get; }

    /// <summary>Null in a game without controlled rows.</summary>
    internal RowSteps? Rows { get; }

    /// <summary>Null in a game without such rules.</summary>
    internal SeatRules? SeatRules { get; }

    internal Timers Timers => field ??= new Timers(this, _server?.LoopCatchUpMsMax ?? 0);

    /// <summary>Null if the game has no <c>[Bot]</c> method.</summary>
    internal BotInputs? Bots => Db.Definition.Bot is { } rule ? field ??= new BotInputs(this, rule) : null;

    /// <summary>The game's <c>OnTick</c>; null if it has none.</summary>
    internal ReducerDefinition? TickRule => field ??= Db.Definition.FindReducer(EngineNames.Tick);

    /// <summary>Called with an exception in the motion. The avatar stays as it was.</summary>
    internal Action<Exception>? StepFailed { get; set; }

    /// <summary>The total number of avatar steps since the start.</summary>
    internal long Steps { get; private set; }

    /// <summary>
    /// The SHA-256 of what every player may know: the public rows and the motion states. Its cost is linear in both.
    /// </summary>
    public byte[] Hash()
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        hash.AppendData(Db.StateHash(publicOnly: true));
        foreach (var avatar in Avatars.All)
            hash.AppendData(avatar.IsPresent ? avatar.State : []);
        return hash.GetHashAndReset();
    }

    /// <summary>
    /// Computes one step of a motion state, and changes nothing. Clients predict their own avatar and their neighbours
    /// with it. If the game's code throws, the state stays as it was.
    /// </summary>
    /// <param name="player">The player who moves.</param>
    /// <param name="tick">The tick of the step.</param>
    /// <param name="state">The state before it.</param>
    /// <param name="input">The input; untrusted.</param>
    /// <param name="next">Receives the state after it.</param>
    public void Move(PeerId player, long tick, ReadOnlySpan<byte> state, ReadOnlySpan<byte> input, Span<byte> next)
    {
        try
        {
            using var scope = _motion!.MetersItself ? default : Db.Meter.Begin();
            _motion.Step(state, input, new StepContext(Db, player, _clock.TimeOf(tick)) { Avatars = Avatars }, next);
        }
        // A hostile input must not stop the world for everybody else.
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            state.CopyTo(next);
            OnStepFailed(e);
        }
    }

    /// <summary>Writes the input of a player who holds nothing down: zeros, if the game's code throws.</summary>
    public void Release(ReadOnlySpan<byte> state, Span<byte> input)
    {
        try
        {
            _motion!.Release(state, input);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            input.Clear();
            StepFailed?.Invoke(e);
        }
    }

    /// <summary>Runs one tick. Each avatar's <see cref="Avatar.Inputs"/> supplies its input.</summary>
    /// <param name="tick">Later than <see cref="Tick"/>. Ticks in between never run.</param>
    /// <param name="host">Runs the transactions of timers, triggers and <c>OnTick</c>.</param>
    /// <param name="runCalls">Runs the reducer calls of a tick, in their order.</param>
    internal void Step(long tick, ITransactionRunner host, Action<long> runCalls)
    {
        Invariant.Check(tick > Tick && !Db.IsInTransaction);
        _undo?.Begin(tick);
        if (IsReplica)
            WorldTimeMs = _clock.TimeOf(tick);
        else
            Timers.Run(host, _clock.TimeOf(tick) - LagMs);
        runCalls(tick);
        var isEmpty = !Avatars.All.Exists(static avatar => avatar.IsPresent);
        var isPaused = Db.Definition.IsRollback && isEmpty;
        if (!isPaused)
            RunStepRules(host);
        Checkpoint.Reached?.Invoke();
        Bots?.Play(host);
        Checkpoint.Reached?.Invoke();
        for (var i = 0; i < Avatars.All.Count; i++)
        {
            if (Avatars.All[i] is not { IsPresent: true } avatar || !TryReadInput(avatar, tick))
                continue;
            InputRead?.Invoke(avatar, tick, _input);
            StepAvatar(avatar, tick, _input, firesTriggers: true);
        }

        if (!isEmpty)
            Rows?.StepUnseated(tick);
        CommitSteps(host);
        Tick = tick;
        SeatRules?.RunAfterSteps(tick, host);
        FireCrossings(tick, host);
        if (TickRule is { } rule && !isPaused && host.RunsLoops)
            host.RunLoop(rule, WorldTimeMs);
    }

    /// <summary>Runs only the calls of a tick, whose step a replica takes from the server.</summary>
    internal void Skip(long tick, Action<long> runCalls)
    {
        _undo?.Begin(tick);
        WorldTimeMs = _clock.TimeOf(tick);
        runCalls(tick);
        Tick = tick;
    }

    /// <summary>Gives one avatar a tick that it has missed through the server's fault.</summary>
    /// <param name="avatar">It took no step in that tick.</param>
    /// <param name="tick">A tick that has run.</param>
    /// <param name="input">The player's input for it.</param>
    /// <param name="host">Runs its transactions.</param>
    /// <param name="firesTriggers">Whether its seat rules, <c>OnEnter</c> and <c>OnExit</c> run.</param>
    internal void CatchUp(
        Avatar avatar,
        long tick,
        ReadOnlySpan<byte> input,
        ITransactionRunner host,
        bool firesTriggers
    )
    {
        Invariant.Check(tick <= Tick);
        StepAvatar(avatar, tick, input, firesTriggers);
        CommitSteps(host);
        SeatRules?.RunAfterSteps(tick, host);
        if (firesTriggers)
            FireCrossings(tick, host);
        else
            ResetAreas(avatar);
    }

    /// <summary>Marks an avatar as inside the areas that contain it, without running a trigger.</summary>
    internal void ResetAreas(Avatar avatar)
    {
        if (Db.Definition.Triggers is not { Areas: var areas })
            return;
        var position = _motion!.Position(avatar.State);
        avatar.IsInside ??= new bool[areas.Count];
        for (var i = 0; i < areas.Count; i++)
            avatar.IsInside[i] = areas[i].Contains(position);
    }

    /// <summary>A table's rows before a tick of the undo log, or else its current ones.</summary>
    internal IEnumerable<object> RowsBefore(long tick, Table table) => _undo?.RowsBefore(tick, table) ?? table.Objects;

    /// <summary>Starts an undo log, so that the newest ticks can be rolled back.</summary>
    /// <param name="ticks">The number of ticks to keep.</param>
    /// <param name="tables">The tables to restore, in the order that <see cref="Table.Restore"/> needs.</param>
    internal void StartUndoLog(int ticks, Table[] tables) => _undo = new UndoLog(this, tables, ticks);

    /// <summary>Rolls back a tick and all later ticks.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The tick is not in the undo log.</exception>
    internal void Undo(long tick) =>
        Tick =
            _undo?.TryUndo(tick) == true
                ? tick - 1
                : throw new ArgumentOutOfRangeException(nameof(tick), tick, "The undo log does not have this tick.");

    /// <summary>Writes the rows of a transaction that the server has run.</summary>
    internal void Apply(ChangeReader changes)
    {
        while (changes.MoveNext())
        {
            var table = Db.FindDurable(changes.Table);
            _ = changes.IsDelete ? table?.TryDeleteBytes(changes.Key) : table?.TryPutBytes(changes.Row);
        }
    }

    internal void AdvanceTime(long worldTimeMs) => WorldTimeMs = Math.Max(WorldTimeMs, Capped(worldTimeMs));

    /// <summary>
    /// In a rollback room, world time must not pass the next tick's time, so that the tick sees the same time as on
    /// clients.
    /// </summary>
    internal long Capped(long worldTimeMs) =>
        Recorder is null ? worldTimeMs : Math.Min(worldTimeMs, _clock.TimeOf(Tick + 1));

    /// <summary>
    /// Opens a transaction and runs its reducer. End it with <see cref="Commit"/>, or with <see cref="Abort"/>, as
    /// after any exception.
    /// </summary>
    /// <returns>The reducer's encoded return value.</returns>
    internal ReadOnlyMemory<byte> Begin(in Invocation call)
    {
        Random?.BeginCall();
        Db.Begin();
        Context.Begin(
            call.Sender,
            WorldTimeMs,
            IsPrediction || IsReplica ? 0 : Transaction + 1,
            call.Seed,
            _server is null ? 0 : WorldLimits.ScheduledMax,
            call.Avatars ?? Avatars,
            IsPrediction || IsReplica
        );
        Context.BeginEvents();
        Context.FirstSpawnKey = SpawnKeys.First(call.Sender, call.PredictedTick, call.Arguments);
        Context.IsSimulated = IsReplica || Recorder?.IsInStep == true || call.Reducer?.IsPredicted == true;
        Db.UsedSecret = null;
        if (call.Scheduled is { } scheduled)
        {
            Context.Continue(Db.Table(Db.Definition.Scheduled).Find(scheduled));
            Db.Unschedule(scheduled);
        }
        return call.Reducer?.Run(Context, call.Arguments);
    }

    /// <summary>Commits the open transaction. <see cref="Database.Changes"/> has its rows until the next one.</summary>
    internal void Commit()
    {
        Invariant.Check(Db.IsInTransaction);
        Db.Commit();
        if (IsPrediction)
            return;
        Transaction++;
        Context.CommitMoves();
        if (Rows is { Changes: [] })
            Rows.MarkEdits();
    }

    internal void Abort() => Db.Abort();

    /// <summary>The checksum of a seat's motion state and controlled rows.</summary>
    internal uint ChecksumOf(Avatar avatar) => RowSteps.Checksum(avatar.State, Rows?.Of(avatar.Id));

    internal void OnStepFailed(Exception exception)
    {
        Recorder?.OnStepFailed();
        StepFailed?.Invoke(exception);
    }

    private void CommitSteps(ITransactionRunner host)
    {
        if (Rows?.Changes is not { Count: > 0 } changes)
            return;
        host.CommitSteps(changes);
        changes.Clear();
    }

    private void RunStepRules(ITransactionRunner host)
    {
        foreach (var rule in Db.Definition.StepRules)
        {
            Db.FollowUps = [];
            if (host.RunsLoops)
                host.RunLoop(rule, WorldTimeMs);
            for (var i = 0; i < Db.FollowUps.Count; i++)
                host.RunHook(Db.FollowUps[i], player: default);
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private bool TryReadInput(Avatar avatar, long tick)
    {
        if (avatar.RunsBot && Bots is not null)
            return avatar.BotInput.AsSpan().TryCopyTo(_input);
        if (avatar.Inputs?.TryRead(tick, avatar.State, _input) != true)
        {
            // The record of a rollback room has an input for every avatar.
            if (Recorder is null)
                return false;
            Release(avatar.State, _input);
        }

        Recorder?.OnInput(avatar, tick, _input);
        return true;
    }

    private void StepAvatar(Avatar avatar, long tick, ReadOnlySpan<byte> input, bool firesTriggers)
    {
        Steps++;
        var clock = avatar.IsBot || _server is null ? null : Db.Meter.Clock;
        var started = clock?.GetTimestamp() ?? 0;
        var rows = Rows?.Of(avatar.Id);
        Rows?.FollowJump(rows!, avatar);
        var triggers = firesTriggers ? Db.Definition.Triggers : null;
        var from = triggers is null ? default : _motion!.Position(avatar.State);
        if (firesTriggers)
            SeatRules?.OnStepping(avatar, rows, clock);
        StepBody(avatar, tick, input);
        // The motion has normalized the input at the end of the state.
        if (Rows?.Step(rows!, avatar.Id, tick, avatar.State.AsSpan(^input.Length)) == true)
            avatar.Changes |= AvatarChanges.Stepped;
        if (Rows?.Follow(rows!, avatar.State) is > 0 and var units)
            avatar.Changes |= units > 1 ? AvatarChanges.Stepped | AvatarChanges.Leapt : AvatarChanges.Stepped;
        avatar.Work += clock?.GetElapsedTime(started) ?? default;
        if (triggers is not null)
            (_crossings ??= new(triggers)).Find(avatar, from, _motion!.Position(avatar.State));
    }

    private void StepBody(Avatar avatar, long tick, ReadOnlySpan<byte> input)
    {
        // Such a motion only stores its input.
        if (_motion!.FollowsRows && avatar.State.AsSpan().EndsWith(input))
            return;
        Move(avatar.Id, tick, avatar.State, input, _next);
        if (_next.AsSpan().SequenceEqual(avatar.State))
            return;
        var hasNewInput = !_next.AsSpan().EndsWith(avatar.State.AsSpan(^input.Length));
        avatar.Changes |= AvatarChanges.Stepped | (hasNewInput ? AvatarChanges.InputChanged : 0);
        _next.AsSpan().CopyTo(avatar.State);
    }

    private void FireCrossings(long tick, ITransactionRunner host) =>
        _crossings?.Fire(host, _clock.TimeOf(tick - 1) - LagMs, _clock.TimeOf(tick) - LagMs);

    void ISimulationState.OnLoaded() => Recorder?.OnLoaded();
}
