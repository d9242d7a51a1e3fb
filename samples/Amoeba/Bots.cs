using System.Numerics;
using Egregore;
using static Amoeba;
using static Bodies;
using static Feeding;

/// <summary>Keeps the dish lively. A bot flees from larger blobs, hunts smaller ones, and otherwise grazes.</summary>
public sealed partial class Bots : GameSystem
{
    private const int ThinkEveryMs = 200;
    private const float Alertness = 10;

    /// <summary>A heavier bot no longer looks for pellets, so that players can outgrow it.</summary>
    private const int SatedMass = 80;

    private const string Names =
        "Alga Bacilla Cilia Diatom Euglena Fungus Germ Hydra Kelp Lichen Mold Nostoc Orbis Plankton Rotifer Spore "
        + "Tardi Urchin Volvox Yeast";

    protected override void OnCreate(ReducerContext ctx)
    {
        foreach (var name in Names.Split(' '))
            ctx.AddBot(name);
    }

    [Bot]
    private static Pad? Think(ReducerContext ctx, PeerId seat)
    {
        if (ctx.WorldTimeMs % ThinkEveryMs != 0)
            return ctx.Input<Pad>(seat);
        if (BlobsByOwner(seat).MaxBy(blob => blob.Mass) is not { } own)
            return null;
        var rivals = Blobs.Touching(own.At, own.Radius + Alertness).Where(other => other.Owner != seat).ToArray();
        if (rivals.FirstOrDefault(rival => rival.Mass >= Advantage * own.Mass) is { } hunter)
            return Toward(own.At - hunter.At);
        if (rivals.FirstOrDefault(rival => own.Mass >= Advantage * rival.Mass) is not { } prey)
            return Roam(ctx, own);
        var isWorthSplitting = own.Mass / 2 >= Advantage * prey.Mass && BlobsByOwner(seat).Count == 1;
        if (isWorthSplitting)
            ctx.Call(Bodies.Calls.Split(Aim.Of(prey.At - own.At)));
        return Toward(prey.At - own.At);
    }

    /// <summary>A hungry bot grazes, and a sated one swims in a wide circle.</summary>
    private static Pad Roam(ReducerContext ctx, Blob own) =>
        MassOf(own.Owner) < SatedMass && Pellets.Nearest(own.At) is { } pellet
            ? Toward(pellet.At - own.At)
            : Toward(new Aim((ushort)((own.Id * 20_000L) + (ctx.WorldTimeMs * 4))).Direction);

    private static Pad Toward(Vector2 way) => new(FineStick.Of(way));
}
