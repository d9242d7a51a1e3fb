using Egregore.World;
using static Egregore.Npcs.NpcsModule;

namespace Egregore.Npcs;

/// <summary>What NPCs remember of players' deeds, and what they think of those players.</summary>
/// <remarks>
/// A deed is a memory with the topic <c>deed:NAME</c>. An NPC keeps 32, at most 8 of them about one player, and forgets
/// the lightest first. It tells NPCs near it of a deed that weighs 10 or more, and they remember it at half the weight.
/// </remarks>
public static class Deeds
{
    internal const string Prefix = "deed:";
    private const int WeightMax = 100;
    private const int NotableWeightMin = 10;
    private const int DeedsMax = 32;
    private const int DeedsOfPlayerMax = 8;
    private const int NameLengthMax = 40;

    /// <summary>Makes an NPC remember what a player has done to it. The weights of a repeated deed add up.</summary>
    /// <param name="ctx">The reducer's context.</param>
    /// <param name="npc">The NPC.</param>
    /// <param name="by">The player.</param>
    /// <param name="deed">
    /// 1 to 40 characters that complete "Ada … Mira", such as <c>robbed</c> or <c>found the ring of</c>.
    /// </param>
    /// <param name="weight">From -100 for the worst harm to 100 for the greatest help.</param>
    /// <param name="seconds">After how long the deed and its rumours are forgotten; 0 for never.</param>
    /// <exception cref="ArgumentException">The deed or the weight is out of bounds.</exception>
    public static void RememberDeed(
        this ReducerContext ctx,
        PeerId npc,
        PeerId by,
        string deed,
        int weight,
        int seconds = 0
    )
    {
        if (deed.Length is 0 or > NameLengthMax || weight is < -WeightMax or > WeightMax)
        {
            throw new ArgumentException(
                $"A deed has 1 to {NameLengthMax} characters, and weighs -{WeightMax} to {WeightMax}: "
                    + $"not '{deed}' with {weight}."
            );
        }
        var sum = Math.Clamp((ctx.Recall(npc, Prefix + deed, by)?.Value ?? 0) + weight, -WeightMax, WeightMax);
        Store(ctx, npc, Prefix + deed, by, sum, seconds, source: npc);
    }

    /// <summary>Makes an NPC forget a deed. Other NPCs keep what they have heard.</summary>
    public static void ForgetDeed(this ReducerContext ctx, PeerId npc, PeerId by, string deed) =>
        ctx.Forget(npc, Prefix + deed, by);

    /// <summary>Whether an NPC remembers a player's deed, or has heard of it.</summary>
    public static bool KnowsDeed(this ReducerContext ctx, PeerId npc, PeerId by, string deed) =>
        ctx.Recall(npc, Prefix + deed, by) is not null;

    /// <summary>The sum of the weights of the player's deeds that the NPC knows of, limited to -100 to 100.</summary>
    public static int Opinion(this ReducerContext ctx, PeerId npc, PeerId of) => Sum(ctx.MemoriesOf(npc), of);

    /// <summary>Whether this NPC remembers a player's deed, or has heard of it.</summary>
    public static bool KnowsDeed(this Mind npc, PeerId by, string deed) =>
        npc.Memories.Any(memory => IsDeed(memory) && memory.About == by && NameOf(memory).SequenceEqual(deed));

    /// <summary>This NPC's opinion of a player, from -100 to 100.</summary>
    public static int Opinion(this Mind npc, PeerId of) => Sum(npc.Memories, of);

    internal static IEnumerable<NpcMemory> Of(ReducerContext ctx, PeerId npc) => ctx.MemoriesOf(npc).Where(IsDeed);

    internal static bool IsNotable(NpcMemory deed) => Math.Abs(deed.Value) >= NotableWeightMin;

    /// <summary>As in <c>robbed Mira</c>, or <c>robbed me</c>.</summary>
    internal static string Describe(Database db, NpcMemory deed) =>
        $"{NameOf(deed)} {(IsFirstHand(deed) ? "me" : db.Table<Npc, PeerId>().Find(deed.Source)?.Name ?? "somebody")}";

    internal static bool IsFirstHand(NpcMemory deed) => deed.Source == deed.Npc;

    /// <summary>Tells an NPC of a deed, unless it already has a better account of it.</summary>
    internal static void PassOn(ReducerContext ctx, PeerId hearer, NpcMemory deed)
    {
        var weight = Math.Truncate(deed.Value / 2);
        var known = ctx.Recall(hearer, deed.Topic, deed.About);
        var seconds = deed.UntilMs == 0 ? 0 : Math.Max(1, (int)((deed.UntilMs - ctx.WorldTimeMs) / 1_000));
        if (
            deed.Source != hearer
            && (known is null || (!IsFirstHand(known) && Math.Abs(known.Value) < Math.Abs(weight)))
        )
        {
            Store(ctx, hearer, deed.Topic, deed.About, weight, seconds, deed.Source);
        }
    }

    private static void Store(
        ReducerContext ctx,
        PeerId npc,
        string topic,
        PeerId by,
        double weight,
        int seconds,
        PeerId source
    )
    {
        if (ctx.Recall(npc, topic, by) is null)
        {
            NpcMemory[] all = [.. Of(ctx, npc)];
            NpcMemory[] own = [.. all.Where(deed => deed.About == by)];
            var rivals =
                own.Length >= DeedsOfPlayerMax ? own
                : all.Length >= DeedsMax ? all
                : [];
            if (rivals.MinBy(deed => (Math.Abs(deed.Value), deed.AtMs)) is { } lightest)
            {
                // Rumours of equal weight would displace each other for ever.
                var margin = Math.Abs(weight) - Math.Abs(lightest.Value);
                if (margin < 0 || (margin == 0 && source != npc))
                    return;
                ctx.Forget(npc, lightest.Topic, lightest.About);
            }
        }
        ctx.Remember(npc, topic, by, weight, seconds: seconds, source: source);
        if (Math.Abs(weight) >= NotableWeightMin)
            ctx.Db.Table<NpcGossip, PeerId>().Put(new(npc, ctx.WorldTimeMs));
    }

    private static int Sum(IEnumerable<NpcMemory> memories, PeerId of) =>
        DeterministicMath.ToInt(
            Math.Clamp(
                memories.Where(one => IsDeed(one) && one.About == of).Sum(one => one.Value),
                -WeightMax,
                WeightMax
            )
        );

    internal static bool IsDeed(NpcMemory memory) =>
        !memory.IsClaim && memory.Topic.StartsWith(Prefix, StringComparison.Ordinal);

    private static ReadOnlySpan<char> NameOf(NpcMemory deed) => deed.Topic.AsSpan(Prefix.Length);
}
