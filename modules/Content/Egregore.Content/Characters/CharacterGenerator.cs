using System.Collections.Immutable;
using Egregore.Content.Words;

namespace Egregore.Content.Characters;

/// <summary>Generates characters: a class, traits and attributes, and a backstory that fits them.</summary>
internal static class CharacterGenerator
{
    // For each class, the indices of its two main attributes.
    private static readonly int[] FirstAttribute = [0, 1, 4, 4, 1, 5, 0, 3];
    private static readonly int[] SecondAttribute = [2, 3, 3, 5, 5, 1, 4, 4];

    public static Character Generate(Recipe recipe)
    {
        var templates = new TextTemplates(recipe, "characters");
        var wanted = new WantedTags(recipe.Wanted);
        var kind = wanted.FirstOrAny("class", Names.Classes, templates);
        var traits = Traits(templates, wanted);
        var name = DrawName(templates);
        return new Character
        {
            Class = (CharacterClass)kind,
            Traits = traits,
            Name = name,
            Attributes = Spend(templates, recipe.Level, (FirstAttribute[kind], SecondAttribute[kind])),
            Backstory = string.Join(
                ' ',
                [
                    templates.Expand("origin"),
                    templates.Expand(Names.Classes[kind]),
                    templates.Expand("turn"),
                    .. traits.Select(trait => templates.Expand(Names.Traits[(int)trait])),
                    templates.Expand("aim"),
                ]
            ),
        };
    }

    private static string DrawName(TextTemplates templates)
    {
        var isShe = templates.Random.Chance(1, 2);
        templates["name"] = templates[isShe ? "she" : "he"];
        foreach (var pronoun in (string[])["he", "his", "him", "himself"])
            templates[pronoun] = templates.Find($"{(isShe ? "female" : "male")} {pronoun}")[0];
        return $"{templates["name"]} {templates["surname"]}";
    }

    private static ImmutableArray<Trait> Traits(TextTemplates templates, WantedTags wanted)
    {
        var first = wanted
            .All("trait", Names.Traits)
            .Select(one => (Trait)one)
            .DistinctBy(CharacterLimits.PairOf)
            .ToArray();
        var count = Math.Clamp(
            first.Length,
            templates.Random.Next(1, CharacterLimits.TraitsMax),
            CharacterLimits.TraitsMax
        );
        var drawn = Enumerable.Range(0, int.MaxValue).Select(_ => (Trait)templates.Random.Next(Names.Traits.Length));
        return [.. first.Concat(drawn).DistinctBy(CharacterLimits.PairOf).Take(count)];
    }

    /// <summary>Spends the whole budget, about half of it on the main attributes of the class.</summary>
    private static Attributes Spend(TextTemplates templates, int level, (int First, int Second) main)
    {
        Span<byte> values = stackalloc byte[Attributes.SizeBytes];
        values.Fill(CharacterLimits.AttributeMin);
        var max = CharacterLimits.AttributeMax(level);
        values[main.First] = (byte)(max - templates.Random.Next(2));
        var left = CharacterLimits.Budget(level) - values[main.First] - values.Length + 1;
        while (left > 0)
        {
            var at = templates.Random.Chance(1, 3) ? main.Second : templates.Random.Next(values.Length);
            if (values[at] >= max - (at == main.First ? 0 : 1))
                continue;
            values[at]++;
            left--;
        }
        return Attributes.Read(values);
    }
}
