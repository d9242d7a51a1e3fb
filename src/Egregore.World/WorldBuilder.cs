using System.ComponentModel;
using System.Runtime.InteropServices;
using Egregore.Protocol;

namespace Egregore.World;

/// <summary>Where the generated code of a game or module registers its tables, reducers and queries.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class WorldBuilder
{
    private const string ScheduledName = "$scheduled";

    private readonly List<TableDefinition> _tables = [];
    private readonly List<ReducerDefinition> _reducers = [];
    private readonly List<QueryDefinition> _queries = [];
    private readonly List<DataDefinition> _data = [];
    private readonly List<EventDefinition> _events = [];
    private readonly List<(string Name, string Kind, string Owner)> _names = [];
    private readonly List<ReducerDefinition> _stepRules = [];
    private readonly List<SeatRule> _seatRules = [];
    private readonly Dictionary<string, ClientKernel> _clientKernels = [];
    private string[] _removedTables = [];
    private string[] _scheduledReducers = [];
    private IMotionRules? _motion;

    /// <summary>Whether players have no position.</summary>
    internal bool IsStill { get; set; }
    private int _zoneCells;

    internal WorldBuilder(WorldOptions options)
    {
        Options = options;
        Scheduled = Add(
            new TableDefinition<ScheduledCall, ScheduledId>(
                ScheduledName,
                0,
                static call => new ScheduledId(call.At, call.Id),
                new ScheduledIdCodec()
            )
            {
                IsSystem = true,
            }
        );
    }

    /// <summary>The host's settings for this world.</summary>
    public WorldOptions Options { get; }

    internal TableDefinition<ScheduledCall, ScheduledId> Scheduled { get; }

    /// <summary>The current registrant, for error messages: the game or one of its modules.</summary>
    internal string Owner { get; set; } = "the game";

    /// <summary>Whether this defines the journal of the shared tables, and not a world.</summary>
    internal bool IsSharedJournal { get; set; }

    /// <summary>Whether the game's netcode is rollback.</summary>
    public bool IsRollback { get; internal set; }

    /// <summary>The game's <c>TeamOf</c>; null if it has none.</summary>
    internal Func<PeerId, int?>? TeamOf { get; set; }

    /// <summary>Reads a room's phase from its rows; null for the main world.</summary>
    internal Func<Database, RoomPhase>? PhaseOf { get; set; }

    /// <summary>The game's <c>SightOf</c>; null if it has none.</summary>
    internal Func<PeerId, Sight?>? SightOf { get; set; }

    internal BotRule? BotRule { get; private set; }

    internal bool HasMeshModules { get; set; } = true;

    internal bool SharesPlayers =>
        HasLeaderboards || _tables.Exists(table => table is { IsShared: true, HasPlayers: true });

    internal bool HasLeaderboards =>
        _tables.Exists(table => !table.IsHidden && table.Rankings.Exists(one => one.IsPublic));

    /// <summary>Registers a table. The result is the handle to its rows: <c>ctx.Db.Table(handle)</c>.</summary>
    /// <param name="name">Lower-case letters, digits, <c>-</c> and <c>_</c>, at most 48; never changed once a world has
    /// rows.</param>
    /// <param name="key">The primary key; a pure function of the row.</param>
    /// <param name="codec">How keys are written as bytes; needed for key types that <see cref="KeyCodec.For{TKey}"/>
    /// does not know.</param>
    public TableDefinition<TRow, TKey> Table<TRow, TKey>(
        string name,
        Func<TRow, TKey> key,
        KeyCodec<TKey>? codec = null
    )
        where TRow : class, IFlatTable<TRow>
        where TKey : notnull
    {
        Claim(name, "table");
        return Add(new TableDefinition<TRow, TKey>(name, _tables.Count, key, codec ?? KeyCodec.For<TKey>()));
    }

    /// <summary>
    /// Declares that a table was removed on purpose; its rows stay in the journal. Without it, a world that has rows in
    /// the table refuses to open.
    /// </summary>
    public void RemovedTable(string name) => _removedTables = [.. _removedTables, name];

    /// <summary>Declares that the rules may schedule a reducer, so the version that takes over must have it.</summary>
    public void Schedules(string reducer) => _scheduledReducers = [.. _scheduledReducers, reducer];

    /// <summary>
    /// Registers a reducer: one transaction each time it runs. If it throws, the transaction is rolled back.
    /// </summary>
    /// <param name="name">Lower-case letters, digits, <c>-</c> and <c>_</c>, at most 48.</param>
    /// <param name="body">Deterministic: reads its context and arguments only.</param>
    /// <param name="validate">Returns why a player's arguments are refused, or null. The server calls it before the
    /// reducer; scheduled calls and replays skip it.</param>
    public ReducerDefinition Reducer<TArgs>(
        string name,
        Action<ReducerContext, TArgs> body,
        Func<TArgs, string?>? validate = null
    )
        where TArgs : class, IFlatTable<TArgs>
    {
        Claim(name, "reducer");
        return Add(new ReducerDefinition<TArgs>(name, Run, validate));

        byte[]? Run(ReducerContext context, TArgs arguments)
        {
            body(context, arguments);
            return null;
        }
    }

    /// <summary>Registers a reducer that returns a value to its caller.</summary>
    /// <param name="name">Lower-case letters, digits, <c>-</c> and <c>_</c>, at most 48.</param>
    /// <param name="body">Deterministic. Returns a table whose only field is the value.</param>
    /// <param name="validate">Returns why a player's arguments are refused, or null.</param>
    public ReducerDefinition ReducerWithResult<TArgs, TResult>(
        string name,
        Func<ReducerContext, TArgs, TResult> body,
        Func<TArgs, string?>? validate = null
    )
        where TArgs : class, IFlatTable<TArgs>
        where TResult : class, IFlatTable<TResult>
    {
        Claim(name, "reducer");
        return Add(
            new ReducerDefinition<TArgs>(name, (context, arguments) => body(context, arguments).ToArray(), validate)
            {
                Result = TResult.Schema,
                ResultType = typeof(TResult),
            }
        );
    }

    /// <summary>Identifies the code that clients run in this world.</summary>
    internal ulong PredictedCodeHash { get; set; }

    /// <summary>Registers a data file, which pages receive and which identifies the rules.</summary>
    /// <param name="name">Unique in the game.</param>
    /// <param name="hash">The hash of its values.</param>
    /// <param name="read">Returns a table whose one field is its value.</param>
    public void Data<TValue>(string name, ushort hash, Func<TValue> read)
        where TValue : class, IFlatTable<TValue>
    {
        if (_data.Exists(other => other.Name == name))
            throw new ArgumentException($"Two [Data] properties are named {name}: rename one.");
        _data.Add(new(name, hash, typeof(TValue), () => read().ToArray()));
    }

    /// <summary>Registers a query: it reads rows and returns a value, on the machine that calls it.</summary>
    /// <param name="name">Lower-case letters, digits, <c>-</c> and <c>_</c>, at most 48.</param>
    /// <param name="body">Reads its arguments and the game's tables, and writes nothing.</param>
    public void Query<TArgs, TResult>(string name, Func<TArgs, TResult> body)
        where TArgs : class, IFlatTable<TArgs>
        where TResult : class, IFlatTable<TResult>
    {
        Claim(name, "query");
        _queries.Add(new QueryDefinition<TArgs, TResult>(name, body));
    }

    /// <summary>Registers the method that chooses the inputs of bots.</summary>
    public void Bot<TInput>(Func<ReducerContext, PeerId, TInput?> think)
        where TInput : unmanaged
    {
        if (BotRule is not null)
            throw new ArgumentException($"A second [Bot] method is in {Owner}: keep one, and call the other from it.");
        BotRule = new BotRule(
            (ctx, seat, bytes) => think(ctx, seat) is { } input && MemoryMarshal.TryWrite(bytes, input),
            typeof(TInput)
        );
    }

    /// <summary>Registers a rule that runs for each seat after its step.</summary>
    /// <param name="method">The game's method, as in <c>Weapons.Shoot</c>.</param>
    /// <param name="body">Gets the seat's input.</param>
    public void AfterStep<TInput>(string method, Action<ReducerContext, TInput> body)
        where TInput : unmanaged
    {
        var reducer = new LifecycleReducer(SeatRuleName(method), ctx =>
            body(ctx, ctx.Input<TInput>(ctx.Sender)!.Value)
        );
        _seatRules.Add(new AfterStepRule(method, typeof(TInput)) { Reducer = Add(reducer).Predicted() });
    }

    /// <summary>Registers a rule that runs when a seat's row touches another row.</summary>
    /// <param name="method">The game's method, as in <c>Food.Eat</c>.</param>
    /// <param name="radius">What is added to the radii of the rows, in units.</param>
    /// <param name="body">Gets the seat's row, and the other one.</param>
    public void Touch<TOwn, TOther>(string method, double radius, Action<ReducerContext, TOwn, TOther> body) =>
        AddTouch(method, typeof(TOwn), typeof(TOther), radius, (ctx, own, row) => body(ctx, (TOwn)own!, (TOther)row));

    /// <summary>The same for the seat's own position.</summary>
    public void Touch<TOther>(string method, double radius, Action<ReducerContext, TOther> body) =>
        AddTouch(method, own: null, typeof(TOther), radius, (ctx, _, row) => body(ctx, (TOther)row));

    /// <summary>Registers an event, which reducers can then emit.</summary>
    /// <param name="name">Lower-case letters, digits, <c>-</c> and <c>_</c>, at most 48.</param>
    /// <param name="isHeldBack">Whether clients of a rollback room play it only once its tick is confirmed.</param>
    public void Event<TEvent>(string name, bool isHeldBack = false)
        where TEvent : class, IFlatTable<TEvent>
    {
        Claim(name, "event");
        _events.Add(new EventDefinition<TEvent>(name) { IsHeldBack = isHeldBack });
    }

    /// <summary>
    /// Registers a reducer that only the server calls. Begin its name with <c>$</c>, which a game's own names cannot
    /// contain.
    /// </summary>
    public ReducerDefinition SystemReducer<TArgs>(string name, Func<ReducerContext, TArgs, byte[]?> body)
        where TArgs : class, IFlatTable<TArgs> => Add(new ReducerDefinition<TArgs>(name, body, null)).Internal();

    /// <summary>Registers a table of the engine, which neither players nor the game see.</summary>
    internal TableDefinition<TRow, TKey> SystemTable<TRow, TKey>(string name, Func<TRow, TKey> key)
        where TRow : class, IFlatTable<TRow>
        where TKey : notnull =>
        Add(new TableDefinition<TRow, TKey>(name, _tables.Count, key, KeyCodec.For<TKey>()) { IsSystem = true });

    /// <summary>
    /// Registers a module's part of each tick of a rollback room. The server and every client run it as a transaction,
    /// after the players' calls and before their steps.
    /// </summary>
    /// <param name="name">It begins with <c>$</c>.</param>
    /// <param name="step">Returns the calls that follow it, each as a transaction of its own.</param>
    public void Simulate(string name, Func<ReducerContext, IReadOnlyList<ReducerCall>> step)
    {
        Lifecycle(name, ctx => ctx.Db.FollowUps = step(ctx));
        _stepRules.Add(_reducers[^1]);
    }

    /// <summary>Makes clients load a kernel before the game starts; see <c>ResidentKernels</c>.</summary>
    /// <param name="path">The path from which browsers download it.</param>
    /// <param name="kernel">Of several for one path, the one that leaves the least prediction counts.</param>
    public void LoadInClients(string path, ClientKernel kernel)
    {
        if (!_clientKernels.TryGetValue(path, out var earlier) || kernel.LevelWithout > earlier.LevelWithout)
            _clientKernels[path] = kernel;
    }

    /// <summary>Whether a reducer with this name has been registered.</summary>
    public bool HasReducer(string name) => _reducers.Exists(reducer => reducer.Name == name);

    /// <summary>Runs when a peer opens a new session; a rejection refuses the session.</summary>
    internal void OnConnect(Action<ReducerContext> body) => Lifecycle(EngineNames.Connect, body);

    /// <summary>Runs when a session ends permanently (after its resume window).</summary>
    internal void OnDisconnect(Action<ReducerContext> body) => Lifecycle(EngineNames.Disconnect, body);

    /// <summary>Registers a reducer that only the server starts. Its name begins with <c>$</c>.</summary>
    internal void Lifecycle(string name, Action<ReducerContext> body) => Add(new LifecycleReducer(name, body));

    /// <summary>Registers a lifecycle reducer that takes arguments, and may return bytes to the server.</summary>
    internal void Lifecycle<TArgs>(
        string name,
        Func<ReducerContext, TArgs, byte[]?> body,
        Func<TArgs, string?>? validate = null
    )
        where TArgs : class, IFlatTable<TArgs> => Add(new ReducerDefinition<TArgs>(name, body, validate).Internal());

    /// <summary>Registers the rules of motion states.</summary>
    internal void Motion(IMotionRules rules)
    {
        if (_motion is not null)
        {
            throw new InvalidOperationException("A game can have only one motion.");
        }
        if (rules.TickRateHz is < 10 or > 60)
        {
            throw new InvalidOperationException($"The motion's TickRateHz is {rules.TickRateHz}; it must be 10 to 60.");
        }
        if (rules.RewindMs is < 0 or > 1_000)
        {
            throw new InvalidOperationException($"The motion's RewindMs is {rules.RewindMs}; it must be 0 to 1,000.");
        }
        _motion = rules;
    }

    /// <summary>Completes the tables' extensions. Call it after <see cref="Motion"/>.</summary>
    internal void CompleteExtensions(IReadOnlyList<object>? modules) =>
        _tables.ForEach(table => (table.Extension as IRegisteringExtension)?.Complete(this, _motion!, modules));

    /// <summary>Whether the world is divided into zones.</summary>
    public bool HasZones => _zoneCells > 0;

    /// <summary>
    /// Partitions the world into square zones, each with its own journal, so that several machines can host it.
    /// </summary>
    /// <param name="sideCells">The side length in cells, at least 32; 0 for no zones.</param>
    internal void Zones(int sideCells) => _zoneCells = sideCells;

    /// <summary>The interpolation delay of smoothed fields.</summary>
    internal int SmoothDelayMs { get; set; }

    /// <inheritdoc cref="WorldDefinition.HidesPositions"/>
    internal Lazy<bool>? HidesPositions { get; set; }

    /// <inheritdoc cref="WorldDefinition.Triggers"/>
    internal AreaTriggers? Triggers { get; set; }

    internal StepBudget Budget { get; set; } = new();

    internal IReadOnlyList<object> Modules { get; set; } = [];

    /// <summary>Collects everything that <paramref name="define"/> registers.</summary>
    /// <exception cref="ArgumentException">A name is invalid, or is used twice.</exception>
    internal static WorldDefinition Define(
        string name,
        int version,
        Action<WorldBuilder> define,
        WorldOptions? options = null
    )
    {
        var builder = new WorldBuilder(options ?? new WorldOptions());
        define(builder);
        return builder.Build(name, version);
    }

    internal WorldDefinition Build(string name, int version)
    {
        if (
            _reducers.Find(reducer => reducer.Role is not null) is { } guarded
            && !_tables.Exists(table => table.Name == PlayerAccount.TableName)
        )
        {
            throw new ArgumentException($"The reducer {guarded.Name} requires a role: {PlayerAccount.Missing}.");
        }
        AddKeyCounters("$keys", isDurable: true);
        AddKeyCounters("$memory_keys", isDurable: false);
        AddKeyCounters("$shared_keys", isDurable: false, isShared: true);
        if (IsSharedJournal)
        {
            StoreOnlySharedTables();
        }
        // A zone has its neighbours' rows only near its borders.
        var sightMax = HasZones ? WorldLimits.RangeDefault : WorldLimits.RangeMax;
        foreach (var table in _tables)
        {
            (table.Frozen, table.IsFlat) = (true, _motion?.IsFlat == true);
            if (IsStill && !HasZones)
                table.Range = 0;
            else if (table is { HasCells: true, Range: 0 })
                (table.Range, table.SightMax) = (WorldLimits.RangeDefault, sightMax);
            table.IsSimulated =
                IsRollback
                && table is { IsPrivate: false, IsShared: false, IsDerived: false }
                && (!table.IsSystem || table is TableDefinition<KeyCounter, uint>);
            if (table is { IsSimulated: true, HasPrivateFields: true })
            {
                throw new ArgumentException(
                    $"Clients of a rollback room simulate all fields of the table {table.Name}, so none can be "
                        + "[Private]. Move such fields into a private table."
                );
            }
            CheckControl(table);
            if (table.HasTeamRule && TeamOf is null && !Role.IsClient)
            {
                throw new ArgumentException($"Teams see the table {table.Name}: override TeamOf in the game.");
            }
        }
        CompleteSeatRules();
        return new WorldDefinition(name, version, [.. _tables], [.. _reducers], Scheduled, _motion, Options)
        {
            Queries = [.. _queries],
            Data = [.. _data],
            PredictedCodeHash = PredictedCodeHash,
            Events = [.. _events],
            ZoneCells = _zoneCells,
            IsRollback = IsRollback,
            IsStill = IsStill || _motion is null,
            HasMeshModules = HasMeshModules,
            SmoothDelayMs = SmoothDelayMs,
            HidesPositions = HidesPositions,
            TeamOf = TeamOf,
            PhaseOf = PhaseOf,
            SightOf = SightOf,
            Triggers = Triggers,
            Bot = BotRule,
            RulesOfSeats = [.. _seatRules],
            Budget = Budget,
            RemovedTables = _removedTables,
            ScheduledReducers = _scheduledReducers,
            Modules = Modules,
            StepRules = [.. _stepRules],
            ClientKernels = _clientKernels,
        };
    }

    /// <summary>The number keeps overloads apart.</summary>
    private string SeatRuleName(string method) => $"${method}#{_seatRules.Count}";

    private void AddTouch(
        string method,
        Type? own,
        Type other,
        double radius,
        Action<ReducerContext, object?, object> body
    )
    {
        var rule = new TouchRule(method, own, other, radius, body);
        rule.Reducer = SystemReducer<TouchedRows>(SeatRuleName(method), Run).Predicted();
        _seatRules.Add(rule);

        byte[]? Run(ReducerContext ctx, TouchedRows keys)
        {
            rule.Run(ctx, keys);
            return null;
        }
    }

    private void CompleteSeatRules()
    {
        if (_seatRules.Count > 0 && IsStill)
            throw new ArgumentException("[Touch] and [AfterStep] run in the ticks of a motion: override Game.Motion.");
        _seatRules.ForEach(rule => rule.Complete(_tables, _motion!));
    }

    private void CheckControl(TableDefinition table)
    {
        if (table.Control is not { InputType: var input } control)
            return;
        if (!control.IsSteered && IsStill)
            throw new ArgumentException($"The step of {table.Name} needs ticks. Give the game a Motion.");
        if (!control.IsSteered)
            return;
        if (IsStill || (_motion!.InputType ?? input) != input)
        {
            throw new ArgumentException(
                $"The step of {table.Name} takes a {input.Name}, which is not the input of the game's motion. Take "
                    + $"that input, or write: protected override IMotion Motion => new Controls<{input.Name}>();"
            );
        }

        if (IsRollback && !table.IsSimulated)
        {
            throw new ArgumentException(
                $"Every client of a rollback room runs the step of {table.Name}: remove its [Owner] or [Visibility]."
            );
        }
    }

    /// <summary>Only shared tables are stored. The others stay, so that ordinals are the same as in a world.</summary>
    private void StoreOnlySharedTables()
    {
        _tables.ForEach(table => table.IsDurable = table.IsShared || table == Scheduled);
        _reducers.Clear();
        _zoneCells = 0;
        AddSystemTable(EngineNames.RankedNames, static (RankedName row) => new PeerId(row.High, row.Low));
    }

    private TableDefinition<TRow, TKey> AddSystemTable<TRow, TKey>(string name, Func<TRow, TKey> key)
        where TRow : class, IFlatTable<TRow>
        where TKey : notnull =>
        Add(new TableDefinition<TRow, TKey>(name, _tables.Count, key, KeyCodec.For<TKey>()) { IsSystem = true });

    private void AddKeyCounters(string name, bool isDurable, bool isShared = false)
    {
        var owners = _tables.FindAll(table =>
            table.HasAutoKey && (table.IsDurable, table.IsShared) == (isDurable, isShared)
        );
        if (owners.Count == 0)
        {
            return;
        }
        if (_zoneCells > 0 && !isShared)
        {
            throw new ArgumentException(
                $"The table {owners[0].Name} has an automatic key, which would repeat in each zone: remove Auto, and "
                    + "draw a long from ctx.Random."
            );
        }
        var counters = AddSystemTable(name, static (KeyCounter row) => row.Owner);
        counters.Scoped(isShared ? Scope.Game : Scope.Room).IsDurable = isDurable;
        owners.ForEach(table => table.Counters = counters);
    }

    /// <summary>A page has tables, reducers and queries in one object, so two owners cannot share a name.</summary>
    private void Claim(string name, string kind)
    {
        EngineNames.Check(name, kind);
        foreach (var other in _names)
        {
            if (other.Name == name && (other.Kind == kind || other.Owner != Owner))
            {
                throw new ArgumentException(
                    $"The {kind} {name} of {Owner} has the same name as a {other.Kind} of {other.Owner}: rename one."
                );
            }
        }
        _names.Add((name, kind, Owner));
    }

    private T Add<T>(T definition)
    {
        Checkpoint.Reached?.Invoke();
        if (definition is TableDefinition table)
        {
            foreach (var other in _tables)
            {
                if (other.Id == table.Id)
                {
                    throw new ArgumentException(
                        $"The names of the tables {other.Name} and {table.Name} have the same hash: rename one."
                    );
                }
            }
            _tables.Add(table);
        }
        if (definition is ReducerDefinition reducer)
        {
            foreach (var other in _reducers)
            {
                if (other.Name == reducer.Name)
                {
                    throw new ArgumentException($"Two reducers are named {reducer.Name}.");
                }
            }
            _reducers.Add(reducer);
        }
        return definition;
    }
}
