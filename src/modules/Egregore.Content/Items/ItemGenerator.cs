using System.Collections.Immutable;
using Egregore.Content.Words;

namespace Egregore.Content.Items;

/// <summary>Makes items: the rarer, the stronger, and the longer their name.</summary>
internal static class ItemGenerator
{
    // Of 100 items, so many are of each rarity.
    private static readonly int[] _s_shares = [45, 28, 16, 8, 3];

    public static Item Make(TextTemplates teller, Wishes wishes, int level)
    {
        var affixWishes = wishes.All("affix", Names.Affixes);
        var kind = wishes.First("item", Names.Items) ?? teller.Random.Next(Names.Items.Length);
        var rarity = wishes.First("rarity", Names.Rarities)
            ?? Math.Max(DrawRarity(teller), Math.Min(1, affixWishes.Count));
        var affixes = Affixes(teller, affixWishes, rarity);
        teller["noun"] = teller[Names.Items[kind]];
        if (affixes.Length > 0)
            teller["charm"] = teller[Names.Affixes[(int)affixes[0].Kind]];
        return new Item
        {
            Name = teller.Tell(
                rarity == 0 ? "plain name"
                : rarity < 3 ? "good name"
                : "great name"
            ),
            Kind = (ItemKind)kind,
            Rarity = (Rarity)rarity,
            Stats = Stats(teller, kind, ItemRules.Budget(rarity, level)),
            Affixes = affixes,
            Lore = Lore(teller, kind, rarity, affixes),
        };
    }

    private static int DrawRarity(TextTemplates teller)
    {
        var (rarity, draw) = (0, teller.Random.Next(100));
        while (draw >= _s_shares[rarity])
            draw -= _s_shares[rarity++];
        return rarity;
    }

    /// <summary>An item has as many affixes as its rarity allows.</summary>
    private static ImmutableArray<Affix> Affixes(TextTemplates teller, List<int> kinds, int rarity)
    {
        while (kinds.Count < ItemRules.AffixesMax(rarity))
        {
            var kind = teller.Random.Next(Names.Affixes.Length);
            if (!kinds.Contains(kind))
                kinds.Add(kind);
        }
        var most = ItemRules.PercentMax(rarity);
        return
        [
            .. kinds
                .Take(ItemRules.AffixesMax(rarity))
                .Select(kind => new Affix((AffixKind)kind, (byte)teller.Random.Next(most / 2, most + 1))),
        ];
    }

    /// <summary>Spends nine to ten tenths of the budget, most of it on what the kind is for.</summary>
    private static ItemStats Stats(TextTemplates teller, int kind, int budget)
    {
        var all = budget - teller.Random.Next((budget / 10) + 1);
        var second = teller.Random.Next((all / 3) + 1);
        Span<ushort> stats = stackalloc ushort[Names.Stats.Length];
        stats[ItemRules.StatsOf(kind)[0]] = (ushort)(all - second);
        stats[ItemRules.StatsOf(kind)[1]] = (ushort)second;
        return new ItemStats(stats[0], stats[1], stats[2], stats[3]);
    }

    private static string Lore(TextTemplates teller, int kind, int rarity, ImmutableArray<Affix> affixes)
    {
        var lore = teller.Tell(Names.Items[kind] + " lore");
        foreach (var affix in affixes.AsSpan()[..Math.Min(2, affixes.Length)])
            lore += ' ' + teller.Tell(Names.Affixes[(int)affix.Kind] + " lore");
        return lore + ' ' + teller.Tell(rarity < 2 ? "common lore" : "rare lore");
    }
}
