using System.Collections.Immutable;

namespace Egregore.Content.Words;

/// <summary>The tags that a recipe wants, such as <c>trait:brave</c>, the most wanted first.</summary>
internal readonly struct WantedTags(ImmutableArray<string> tags)
{
    /// <summary>The values of the tags of a group.</summary>
    public IEnumerable<string> Of(string group) =>
        (tags.IsDefault ? [] : tags)
            .Where(tag => tag.StartsWith(group + ":", StringComparison.Ordinal))
            .Select(tag => tag[(group.Length + 1)..]);

    /// <summary>The indices in <paramref name="names"/> of the wanted values of a group.</summary>
    public List<int> All(string group, string[] names) =>
        [.. Of(group).Select(value => Array.IndexOf(names, value)).Where(index => index >= 0).Distinct()];

    /// <summary>The first of these indices, or else a random one.</summary>
    public int FirstOrAny(string group, string[] names, TextTemplates templates) =>
        All(group, names) is [var first, ..] ? first : templates.Random.Next(names.Length);
}
