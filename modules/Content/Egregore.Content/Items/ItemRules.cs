using Egregore.Content.Words;

namespace Egregore.Content.Items;

/// <summary>Validates items.</summary>
internal static class ItemRules
{
    public static void Check(Item item, ContentCheck check)
    {
        var (kind, rarity, affixes) = ((int)item.Kind, (int)item.Rarity, item.Affixes);
        if (!check.Require(kind < Names.Items.Length && rarity < Names.Rarities.Length, "Unknown kind or rarity."))
            return;
        int[] stats = [item.Stats.Attack, item.Stats.Defence, item.Stats.Magic, item.Stats.Healing];
        var (main, second) = ItemLimits.StatsOf(kind);
        check.Require(
            stats.Sum() > 0 && stats.Sum() == stats[main] + stats[second],
            $"The {Names.Items[kind]} needs {Names.Stats[main]} or {Names.Stats[second]}, and can have no other stat.",
            nameof(Item.Stats)
        );
        check.Budget("Stats", stats.Sum(), ItemLimits.Budget(rarity, check.Level));
        var affixesMax = ItemLimits.AffixesMax(rarity);
        var percentMax = ItemLimits.PercentMax(rarity);
        check.Require(
            affixes.Length <= affixesMax
                && affixes.DistinctBy(affix => affix.Kind).Count() == affixes.Length
                && affixes.All(affix => (int)affix.Kind < Names.Affixes.Length)
                && affixes.All(affix => affix.Percent > 0 && affix.Percent <= percentMax),
            $"An item of this rarity may have {affixesMax} different affixes of up to {percentMax} %.",
            nameof(Item.Affixes)
        );
    }
}
