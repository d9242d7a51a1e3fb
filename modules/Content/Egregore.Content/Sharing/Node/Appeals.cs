using Egregore.Modules;

namespace Egregore.Content.Sharing.Node;

/// <summary>
/// Manual votes, on what rules cannot detect: an ugly, stolen or hurtful asset. Any player can object to an asset, and
/// its author can appeal once against the removal. The methods return null, or a sentence that says why they failed.
/// </summary>
internal sealed class Appeals(IClientModuleContext host, Library library, Electorate electorate, Voting voting)
{
    public Round? RoundOf(Entry entry) => voting.Open.FirstOrDefault(one => one.IsAppeal && one.AssetId == entry.Id);

    public bool MayVote(Entry entry) =>
        RoundOf(entry) is { } round && round.WeightOf(host.Self) > 0 && !round.Answered.Contains(host.Self);

    public string? Start(ContentId id, string objection)
    {
        if (library.Find(id) is not { } entry)
            return "This asset is not in the library.";
        if (string.IsNullOrWhiteSpace(objection) || !MessageRules.IsPresentable(objection))
            return $"Give a reason of 1 to {MessageRules.ReasonLengthMax} characters, without offensive words.";
        if (entry.Decisions.Count > Entry.StageMax)
            return "Players have voted on it twice. That is final.";
        if (entry.IsRemoved && entry.Author != host.Self)
            return "Only its author can appeal.";
        if (RoundOf(entry) is not null)
            return "A vote on it is already open.";
        var proposal = new Proposal
        {
            Asset = entry.Decisions[0].Proposal.Asset,
            Author = (Member)host.Self,
            Time = host.NowMs,
            Stage = (byte)entry.Decisions.Count,
            Objection = objection,
        };
        if (voting.HasFailed(proposal))
            return "The same vote failed recently. Try again in an hour.";
        if (electorate.Draw(proposal) is not { Length: >= ElectorRules.Min } electors)
            return "Too few established players are here to vote. Report it to the operator.";
        if (!voting.TryCharge(host.Self))
            return "You are starting votes too quickly. Wait a moment.";
        voting.Propose(proposal with { Electors = electors }, out var problem);
        return problem;
    }

    public string? Vote(ContentId id, bool yes)
    {
        if (library.Find(id) is not { } entry || !MayVote(entry))
            return "You are not an elector in this vote, or it has ended.";
        voting.Vote(RoundOf(entry)!, yes);
        return null;
    }
}
