using Egregore.Modules;
using Egregore.Protocol;

namespace Egregore.Content.Sharing.Node;

/// <summary>Verifies the certificates of votes that this client has missed, and applies them to its library.</summary>
internal sealed class CertificateQueue(
    IClientModuleContext host,
    RosterSync roster,
    Presence presence,
    ClientRules rules,
    Library library,
    Electorate electorate
)
{
    /// <summary>Each source, a linked peer or a lookup, may queue one response's worth of certificates.</summary>
    public const int PerSourceMax = 64;

    private const int CountMax = 512;

    // Links open one after the other, and the first may be to a malicious peer.
    private const int LinksOpenMs = 10_000;

    private readonly Queue<(ulong Source, Certificate Certificate)> _queue = new();
    private bool _isVerifying;

    public bool TryEnqueue(ulong source, Certificate certificate)
    {
        if (_queue.Count >= CountMax || _queue.Count(one => one.Source == source) >= PerSourceMax)
            return false;
        _queue.Enqueue((source, certificate));
        return true;
    }

    /// <summary>Applies a certificate from the server or from storage, without verifying its signatures.</summary>
    public Entry? ApplyTrusted(Certificate certificate)
    {
        if (Read(certificate) is not { } round)
            return null;
        foreach (var ballot in certificate.Ballots)
            round.TryAdd(ballot);
        library.Apply(round);
        return library.Find(round.AssetId);
    }

    /// <summary>Verifies one certificate at a time, since each has up to 25 signatures.</summary>
    public void Tick()
    {
        if (_isVerifying || !_queue.TryDequeue(out var next) || Read(next.Certificate) is not { } round)
            return;
        // Padding would waste space in every library.
        if (!Round.IsWellFormed(round.Proposal, host.NowMs) || ContentId.Of(round.Proposal.ToArray()) != round.Id)
            return;
        var ballots = next
            .Certificate.Ballots.Where(ballot => ballot.Yes && ContentId.Read(ballot.Proposal.Span) == round.Id)
            .Where(ballot => Round.VoterOf(ballot) is { } voter && (round.IsGroup || roster.Voters.MayCertify(voter)))
            .Take(ElectorRules.Max)
            .ToArray();
        // Check credibility before verifying any signature, and again with only the valid ballots.
        if (ballots.Length == 0 || !IsCredible(round, ballots.Select(ballot => Round.VoterOf(ballot)!.Value)))
            return;
        var left = ballots.Length;
        _isVerifying = true;
        foreach (var ballot in ballots)
        {
            host.Verify(ballot, isValid =>
            {
                if (isValid)
                    round.TryAdd(ballot);
                if (--left == 0)
                    host.Verify(round.Proposal, Finish);
            });
        }

        void Finish(bool isAuthentic)
        {
            _isVerifying = false;
            if (isAuthentic && IsCredible(round, round.Voters))
                library.Apply(round);
        }
    }

    /// <summary>The round without its ballots; null if it is not the next one, or its asset is invalid.</summary>
    private Round? Read(Certificate certificate) =>
        Proposal.TryRead(certificate.Proposal.Span, out var proposal) == VerifyError.None
        && ElectorRules.IsWellFormed(proposal!.Electors)
        && (!proposal.IsGroup || rules.AllowsGroups)
        && library.IsNext(proposal)
        && rules.Validate(proposal.Asset.Span, out var asset) is null
            ? new Round(certificate.Proposal, proposal, asset, 0)
            : null;

    /// <summary>
    /// Any eligible voters may accept a valid asset. A removal needs more, since its voters may all be one player:
    /// they must have a third of the weight of this client's own draw. If they have left, two thirds of the weight of
    /// the linked peers must hold the same decision.
    /// </summary>
    private bool IsCredible(Round round, IEnumerable<PeerId> voters)
    {
        if (!round.IsAppeal || IsWitnessed(round))
            return true;
        var own = electorate.Draw(round.Proposal);
        return own.Length >= ElectorRules.Min
            && ElectorRules.Overlap(round.Proposal.Electors, own, percent: 50)
            && 3 * own.IntersectBy(voters, one => (PeerId)one.Member).Sum(one => one.Weight)
                >= own.Sum(one => one.Weight);
    }

    private bool IsWitnessed(Round round)
    {
        var linked = host.Linked.Where(peer => presence.Find(peer) is not null && roster.WeightOf(peer) > 0).ToArray();
        return library.Find(round.AssetId) is { } entry
            && linked.Length >= ElectorRules.Min
            && host.NowMs - presence.LinkedSinceMs >= LinksOpenMs
            && 3 * linked.Where(entry.Witnesses.Contains).Sum(roster.WeightOf) >= 2 * linked.Sum(roster.WeightOf);
    }
}
