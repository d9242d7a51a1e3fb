using Egregore.Content.Words;

namespace Egregore.Content.Learning;

/// <summary>Generates drafts that resemble well-rated assets. Each draft takes after one of these examples.</summary>
/// <param name="kind">A kind with a generator.</param>
/// <param name="examples">Valid assets of that kind, at least one.</param>
internal sealed class LearnedModel(ContentKind kind, IReadOnlyList<Asset> examples)
{
    private const int InheritedPercent = 75;
    private const int Candidates = 8;
    private const string NameFronts = "name front";

    private readonly MapModel? _maps = kind.Type == AssetDataType.Map ? new(examples) : null;

    public ContentKind Kind => kind;

    /// <summary>How much of the training is done, 0 to 100. Only maps need any.</summary>
    public int Percent => _maps?.Percent ?? 100;

    public void Train(int steps) => _maps?.Train(steps);

    /// <summary>Generates an asset, which may be invalid.</summary>
    /// <param name="recipe">The example's tags take priority over its wanted ones.</param>
    /// <param name="keepsTheme">Whether the player has chosen the theme.</param>
    public Asset Make(Recipe recipe, bool keepsTheme)
    {
        // The generator draws from the seed itself.
        var random = new DeterministicRandom(~recipe.Seed);
        var example = examples[random.Next(examples.Count)];
        if (kind.Type == AssetDataType.Custom)
        {
            // A game's generator takes no tags.
            var drafts = Enumerable
                .Range(0, Candidates)
                .Select(_ => kind.Make(recipe with { Seed = random.NextUInt64() }));
            return new() { Data = drafts.MinBy(draft => Distance(draft, example.Data))!, Level = 1 };
        }

        var inherited = ContentTags.Of(example).RemoveAll(_ => !random.Chance(InheritedPercent, 100));
        recipe = recipe with
        {
            Theme = keepsTheme ? recipe.Theme : new WantedTags(inherited).Of("theme").FirstOrDefault(recipe.Theme),
            Wanted = [.. inherited, .. recipe.Wanted],
        };
        if (example.Data.Value is Character character && random.Chance(1, 2))
            recipe = recipe with { Words = NamedAfter(character, recipe.Words) };
        return _maps?.Make(recipe) ?? ContentGenerator.Make(recipe);
    }

    /// <summary>Names begin like the example's. Their parts come from the word lists, so they stay readable.</summary>
    private static Vocabulary NamedAfter(Character example, Vocabulary words)
    {
        var fronts = words.Find("common", NameFronts) ?? [];
        return Array.Find(fronts, one => example.Name.StartsWith(one, StringComparison.Ordinal)) is { } front
            ? words.With("common", $"{NameFronts}: {front}")
            : words;
    }

    /// <summary>The sum of the differences between two records' fields, each 0 to 1.</summary>
    private static double Distance(AssetData draft, AssetData example)
    {
        var fields = ((Custom)draft.Value).Record.Flatten().ToLookup(one => one.Path, one => one.Value);
        return ((Custom)example.Value)
            .Record.Flatten()
            .Sum(one => fields[one.Path].FirstOrDefault() is { } field ? Distance(field, one.Value) : 1);
    }

    private static double Distance(FieldValue a, FieldValue b) =>
        a.Kind == ValueKind.Grid ? a.Text.Zip(b.Text).Count(pair => pair.First != pair.Second) / (1.0 + a.Text.Length)
        : a.Text != b.Text || a.Items.Length != b.Items.Length ? 1
        : Math.Abs(a.Number - b.Number) / (double.Epsilon + Math.Abs(a.Number) + Math.Abs(b.Number));
}
