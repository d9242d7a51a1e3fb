using System.Collections.Immutable;
using Egregore.Content.Sharing;

namespace Egregore.Content.Contests;

/// <summary>
/// All contests, as a set of signed records. What it keeps depends only on the records and the roster, so clients and
/// the server converge in any order of arrival.
/// </summary>
internal sealed class ContestBook(ContentCatalog catalog)
{
    public const int BatchRecordsMax = 32;

    // The contests with the latest deadlines are kept. One host can run at most half of them.
    private const int CountMax = 8;
    private const int BatchBytesMax = 24_000;
    private const long PhaseMsMax = 30L * 24 * 3_600_000;

    /// <summary>The latest deadline first.</summary>
    public List<Contest> Contests { get; private set; } = [];

    /// <summary>A new roster drops what was taken down, and the records of players who have lost their vote.</summary>
    public Voters Voters
    {
        get;
        set
        {
            field = value;
            Contests.RemoveAll(contest => IsVoid(contest.Announced));
            foreach (var contest in Contests)
            {
                contest.Entries.RemoveAll(IsVoid);
                contest.Sheets.RemoveAll(IsVoid);
            }
        }
    } = new(new Roster());

    /// <summary>Each announcement comes before its contest's other records.</summary>
    public IEnumerable<SignedRecord> All =>
        Contests.SelectMany(one => one.Entries.Concat(one.Sheets).Prepend(one.Announced));

    public IEnumerable<ContestRecord> Records => All.Select(signed => signed.Record);

    public ulong Digest => All.Aggregate(0UL, (digest, signed) => digest ^ signed.Key);

    public Contest? Find(ulong key) => Contests.Find(contest => contest.Announced.Key == key);

    /// <summary>Whether another contest of a host would displace no running one, and not be displaced itself.</summary>
    public bool HasCapacity(PeerId host, long nowMs)
    {
        var running = Contests.FindAll(contest => contest.PhaseAt(nowMs) != ContestPhase.Ended);
        return running.Count < CountMax && running.Count(contest => contest.Announced.Author == host) < CountMax / 2;
    }

    /// <summary>Whether a record is worth verifying.</summary>
    public bool Wants(ContestRecord record, long nowMs) =>
        record.Time <= nowMs + Signed.AheadMsMax
        && Identify(record) is { } signed
        && !All.Any(one => one.Key == signed.Key);

    /// <summary>Adds a record whose signature is verified. Returns it if it is valid, and was kept.</summary>
    public SignedRecord? Add(ContestRecord record)
    {
        if (Identify(record) is not { } signed || Find(signed.Key) is not null || Check(record) is not null)
            return null;
        if (Find(record.Contest) is { } contest)
        {
            contest.Add(signed);
            return contest.Entries.Concat(contest.Sheets).FirstOrDefault(one => one.Key == signed.Key);
        }

        var byHost = Latest(Contests.Append(new Contest(signed))).GroupBy(one => one.Announced.Author);
        Contests = [.. Latest(byHost.SelectMany(hosted => hosted.Take(CountMax / 2))).Take(CountMax)];
        return Find(signed.Key)?.Announced;

        static IEnumerable<Contest> Latest(IEnumerable<Contest> all) =>
            all.OrderByDescending(one => (one.Rules.VotesUntil, one.Announced.Key));
    }

    /// <summary>Returns why a record is invalid, as a sentence for its author, or null.</summary>
    public string? Check(ContestRecord record) =>
        (record.Part.Value, Find(record.Contest)) switch
        {
            (Announcement rules, _) when record is { Contest: 0, Time: > 0 } => Check(rules, record.Time),
            (Submission entry, { } contest) when contest.PhaseAt(record.Time) == ContestPhase.Entering => Check(
                entry,
                contest.Rules.Kind
            ),
            (VoteSheet { Votes.Length: <= Contest.EntriesMax }, { } contest)
                when contest.PhaseAt(record.Time) == ContestPhase.Voting => null,
            _ => "The contest does not accept that at this stage.",
        };

    /// <summary>The next step of anti-entropy, or null if there is none.</summary>
    public ContestSync? Reply(ContestSync sync)
    {
        var keys = All.Select(signed => signed.Key);
        if (sync.Step == SyncStep.Digest)
            return sync.Digest == Digest ? null : new ContestSync { Step = SyncStep.Keys, Keys = [.. keys] };
        var (listed, areHeld) = (sync.Keys.ToHashSet(), sync.Step == SyncStep.Keys);
        var reply = new ContestSync
        {
            Records = Fit(All.Where(signed => listed.Contains(signed.Key) != areHeld)),
            Keys = areHeld ? [.. sync.Keys.Except(keys).Take(BatchRecordsMax)] : [],
        };
        return reply.Records.IsEmpty && reply.Keys.IsEmpty ? null : reply;
    }

    private static ImmutableArray<ContestRecord> Fit(IEnumerable<SignedRecord> records)
    {
        var bytes = 0;
        return
        [
            .. records
                .Select(one => one.Record)
                .Take(BatchRecordsMax)
                .TakeWhile(one => (bytes += one.SizeMax) <= BatchBytesMax),
        ];
    }

    private string? Check(Announcement rules, long timeMs)
    {
        if (rules.Theme.Length is 0 or > ContentTexts.NameLengthMax || !MessageRules.IsPresentable(rules.Theme))
            return $"Enter a theme of 1 to {ContentTexts.NameLengthMax} characters, without offensive words.";
        if (catalog.Find(rules.Kind) is null)
            return "This game has no such kind.";
        var enteringMs = rules.EntriesUntil - timeMs;
        var votingMs = rules.VotesUntil - rules.EntriesUntil;
        return enteringMs is > 0 and <= PhaseMsMax && votingMs is > 0 and <= PhaseMsMax
            ? null
            : "Each phase must last from one second to 30 days.";
    }

    private string? Check(Submission entry, string kind)
    {
        if (entry.Asset.Length > Contest.EntryBytesMax)
            return $"An entry may have at most {Contest.EntryBytesMax} bytes.";
        if (catalog.Check(entry.Asset.Span, out var asset).FirstMessage is { } problem)
            return problem;
        if (Voters.IsRemoved(ContentId.Of(entry.Asset.Span).A))
            return ContentCatalog.TakenDownMessage;
        return catalog.KindOf(asset).Kind == kind ? null : $"This contest is for the kind {kind}.";
    }

    private SignedRecord? Identify(ContestRecord record) =>
        Signed.Signer(record.PublicKey, record.Signature) is { } author
        && Voters.Has(author)
        && new SignedRecord(ContentId.Of(Signed.Bytes(record)).A, author, record) is var signed
        && !IsVoid(signed)
            ? signed
            : null;

    private bool IsVoid(SignedRecord signed) =>
        !Voters.Has(signed.Author)
        || Voters.IsRemoved(signed.Key)
        || (signed.Record.Part.Value is Submission entry && Voters.IsRemoved(ContentId.Of(entry.Asset.Span).A));
}
