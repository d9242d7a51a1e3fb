using System.Runtime.InteropServices;

namespace Egregore.Language;

/// <summary>Finds words and phrases, in time that grows with the text alone.</summary>
internal sealed class WordTree
{
    /// <summary>The most letters of a word or phrase.</summary>
    public const int LengthMax = 64;

    /// <summary>A word of so many letters is found anywhere among letters that stand alone.</summary>
    private const int LengthMinSpelled = 4;
    private const int CountMax = 3;

    private readonly Dictionary<(int Node, char Letter, int Count), int> _next = [];
    private readonly Dictionary<int, End> _ends = [];

    /// <summary>Adds an entry of a list; one that ends with <c>*</c> also stands for all longer words.</summary>
    public void Add(string entry, string language)
    {
        var isBeginning = entry.EndsWith('*');
        var runs = Run.Of(isBeginning ? entry.AsSpan(0, entry.Length - 1) : entry);
        var (node, length) = (0, 0);
        foreach (var run in runs)
        {
            var count = Math.Min(run.Count, CountMax);
            length += count;
            ref var next = ref CollectionsMarshal.GetValueRefOrAddDefault(
                _next,
                (node, run.Letter, count),
                out var isKnown
            );
            node = isKnown ? next : next = _next.Count;
        }
        if (node != 0 && !(_ends.TryGetValue(node, out var known) && known.IsBeginning))
            _ends[node] = new(language, length, isBeginning);
    }

    /// <summary>The language of the first word or phrase found; null if there is none.</summary>
    public string? Find(List<Run> text)
    {
        for (var i = 0; i < text.Count; i++)
        {
            if (!text[i].IsSpace && (i == 0 || text[i - 1].IsSpace || text[i - 1].IsSign))
            {
                if (Match(text, i, 0, isWord: false, isSpelled: false) is { } language)
                    return language;
            }
        }
        return null;
    }

    /// <summary>The same among letters that were written with spaces between them.</summary>
    public string? FindSpelled(List<Run> letters)
    {
        for (var i = 0; i < letters.Count; i++)
        {
            if (Match(letters, i, 0, isWord: false, isSpelled: i > 0) is { } language)
                return language;
            if (i == 0 && Match(letters, i, 0, isWord: false, isSpelled: true) is { } inside)
                return inside;
        }
        return null;
    }

    // The tree is as deep as its longest entry, so this ends soon whatever the text is.
    private string? Match(List<Run> text, int at, int node, bool isWord, bool isSpelled)
    {
        if (isWord && _ends.TryGetValue(node, out var end))
        {
            var isWhole = at == text.Count || text[at].IsSpace || text[at].IsSign;
            if (isSpelled ? end.Length >= LengthMinSpelled : isWhole || end.IsBeginning)
                return end.Language;
        }
        if (at == text.Count)
            return null;
        var run = text[at];
        isWord |= !run.IsSign && !run.IsSpace;
        return run.Letter switch
        {
            Letters.One => Step(text, at, node, 'i', isWord, isSpelled) ?? Step(text, at, node, 'l', isWord, isSpelled),
            'v' => Step(text, at, node, 'v', isWord, isSpelled) ?? Step(text, at, node, 'u', isWord, isSpelled),
            _ => Step(text, at, node, run.Letter, isWord, isSpelled),
        };
    }

    // "asss" is "ass", but "as" is not.
    private string? Step(List<Run> text, int at, int node, char letter, bool isWord, bool isSpelled)
    {
        for (var count = Math.Min(text[at].Count, CountMax); count > 0; count--)
        {
            if (
                _next.TryGetValue((node, letter, count), out var next)
                && Match(text, at + 1, next, isWord, isSpelled) is { } language
            )
            {
                return language;
            }
        }
        return null;
    }

    private readonly record struct End(string Language, int Length, bool IsBeginning);
}
