using System.Collections.Immutable;

namespace Egregore.Content.Words;

/// <summary>The tags that a recipe wants, such as <c>trait:brave</c>.</summary>
internal readonly struct Wishes(ImmutableArray<string> tags)
{
    private readonly ImmutableArray<string> _tags = tags.IsDefault ? [] : tags;

    /// <summary>What the first tag of a group says; null if no tag is of that group.</summary>
    public string? First(string group)
    {
        foreach (var tag in _tags)
        {
            if (IsOf(tag, group))
                return tag[(group.Length + 1)..];
        }
        return null;
    }

    /// <summary>The place in <paramref name="names"/> of the first name that is wanted; null if none is.</summary>
    public int? First(string group, string[] names)
    {
        var all = All(group, names);
        return all.Count > 0 ? all[0] : null;
    }

    /// <summary>The places in <paramref name="names"/> of all names that are wanted, the most wanted first.</summary>
    public List<int> All(string group, string[] names)
    {
        var found = new List<int>();
        foreach (var tag in _tags)
        {
            var index = IsOf(tag, group) ? Array.IndexOf(names, tag[(group.Length + 1)..]) : -1;
            if (index >= 0 && !found.Contains(index))
                found.Add(index);
        }
        return found;
    }

    private static bool IsOf(string tag, string group) =>
        tag.Length > group.Length && tag[group.Length] == ':' && tag.StartsWith(group, StringComparison.Ordinal);

    /// <summary>The most wanted of these names, or a random one.</summary>
    public int FirstOrAny(string group, string[] names, TextTemplates teller) =>
        First(group, names) ?? teller.Random.Next(names.Length);
}
