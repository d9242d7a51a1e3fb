using Egregore.Physics;

namespace Egregore.Quarries;

/// <summary>
/// A walled yard with rough ground, crates, balls, a seesaw, a sweeper and a shuttle, under rollback.
/// </summary>
public sealed partial class Quarry : Game
{
    public const int Shuttle = 0;
    public const int Crate = 1;

    private static readonly CollisionMesh Bumps = CollisionMesh.HeightField(
        "bumps",
        columns: 8,
        [.. Enumerable.Range(0, 64).Select(i => (i * 7 % 5 * 0.15f) - 0.1f)]
    );

    private static readonly Level Yard = new(
        [
            RigidBody.Box(Position.At(0, -0.5), 100, 1, 100),
            RigidBody.Of(Bumps, Position.At(1, 0, 1)),
            .. new[] { -9, 9 }.SelectMany(side =>
                (RigidBody[])
                    [RigidBody.Box(Position.At(side, 4), 1, 8, 19), RigidBody.Box(Position.At(0, 4, side), 19, 8, 1)]
            ),
        ],
        Bumps
    )
    {
        Spawns = [Position.At(-6, 0, 6)],
    };

    [Table(Durable = false)]
    public partial record Prop([Key] int Id, RigidBody Body);

    [Table(Durable = false)]
    public partial record Link([Key] int Id, Joint Joint);

    [Table(Durable = false)]
    public partial record Tally([Key] int Id, int Contacts);

    public override IReadOnlyList<Module> Modules => [new PhysicsModule()];

    protected override Netcode Netcode => Netcode.Rollback;

    protected override IMotion Motion => new Character { Level = Yard };

    protected override void OnTick(ReducerContext ctx)
    {
        if (Props.Find(Shuttle) is not { Body: var shuttle })
            Build();
        else if (shuttle.At.X * shuttle.Velocity.X > 15)
            Props.Put(new(Shuttle, shuttle with { Velocity = Position.At(-shuttle.Velocity.X, 0) }));
    }

    [Reducer]
    [System.Diagnostics.CodeAnalysis.SuppressMessage("Performance", "CA1822", Justification = "It is a reducer.")]
    private void Go(ReducerContext ctx, Position to) => ctx.Teleport(ctx.Sender, to);

    [OnContact]
    private void Count(ReducerContext ctx, Prop prop, Contact contact) =>
        Tallies.Put(new(0, (Tallies.Find(0)?.Contacts ?? 0) + 1));

    private void Build()
    {
        // The first two lie outside of the walls.
        var platform = RigidBody.Box(Position.At(0, 1, 20), 20, 0.5, 4) with { IsKinematic = true };
        Props.Put(new(Shuttle, platform with { Velocity = Position.At(3, 0) }));
        Props.Put(new(Crate, RigidBody.Box(Position.At(30, 0.5), 1, 1, 1) with { IsAsleep = true }));
        Props.Put(
            new(
                2,
                platform with
                {
                    At = Position.At(-3, 0.4, -3),
                    Size = Position.At(8, 0.6, 0.4),
                    Spin = Position.At(0, 1),
                }
            )
        );
        var plank = RigidBody.Box(Position.At(4, 0.7, -5), 6, 0.2, 2) with { Tag = 1, Mass = 3 };
        Props.Put(new(3, plank));
        Links.Put(new(0, Joint.Hinge(plank, plank.At, Position.At(0, 0, 1)) with { Damping = 1 }));
        for (var i = 0; i < 12; i++)
        {
            var at = Position.At((i % 4 * 1.5) - 5, 2, (i / 4 * 1.5) - 1);
            Props.Put(
                new(4 + i, i % 2 == 0 ? RigidBody.Box(at, 1, 1, 1) : RigidBody.Sphere(at, 0.5) with { Bounce = 0.5f })
            );
        }
    }
}
