using System.Numerics;
using Egregore;
using static Amoeba;
using static Bodies;

/// <summary>What happens when a blob touches something. Its player sees that before the server has answered.</summary>
public sealed partial class Feeding : GameSystem
{
    public const int PelletCount = 2_000;

    /// <summary>A blob swallows a rival if it is this many times as heavy.</summary>
    public const float Advantage = 1.25f;

    private const int RespawnMs = 3_000;

    [Table(Durable = false)]
    public partial record Pellet([Key(Auto = true)] int Id, [Cell, Precision(0.25)] Vector2 At);

    /// <summary>Tells a player that it has lost its last blob.</summary>
    [Event]
    public partial record Eaten(PeerId By);

    [Reducer(EveryMs = 100)]
    private static void Sow(ReducerContext ctx)
    {
        while (Pellets.Count < PelletCount)
            Pellets.Insert(new Pellet(Id: 0, RandomPlace(ctx)));
    }

    [Touch(Radius = 0.2)]
    private static void Graze(ReducerContext ctx, Blob blob, Pellet pellet)
    {
        Pellets.Delete(pellet.Id);
        Blobs.Put(blob with { Mass = blob.Mass + 1 });
    }

    [Touch]
    private static void Swallow(ReducerContext ctx, Blob blob, Blob other)
    {
        var isOwn = other.Owner == blob.Owner;
        // A rival may have dodged already, so only the server decides its fate.
        var mayEat = isOwn ? MayMerge(ctx, blob, other) : !ctx.IsPrediction && blob.Mass >= Advantage * other.Mass;
        var isCovered = Vector2.Distance(blob.At, other.At) <= blob.Radius - (other.Radius / 3);
        if (!mayEat || !isCovered || blob.Mass < other.Mass)
            return;
        Blobs.Delete(other.Id);
        Blobs.Put(blob with { Mass = blob.Mass + other.Mass });
        if (BlobsByOwner(other.Owner).Count > 0)
            return;
        ctx.Emit(new Eaten(blob.Owner), to: other.Owner);
        ctx.Schedule(Bodies.Calls.Respawn(other.Owner), ctx.WorldTimeMs + RespawnMs);
    }
}
