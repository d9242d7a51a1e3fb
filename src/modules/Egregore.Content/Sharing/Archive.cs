using System.Collections.Immutable;
using System.Text;
using Egregore.Wire;

namespace Egregore.Content.Sharing;

/// <summary>
/// What a machine stores for others: assets that libraries had no room for, and a keyword index of them. A key is
/// stored by all players whose ids are near it, so a client that knows the approximate player count knows which players
/// to ask.
/// </summary>
/// <remarks>
/// Near means within a distance, as in Kademlia's exclusive or, and not the nearest few: somebody who makes keys near a
/// thing becomes one more to ask, but takes nobody's place.
/// </remarks>
internal sealed class Archive(ContentOptions options, Func<Entry, Backing> backingOf)
{
    /// <summary>Players who keep each key, on average.</summary>
    public const int Keepers = 12;

    public const int WordsMax = 16;

    private const int WordLengthMin = 3;
    private const int LeadsMax = 4_096;

    private readonly Dictionary<ContentId, Entry> _things = [];
    private readonly Latest<ContentId, Lead> _leads = new(LeadsMax * options.Breadth);

    public IReadOnlyCollection<Entry> Things => _things.Values;

    public IEnumerable<Lead> Leads => _leads.Values;

    public Entry? Find(ContentId creation) => _things.GetValueOrDefault(creation);

    /// <summary>Whether a player is among the players that store a key.</summary>
    /// <param name="key">First 8 bytes of a thing's id, or of a word's hash.</param>
    /// <param name="player">Who may keep it.</param>
    /// <param name="players">About how many there are.</param>
    /// <param name="breadth">How much more than others that player keeps, 1 to 16 times.</param>
    public static bool IsNear(ulong key, PeerId player, int players, int breadth = 1) =>
        Keepers * breadth >= players || (key ^ player.High) <= ulong.MaxValue / (uint)players * Keepers * (uint)breadth;

    /// <summary>Words of a text as keys.</summary>
    public static ImmutableArray<ulong> KeysOf(string text)
    {
        var words = new string([.. text.Select(letter => char.IsLetterOrDigit(letter) ? letter : ' ')])
            .ToLowerInvariant()
            .Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Where(word => word.Length >= WordLengthMin)
            .Distinct()
            .Take(WordsMax);
        return [.. words.Select(word => ContentId.Of(Encoding.UTF8.GetBytes(word)).A)];
    }

    /// <summary>What leads to a thing: its tags and the words of its name.</summary>
    public static Lead LeadTo(Entry entry)
    {
        var tags = entry.Tags.Select(tag => tag[(tag.IndexOf(':') + 1)..]);
        var name = ContentTexts.Of(entry.Round.Creation).Select(read => read.Text).FirstOrDefault() ?? "";
        return new Lead { Creation = entry.Id.ToArray(), Words = KeysOf($"{name} {string.Join(' ', tags)}") };
    }

    public void Add(Entry entry, PeerId self)
    {
        if (Find(entry.Id) is not { } kept || kept.Verdicts.Count < entry.Verdicts.Count)
            _things[entry.Id] = entry;
        while (_things.Count > options.KeptMax || _things.Values.Sum(one => (long)one.SizeBytes) > options.KeptBytesMax)
            _things.Remove(_things.Values.MinBy(one => (backingOf(one), ~(one.Id.A ^ self.High)))!.Id);
    }

    public void Remove(ContentId creation) => _things.Remove(creation);

    public void Add(Lead lead)
    {
        if (lead.Creation.Length != ContentId.SizeBytes || lead.Words.Length > WordsMax)
            return;
        _leads.Set(ContentId.Read(lead.Creation.Span), lead);
    }
}
