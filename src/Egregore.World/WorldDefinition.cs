using System.Collections.Immutable;
using System.ComponentModel;
using Egregore.Protocol;

namespace Egregore.World;

/// <summary>
/// Everything that a game registered; immutable. Databases, servers, caches and replays are made from it.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class WorldDefinition
{
    /// <summary>The index of <see cref="PlayerCalls"/> by player.</summary>
    internal const string PlayerCallsIndex = "player";

    private readonly Dictionary<string, ReducerDefinition> _reducers = new(StringComparer.Ordinal);
    private readonly ReducerDefinition[] _reducersByName;

    internal WorldDefinition(
        string name,
        int version,
        ImmutableArray<TableDefinition> tables,
        ImmutableArray<ReducerDefinition> reducers,
        TableDefinition<ScheduledCall, ScheduledId> scheduled,
        IMotionRules? motion,
        WorldOptions options
    )
    {
        Name = name;
        Version = version;
        AllTables = tables;
        HasControlledRows = tables.Any(static table => table.IsControlled);
        Reducers = reducers;
        Scheduled = scheduled;
        Motion = motion;
        Options = options;
        foreach (var reducer in reducers)
        {
            _reducers.Add(reducer.Name, reducer);
        }
        _reducersByName = [.. reducers.OrderBy(reducer => reducer.Name, StringComparer.Ordinal)];
        OnConnect = _reducers.GetValueOrDefault(EngineNames.Connect);
        OnDisconnect = _reducers.GetValueOrDefault(EngineNames.Disconnect);
    }

    /// <summary>The game's name.</summary>
    public string Name { get; }

    /// <summary>The game's version.</summary>
    public int Version { get; }

    /// <summary>The game's tables, in the order of their registration.</summary>
    public IEnumerable<TableDefinition> Tables => AllTables.Where(table => !table.IsSystem);

    /// <summary>The game's reducers, in the order of their registration.</summary>
    public ImmutableArray<ReducerDefinition> Reducers { get; }

    internal ImmutableArray<DataDefinition> Data { get; init; } = [];

    /// <summary>Identifies the motion and the data files. Clients and replays with another one are refused.</summary>
    public ushort Fingerprint => (ushort)((Motion?.Fingerprint ?? 0) + Data.Sum(file => file.Hash));

    /// <summary>See <see cref="WorldBuilder.PredictedCodeHash"/>; 0 if unknown.</summary>
    internal ulong PredictedCodeHash { get; init; }

    /// <summary>
    /// Identifies the tables that a rollback room simulates. A sum, since hosts register them in different orders.
    /// </summary>
    internal ulong SimulatedTablesHash
    {
        get
        {
            var sum = 0UL;
            foreach (var table in AllTables)
                sum = unchecked(sum + (table.IsSimulated ? table.Id ^ table.Schema.Hash : 0));
            return sum;
        }
    }

    /// <summary>The game's queries, in the order of their registration.</summary>
    public ImmutableArray<QueryDefinition> Queries { get; internal init; } = [];

    /// <summary>The game's events, in the order of their registration.</summary>
    public ImmutableArray<EventDefinition> Events { get; internal init; } = [];

    /// <summary>The rules of motion states, or null for a game without movement.</summary>
    public IMotionRules? Motion { get; }

    /// <summary>The side length of a zone in cells; 0 if the world has no zones.</summary>
    public int ZoneCells { get; internal init; }

    /// <summary>Whether clients simulate the whole public world.</summary>
    public bool IsRollback { get; internal init; }

    /// <summary>
    /// Whether players may link to each other: the game has a motion, or a module that needs the mesh. The server still
    /// forbids links in a game with fog of war, or if its options say so.
    /// </summary>
    public bool UsesMesh => !IsStill || HasMeshModules;

    /// <summary>Whether a module may send messages over the mesh, also through the server's relay.</summary>
    public bool HasMeshModules { get; internal init; }

    /// <summary>The world's seed and room.</summary>
    public WorldOptions Options { get; }

    /// <summary>The game's fixed interpolation delay, in milliseconds; 0 if each client adapts its own.</summary>
    public int SmoothDelayMs { get; internal init; }

    /// <summary>The interpolation delay of a client on a good line, for code that cannot know the real one.</summary>
    public int UsualDelayMs => SmoothDelayMs > 0 ? SmoothDelayMs : 100;

    /// <summary>Whether players have no position.</summary>
    internal bool IsStill { get; init; }

    /// <summary>Whether the game has fog of war. Lazy, because a client may lack the code of that rule.</summary>
    public Lazy<bool>? HidesPositions { get; internal init; }

    /// <inheritdoc cref="WorldBuilder.TeamOf"/>
    internal Func<PeerId, int?>? TeamOf { get; init; }

    /// <inheritdoc cref="WorldBuilder.PhaseOf"/>
    internal Func<Database, RoomPhase>? PhaseOf { get; init; }

    /// <inheritdoc cref="WorldBuilder.SightOf"/>
    internal Func<PeerId, Sight?>? SightOf { get; init; }

    /// <summary>Null in a game without bots.</summary>
    internal BotRule? Bot { get; init; }

    internal SeatRule[] RulesOfSeats { get; init; } = [];

    /// <summary>The trimmer removes the code that this guards from a game without such rules.</summary>
    internal bool HasSeatRules => RulesOfSeats.Length > 0;

    /// <summary>The trimmer removes the code that this guards from a game without such rows.</summary>
    internal bool HasControlledRows { get; }

    /// <summary>Whether seats touch a table's rows where their players have drawn them.</summary>
    internal bool RewindsTouchesOf(TableDefinition table)
    {
        if (IsRollback || Motion is not { RewindMs: > 0 } || table.SmoothFields.Count == 0)
            return false;
        foreach (var rule in RulesOfSeats)
        {
            if (rule is TouchRule touch && touch.Other == table)
                return true;
        }

        return false;
    }

    /// <summary>Null in a game without areas.</summary>
    internal AreaTriggers? Triggers { get; init; }

    internal StepBudget Budget { get; init; } = new();

    /// <summary>The instances of the game's modules that own these reducers.</summary>
    public IReadOnlyList<object> Modules { get; internal init; } = [];

    /// <summary>See <see cref="WorldBuilder.Simulate"/>.</summary>
    internal ReducerDefinition[] StepRules { get; init; } = [];

    /// <summary>The arguments of <see cref="WorldBuilder.LoadInClients"/>.</summary>
    public IReadOnlyDictionary<string, ClientKernel> ClientKernels { get; internal init; } =
        new Dictionary<string, ClientKernel>();

    internal ImmutableArray<TableDefinition> AllTables { get; }

    /// <summary>The tables that the journal knows.</summary>
    internal IEnumerable<TableDefinition> DurableTables => AllTables.Where(table => table.IsDurable);

    /// <summary>Whether a restart empties a table that reducers fill.</summary>
    internal bool HasNonDurableTables => Tables.Any(table => table is { IsDurable: false, IsDerived: false });

    /// <summary>The names of tables that the game declares as removed.</summary>
    internal string[] RemovedTables { get; init; } = [];

    /// <summary>The names of the reducers that the rules may schedule.</summary>
    internal string[] ScheduledReducers { get; init; } = [];

    internal TableDefinition<ScheduledCall, ScheduledId> Scheduled { get; }

    /// <summary>Players who went to other zones or came from them; only the server of a zone has it.</summary>
    internal TableDefinition<MovedPlayer, PeerId>? Moved { get; private init; }

    /// <summary>The scheduled calls whose home is a player. Null without zones, and on a client.</summary>
    internal TableDefinition<PlayerCall, ScheduledId>? PlayerCalls { get; private init; }

    internal ReducerDefinition? OnConnect { get; }

    internal ReducerDefinition? OnDisconnect { get; }

    /// <summary>Returns this definition with the server-only tables added.</summary>
    internal WorldDefinition ForServer()
    {
        if (ZoneCells == 0 || Moved is not null)
        {
            return this;
        }
        var moved = new TableDefinition<MovedPlayer, PeerId>(
            "$moved",
            AllTables.Length,
            player => new PeerId(player.High, player.Low),
            KeyCodec.For<PeerId>()
        )
        {
            IsSystem = true,
        };
        var playerCalls = new TableDefinition<PlayerCall, ScheduledId>(
            "$player_calls",
            AllTables.Length + 1,
            static call => new ScheduledId(call.At, call.Id),
            Scheduled.Codec
        )
        {
            IsSystem = true,
        };
        playerCalls.Index(PlayerCallsIndex, static call => new PeerId(call.High, call.Low));
        return new(Name, Version, [.. AllTables, moved, playerCalls], Reducers, Scheduled, Motion, Options)
        {
            Queries = Queries,
            Data = Data,
            PredictedCodeHash = PredictedCodeHash,
            Events = Events,
            ZoneCells = ZoneCells,
            SmoothDelayMs = SmoothDelayMs,
            IsStill = IsStill,
            HasMeshModules = HasMeshModules,
            HidesPositions = HidesPositions,
            TeamOf = TeamOf,
            PhaseOf = PhaseOf,
            SightOf = SightOf,
            Triggers = Triggers,
            Bot = Bot,
            RulesOfSeats = RulesOfSeats,
            Budget = Budget,
            RemovedTables = RemovedTables,
            ScheduledReducers = ScheduledReducers,
            Modules = Modules,
            ClientKernels = ClientKernels,
            Moved = moved,
            PlayerCalls = playerCalls,
        };
    }

    /// <summary>Finds a reducer by name, or null.</summary>
    public ReducerDefinition? FindReducer(string name) => _reducers.GetValueOrDefault(name);

    /// <summary>The event with this record, or null.</summary>
    public EventDefinition? EventOf<TEvent>()
        where TEvent : class, IFlatTable<TEvent>
    {
        foreach (var candidate in Events)
        {
            if (candidate is EventDefinition<TEvent>)
            {
                return candidate;
            }
        }
        return null;
    }

    /// <summary>Finds a query by name, or null.</summary>
    public QueryDefinition? FindQuery(string name) => Queries.FirstOrDefault(query => query.Name == name);

    /// <summary>Finds a reducer by name, without allocating.</summary>
    internal ReducerDefinition? FindReducer(ReadOnlySpan<char> name)
    {
        for (var (low, high) = (0, _reducersByName.Length); low < high; )
        {
            var middle = (low + high) / 2;
            var order = name.SequenceCompareTo(_reducersByName[middle].Name);
            if (order == 0)
                return _reducersByName[middle];
            (low, high) = order < 0 ? (low, middle) : (middle + 1, high);
        }

        return null;
    }
}
