using System.Numerics;
using Egregore;
using static Amoeba;

/// <summary>A player's blobs: how they move, split and come back. Its client predicts the first two.</summary>
public sealed partial class Bodies : GameSystem
{
    public const int StartMass = 10;
    public const int SplitMassMin = 32;

    private const int BlobsMax = 16;
    private const int MergeAfterMs = 10_000;
    private const float SplitSpeed = 60;
    private const float BoostLeftAfterTick = 0.88f;

    /// <summary>Each second, a blob loses one part in so many of its mass.</summary>
    private const int DecayDivisor = 300;

    [Table(Durable = false)]
    public partial record Blob(
        [Key(Auto = true)] int Id,
        [Controlled] PeerId Owner,
        [Cell, Smooth, Precision(1 / 16.0)] Vector2 At,
        int Mass,
        [Precision(8)] Vector2 Boost = default,
        long MergesAtMs = 0
    )
    {
        [Radius]
        public float Radius => 0.35f * MathF.Sqrt(Mass);

        /// <summary>In units per second.</summary>
        public float Speed => 16 / MathF.Sqrt(MathF.Sqrt(Radius));
    }

    public static int MassOf(PeerId seat) => BlobsByOwner(seat).Sum(blob => blob.Mass);

    /// <summary>A player's centre of mass; null while it waits to come back.</summary>
    public static Vector2? CentreOf(PeerId seat)
    {
        var sum = Vector2.Zero;
        var mass = 0;
        foreach (var blob in BlobsByOwner(seat))
        {
            sum += blob.At * blob.Mass;
            mass += blob.Mass;
        }

        return mass > 0 ? sum / mass : null;
    }

    public static bool MayMerge(ReducerContext ctx, Blob blob, Blob other) =>
        ctx.WorldTimeMs >= Math.Max(blob.MergesAtMs, other.MergesAtMs);

    protected override void OnJoin(ReducerContext ctx) => Spawn(ctx, ctx.Sender);

    protected override void OnReturn(ReducerContext ctx) => Spawn(ctx, ctx.Sender);

    protected override void OnLeave(ReducerContext ctx)
    {
        foreach (var blob in BlobsByOwner(ctx.Sender))
            Blobs.Delete(blob.Id);
    }

    [Step]
    private static Blob Swim(ReducerContext ctx, Blob blob, Pad pad)
    {
        var velocity = (pad.Move.Direction * blob.Speed) + blob.Boost + Flocking(ctx, blob);
        var isNewSecond = ctx.WorldTimeMs % 1_000 == 0;
        return blob with
        {
            At = Vector2.Clamp(blob.At + (velocity / TicksPerSecond), Vector2.Zero, new Vector2(DishSize)),
            Mass = isNewSecond ? blob.Mass - (blob.Mass / DecayDivisor) : blob.Mass,
            Boost = blob.Boost.Length() > 1 ? blob.Boost * BoostLeftAfterTick : Vector2.Zero,
        };
    }

    /// <summary>A player's blobs keep apart until they may merge, and then draw together.</summary>
    private static Vector2 Flocking(ReducerContext ctx, Blob blob)
    {
        var velocity = Vector2.Zero;
        foreach (var other in BlobsByOwner(blob.Owner))
        {
            var distance = Vector2.Distance(blob.At, other.At);
            if (distance == 0)
                continue;
            var overlap = blob.Radius + other.Radius + 0.5f - distance;
            var speed = MayMerge(ctx, blob, other) ? 3 : -6 * Math.Max(0, overlap);
            velocity += (other.At - blob.At) * speed / distance;
        }

        return velocity;
    }

    /// <summary>Each blob that is large enough throws half of itself ahead.</summary>
    [Reducer(Predicted = true)]
    private static void Split(ReducerContext ctx, Aim aim)
    {
        var blobs = BlobsByOwner(ctx.Sender).ToArray();
        foreach (var blob in blobs.Where(blob => blob.Mass >= SplitMassMin).Take(BlobsMax - blobs.Length))
        {
            var half = blob with { Mass = blob.Mass / 2, MergesAtMs = ctx.WorldTimeMs + MergeAfterMs };
            Blobs.Put(half with { Mass = blob.Mass - half.Mass });
            Blobs.Insert(half with { Id = 0, Boost = aim.Direction * SplitSpeed });
        }
    }

    [Reducer(Internal = true)]
    private static void Respawn(ReducerContext ctx, PeerId seat)
    {
        if (ctx.PositionOf(seat) is not null)
            Spawn(ctx, seat);
    }

    private static void Spawn(ReducerContext ctx, PeerId seat)
    {
        if (BlobsByOwner(seat).Count == 0)
            Blobs.Insert(new Blob(Id: 0, seat, RandomPlace(ctx), StartMass));
    }
}
