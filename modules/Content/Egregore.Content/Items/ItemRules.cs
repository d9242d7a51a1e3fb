using Egregore.Content.Words;

namespace Egregore.Content.Items;

/// <summary>Validates items.</summary>
internal static class ItemRules
{
    // For each ItemKind, its two stats as indices into Names.Stats, the main one first.
    private static readonly int[] MainStat = [0, 0, 0, 2, 1, 1, 1, 2, 3, 2];
    private static readonly int[] SecondStat = [2, 1, 2, 0, 2, 2, 2, 3, 2, 1];
    private static readonly int[] PercentByRarity = [100, 125, 150, 200, 250];

    public static (int Main, int Second) StatsOf(int kind) => (MainStat[kind], SecondStat[kind]);

    /// <summary>The highest sum of all stats.</summary>
    public static int Budget(int rarity, int level) => (12 + (4 * level)) * PercentByRarity[rarity] / 100;

    public static int AffixesMax(int rarity) => rarity;

    /// <summary>The highest bonus of an affix.</summary>
    public static int PercentMax(int rarity) => 5 * rarity;

    public static void Check(Item item, ContentCheck check)
    {
        var (kind, rarity, affixes) = ((int)item.Kind, (int)item.Rarity, item.Affixes);
        if (!check.Require(kind < Names.Items.Length && rarity < Names.Rarities.Length, "Unknown kind or rarity."))
            return;
        int[] stats = [item.Stats.Attack, item.Stats.Defence, item.Stats.Magic, item.Stats.Healing];
        var (main, second) = StatsOf(kind);
        check.Require(
            stats.Sum() > 0 && stats.Sum() == stats[main] + stats[second],
            $"The {Names.Items[kind]} needs {Names.Stats[main]} or {Names.Stats[second]}, and can have no other stat.",
            nameof(Item.Stats)
        );
        check.Budget("Stats", stats.Sum(), Budget(rarity, check.Level));
        check.Require(
            affixes.Length <= AffixesMax(rarity)
                && affixes.DistinctBy(affix => affix.Kind).Count() == affixes.Length
                && affixes.All(affix => (int)affix.Kind < Names.Affixes.Length)
                && affixes.All(affix => affix.Percent > 0 && affix.Percent <= PercentMax(rarity)),
            $"An item of this rarity may have {AffixesMax(rarity)} different affixes of up to {PercentMax(rarity)} %.",
            nameof(Item.Affixes)
        );
    }
}
