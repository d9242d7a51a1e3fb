using System.Collections.Immutable;
using Egregore.Content.Preferences;
using Egregore.Protocol;

namespace Egregore.Content.Agents;

/// <summary>
/// The outcomes of earlier agents' work. Retrieval ranks them by relevance, recency and importance, as in Park et al.,
/// "Generative Agents" (2023). Beyond 1,000, the least recent and important one is evicted. Not thread-safe.
/// </summary>
public sealed class Memories
{
    internal const int CountMax = 1_000;
    internal const int ImportanceMax = 10;
    internal const int BookBytesMax = 1 << 20;

    // Relevance, recency and importance each give up to this many points.
    private const int Points = 1_000;

    // After this time, half of the recency is left.
    private const long FadeMs = 6 * 24 * 3_600_000L;

    // The number of drafts of each kind that count as recent.
    private const int DraftsMax = 24;

    private readonly List<Memory> _all = [];
    private readonly Dictionary<string, ImmutableArray<string>[]> _drafts = [];

    /// <summary>The number of memories.</summary>
    public int Count => _all.Count;

    /// <summary>All memories, for <see cref="Import"/>.</summary>
    public byte[] Export() => new MemoryBook { Memories = [.. _all] }.ToArray();

    /// <summary>Adds the new memories from untrusted bytes, of up to 1 MiB.</summary>
    /// <returns>Null, or a sentence that says why nothing was added.</returns>
    public string? Import(ReadOnlySpan<byte> bytes)
    {
        if (
            bytes.Length > BookBytesMax
            || MemoryBook.TryRead(bytes, VerifyLimits.OfSize(BookBytesMax), out var book) != VerifyError.None
            || book!.Memories.Length > CountMax
            || !book.Memories.All(IsWellFormed)
        )
        {
            return $"The bytes are not a list of up to {CountMax} valid memories.";
        }
        var known = _all.Select(KeyOf).ToHashSet();
        foreach (var memory in book.Memories.Where(memory => known.Count == 0 || !known.Contains(KeyOf(memory))))
            Add(memory);
        return null;
    }

    internal void Add(Memory memory)
    {
        if (_all.Count >= CountMax)
            _all.RemoveAt(_all.Index().MinBy(one => Strength(one.Item, memory.Recalled)).Index);
        if (IsWellFormed(memory))
            _all.Add(memory);
    }

    /// <summary>The best memories that share a tag with a task. They count as recent from now on.</summary>
    internal ImmutableArray<Memory> Recall(ImmutableArray<string> tags, long nowMs, int count)
    {
        var ranked =
            from one in _all.Index()
            let shared = one.Item.Tags.Count(tags.Contains)
            where shared > 0
            orderby (Points * shared / tags.Length) + Strength(one.Item, nowMs) descending, one.Index descending
            select one;
        var best = ranked.Take(count).ToList();
        best.ForEach(one => _all[one.Index] = one.Item with { Recalled = nowMs });
        return [.. best.Select(one => one.Item)];
    }

    /// <summary>Notes the tags of a generated draft. They are not exported.</summary>
    internal void AddDraft(string kind, ImmutableArray<string> tags) =>
        _drafts[kind] = [.. _drafts.GetValueOrDefault(kind, []).TakeLast(DraftsMax - 1), tags];

    /// <summary>The share of a kind's recent drafts that have a tag, 0 to 1.</summary>
    internal double ShareOfDrafts(string kind, string tag) =>
        _drafts.GetValueOrDefault(kind)?.Average(tags => tags.Contains(tag) ? 1 : 0) ?? 0;

    private static string KeyOf(Memory memory) => $"{memory.Stars} {memory.Importance} {string.Join(' ', memory.Tags)}";

    private static bool IsWellFormed(Memory memory) =>
        memory
            is { Stars: >= 1 and <= 5, Importance: >= 1 and <= ImportanceMax, Tags.Length: <= PreferenceModel.TagsMax }
        && memory.Tags.All(tag => tag.Length <= PreferenceModel.TagLengthMax);

    // Recency and importance. A time in the future counts as now.
    private static int Strength(Memory memory, long nowMs) =>
        (int)(Points * FadeMs / (FadeMs + Math.Max(0, (double)nowMs - memory.Recalled)))
        + (Points * memory.Importance / ImportanceMax);
}
