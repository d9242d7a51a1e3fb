using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Egregore.Modules;
using Egregore.Protocol;
using Egregore.World;

namespace Egregore.Npcs;

/// <summary>Where the minds of a kind of NPC may run, apart from the server.</summary>
public enum NpcHosts
{
    /// <summary>Also on cloud workers, which have an API key.</summary>
    Trusted,

    /// <summary>Only on the server.</summary>
    Server,

    /// <summary>
    /// Also on the helpers of the world's players. Such a host gets what the mind reads and recalls, and can make the
    /// NPC call the reducers that its kind allows.
    /// </summary>
    Anyone,
}

/// <summary>
/// A kind of NPC. Its constructor declares facts, actions and goals. A few times a second, each NPC senses its facts,
/// picks the goal with the highest score, plans the cheapest actions that reach it, and runs the first of them.
/// </summary>
/// <remarks>
/// All NPCs of a kind share the instance, and any thought may run on another machine. So the functions must depend only
/// on their <see cref="Mind"/>: keep state in its memory, and not in fields. A kind has at most 64 facts, 64 actions
/// and 64 goals.
/// </remarks>
[Stateless]
public abstract class NpcKind : IClientBotFactory
{
    private const int CountMax = 64;

    /// <summary>
    /// Identifies the kind in stored rows. Default: the class's name in lower case, as in <c>smith</c>.
    /// </summary>
    public virtual string Name =>
        field ??= string.Concat(
                GetType().Name.Split('`')[0].Select((c, i) => i > 0 && char.IsAsciiLetterUpper(c) ? $"-{c}" : $"{c}")
            )
            .ToLowerInvariant();

    /// <summary>The time between two thoughts, 50 to 60,000 milliseconds. Default 250.</summary>
    public int ThinkMs
    {
        get;
        init => field = Bounds.Within(value, 50, 60_000);
    } = 250;

    /// <summary>How far it sees players and lists rows that have a cell, 1 to 96 units. Default 16.</summary>
    public int Sight
    {
        get;
        init => field = Bounds.Within(value, 1, 96);
    } = 16;

    /// <summary>Where its mind may run. Default <see cref="NpcHosts.Trusted"/>.</summary>
    public NpcHosts Hosts { get; init; }

    /// <summary>
    /// Whether helpers may find its long paths, which needs the package Egregore.Helpers. The NPC then stands still for
    /// about half a second before such a trip. Helpers see the ground and both ends, and a dishonest one can choose a
    /// detour. Default false.
    /// </summary>
    public bool HelpersFindPaths { get; init; }

    /// <summary>
    /// With <see cref="NpcHosts.Anyone"/>: the allowance of each NPC for <see cref="NpcRules.ChargeGift"/>. It starts
    /// full, and takes an hour to refill. Default 0.
    /// </summary>
    public double GiftsPerHourMax
    {
        get;
        init => field = Bounds.Within(value, 0, double.MaxValue);
    }

    internal List<FactRule> Facts { get; } = [];

    internal List<ActionRule> Actions { get; } = [];

    internal List<GoalRule> Goals { get; } = [];

    internal List<EventRule> Events { get; } = [];

    internal List<(string Reducer, int PerMinute)> Allowed { get; } = [];

    internal InputRule? Steering { get; private set; }

    /// <summary>Declares something that an NPC senses as true or false. It is sensed in every thought.</summary>
    protected NpcFact Fact(string name, Func<Mind, bool> sense) => Fact(name, npc => sense(npc) ? 1.0 : 0.0);

    /// <summary>Declares something that an NPC senses by degree, from 0 to 1. It is true from 0.5 on.</summary>
    protected NpcFact Fact(string name, Func<Mind, double> sense) =>
        new(this, Add(Facts, new FactRule(name, sense, null)), false);

    /// <summary>
    /// Declares a fact that rises from 0 to 1 in this many seconds, such as hunger. It starts again when an action that
    /// causes its negation has finished.
    /// </summary>
    protected NpcFact Need(string name, double seconds)
    {
        var (topic, ms) = (
            NpcsModule.NpcMemory.NeedPrefix + name,
            Bounds.Within(seconds, 0.1, 1e9, nameof(seconds)) * 1e3
        );
        var rule = new FactRule(name, npc => (npc.TimeMs - (npc.Recall(topic)?.Value ?? npc.SpawnedMs)) / ms, topic);
        return new NpcFact(this, Add(Facts, rule), false);
    }

    /// <summary>Declares an action for the planner.</summary>
    /// <param name="name">Shown in the NPC's status.</param>
    /// <param name="run">Runs in every thought, until it returns true or fails.</param>
    /// <param name="causes">What the planner expects to hold afterwards.</param>
    /// <param name="requires">What must hold before. It is checked until the action's first step has finished.</param>
    /// <param name="cost">1 to 1,000,000. The planner picks the plan with the lowest sum, of at most 8 actions.</param>
    protected void Action(string name, Func<Mind, bool> run, NpcFact[] causes, NpcFact[]? requires = null, int cost = 1)
    {
        Bounds.Within(cost, 1, 1_000_000, nameof(cost));
        Add(Actions, new ActionRule(name, run, ConditionOf(requires), ConditionOf(causes), cost));
    }

    /// <summary>
    /// Declares a goal for the planner. It is not considered while it holds, or while it has no plan.
    /// </summary>
    /// <param name="name">Shown in the NPC's status.</param>
    /// <param name="wants">What has to hold.</param>
    /// <param name="weight">Its highest score, above 0.</param>
    /// <param name="considers">The score is the weight times the values of these. A goal needs more than 0.</param>
    protected void Goal(string name, NpcFact[] wants, double weight = 1, NpcFact[]? considers = null) =>
        AddGoal(name, ConditionOf(wants), 0, weight, considers ?? []);

    /// <summary>Declares a goal that consists of one action, which starts again whenever it has finished.</summary>
    /// <param name="name">Shown in the NPC's status.</param>
    /// <param name="run">Runs in every thought, until it returns true or fails.</param>
    /// <param name="weight">Its highest score, above 0.</param>
    /// <param name="considers">The score is the weight times the values of these. A goal needs more than 0.</param>
    protected void Goal(string name, Func<Mind, bool> run, double weight = 1, NpcFact[]? considers = null)
    {
        var action = Add(Actions, new ActionRule(name, run, default, default, 1));
        AddGoal(name, default, (ulong)action + 1, weight, considers ?? []);
    }

    /// <summary>
    /// Handles an <c>[Event]</c> that a player in the NPC's place would receive, at the start of its next thought. The
    /// handler can change the memory. At most 16 events are kept between two thoughts; later ones are dropped.
    /// </summary>
    protected void On<TEvent>(Action<Mind, TEvent> handle)
        where TEvent : class, IFlatTable<TEvent> =>
        Add(Events, new EventRule(typeof(TEvent), game => game.EventOf<TEvent>(), (npc, e) => handle(npc, (TEvent)e)));

    /// <summary>
    /// Limits how often each NPC calls a reducer. A kind with <see cref="NpcHosts.Anyone"/> can call only the reducers
    /// that it lists in this way, wherever its mind runs.
    /// </summary>
    /// <param name="reducer">Its name, as in <c>nameof(Calls.Dig)</c>.</param>
    /// <param name="perMinute">1 to 60,000. It is also the burst limit.</param>
    protected void Allow(string reducer, int perMinute) =>
        Add(Allowed, (reducer, Bounds.Within(perMinute, 1, 60_000, nameof(perMinute))));

    /// <summary>
    /// Changes the input that steering has chosen, at every tick of the motion, as for sprinting or aiming. It always
    /// runs on the server, and can only read.
    /// </summary>
    /// <typeparam name="TInput">The input of the game's motion.</typeparam>
    protected void AdjustInput<TInput>(Func<Mind, TInput, TInput> change)
        where TInput : unmanaged =>
        Steering = (npc, input) =>
        {
#pragma warning disable EGGAME108 // An input has no pointers, so its size is the same on every host.
            Mind.RequireInput(Unsafe.SizeOf<TInput>(), input.Length);
#pragma warning restore EGGAME108
            MemoryMarshal.Write(input, change(npc, MemoryMarshal.Read<TInput>(input)));
        };

    IClientBot IClientBotFactory.Create(Database rows, PeerId self, string name, Position home, ulong seed)
    {
        Validate();
        return new ClientMind(this, rows, self, name, home, seed);
    }

    /// <exception cref="ArgumentException">It could never do what it declares.</exception>
    internal void Validate()
    {
        // A kind without any behaviour is one that the rules steer.
        if (Goals.Count == 0 && Actions.Count > 0)
            throw new ArgumentException($"The NPC kind {Name} has no goal: call Goal(…) in its constructor.");
        foreach (var goal in Goals.Where(goal => goal.Plan == 0))
        {
            if (!Actions.Exists(action => action.Causes.Shares(goal.Wants)))
            {
                throw new ArgumentException(
                    $"No action of the kind {Name} causes anything that its goal '{goal.Name}' wants."
                );
            }
        }
    }

    private void AddGoal(string name, Condition wants, ulong plan, double weight, NpcFact[] considers)
    {
        Bounds.Within(weight, double.Epsilon, double.MaxValue, nameof(weight));
        _ = ConditionOf(considers);
        Add(Goals, new GoalRule(name, wants, plan, weight, [.. considers]));
    }

    private Condition ConditionOf(NpcFact[]? facts)
    {
        Condition condition = default;
        foreach (var fact in facts ?? [])
        {
            if (fact.Kind != this)
                throw new ArgumentException($"The kind {Name} uses a fact that it has not declared.");
            condition = new(condition.Mask | fact.Bit, condition.Values | (fact.IsNegated ? 0 : fact.Bit));
        }

        return condition;
    }

    private int Add<T>(List<T> list, T item, [CallerArgumentExpression(nameof(list))] string listName = "")
    {
        if (list.Count == CountMax)
        {
            throw new ArgumentException(
                $"{GetType().Name} has more than {CountMax} {listName}: split it into two kinds."
            );
        }
        list.Add(item);
        return list.Count - 1;
    }
}

/// <summary>
/// A fact that a kind of NPC has declared. <c>!fact</c> is its negation, whose value is 1 minus its own.
/// </summary>
public readonly struct NpcFact
{
    internal NpcFact(NpcKind kind, int index, bool isNegated) => (Kind, Index, IsNegated) = (kind, index, isNegated);

    internal NpcKind? Kind { get; }

    internal int Index { get; }

    internal bool IsNegated { get; }

    internal ulong Bit => 1UL << Index;

    /// <summary>Returns the negation.</summary>
    public static NpcFact operator !(NpcFact fact) => new(fact.Kind!, fact.Index, !fact.IsNegated);
}

/// <summary>Values for some of a kind's facts, with a bit for each fact.</summary>
internal readonly record struct Condition(ulong Mask, ulong Values)
{
    public bool Holds(ulong facts) => (facts & Mask) == Values;

    public ulong ApplyTo(ulong facts) => (facts & ~Mask) | Values;

    /// <summary>Whether both have the same value for at least one fact.</summary>
    public bool Shares(Condition other) => (Mask & other.Mask & ~(Values ^ other.Values)) != 0;
}

internal delegate void InputRule(Mind npc, Span<byte> input);

/// <summary>A fact. A need has the topic of the memory that holds the time at which it was last met.</summary>
internal sealed record FactRule(string Name, Func<Mind, double> Sense, string? NeedTopic);

internal sealed record ActionRule(string Name, Func<Mind, bool> Run, Condition Requires, Condition Causes, int Cost);

/// <summary>A goal. One that consists of an action has that as its plan; for others, the plan is 0.</summary>
internal sealed record GoalRule(string Name, Condition Wants, ulong Plan, double Weight, NpcFact[] Considers);

internal sealed record EventRule(Type Type, Func<WorldDefinition, EventDefinition?> Find, Action<Mind, object> Handle);
