using Egregore;
using Egregore.Npcs;

namespace Tour;

/// <summary>
/// An NPC that plans: each thought compares all 11,880 routes through four of its twelve flowers. That costs more than
/// sending the thought, so the server gives it to a helper.
/// </summary>
internal sealed class Bee : NpcKind
{
    private const int StopsAhead = 4;

    public Bee()
    {
        Hosts = NpcHosts.Anyone;
        ThinkMs = 500;
        Allow(nameof(TourGame.Calls.Visit), perMinute: 120);
        Goal("collect nectar", bee =>
        {
            var flower = NextFlower(bee);
            return bee.WalkTo(flower.At, within: 0.5, direct: true) && bee.Call(TourGame.Calls.Visit(flower.Id));
        });
    }

    /// <summary>The first stop of the shortest route.</summary>
    private static TourGame.Flower NextFlower(Mind bee)
    {
        var flowers = bee.Rows<TourGame.Flower>().Where(flower => flower.Bee == bee.Id).ToArray();
        var distances = flowers.Select(from => flowers.Select(to => from.At.DistanceTo(to.At)).ToArray()).ToArray();
        var first = Enumerable
            .Range(0, flowers.Length)
            .MinBy(i => bee.Here.DistanceTo(flowers[i].At) + Shortest(distances, i, visited: 1 << i, StopsAhead - 1));
        return flowers[first];
    }

    /// <summary>The length of the shortest route onwards. <paramref name="visited"/> has a bit per flower.</summary>
    private static double Shortest(double[][] distances, int from, int visited, int stops)
    {
        if (stops == 0)
            return 0;
        var best = double.MaxValue;
        for (var to = 0; to < distances.Length; to++)
        {
            if ((visited & (1 << to)) == 0)
                best = Math.Min(best, distances[from][to] + Shortest(distances, to, visited | (1 << to), stops - 1));
        }

        return best;
    }
}
