using Egregore.Modules;

namespace Egregore.Voice.Server;

/// <summary>
/// Each member chooses its nearest teammates, and two members who choose each other are partners (a mutual
/// k-nearest-neighbour graph). A choice needs no agreement, so each zone makes those of its own players.
/// </summary>
internal sealed class PartnerChoice(double? range, IWorldModuleContext world)
{
    public const int PartnersMax = 8;

    /// <summary>A chosen player counts as this many times nearer, so that links do not keep reopening.</summary>
    private const double Hysteresis = 1.25;

    /// <summary>Bounds the search in a crowd. Further members of a team in one grid cell get no partners.</summary>
    private const int CellMembersMax = 128;

    /// <summary>The greatest distance between partners, in units.</summary>
    public double Reach { get; } = range * Hysteresis ?? double.PositiveInfinity;

    /// <summary>Sets <see cref="Member.Chosen"/> of this world's members.</summary>
    public void Update(IReadOnlyCollection<Member> members)
    {
        var grid = members
            .Where(member => member.Team is not null)
            .GroupBy(CellOf)
            .ToDictionary(cell => cell.Key, cell => cell.Take(CellMembersMax).ToArray());
        foreach (var member in members.Where(member => member.IsHere))
            member.Chosen = member.Team is null ? [] : Choose(member, grid);
    }

    private PeerId[] Choose(Member member, Dictionary<(int?, int, int), Member[]> grid)
    {
        var best = new List<(double Distance, ulong Tie, PeerId Id)>(PartnersMax + 1);
        var (team, x, z) = CellOf(member);
        for (var i = 0; i < 9; i++)
        {
            foreach (var other in grid.GetValueOrDefault((team, x + (i % 3) - 1, z + (i / 3) - 1), []))
            {
                var distance = member.At.DistanceTo(other.At);
                if (other == member || distance > Reach)
                    continue;
                var isChosen = member.Chosen.Contains(other.Id);
                // The added unit favours a chosen player at distance 0 too. Both players break a tie in the same way.
                var entry = ((distance + 1) / (isChosen ? Hysteresis : 1), member.Id.Low ^ other.Id.Low, other.Id);
                var rank = ~best.BinarySearch(entry);
                if (rank == PartnersMax || (!isChosen && distance > range) || !MayTalk(member, other))
                    continue;
                best.Insert(rank, entry);
                if (best.Count > PartnersMax)
                    best.RemoveAt(PartnersMax);
            }
        }

        return [.. best.Select(entry => entry.Id).Order()];
    }

    private bool MayTalk(Member member, Member other) =>
        !member.Blocked.Contains(other.Id)
        && !other.Blocked.Contains(member.Id)
        && !world.IsHidden(member.Id, other.Id);

    private (int?, int, int) CellOf(Member member)
    {
        var across = world.Transactor.Definition.Motion is { IsFlat: true } ? member.At.Y : member.At.Z;
        return (member.Team, (int)Math.Floor(member.At.X / Reach), (int)Math.Floor(across / Reach));
    }
}
