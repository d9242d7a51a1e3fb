using System.Collections.Immutable;
using Egregore.Immunity.Votes;
using Egregore.Wire;

namespace Egregore.Content.Sharing;

/// <summary>One proposal and the ballots that have come.</summary>
internal sealed class Round(ReadOnlyMemory<byte> bytes, Proposal proposal, Creation creation, long beginsMs)
{
    private static ReadOnlySpan<byte> Mark => "egregore/ballot/1"u8;

    /// <summary>Bytes that a ballot signs: a mark, the proposal's id, and 1 for yes.</summary>
    public static int SigningBytes => Mark.Length + ContentId.SizeBytes + 1;

    private readonly List<Ballot> _ballots = [];

    public ContentId Id { get; } = ContentId.Of(bytes.Span);

    public ContentId CreationId { get; } = ContentId.Of(proposal.Creation.Span);

    public Proposal Proposal => proposal;

    /// <summary>Players are asked themselves, not their machines.</summary>
    public bool IsAppeal => proposal.Appeal > 0;

    public Creation Creation => creation;

    public long BeginsMs => beginsMs;

    /// <summary>Electors whose yes is verified.</summary>
    public List<PeerId> Backers { get; } = [];

    /// <summary>Electors who have said something, right or wrong.</summary>
    public HashSet<PeerId> Answered { get; } = [];

    /// <summary>
    /// Whether electors who say nothing are away: others have a reason, if they were drawn unfairly or the author is
    /// too fast for them.
    /// </summary>
    public bool TellsAbsence { get; set; }

    public VoteRound Votes { get; } =
        new(proposal.Electors.Select(elector => ((PeerId)elector.Member, (int)elector.Weight)));

    /// <summary>What this machine finds wrong; null: nothing.</summary>
    public string? Wrong { get; init; }

    /// <summary>Whether it ended without the thing being let in.</summary>
    public bool IsClosed { get; set; }

    public bool IsAccepted => Votes.Outcome == RoundOutcome.Yes;

    /// <summary>Whether two thirds can no longer say yes.</summary>
    public bool IsRefused => Votes.Outcome is RoundOutcome.No or RoundOutcome.Undecided || 3 * NoWeight > Votes.Weight;

    public long NoWeight { get; private set; }

    /// <summary>Why not, each reason once, the most frequent one first.</summary>
    public ImmutableArray<string> Reasons
    {
        get
        {
            var times = new SortedDictionary<string, int>(StringComparer.Ordinal);
            foreach (var ballot in _ballots.Where(ballot => !ballot.Yes))
                times[ballot.Reason] = times.GetValueOrDefault(ballot.Reason) + 1;
            return [.. times.Keys.Where(ContentClient.IsDecent).OrderByDescending(reason => times[reason]).Take(4)];
        }
    }

    /// <summary>Takes a ballot whose signature is right; false: its voter may not vote, or has.</summary>
    public bool TryVote(PeerId voter, Ballot ballot)
    {
        if (!Votes.TryVote(voter, ballot.Yes))
            return false;
        _ballots.Add(ballot);
        if (ballot.Yes)
            Backers.Add(voter);
        else
            NoWeight += proposal.Electors.First(elector => elector.Member == voter).Weight;
        return true;
    }

    /// <summary>Proves that the thing was let in. Reasons are not signed, so they are left out.</summary>
    public Certificate Certify() =>
        new()
        {
            Proposal = bytes,
            Ballots = [.. _ballots.Where(ballot => ballot.Yes).Select(ballot => ballot with { Reason = "" })],
        };

    public static void WriteSigningBytes(ReadOnlySpan<byte> proposal, bool yes, Span<byte> bytes)
    {
        Mark.CopyTo(bytes);
        proposal.CopyTo(bytes[Mark.Length..]);
        bytes[Mark.Length + ContentId.SizeBytes] = yes ? (byte)1 : (byte)0;
    }
}
