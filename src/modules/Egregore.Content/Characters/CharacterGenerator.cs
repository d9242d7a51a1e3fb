using System.Collections.Immutable;
using Egregore.Content.Words;

namespace Egregore.Content.Characters;

/// <summary>Makes characters: first what they are, then a story that fits.</summary>
internal static class CharacterGenerator
{
    // The two attributes that each class lives by.
    private static readonly (int First, int Second)[] _s_strengths =
    [
        (0, 2),
        (1, 3),
        (4, 3),
        (4, 5),
        (1, 5),
        (5, 1),
        (0, 4),
        (3, 4),
    ];

    public static Character Make(TextTemplates teller, Wishes wishes, int level)
    {
        var kind = wishes.FirstOrAny("class", Names.Classes, teller);
        var traits = Traits(teller, wishes);
        var name = Introduce(teller);
        return new Character
        {
            Class = (CharacterClass)kind,
            Traits = traits,
            Name = name,
            Attributes = Spend(teller, level, _s_strengths[kind]),
            Backstory = string.Join(
                ' ',
                [
                    teller.Tell("origin"),
                    teller.Tell(Names.Classes[kind]),
                    teller.Tell("turn"),
                    .. traits.Select(trait => teller.Tell(Names.Traits[(int)trait])),
                    teller.Tell("aim"),
                ]
            ),
        };
    }

    private static string Introduce(TextTemplates teller)
    {
        var isShe = teller.Random.Chance(1, 2);
        teller["name"] = teller[isShe ? "she" : "he"];
        foreach (var pronoun in (string[])["he", "his", "him", "himself"])
            teller[pronoun] = teller.First($"{(isShe ? "female" : "male")} {pronoun}");
        return $"{teller["name"]} {teller["surname"]}";
    }

    private static ImmutableArray<Trait> Traits(TextTemplates teller, Wishes wishes)
    {
        var traits = new List<Trait>();
        foreach (var wanted in wishes.All("trait", Names.Traits))
            Add(wanted);
        var count = Math.Max(traits.Count, teller.Random.Next(1, CharacterRules.TraitsMax));
        while (traits.Count < count)
            Add(teller.Random.Next(Names.Traits.Length));
        return [.. traits];

        void Add(int value)
        {
            var trait = (Trait)value;
            var fits = !traits.Exists(other => other == trait || CharacterRules.AreOpposite(other, trait));
            if (fits && traits.Count < CharacterRules.TraitsMax)
                traits.Add(trait);
        }
    }

    /// <summary>Spends the whole budget, half of it on what the class lives by.</summary>
    private static Attributes Spend(TextTemplates teller, int level, (int First, int Second) strengths)
    {
        Span<byte> values = stackalloc byte[Attributes.SizeBytes];
        values.Fill(CharacterRules.AttributeMin);
        var most = CharacterRules.AttributeMax(level);
        values[strengths.First] = (byte)(most - teller.Random.Next(2));
        var left = CharacterRules.Budget(level) - values[strengths.First] - values.Length + 1;
        while (left > 0)
        {
            var at = teller.Random.Chance(1, 3) ? strengths.Second : teller.Random.Next(values.Length);
            if (values[at] >= most - (at == strengths.First ? 0 : 1))
                continue;
            values[at]++;
            left--;
        }
        return Attributes.Read(values);
    }
}
