using Egregore.Content.Words;

namespace Egregore.Content.Items;

/// <summary>What an item may be.</summary>
internal static class ItemRules
{
    // Which of attack, defence, magic and healing a kind can have; the first is its own.
    private static readonly int[][] _s_stats =
    [
        [0, 2],
        [0, 1],
        [0, 2],
        [2, 0],
        [1, 2],
        [1, 2],
        [1, 2],
        [2, 3],
        [3, 2],
        [2, 1],
    ];
    private static readonly int[] _s_percent = [100, 125, 150, 200, 250];

    /// <summary>The places in <see cref="ItemStats"/> of what a kind of item can have.</summary>
    public static ReadOnlySpan<int> StatsOf(int kind) => _s_stats[kind];

    /// <summary>All stats together.</summary>
    public static int Budget(int rarity, int level) => (12 + (4 * level)) * _s_percent[rarity] / 100;

    /// <summary>How many affixes a rarity allows.</summary>
    public static int AffixesMax(int rarity) => rarity;

    /// <summary>How strong each affix may be.</summary>
    public static int PercentMax(int rarity) => 5 * rarity;

    public static void Check(Item item, ContentCheck check)
    {
        var (kind, rarity, stats) = ((int)item.Kind, (int)item.Rarity, item.Stats);
        if (!check.Report(CheckEnums(kind, rarity)))
            return;
        check.Budgets.Add(
            ("Stats", stats.Attack + stats.Defence + stats.Magic + stats.Healing, Budget(rarity, check.Level))
        );
        check.Report(CheckStats(stats, kind, rarity, check.Level), nameof(Item.Stats));
        check.Report(CheckAffixes(item, kind, rarity), nameof(Item.Affixes));
    }

    private static string? CheckEnums(int kind, int rarity)
    {
        if (kind >= Names.Items.Length)
            return $"The item's kind is {kind}; the last one is {Names.Items.Length - 1}.";
        if (rarity >= Names.Rarities.Length)
            return $"The {Names.Items[kind]}'s rarity is {rarity}; the last one is {Names.Rarities.Length - 1}.";
        return null;
    }

    private static string? CheckStats(ItemStats stats, int kind, int rarity, int level)
    {
        ReadOnlySpan<int> values = [stats.Attack, stats.Defence, stats.Magic, stats.Healing];
        var budget = Budget(rarity, level);
        var may = $"{Names.Article(Names.Rarities[rarity])} item of level {level} may have {budget}";
        var sum = 0;
        for (var i = 0; i < values.Length; i++)
        {
            if (values[i] > 0 && !StatsOf(kind).Contains(i))
                return $"The {Names.Items[kind]}'s {Names.Stats[i]} is {values[i]}; such an item has none.";
            if (values[i] > budget)
                return $"The {Names.Items[kind]}'s {Names.Stats[i]} is {values[i]}; {may}.";
            sum += values[i];
        }
        if (sum > budget)
            return $"The {Names.Items[kind]}'s stats add up to {sum}; {may}.";
        return sum > 0 ? null : $"The {Names.Items[kind]} has no stats; it needs at least 1.";
    }

    private static string? CheckAffixes(Item item, int kind, int rarity)
    {
        var affixes = item.Affixes;
        if (affixes.Length > AffixesMax(rarity))
        {
            return $"The {Names.Items[kind]} has {affixes.Length} affixes; "
                + $"{Names.Article(Names.Rarities[rarity])} item may have {AffixesMax(rarity)}.";
        }

        for (var i = 0; i < affixes.Length; i++)
        {
            var affix = (int)affixes[i].Kind;
            if (affix >= Names.Affixes.Length)
                return $"The {Names.Items[kind]}'s affix is {affix}; the last one is {Names.Affixes.Length - 1}.";
            if (affixes[i].Percent == 0 || affixes[i].Percent > PercentMax(rarity))
            {
                return $"The {Names.Items[kind]}'s affix of {Names.Affixes[affix]} gives {affixes[i].Percent} %; "
                    + $"{Names.Article(Names.Rarities[rarity])} item may have 1 to {PercentMax(rarity)} %.";
            }

            for (var j = 0; j < i; j++)
            {
                if (affixes[j].Kind == affixes[i].Kind)
                    return $"The {Names.Items[kind]} has the affix of {Names.Affixes[affix]} twice; once is enough.";
            }
        }
        return null;
    }
}
