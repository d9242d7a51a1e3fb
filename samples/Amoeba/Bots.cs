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
    private const string Names = "Alga Bacilla Cilia Diatom Euglena Hydra Kelp Lichen Mold Nostoc Spore Volvox";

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
            return Pellets.Nearest(own.At) is { } pellet ? Toward(pellet.At - own.At) : null;
        var isWorthSplitting = own.Mass / 2 >= Advantage * prey.Mass && BlobsByOwner(seat).Count == 1;
        if (isWorthSplitting)
            ctx.Call(Bodies.Calls.Split(Aim.Of(prey.At - own.At)));
        return Toward(prey.At - own.At);
    }

    private static Pad Toward(Vector2 way) => new(FineStick.Of(way));
}
