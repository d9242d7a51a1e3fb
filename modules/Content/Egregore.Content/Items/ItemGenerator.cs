using System.Collections.Immutable;
using Egregore.Content.Words;

namespace Egregore.Content.Items;

/// <summary>Generates items. Rarer ones are stronger, and have longer names.</summary>
internal static class ItemGenerator
{
    // The percentage of each rarity.
    private static readonly int[] Shares = [45, 28, 16, 8, 3];

    public static Item Generate(Recipe recipe)
    {
        var templates = new TextTemplates(recipe, "items");
        var wanted = new WantedTags(recipe.Wanted);
        var wantedAffixes = wanted.All("affix", Names.Affixes);
        var kind = wanted.FirstOrAny("item", Names.Items, templates);
        var rarity = wanted.All("rarity", Names.Rarities) is [var first, ..]
            ? first
            : Math.Max(DrawRarity(templates), Math.Min(1, wantedAffixes.Count));
        var affixes = Affixes(templates, wantedAffixes, rarity);
        templates["noun"] = templates[Names.Items[kind]];
        if (affixes.Length > 0)
            templates["charm"] = templates[Names.Affixes[(int)affixes[0].Kind]];
        return new Item
        {
            Name = templates.Expand(
                rarity == 0 ? "plain name"
                : rarity < 3 ? "good name"
                : "great name"
            ),
            Kind = (ItemKind)kind,
            Rarity = (Rarity)rarity,
            Stats = Stats(templates, kind, ItemLimits.Budget(rarity, recipe.Level)),
            Affixes = affixes,
            Lore = Lore(templates, kind, rarity, affixes),
        };
    }

    private static int DrawRarity(TextTemplates templates)
    {
        var (rarity, draw) = (0, templates.Random.Next(100));
        while (draw >= Shares[rarity])
            draw -= Shares[rarity++];
        return rarity;
    }

    /// <summary>An item has as many affixes as its rarity allows.</summary>
    private static ImmutableArray<Affix> Affixes(TextTemplates templates, List<int> kinds, int rarity)
    {
        while (kinds.Count < ItemLimits.AffixesMax(rarity))
        {
            var kind = templates.Random.Next(Names.Affixes.Length);
            if (!kinds.Contains(kind))
                kinds.Add(kind);
        }
        var percentMax = ItemLimits.PercentMax(rarity);
        return
        [
            .. kinds
                .Take(ItemLimits.AffixesMax(rarity))
                .Select(kind => new Affix(
                    (AffixKind)kind,
                    (byte)templates.Random.Next(percentMax / 2, percentMax + 1)
                )),
        ];
    }

    /// <summary>Spends 90 to 100 % of the budget, most of it on the main stat of the kind.</summary>
    private static ItemStats Stats(TextTemplates templates, int kind, int budget)
    {
        var all = budget - templates.Random.Next((budget / 10) + 1);
        var second = templates.Random.Next((all / 3) + 1);
        Span<ushort> stats = stackalloc ushort[Names.Stats.Length];
        stats[ItemLimits.StatsOf(kind).Main] = (ushort)(all - second);
        stats[ItemLimits.StatsOf(kind).Second] = (ushort)second;
        return new ItemStats(stats[0], stats[1], stats[2], stats[3]);
    }

    private static string Lore(TextTemplates templates, int kind, int rarity, ImmutableArray<Affix> affixes)
    {
        var lore = templates.Expand(Names.Items[kind] + " lore");
        foreach (var affix in affixes.AsSpan()[..Math.Min(2, affixes.Length)])
            lore += ' ' + templates.Expand(Names.Affixes[(int)affix.Kind] + " lore");
        return lore + ' ' + templates.Expand(rarity < 2 ? "common lore" : "rare lore");
    }
}
