using System.Collections.Immutable;

namespace Egregore.Content.Sharing;

/// <summary>The bounds of a proposal's list of electors, and the checks that need nothing but such lists.</summary>
internal static class ElectorRules
{
    /// <summary>With fewer electors, the group votes and the server certifies.</summary>
    public const int Min = 3;
    public const int Max = 24;
    public const int GroupMin = 2;

    /// <summary>Whether a list has 1 to 24 electors with weights, by ascending id.</summary>
    public static bool IsWellFormed(ImmutableArray<Elector> electors) =>
        electors.Length is > 0 and <= Max
        && electors.All(elector => elector.Weight is > 0 and <= int.MaxValue / Max)
        && electors.Zip(electors.Skip(1)).All(pair => ((PeerId)pair.First.Member).CompareTo(pair.Second.Member) < 0);

    /// <summary>Whether a new asset's electors are its author and other players, with equal votes.</summary>
    public static bool IsGroup(Proposal proposal) =>
        proposal is { Stage: 0, Electors.Length: >= GroupMin }
        && proposal.Electors.All(elector => elector.Weight == 1)
        && proposal.Electors.Any(elector => elector.Member == proposal.Author);

    /// <summary>Whether two electorates have this percentage of each one's weight in common.</summary>
    public static bool Overlap(ImmutableArray<Elector> one, ImmutableArray<Elector> other, int percent) =>
        100 * one.Join(other, a => a.Member, b => b.Member, (a, b) => (long)Math.Min(a.Weight, b.Weight)).Sum()
        >= percent * Math.Max(one.Sum(elector => elector.Weight), other.Sum(elector => elector.Weight));
}
