namespace Egregore.Language;

/// <summary>A trie of words and phrases. A search takes time in proportion to the text's length.</summary>
internal sealed class WordTree
{
    /// <summary>The maximum number of letters in a word or phrase.</summary>
    public const int LengthMax = 64;

    /// <summary>An entry with at least this many letters matches anywhere in a text that is spelled out.</summary>
    private const int LengthMinSpelled = 4;
    private const int CountMax = 3;
    private const int Offensive = 0;
    private const int Allowed = 1;

    private readonly Dictionary<long, int> _next = [];

    // Indexed by node. The first two nodes are the roots.
    private readonly List<Entry?> _entries = [null, null];

    /// <summary>Adds an entry in the syntax of <see cref="WordList"/>.</summary>
    public void Add(string entry, string language)
    {
        var (node, length) = (entry.StartsWith('!') ? Allowed : Offensive, 0);
        foreach (var run in Run.Of(entry.AsSpan().TrimStart('!').Trim('*')))
        {
            length += run.Count;
            var edge = Edge(node, run.Letter, run.Count);
            if (!_next.TryGetValue(edge, out var next))
            {
                _next[edge] = next = _entries.Count;
                _entries.Add(null);
            }
            node = next;
        }
        if (length == 0)
            return;
        var known = _entries[node];
        _entries[node] = new Entry(
            language,
            length,
            entry.StartsWith('*') || known is { IsOpenAtStart: true },
            entry.EndsWith('*') || known is { IsOpenAtEnd: true }
        );
    }

    /// <summary>Returns the language of the first offensive entry in a text, or null.</summary>
    /// <param name="text">The folded text.</param>
    /// <param name="isSpelled">Whether its letters were spaced out, so that word boundaries are unknown.</param>
    public string? Find(List<Run> text, bool isSpelled = false)
    {
        var innocentUntil = 0;
        for (var start = 0; start < text.Count; start++)
        {
            if (text[start].IsSpace)
                continue;
            innocentUntil = Math.Max(innocentUntil, EndOfAllowed(text, start));
            var search = new Search(text, start, innocentUntil, isSpelled);
            if (Match(search, start, Offensive, hasLetter: false) is { } language)
                return language;
        }
        return null;
    }

    private static long Edge(int node, char letter, int count) =>
        ((long)node << 18) | ((long)letter << 2) | (long)Math.Min(count, CountMax);

    // An allowed word must be spelled exactly: with a repeated letter, it may be an offensive one.
    private int EndOfAllowed(List<Run> text, int at)
    {
        var (node, end) = (Allowed, 0);
        for (; at < text.Count && _next.TryGetValue(Edge(node, text[at].Letter, text[at].Count), out node); at++)
        {
            if (_entries[node] is not null)
                end = at + 1;
        }
        return end;
    }

    // The recursion is as deep as the longest entry.
    private string? Match(in Search search, int at, int node, bool hasLetter)
    {
        if (hasLetter && _entries[node] is { } entry && search.Accepts(entry, at))
            return entry.Language;
        if (at == search.Text.Count)
            return null;
        var run = search.Text[at];
        hasLetter |= !run.IsSign && !run.IsSpace;
        return run.Letter switch
        {
            Letters.DigitOne => Step(search, at, node, 'i', hasLetter) ?? Step(search, at, node, 'l', hasLetter),
            'v' => Step(search, at, node, 'v', hasLetter) ?? Step(search, at, node, 'u', hasLetter),
            _ => Step(search, at, node, run.Letter, hasLetter),
        };
    }

    // "asss" is "ass", but "as" is not.
    private string? Step(in Search search, int at, int node, char letter, bool hasLetter)
    {
        for (var count = Math.Min(search.Text[at].Count, CountMax); count > 0; count--)
        {
            if (
                _next.TryGetValue(Edge(node, letter, count), out var next)
                && Match(search, at + 1, next, hasLetter) is { } language
            )
            {
                return language;
            }
        }
        return null;
    }

    private sealed record Entry(string Language, int Length, bool IsOpenAtStart, bool IsOpenAtEnd);

    private readonly record struct Search(List<Run> Text, int Start, int InnocentUntil, bool IsSpelled)
    {
        public bool Accepts(Entry entry, int end) =>
            end > InnocentUntil
            && (
                (IsSpelled && entry.Length >= LengthMinSpelled)
                || ((entry.IsOpenAtStart || IsBoundary(Start - 1)) && (entry.IsOpenAtEnd || IsBoundary(end)))
            );

        private bool IsBoundary(int at) => at < 0 || at == Text.Count || Text[at].IsSpace || Text[at].IsSign;
    }
}
