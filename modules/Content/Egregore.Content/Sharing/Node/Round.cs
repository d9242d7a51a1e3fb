using System.Collections.Immutable;
using Egregore.Protocol;

namespace Egregore.Content.Sharing.Node;

/// <summary>One proposal and the tally of its verified ballots.</summary>
internal sealed class Round(ReadOnlyMemory<byte> bytes, Proposal proposal, Asset asset, long startMs)
{
    private const int ReasonsMax = 4;

    private readonly OrderedDictionary<PeerId, Ballot> _ballots = [];

    public ContentId Id { get; } = ContentId.Of(bytes.Span);

    public ContentId AssetId { get; } = proposal.AssetId();

    public Proposal Proposal => proposal;

    public Asset Asset => asset;

    public long StartMs => startMs;

    /// <summary>Whether it is an objection or an appeal, on which players vote manually.</summary>
    public bool IsAppeal => proposal.Stage > 0;

    /// <summary>Whether the players present vote, established or not. Ballots sign this with the proposal.</summary>
    public bool IsGroup => proposal.IsGroup;

    /// <summary>Why this client finds the asset invalid, or null.</summary>
    public string? Problem { get; init; }

    /// <summary>Whether it still accepts ballots.</summary>
    public bool IsOpen { get; set; }

    /// <summary>The electors that have sent a ballot.</summary>
    public HashSet<PeerId> Answered { get; } = [];

    /// <summary>Whether silent electors count as absent. They may also ignore a proposal for good reasons.</summary>
    public bool DetectsAbsence { get; set; }

    public long Weight { get; } = proposal.Electors.Sum(elector => elector.Weight);

    public long YesWeight { get; private set; }

    public long NoWeight { get; private set; }

    public bool IsAccepted => 3 * YesWeight >= 2 * Weight;

    public bool IsRefused => 3 * NoWeight > Weight;

    public IEnumerable<PeerId> Voters => _ballots.Keys;

    /// <summary>The reasons of the no votes, the most frequent first.</summary>
    public ImmutableArray<string> Reasons =>
        [
            .. _ballots
                .Values.Where(ballot => !ballot.Yes && MessageRules.IsPresentable(ballot.Reason))
                .CountBy(ballot => ballot.Reason)
                .OrderByDescending(reason => reason.Value)
                .Select(reason => reason.Key)
                .Take(ReasonsMax),
        ];

    /// <summary>The proof of an accepted round. Reasons are not signed, so it leaves them out.</summary>
    public Certificate Certificate =>
        field ??= new()
        {
            Proposal = bytes,
            Ballots = [.. _ballots.Values.Where(ballot => ballot.Yes).Select(ballot => ballot with { Reason = "" })],
        };

    /// <summary>The size of <see cref="Certificate"/>.</summary>
    public int SizeBytes => field > 0 ? field : field = Certificate.ToArray().Length;

    /// <summary>
    /// A proposal must not be dated in the future, to stay the newest, or be padded with unused fields.
    /// </summary>
    public static bool IsWellFormed(Proposal proposal, long nowMs) =>
        proposal.Time <= nowMs + Signed.AheadMsMax
        && ElectorRules.IsWellFormed(proposal.Electors)
        && (!proposal.IsGroup || ElectorRules.IsGroup(proposal))
        && (
            proposal.Stage == 0
                ? proposal.Objection is "" && Signed.Signer(proposal.PublicKey, proposal.Signature) == proposal.Author
                : proposal.PublicKey.IsEmpty
                    && proposal.Signature.IsEmpty
                    && MessageRules.IsPresentable(proposal.Objection)
        );

    /// <summary>The unverified voter of a ballot; null if the ballot is malformed.</summary>
    public static PeerId? VoterOf(Ballot ballot) =>
        ballot is { Proposal.Length: ContentId.SizeBytes, Reason.Length: <= MessageRules.ReasonLengthMax }
            ? Signed.Signer(ballot.PublicKey, ballot.Signature)
            : null;

    /// <summary>0 for a player who is not an elector.</summary>
    public uint WeightOf(PeerId player) => proposal.Electors.FirstOrDefault(one => one.Member == player).Weight;

    /// <summary>Counts a verified ballot. Returns false if its voter is not an elector, or has voted.</summary>
    public bool TryAdd(Ballot ballot)
    {
        if (VoterOf(ballot) is not { } voter || WeightOf(voter) == 0 || !_ballots.TryAdd(voter, ballot))
            return false;
        if (ballot.Yes)
            YesWeight += WeightOf(voter);
        else
            NoWeight += WeightOf(voter);
        return true;
    }
}
