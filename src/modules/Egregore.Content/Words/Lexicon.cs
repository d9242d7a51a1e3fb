namespace Egregore.Content.Words;

/// <summary>
/// Lists of words and sentences by name. <c>foe: wolves, bandits</c> is a list of words; after <c>foe:</c> alone, each
/// line is an entry. In an entry, <c>{foe}</c> stands for one of that list.
/// </summary>
internal sealed class Lexicon
{
    private readonly Dictionary<string, string[]> _lists = new(StringComparer.Ordinal);

    /// <summary>Reads lists.</summary>
    /// <param name="text">Lists of the same name are joined.</param>
    public Lexicon(string text)
    {
        var name = "";
        var entries = new List<string>();
        foreach (var line in text.Split('\n').Select(line => line.TrimEnd()))
        {
            if (line is "" or ['#', ..])
                continue;
            if (line[0] == ' ')
            {
                entries.Add(line.Trim());
                continue;
            }
            Add(name, entries);
            var colon = line.IndexOf(':', StringComparison.Ordinal);
            if (colon < 1)
            {
                throw new ArgumentException(
                    $"The line '{line}' of a word file must be indented, or start with 'name:'."
                );
            }
            name = line[..colon];
            if (colon + 1 < line.Length)
                entries.AddRange(line[(colon + 1)..].TrimStart().Split(", ", StringSplitOptions.RemoveEmptyEntries));
        }
        Add(name, entries);
    }

    /// <summary>The entries of a list; null if it is not here.</summary>
    public string[]? Find(string name) => _lists.GetValueOrDefault(name);

    private void Add(string name, List<string> entries)
    {
        if (entries.Count > 0)
            _lists[name] = _lists.TryGetValue(name, out var known) ? [.. known, .. entries] : [.. entries];
        entries.Clear();
    }
}
