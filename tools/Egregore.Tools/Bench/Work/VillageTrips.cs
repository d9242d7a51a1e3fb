using Egregore.Internal;
using Egregore.Tasks;
using Egregore.World;
using VoxelArena;

namespace Egregore.Tools.Bench.Work;

/// <summary>The ground of the arena's village, as its NPCs see it, and the trips that they make on it.</summary>
internal static class VillageTrips
{
    /// <summary>The grid's width and height. The well is in its middle.</summary>
    public const int Side = 128;

    private static readonly Position[] Places =
    [
        VillagePlan.At(0.5, -3.5),
        .. VillagePlan.Plots.Select(plot => plot.Porch),
        .. VillagePlan.Houses.Select(plot => plot.Middle),
        VillagePlan.Smithy.Middle,
        VillagePlan.Bakery.Middle,
    ];

    /// <summary>NPCs step up one block, and drop three.</summary>
    public static PathGrid Ground()
    {
        var transactor = new Transactor(
            WorldDefinition.Of(new VoxelArenaGame()),
            new TransactorOptions(),
            new NullOutput()
        );
        if (transactor.Run(VillageLife.Calls.FoundVillage(), sender: default, nowMs: 1).Text is { Length: > 0 } refusal)
        {
            throw new BenchException($"the village was not founded: {refusal}");
        }
        var motion = (IMotion)transactor.Definition.Motion!;
        var step = new StepContext(transactor.Db, default, timeMs: 1);
        var (weights, heights) = (new byte[Side * Side], new byte[Side * Side]);
        for (var i = 0; i < heights.Length; i++)
        {
            if (motion.GroundHeight(step, (i % Side) - (Side / 2), (i / Side) - (Side / 2), VillagePlan.Floor) is { } y)
                (weights[i], heights[i]) = (1, (byte)y);
        }

        return new PathGrid(Side, Side, weights, heights, climbMax: 1, dropMax: 3);
    }

    /// <summary>
    /// Picks one of four trips with equal probability: a villager's walk, a goblin's raid on a field, a guard's chase
    /// within its sight, or a walk to a quest's site. The distances come from the arena's rules.
    /// </summary>
    public static ((int, int), (int, int)) Next(Random random)
    {
        var (from, to) = random.Next(4) switch
        {
            0 => (Place(), Place()),
            1 => (Around(28, 30), VillagePlan.Fields[random.Next(VillagePlan.Fields.Length)].Middle),
            2 => (Place(), Around(0, 48)),
            _ => (Place(), Around(32, 44)),
        };
        return (CellOf(from), CellOf(to));

        Position Place() => Places[random.Next(Places.Length)];

        Position Around(int blocksMin, int blocksMax)
        {
            var (blocks, (sin, cos)) = (
                random.Next(blocksMin, blocksMax + 1),
                Math.SinCos(random.NextDouble() * Math.Tau)
            );
            return VillagePlan.At(blocks * cos, blocks * sin);
        }
    }

    private static (int, int) CellOf(Position at) =>
        ((int)Math.Floor(at.X) + (Side / 2), (int)Math.Floor(at.Z) + (Side / 2));

    private sealed class NullOutput : ITransactorOutput
    {
        public void Send(ulong session, Protocol.Kind kind, ReadOnlySpan<byte> payload) { }

        public void ReducerFailed(string reducer, Exception exception) =>
            throw new InvalidOperationException(reducer, exception);
    }
}
