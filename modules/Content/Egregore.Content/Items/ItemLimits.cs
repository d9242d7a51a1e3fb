namespace Egregore.Content.Items;

/// <summary>The bounds of an item's stats and affixes.</summary>
internal static class ItemLimits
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
}
