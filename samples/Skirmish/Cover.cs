using System.Numerics;
using Egregore;
using Egregore.Physics;

/// <summary>Crates stop shots. They are rigid bodies, so the physics module lets players push them.</summary>
public sealed partial class Cover : GameSystem
{
    private const float CrateSize = 0.9f;

    /// <summary>Its key is new in each round, so that pages do not slide it back.</summary>
    [Table(Durable = false)]
    public partial record Crate([Key(Auto = true)] int Id, RigidBody Body);

    public static void Place(TileMap level)
    {
        Crates.Clear();
        foreach (var at in level.Find(Battlefield.CrateTile))
            Crates.Insert(new Crate(Id: 0, RigidBody.Box(at, CrateSize, CrateSize) with { IsAsleep = true }));
    }

    /// <summary>Where a line first meets a crate; null if it does not.</summary>
    public static Position? Raycast(Vector2 from, Vector2 to)
    {
        var middle = (from + to) / 2;
        var reach = Vector2.Distance(from, to) / 2;
        Position? hit = null;
        foreach (var crate in Crates.Rows)
        {
            if (MayTouch(crate, middle, reach))
                hit = crate.Body.Raycast(from, hit ?? to) ?? hit;
        }

        return hit;
    }

    /// <summary>Gives the crates near a point an impulse, which depends on a crate's centre.</summary>
    public static void Push(Vector2 at, float radius, Func<Vector2, Vector2> impulseAt)
    {
        foreach (var crate in Crates.Rows)
        {
            if (MayTouch(crate, at, radius) && crate.Body.DistanceTo(at) < radius)
                Crates.Put(crate with { Body = crate.Body.Push(impulseAt(crate.Body.At.XY)) });
        }
    }

    /// <summary>A cheap test against a circle, which spares most crates the exact one.</summary>
    private static bool MayTouch(Crate crate, Vector2 centre, float radius) =>
        Vector2.Distance(crate.Body.At.XY, centre) < radius + CrateSize;
}
