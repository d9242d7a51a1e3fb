using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Egregore.Modules;
using Egregore.Npcs.Protocol;
using Egregore.Protocol;
using Egregore.World;
using static Egregore.Npcs.NpcsModule;

namespace Egregore.Npcs;

/// <summary>A player or an NPC that an NPC sees.</summary>
/// <param name="Id">Its id.</param>
/// <param name="At">Its position.</param>
/// <param name="IsNpc">Whether it is an NPC.</param>
public sealed record SeenPlayer(PeerId Id, Position At, bool IsNpc);

/// <summary>
/// One NPC during a thought: what it perceives and remembers, and what it can do. It is valid only until the function
/// that receives it returns.
/// </summary>
/// <remarks>
/// An action is made of steps: <see cref="WalkTo"/>, <see cref="Wander"/>, <see cref="Wait"/> and <see cref="Call"/>.
/// Each returns true once it has finished, and keeps doing so until the action ends. Join them with
/// <c>&amp;&amp;</c> to run them in order. Steps are told apart by the order in which the action reaches them, and an
/// action has at most 64.
/// </remarks>
[DeterministicContext(
    "A mind",
    "all NPCs of a kind share its code, and each thought may run on another machine: use npc.TimeMs, npc.Random and "
        + "npc.Remember, or call a reducer"
)]
public sealed partial class Mind
{
    internal const int CallsMax = 4;
    internal const int NotesMax = 32;

    private readonly Dictionary<Type, Table> _tables = [];
    private readonly List<(PeerId Id, Position At, bool IsBot)> _seen = [];
    private SeenPlayer[]? _nearby;
    private bool _hasLooked;

    /// <summary>The NPC's id as a player.</summary>
    public PeerId Id => _view.Id;

    /// <summary>The name that players see.</summary>
    public string Name => _view.Name;

    /// <summary>Its position.</summary>
    public Position Here => _motion.Position(_view.State);

    /// <summary>Its position when it joined.</summary>
    public Position Home => _view.Home;

    /// <summary>The name of the goal that its last thought has chosen; empty if there is none.</summary>
    public string Goal => _view.Plan.Goal == 0 ? "" : _view.Kind.Goals[(int)_view.Plan.Goal - 1].Name;

    /// <summary>The server's time, in milliseconds since the Unix epoch.</summary>
    public long TimeMs { get; private set; }

    /// <summary>
    /// Random numbers that a host can predict. An action gets the same sequence in every thought until it ends, so
    /// <c>npc.WalkTo(npc.Random.Pick(spots))</c> keeps its target.
    /// </summary>
    public DeterministicRandom Random
    {
        get
        {
            if (_seedMs is { } timeMs)
                field.Reset(_view.Seed ^ ((ulong)timeMs * 0x9E3779B97F4A7C15));
            _seedMs = null;
            return field;
        }
    } = new(0);

    /// <summary>
    /// All players and NPCs within its <see cref="NpcKind.Sight"/>, nearest first. The game's fog of war applies.
    /// </summary>
    /// <remarks>It sorts them all. In a crowd, prefer <see cref="NearbyPlayers"/> or <see cref="Locate"/>.</remarks>
    public IReadOnlyList<SeenPlayer> Nearby => _nearby ??= [.. InSight(withNpcs: true)];

    /// <summary><see cref="Nearby"/> without the NPCs.</summary>
    public IEnumerable<SeenPlayer> NearbyPlayers => InSight(withNpcs: false);

    /// <summary>The nearest of <see cref="Nearby"/> that is not an NPC, or null.</summary>
    public SeenPlayer? NearestPlayer => NearbyPlayers.FirstOrDefault();

    /// <summary>All that it remembers, from reducers and from its own notes.</summary>
    public IEnumerable<NpcMemory> Memories =>
        Recallable(MindView.AllTopics).Where(memory => memory.IsAlive(TimeMs) && !memory.IsNeed());

    internal long SpawnedMs => _view.SpawnedMs;

    /// <summary>
    /// Finds one player or NPC, such as its target or an attacker, even beyond its <see cref="NpcKind.Sight"/>.
    /// </summary>
    /// <returns>Null if a player in the NPC's place could not see it.</returns>
    public SeenPlayer? Locate(PeerId player) => _view.Locate(player);

    /// <summary>Its motion state, such as a <see cref="TopDownState"/>.</summary>
    /// <exception cref="ArgumentException">The game's motion has another type of state.</exception>
    public TState State<TState>()
        where TState : unmanaged =>
        typeof(TState) == _motion.StateType
            ? MemoryMarshal.Read<TState>(_view.State)
            : throw new ArgumentException($"The state of the game's motion is not a {typeof(TState).Name}.");

    /// <summary>The input of its last tick.</summary>
    /// <exception cref="ArgumentException">The game's motion has an input of another size.</exception>
    public TInput LastInput<TInput>()
        where TInput : unmanaged
    {
        RequireInput(Unsafe.SizeOf<TInput>(), _motion.InputSizeBytes);
        return MemoryMarshal.Read<TInput>(_view.State[^_motion.InputSizeBytes..]);
    }

    /// <summary>A row, or null if there is none or if a player in the NPC's place would not receive it.</summary>
    /// <exception cref="ArgumentException">
    /// There is no such table, it is private, or its key has another type.
    /// </exception>
    public TRow? Find<TRow, TKey>(TKey key)
        where TRow : class, IFlatTable<TRow>
        where TKey : notnull
    {
        var table = TableOf<TRow>();
        if (table is Table<TRow, TKey> typed && _view.SeesAllOf(table))
            return typed.Find(key);
        var codec = (table.Definition as TableDefinition<TRow, TKey>)?.Codec
            ?? throw new ArgumentException($"The key of {typeof(TRow).Name} is not of the type {typeof(TKey).Name}.");
        var bytes = new byte[codec.SizeBytes(key)];
        Array.Resize(ref bytes, codec.Write(key, bytes));
        return _view.Read<TRow>(table, bytes).FirstOrDefault();
    }

    /// <inheritdoc cref="Find{TRow, TKey}"/>
    public TRow? Find<TRow>(PeerId key)
        where TRow : class, IFlatTable<TRow> => Find<TRow, PeerId>(key);

    /// <inheritdoc cref="Find{TRow, TKey}"/>
    public TRow? Find<TRow>(int key)
        where TRow : class, IFlatTable<TRow> => Find<TRow, int>(key);

    /// <inheritdoc cref="Find{TRow, TKey}"/>
    public TRow? Find<TRow>(string key)
        where TRow : class, IFlatTable<TRow> => Find<TRow, string>(key);

    /// <summary>
    /// Copies the rows that a player in the NPC's place would receive. Of a table with cells, these are only the rows
    /// in the cells that its <see cref="NpcKind.Sight"/> reaches.
    /// </summary>
    /// <exception cref="ArgumentException">There is no such table, or it is private.</exception>
    public IReadOnlyList<TRow> Rows<TRow>()
        where TRow : class, IFlatTable<TRow> => _view.Read<TRow>(TableOf<TRow>(), key: null);

    /// <summary>The memory with this topic and player, or null.</summary>
    public NpcMemory? Recall(string topic, PeerId about = default)
    {
        foreach (var memory in Recallable(topic))
        {
            if (memory.About == about && memory.Topic == topic && memory.IsAlive(TimeMs))
                return memory;
        }

        return null;
    }

    /// <summary>
    /// Stores a memory, unless an earlier <see cref="Call"/> of this thought is refused. It costs a transaction, unless
    /// the NPC has the same memory for at least half of that time. A thought can make 32 changes.
    /// </summary>
    /// <param name="topic">1 to 64 characters.</param>
    /// <param name="about">The player that it concerns. Default: none.</param>
    /// <param name="value">A finite number.</param>
    /// <param name="text">At most 200 characters.</param>
    /// <param name="seconds">How long the NPC remembers it. Default 0: for ever.</param>
    /// <returns>True, so that it can follow a step.</returns>
    /// <exception cref="ArgumentException">An argument is out of range.</exception>
    public bool Remember(string topic, PeerId about = default, double value = 1, string text = "", double seconds = 0)
    {
        if (NpcMemory.Problem(topic, value, text) is { } problem)
            throw new ArgumentException(problem);
        var (known, untilMs) = (Recall(topic, about), NpcMemory.EndOf(seconds, TimeMs));
        var lasts = untilMs == 0 ? known?.UntilMs == 0 : known?.UntilMs >= TimeMs + ((untilMs - TimeMs) / 2);
        return (lasts && known!.Value == value && known.Text == text) || AddNote(topic, about, value, text, untilMs);
    }

    /// <summary>Deletes a memory, if there is one. Returns true, so that it can follow a step.</summary>
    public bool Forget(string topic, PeerId about = default) =>
        Recall(topic, about) is null || AddNote(topic, about, 0, "", untilMs: 1);

    /// <summary>
    /// A step that walks to a position, around walls. The target may move from one thought to the next. If there is no
    /// path, or the NPC makes no progress for three seconds, the goal <see cref="Fail">fails</see>.
    /// </summary>
    /// <param name="target">Its height counts only on a navmesh, if it differs by more than 2 units.</param>
    /// <param name="within">The distance at which it has arrived, 0.25 to 1,000 units.</param>
    /// <param name="direct">Whether to walk in a straight line, without pathfinding.</param>
    public bool WalkTo(Position target, double within = 1.5, bool direct = false) =>
        Walk(target, within, direct ? Gait.Direct : Gait.Walk)
        ?? Fail("There is no path to the target, or it is blocked.");

    /// <summary>A step that walks to a random point in a square. It also ends if there is no path.</summary>
    /// <param name="centre">The square's centre.</param>
    /// <param name="radius">Half of its side, 0 to 10,000 units.</param>
    public bool Wander(Position centre, double radius)
    {
        var (x, z) = _motion.Ground(centre);
        Bounds.Within(radius, 0, 10_000, nameof(radius));
        return Walk(_motion.OnGround(x + Offset(), z + Offset(), centre), 1, Gait.Walk) ?? FinishStep();

        double Offset() => radius * (Random.Next(2_001) - 1_000) / 1_000;
    }

    /// <summary>A step that takes this many seconds, rounded up to the next thought.</summary>
    public bool Wait(double seconds)
    {
        if (BeginStep())
            return true;
        _plan = _plan with { WaitMs = _plan.WaitMs == 0 ? TimeMs : _plan.WaitMs };
        if (TimeMs - _plan.WaitMs < seconds * 1_000)
            return false;
        _plan = _plan with { WaitMs = 0 };
        return FinishStep();
    }

    /// <summary>
    /// A step that calls a reducer, as a player would, after this thought. It returns true at once. If the server
    /// refuses the call, the goal <see cref="Fail">fails</see>. A thought can make four calls.
    /// </summary>
    public bool Call(ReducerCall call)
    {
        if (BeginStep())
            return true;
        if (_calls.Count == CallsMax)
            throw new InvalidOperationException($"A thought can make at most {CallsMax} calls: add a Wait.");
        _calls.Add(new Request { Reducer = call.Reducer, Arguments = call.Arguments });
        return FinishStep();
    }

    /// <summary>Holds an input of the game's motion until the next thought, in place of walking.</summary>
    /// <returns>True, so that a step can follow.</returns>
    /// <exception cref="ArgumentException">The game's motion has an input of another size.</exception>
    public bool Hold<TInput>(TInput input)
        where TInput : unmanaged
    {
        RequireAction();
        RequireInput(Unsafe.SizeOf<TInput>(), _motion.InputSizeBytes);
        _input = MemoryMarshal.AsBytes(new ReadOnlySpan<TInput>(in input)).ToArray();
        return true;
    }

    /// <summary>Gives up the goal, and does not consider it for three seconds. Returns false.</summary>
    /// <param name="reason">Shown in the NPC's status.</param>
    public bool Fail(string reason)
    {
        RequireAction();
        _problem = reason.Length == 0 ? "The action has failed." : reason;
        return false;
    }

    internal static void RequireInput(int sizeBytes, int expectedBytes)
    {
        if (sizeBytes != expectedBytes)
            throw new ArgumentException($"The input of the game's motion has {expectedBytes} bytes, not {sizeBytes}.");
    }

    private NpcMemory[] Recallable(string topic)
    {
        _view.OnRecall(topic);
        return _memories;
    }

    private IEnumerable<SeenPlayer> InSight(bool withNpcs)
    {
        var here = Here;
        if (!_hasLooked)
        {
            _seen.Clear();
            _view.FindNearby(_seen);
            _hasLooked = true;
        }

        return _seen
            .Where(other => withNpcs || !other.IsBot)
            .OrderBy(other => _motion.GroundDistance(here, other.At))
            .Select(other => new SeenPlayer(other.Id, other.At, other.IsBot));
    }

    /// <summary>Returns whether it has arrived; null if there is no path.</summary>
    private bool? Walk(Position target, double within, Gait gait)
    {
        Bounds.Within(within, 0.25, 1_000, nameof(within));
        if (BeginStep() || (_motion.GoalDistance(Here, target) <= within && FinishStep()))
            return true;
        var route = new Route(
            target.ToPoint(),
            DeterministicMath.ToInt(Math.Floor(within * Position.RawPerUnit)),
            gait
        );
        if (_view.Route.Gait == Gait.Blocked && !Walker.IsNew(_view.Route, route))
            return null;
        _route = route;
        return false;
    }

    private Table TableOf<TRow>()
    {
        if (_tables.TryGetValue(typeof(TRow), out var known))
            return known;
        foreach (var table in _world.Tables)
        {
            if (table.GetType().GenericTypeArguments[0] != typeof(TRow))
                continue;
            return table.Definition.IsHidden
                ? throw new ArgumentException(
                    $"A mind reads the private table {typeof(TRow).Name}, but sees only what a player would. Give the "
                        + "rows an [Owner], or let a reducer call ctx.Remember."
                )
                : _tables[typeof(TRow)] = table;
        }

        throw new ArgumentException($"{typeof(TRow).Name} is not a table of the game.");
    }
}
