using System.Collections.Immutable;
using Egregore.Modules;
using Egregore.Protocol;

namespace Egregore.Content.Sharing.Node;

/// <summary>
/// Draws the electors of a proposal from the established peers, by the asset's id, so that the author cannot choose
/// them. Clients that know the same peers draw the same electors.
/// </summary>
/// <remarks>
/// The draw is priority sampling (Duffield, Lund and Thorup, 2007): weight raises the probability of a seat, and only
/// the weight beyond a sure seat gives more votes. So a group has about its share, however it spreads it over keys.
/// All clients apply the same rules, so an elector that votes against them lies. Such electors, and silent ones, are
/// excluded for a while: with a third of liars among all peers, half of all electorates would have too many.
/// </remarks>
internal sealed class Electorate(
    IClientModuleContext host,
    RosterSync roster,
    Presence presence,
    SubNetworks networks,
    Library library,
    bool canValidate
)
{
    private const int LiarMs = 600_000;
    private const int AbsentMs = 60_000;

    private readonly BoundedMap<PeerId, long> _excludedUntilMs = new(2 * Voters.CountMax);

    /// <summary>This player and the peers present. In a crowd, new keys cannot displace those known longest.</summary>
    public PeerId[] GroupFor(Proposal proposal)
    {
        presence.Sweep();
        var kinds = networks.Of(proposal);
        var peers =
            from peer in presence.Peers
            where (peer.Kinds & kinds) != 0 && !peer.Abstains && host.WeightOf(peer.Id) > 0
            orderby peer.SinceMs, peer.Id
            select peer.Id;
        return [host.Self, .. peers.Take(ElectorRules.Max - 1)];
    }

    /// <summary>Never draws the proposer or the asset's author. Each stage has different electors.</summary>
    public ImmutableArray<Elector> Draw(Proposal proposal)
    {
        presence.Sweep();
        var id = proposal.AssetId();
        var kinds = networks.Of(proposal);
        var isAppeal = proposal.Stage > 0;
        var author = isAppeal ? library.FindHeld(id)?.Author : null;
        var candidates = presence
            .Peers.Where(peer => (peer.Kinds & kinds) != 0 && (isAppeal || !peer.Abstains))
            .Select(peer => peer.Id)
            .Concat(isAppeal || canValidate ? [host.Self] : [])
            .Where(player => player != proposal.Author && player != author && roster.Voters.Has(player))
            .ToArray();
        // Exclusions do not apply to manual votes: an attacker can make an elector seem absent.
        if (isAppeal)
            return Sample(id with { A = id.A + proposal.Stage }, candidates);
        // Nor do they apply if they leave less than half of an electorate: every client may be slow at times.
        var reliable = Sample(id, candidates.Where(player => _excludedUntilMs[player] <= host.NowMs));
        return
            reliable.Length >= ElectorRules.Min && 2 * reliable.Length >= Math.Min(candidates.Length, ElectorRules.Max)
            ? reliable
            : Sample(id, candidates);
    }

    /// <summary>
    /// Whether a proposal's electors match this client's draw well enough. A manual vote needs three quarters of the
    /// weight in common, so that invented electors can neither block nor win it. Every client validates a new asset
    /// anyway, so half of the weight or of the seats is enough there.
    /// </summary>
    public bool IsFair(Proposal proposal, ImmutableArray<Elector> own)
    {
        var claimed = proposal.Electors;
        var commonSeats = claimed.IntersectBy(own.Select(one => one.Member), one => one.Member).Count();
        return ElectorRules.Overlap(claimed, own, percent: proposal.Stage > 0 ? 75 : 50)
            || (
                proposal.Stage == 0
                && 2 * commonSeats >= Math.Max(claimed.Length, own.Length)
                && claimed.All(elector => elector.Weight <= roster.Voters.WeightOf(elector.Member))
            );
    }

    public void ExcludeLiar(PeerId elector) => Exclude(elector, LiarMs);

    public void ExcludeSilent(Round round)
    {
        foreach (var elector in round.Proposal.Electors)
        {
            if (elector.Member != host.Self && !round.Answered.Contains(elector.Member))
                Exclude(elector.Member, AbsentMs);
        }
    }

    private void Exclude(PeerId player, int ms)
    {
        if (roster.Voters.Has(player))
            _excludedUntilMs[player] = Math.Max(_excludedUntilMs[player], host.NowMs + ms);
    }

    private ImmutableArray<Elector> Sample(ContentId seed, IEnumerable<PeerId> players)
    {
        var drawn = (
            from player in players
            let weight = (uint)roster.WeightOf(player)
            where weight > 0
            let priority = seed.HashWith(player) / weight
            orderby priority, player
            select (Player: player, Weight: weight, Priority: priority)
        ).ToArray();
        // The priority of the first player without a seat, in units of 2^-32.
        var threshold = drawn.Length > ElectorRules.Max ? drawn[ElectorRules.Max].Priority >> 32 : 1UL << 32;
        return
        [
            .. from one in drawn.Take(ElectorRules.Max)
            orderby one.Player
            select new Elector((Member)one.Player, Math.Max(1, (uint)((threshold * one.Weight) >> 32))),
        ];
    }
}
