using Egregore.Modules;
using Egregore.Protocol;

namespace Egregore.Content.Sharing.Node;

/// <summary>
/// Runs the open votes. A proposal and its ballots are gossiped, and every client counts them. Two thirds of the weight
/// accept a proposal, and more than a third refuse it. Electors vote on a new asset automatically, by the game's rules.
/// </summary>
internal sealed class Voting(
    IClientModuleContext host,
    RosterSync roster,
    SubNetworks networks,
    ClientRules rules,
    Library library,
    Electorate electorate
)
{
    /// <summary>How long a vote on a new asset may take.</summary>
    public const int VoteMs = 10_000;

    /// <summary>After this time, a silent elector is absent. A closed round collects late ballots this long.</summary>
    public const int AnswerMs = 2_000;

    private const int AppealMs = 600_000;
    private const int RepeatAppealMs = 3_600_000;

    // The limit of open votes on new assets. Manual votes have a separate limit of the same size.
    private const int OpenMax = 64;
    private const int RoundsMax = 6 * OpenMax;
    private const int AppealsPerPlayerMax = 8;
    private const int FailedAppealsMax = 1_024;
    private const int EarlyBallotsMax = 1_024;
    private const int EarlyBallotMs = 5_000;

    // A player may propose 20 assets a minute, and a refused one counts four times.
    private const int ProposalCost = 3;
    private const int RefusalCost = 3 * ProposalCost;
    private const int TokensMax = 60;

    private readonly Dictionary<ContentId, Round> _rounds = [];
    private readonly List<(ContentId Round, Ballot Ballot, long AtMs)> _earlyBallots = [];
    private readonly BoundedMap<(ContentId Asset, byte Stage), long> _repeatFromMs = new(FailedAppealsMax);
    private readonly PeerLimiter _proposers = new(perSecond: 1, burst: TokensMax);

    /// <summary>Raised when a round opens, gets a ballot, or fails.</summary>
    public event Action<Round>? Changed;

    public IEnumerable<Round> Open => _rounds.Values.Where(round => round.IsOpen);

    public bool TryCharge(PeerId proposer) => _proposers.TryTake(proposer, ProposalCost, host.NowMs);

    /// <summary>Whether a proposer is far from the rate limit.</summary>
    public bool HasSpareTokens(PeerId proposer) => _proposers.Has(proposer, TokensMax / 2, host.NowMs);

    public void Penalize(PeerId proposer) => _proposers.Charge(proposer, RefusalCost, host.NowMs);

    /// <summary>Whether the same objection or appeal has failed within the last hour.</summary>
    public bool HasFailed(Proposal proposal) => _repeatFromMs[(proposal.AssetId(), proposal.Stage)] > host.NowMs;

    /// <summary>Gossips this player's proposal. Returns its round, or null and the reason.</summary>
    public Round? Propose(Proposal proposal, out string? problem)
    {
        problem =
            !HasCapacity(proposal, out _) ? "Too many votes are open. Try again later."
            : !host.Publish(MessageBody.Proposal(proposal).Pack()) ? "It could not be sent. It may be too large."
            : null;
        return problem is null ? Start(proposal, detectsAbsence: true) : null;
    }

    public void Vote(Round round, bool yes, string reason = "")
    {
        var ballot = new Ballot
        {
            Proposal = round.Id.ToArray(),
            Yes = yes,
            Reason = reason[..Math.Min(reason.Length, MessageRules.ReasonLengthMax)],
            PublicKey = host.PublicKey,
            Signature = default,
        };
        host.Sign(Signed.Bytes(ballot), signature =>
        {
            if (signature.IsEmpty)
                return;
            host.Publish(MessageBody.Ballot(ballot with { Signature = signature }).Pack());
            Count(round, ballot with { Signature = signature });
        });
    }

    public void Tick()
    {
        _earlyBallots.RemoveAll(early => host.NowMs - early.AtMs > EarlyBallotMs);
        foreach (var round in _rounds.Values.Where(round => host.NowMs - round.StartMs >= AnswerMs).ToArray())
        {
            if (round.DetectsAbsence)
                electorate.ExcludeSilent(round);
            round.DetectsAbsence = false;
            if (!round.IsOpen)
                _rounds.Remove(round.Id);
            else if (host.NowMs - round.StartMs >= (round.IsAppeal ? AppealMs : VoteMs))
                Close(round);
        }
    }

    /// <summary>Returns whether to forward the proposal.</summary>
    public bool Receive(PeerId from, Proposal proposal)
    {
        var isFresh = proposal.Time >= host.NowMs - Signed.AheadMsMax;
        if (from != proposal.Author || !isFresh || !Round.IsWellFormed(proposal, host.NowMs) || !TryCharge(from))
            return false;
        if ((networks.Of(proposal) & networks.Joined) == 0)
            return true;
        // A proposal with the wrong electors is ignored, but forwarded: other clients may know other peers.
        var own = electorate.Draw(proposal);
        var isAdmitted = proposal.IsGroup
            ? rules.AllowsGroups
            : proposal.Electors.Length >= ElectorRules.Min && electorate.IsFair(proposal, own);
        if (!isAdmitted)
            return true;
        host.Verify(proposal, isValid =>
        {
            // Electors may ignore a proposer who is near the rate limit, or whose draw differs from theirs.
            var isHeeded = HasSpareTokens(from) && ElectorRules.Overlap(proposal.Electors, own, 75);
            if (!isValid || Start(proposal, isHeeded) is not { IsAppeal: false } round)
                return;
            if (rules.CanValidate && MayVote(round, host.Self))
                Vote(round, round.Problem is null, round.Problem ?? "");
        });
        return true;
    }

    /// <summary>Returns whether to forward the ballot.</summary>
    public bool Receive(PeerId from, Ballot ballot)
    {
        if (Round.VoterOf(ballot) != from)
            return false;
        var id = ContentId.Read(ballot.Proposal.Span);
        // Newcomers cannot crowd out the ballots of established players.
        var earlyMax = roster.Voters.Has(from) ? EarlyBallotsMax : EarlyBallotsMax / 2;
        if (_rounds.TryGetValue(id, out var round))
            Count(round, ballot);
        else if (_earlyBallots.Count < earlyMax)
            _earlyBallots.Add((id, ballot, host.NowMs));
        return round is null || round.IsGroup || roster.Voters.Has(from);
    }

    private bool MayVote(Round round, PeerId player) =>
        round.WeightOf(player) > 0 && (round.IsGroup || roster.Voters.Has(player));

    /// <summary>Opens a round; null if the question is decided or open already, or if there is no room.</summary>
    private Round? Start(Proposal proposal, bool detectsAbsence)
    {
        if (!library.IsNext(proposal) || HasFailed(proposal) || !HasCapacity(proposal, out var displaced))
            return null;
        var problem = rules.Validate(proposal.Asset.Span, out var asset);
        var round = new Round(proposal.ToArray(), proposal, asset, host.NowMs) { Problem = problem, IsOpen = true };
        round.DetectsAbsence = detectsAbsence && !round.IsAppeal && !round.IsGroup;
        if (!_rounds.TryAdd(round.Id, round))
            return null;
        if (displaced is not null)
        {
            // It ends without a decision, so its question may be asked again.
            displaced.IsOpen = false;
            _rounds.Remove(displaced.Id);
            Changed?.Invoke(displaced);
        }

        Changed?.Invoke(round);
        foreach (var early in _earlyBallots.FindAll(early => early.Round == round.Id))
            Count(round, early.Ballot);
        return round;
    }

    /// <summary>
    /// Proposers share the open votes by weight. When all slots are taken, the proposer with the highest load loses
    /// one.
    /// </summary>
    private bool HasCapacity(Proposal proposal, out Round? displaced)
    {
        displaced = null;
        var (id, isAppeal) = (proposal.AssetId(), proposal.Stage > 0);
        var open = Open.Where(round => round.IsAppeal == isAppeal).ToArray();
        var byProposer = open.ToLookup(round => round.Proposal.Author);
        var own = byProposer[proposal.Author].ToArray();
        if (isAppeal && (own.Length >= AppealsPerPlayerMax || own.Any(round => round.AssetId == id)))
            return false;
        if (open.Length < OpenMax)
            return true;
        // Among equals, the oldest automatic vote is probably stuck, and gives way. A manual vote needs its full time.
        var load = (own.Length + 1.0) / ShareOf(proposal.Author);
        displaced = open.Where(round => isAppeal ? LoadOf(round) > load : LoadOf(round) >= load)
            .MinBy(round => (-LoadOf(round), round.StartMs, round.Id.A));
        return displaced is not null;

        double LoadOf(Round round) => byProposer[round.Proposal.Author].Count() / ShareOf(round.Proposal.Author);

        // Any vote of an established proposer outranks those of newcomers.
        double ShareOf(PeerId proposer) => 1 + (roster.Voters.WeightOf(proposer) * OpenMax);
    }

    private void Count(Round round, Ballot ballot)
    {
        if (Round.VoterOf(ballot) is not { } voter || !MayVote(round, voter))
            return;
        round.Answered.Add(voter);
        // A no vote may come from a kernel that this client cannot run.
        if (!round.IsAppeal && (ballot.Yes || rules.CanValidate) && ballot.Yes != round.Problem is null)
            electorate.ExcludeLiar(voter);
        if (!round.IsOpen)
            return;
        host.Verify(ballot, isValid =>
        {
            if (!isValid)
                round.Answered.Remove(voter);
            if (!isValid || !round.IsOpen || !round.TryAdd(ballot))
                return;
            if (round.IsAccepted || round.IsRefused)
                Close(round);
            else
                Changed?.Invoke(round);
        });
    }

    private void Close(Round round)
    {
        round.IsOpen = false;
        if (_rounds.Count > RoundsMax)
            _rounds.Remove(round.Id);
        if (round.IsAccepted && round.Problem is null)
        {
            library.Apply(round);
            return;
        }

        // The author of a valid asset is not to blame for electors that lie.
        if (round.IsRefused && (round.IsAppeal || round.Problem is not null))
            Penalize(round.Proposal.Author);
        if (round.IsAppeal)
            _repeatFromMs[(round.AssetId, round.Proposal.Stage)] = host.NowMs + RepeatAppealMs;
        Changed?.Invoke(round);
    }
}
