using Egregore.Content.Sharing;

namespace Egregore.Content.Contests;

/// <summary>A signed record of a contest, with its key and its author.</summary>
internal sealed record SignedRecord(ulong Key, PeerId Author, ContestRecord Record)
{
    /// <summary>Empty unless it is an entry.</summary>
    public ReadOnlyMemory<byte> Asset => (Record.Part.Value as Submission)?.Asset ?? default;
}

/// <summary>An announcement with its entries and votes: at most one of each for a player.</summary>
internal sealed class Contest(SignedRecord announced)
{
    public const int EntriesMax = 32;
    public const int SheetsMax = 200;
    public const int EntryBytesMax = 8_000;

    // In a voter's ring, each entry meets two others.
    private const int VotesPerEntry = 2;

    public SignedRecord Announced => announced;

    public Announcement Rules => (Announcement)announced.Record.Part.Value;

    public List<SignedRecord> Entries { get; } = [];

    public List<SignedRecord> Sheets { get; } = [];

    public ContestPhase PhaseAt(long timeMs) =>
        timeMs < Rules.EntriesUntil ? ContestPhase.Entering
        : timeMs < Rules.VotesUntil ? ContestPhase.Voting
        : ContestPhase.Ended;

    /// <summary>
    /// Keeps each player's latest record. With too many players, it keeps the ones with the lowest hashes.
    /// </summary>
    public void Add(SignedRecord signed)
    {
        var (list, max) = signed.Record.Part.Value is Submission ? (Entries, EntriesMax) : (Sheets, SheetsMax);
        list.Add(signed);
        if (list.FindAll(one => one.Author == signed.Author) is [_, _] both)
            list.Remove(both.MinBy(one => (one.Record.Time, one.Key))!);
        if (list.Count > max)
            list.Remove(list.MaxBy(one => Hash(announced.Key, one.Author))!);
    }

    /// <summary>The pairs for a voter: neighbours in its own shuffled ring of the others' entries.</summary>
    public IEnumerable<SignedRecord[]> PairsFor(PeerId voter)
    {
        var ring = Entries.Where(entry => entry.Author != voter).OrderBy(entry => Hash(entry.Key, voter)).ToArray();
        return ring.Select((entry, i) => new[] { entry, ring[(i + 1) % ring.Length] })
            .SkipLast(ring.Length < 3 ? 1 : 0);
    }

    /// <summary>The entries, the best first. Ties go to the author with the lower hash.</summary>
    public IEnumerable<(SignedRecord Entry, int Wins, int Losses)> Rank(Voters voters)
    {
        var entries = Entries.OrderBy(entry => Hash(announced.Key, entry.Author)).ToList();
        var votes = Sheets
            .SelectMany(sheet =>
                Counted(sheet, entries).Select(vote => (vote.Winner, vote.Loser, Weight: voters.WeightOf(sheet.Author)))
            )
            .ToArray();
        var wins = entries.Select(_ => new long[entries.Count]).ToArray();
        foreach (var (winner, loser, weight) in votes)
            wins[winner][loser] += weight;
        var strengths = BradleyTerry.Strengths(wins, prior: votes.Length == 0 ? 1 : votes.Min(vote => vote.Weight));
        return Enumerable
            .Range(0, entries.Count)
            .OrderByDescending(i => strengths[i])
            .Select(i => (entries[i], votes.Count(vote => vote.Winner == i), votes.Count(vote => vote.Loser == i)));
    }

    // A modified client can choose its pairs, but has no more influence on an entry than an honest one.
    private static IEnumerable<(int Winner, int Loser)> Counted(SignedRecord sheet, List<SignedRecord> entries)
    {
        var (uses, pairs) = (new int[entries.Count], new HashSet<(int, int)>());
        foreach (var vote in ((VoteSheet)sheet.Record.Part.Value).Votes)
        {
            var (winner, loser) = (IndexOf(vote.Winner), IndexOf(vote.Loser));
            var (low, high) = (Math.Min(winner, loser), Math.Max(winner, loser));
            if (
                low >= 0
                && low != high
                && pairs.Add((low, high))
                && Math.Max(++uses[low], ++uses[high]) <= VotesPerEntry
            )
            {
                yield return (winner, loser);
            }
        }

        int IndexOf(ulong key) => entries.FindIndex(entry => entry.Key == key && entry.Author != sheet.Author);
    }

    private static ulong Hash(ulong key, PeerId player) => new ContentId(key, 0, 0, 0).HashWith(player);
}
