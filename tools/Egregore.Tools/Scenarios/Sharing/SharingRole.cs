namespace Egregore.Tools.Scenarios.Sharing;

/// <summary>The load of the honest players in one role. The values are means per player.</summary>
/// <param name="Role"><c>peer</c>, <c>super-peer</c>, or <c>specialist</c>, who follows one kind.</param>
/// <param name="Players">How many there are at the end, in all runs.</param>
/// <param name="Accepted">Newly shared assets that it has validated and added to its library.</param>
/// <param name="Foreign">Of these, the ones of kinds that it does not follow.</param>
/// <param name="Kept">Assets that it stores for the hash table.</param>
/// <param name="Queries">Queries of the hash table that it has received.</param>
public sealed record SharingRole(string Role, int Players, double Accepted, double Foreign, double Kept, double Queries)
{
    internal static SharingRole Mean(IGrouping<string, SharingRole> players)
    {
        return new(
            players.Key,
            players.Count(),
            Of(one => one.Accepted),
            Of(one => one.Foreign),
            Of(one => one.Kept),
            Of(one => one.Queries)
        );

        double Of(Func<SharingRole, double> figure) => Math.Round(players.Average(figure), 2);
    }
}
