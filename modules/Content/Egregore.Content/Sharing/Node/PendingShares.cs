using Egregore.Modules;

namespace Egregore.Content.Sharing.Node;

/// <summary>
/// The player's own assets, until the server has stored them. Each is first proposed to peers, with new electors if a
/// vote fails or stalls. Then it is uploaded, and the server certifies it if the peers have not. Meanwhile the
/// group of players present votes on it, which needs neither the server nor established players.
/// </summary>
internal sealed class PendingShares(
    IClientModuleContext host,
    RosterSync roster,
    ClientRules rules,
    Library library,
    Electorate electorate,
    Voting voting
)
{
    private const int CountMax = 100;
    private const int UploadMs = 3_000;
    private const int RedrawMs = 500;
    private const int RedrawsMax = 8;
    private const int GroupCheckMs = 500;
    private const int GroupRetryMs = 30_000;

    private readonly List<Pending> _pending = [];
    private long _uploadDueMs;
    private long _groupCheckDueMs;

    /// <summary>Raised when the player has shared an asset.</summary>
    public event Action<Asset>? Added;

    /// <summary>Raised when the peers have finally refused an asset.</summary>
    public event Action<ContentId>? Refused;

    public IEnumerable<Proposal> Proposals => _pending.Select(one => one.Proposal);

    public bool Contains(ContentId id) => Find(id) is not null;

    public bool IsInVote(ContentId id) => Find(id)?.Round is not null;

    /// <summary>Returns null, or a sentence that says why the asset cannot be shared.</summary>
    public string? Share(ReadOnlyMemory<byte> bytes, bool isUnchecked = false)
    {
        // The other clients apply the same rate limit.
        if (!voting.TryCharge(host.Self))
            return "You are sharing too quickly. Wait a moment.";
        if (rules.Validate(bytes.Span, out var asset) is { } problem)
        {
            if (isUnchecked)
            {
                Sign(bytes, signed => ProposeToGroup(new(signed.AssetId(), signed)));
                return null;
            }
            voting.Penalize(host.Self);
            return problem;
        }

        var id = ContentId.Of(bytes.Span);
        if (library.Find(id) is { } entry)
            return entry.IsRemoved ? "Players have removed it from the library." : "It is already in the library.";
        if (roster.Voters.IsRemoved(id.A))
            return ContentCatalog.TakenDownMessage;
        if (Contains(id) || voting.Open.Any(round => round.AssetId == id))
            return "A vote on it is already open.";
        if (_pending.Count >= CountMax)
            return "Too many of your assets are waiting for the server. Try again when it is back.";
        Sign(bytes, signed =>
        {
            var pending = Add(signed);
            Added?.Invoke(asset);
            if (!rules.Catalog.IsServerFirst)
                Propose(pending);
            if (pending.Round is null)
                ProposeToGroup(pending);
            // Otherwise a peer could copy it from the proposal, and become its author on the server.
            if (pending.Round is not null)
                Upload(pending);
            else if (pending.GroupRound is not null)
                UploadAndWait(pending);
        });
        return null;
    }

    public void Restore(Proposal signed) => Add(signed);

    /// <summary>Removes an asset that the server has answered, and returns it; null if it was not here.</summary>
    public Proposal? Remove(ContentId id)
    {
        // During a vote, the upload only claims the authorship. It is repeated afterwards.
        if (Find(id) is not { Round: null } pending)
            return null;
        _pending.Remove(pending);
        _uploadDueMs = 0;
        return pending.Proposal;
    }

    public void Tick()
    {
        foreach (var pending in _pending)
        {
            if (pending.Round is { } round)
                Supervise(pending, round);
        }
        if (host.NowMs >= _uploadDueMs && _pending is [{ Round: null } first, ..])
            UploadAndWait(first);
        if (host.NowMs >= _groupCheckDueMs && rules.AllowsGroups)
            SuperviseGroups();
    }

    private void Sign(ReadOnlyMemory<byte> asset, Action<Proposal> then)
    {
        var proposal = new Proposal
        {
            Asset = asset,
            Author = (Member)host.Self,
            PublicKey = host.PublicKey,
        };
        host.Sign(Signed.Asset(proposal.AssetId()), signature => then(proposal with { Signature = signature }));
    }

    private Pending? Find(ContentId id) => _pending.Find(one => one.Id == id);

    private Pending Add(Proposal signed)
    {
        if (Find(signed.AssetId()) is not { } pending)
            _pending.Add(pending = new(signed.AssetId(), signed));
        return pending;
    }

    private void Upload(Pending pending) => host.SendToServer(MessageBody.Proposal(pending.Proposal).Pack());

    private void UploadAndWait(Pending pending)
    {
        _uploadDueMs = host.NowMs + UploadMs;
        Upload(pending);
    }

    private void Propose(Pending pending)
    {
        pending.ProposedMs = host.NowMs;
        var proposal = pending.Proposal with { Time = host.NowMs, Electors = electorate.Draw(pending.Proposal) };
        pending.Round =
            proposal.Electors.Length < ElectorRules.Min ? null : voting.Propose(proposal, out _) ?? pending.Round;
    }

    private void Supervise(Pending pending, Round round)
    {
        var (isAccepted, waitedMs) = (library.Find(pending.Id) is not null, host.NowMs - pending.ProposedMs);
        if (isAccepted || waitedMs > Voting.VoteMs)
        {
            pending.Round = null;
            if (!isAccepted && round.IsRefused)
                Refused?.Invoke(pending.Id);
            return;
        }

        var isStalled = !round.IsOpen || waitedMs >= RedrawMs * (pending.Redraws + 1);
        if (!isStalled || pending.Redraws >= RedrawsMax || !voting.TryCharge(host.Self))
            return;
        if (round.IsOpen)
            electorate.ExcludeSilent(round);
        pending.Redraws++;
        Propose(pending);
    }

    private void ProposeToGroup(Pending pending, PeerId[]? members = null)
    {
        members ??= electorate.GroupFor(pending.Proposal);
        if (!rules.AllowsGroups || members.Length < ElectorRules.GroupMin)
            return;
        var proposal = pending.Proposal with
        {
            Time = host.NowMs,
            Electors = [.. members.Order().Select(member => new Elector((Member)member, 1))],
            IsGroup = true,
        };
        pending.GroupRound = voting.Propose(proposal, out _);
        if (pending.GroupRound is { } round)
            voting.Vote(round, yes: true);
    }

    /// <summary>Repeats a vote without its silent electors, and proposes the assets that wait for a group.</summary>
    private void SuperviseGroups()
    {
        _groupCheckDueMs = host.NowMs + GroupCheckMs;
        var waiting = _pending.Where(one =>
            one is { Round: null, GroupRound: not { IsAccepted: true } }
            && library.Find(one.Id) is null
            && !library.WasEvicted(one.Id.A)
        );
        foreach (var pending in waiting.OrderBy(one => one.GroupRound?.StartMs))
        {
            if (NextGroup(pending) is { Length: >= ElectorRules.GroupMin } members && voting.TryCharge(host.Self))
                ProposeToGroup(pending, members);
        }
    }

    private PeerId[] NextGroup(Pending pending)
    {
        var waitedMs = host.NowMs - pending.GroupRound?.StartMs ?? GroupRetryMs;
        if (pending.GroupRound is { IsOpen: true } round)
        {
            var wouldPass = round.Voters.Contains(host.Self) && round.YesWeight >= 2 * round.NoWeight;
            return waitedMs >= Voting.AnswerMs && wouldPass ? [.. round.Voters] : [];
        }
        // Retries leave half of the rate limit for new assets.
        return waitedMs >= GroupRetryMs && voting.HasSpareTokens(host.Self)
            ? electorate.GroupFor(pending.Proposal)
            : [];
    }

    private sealed record Pending(ContentId Id, Proposal Proposal)
    {
        /// <summary>The latest vote of established players; null when the server is to certify it.</summary>
        public Round? Round { get; set; }

        /// <summary>The latest vote of a group. It does not delay the server.</summary>
        public Round? GroupRound { get; set; }

        public long ProposedMs { get; set; }

        public int Redraws { get; set; }
    }
}
