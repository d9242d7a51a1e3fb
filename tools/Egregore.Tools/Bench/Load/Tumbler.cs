using Egregore.Physics;

namespace Egregore.Tools.Bench.Load;

/// <summary>Cubes on a floor. Each is tossed up again when it has landed, so they bounce, collide and spin.</summary>
internal sealed partial class Tumbler : Game
{
    private const int CubesPerRow = 16;
    private const double Spacing = 2;

    // In units or radians a second. A cube flies up to two units high.
    private const double LandedSpeed = 2;
    private const double LiftMin = 4;
    private const double LiftMax = 9;
    private const double DriftMax = 3;
    private const double SpinMax = 6;

    [Table(Durable = false)]
    public partial record Cube([Key] int Id, RigidBody Body);

    public override IReadOnlyList<Module> Modules =>
        [new PhysicsModule { Is3D = true, IsSolid = (in _, _, y, _) => y < 0 }];

    private static Position HomeOf(int id) => Position.At(id % CubesPerRow * Spacing, 0.5, id / CubesPerRow * Spacing);

    private static double Between(ReducerContext ctx, double min, double max) =>
        min + (ctx.Random.NextDouble() * (max - min));

    [Reducer]
    private void Fill(ReducerContext ctx, int count)
    {
        for (var id = 0; id < count; id++)
            Cubes.Insert(new Cube(id, RigidBody.Box(HomeOf(id), 1, 1, 1)));
    }

    [Reducer(EveryMs = 200)]
    private void Toss(ReducerContext ctx)
    {
        foreach (var (id, body) in Cubes.Rows.ToArray())
        {
            if (body.At.Y > 1 || Math.Abs(body.Velocity.Y) > LandedSpeed)
                continue;
            var home = HomeOf(id);
            var velocity = Position.At(
                Drift(home.X - body.At.X),
                Between(ctx, LiftMin, LiftMax),
                Drift(home.Z - body.At.Z)
            );
            Cubes.Put(new Cube(id, body with { Velocity = velocity, Spin = Position.At(Spin(), Spin(), Spin()) }));
        }

        double Drift(double toHome) => Math.Clamp(toHome, -1, 1) + Between(ctx, -DriftMax, DriftMax);

        double Spin() => Between(ctx, -SpinMax, SpinMax);
    }
}
