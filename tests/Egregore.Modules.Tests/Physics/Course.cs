using Egregore.Testing;

namespace Egregore.Physics.Tests;

/// <summary>A game whose bodies and joints a test can write freely, under either netcode.</summary>
public sealed partial class Course : Game
{
    /// <summary>A floor of 80 by 80 units, whose top is at y = 0.</summary>
    public static readonly RigidBody Floor = RigidBody.Box(Position.At(0, -0.5), 80, 1, 80);

    [Table(Durable = false)]
    public partial record Prop([Key] int Id, RigidBody Body);

    /// <summary>Its contacts are counted.</summary>
    [Table]
    public partial record Probe([Key] int Id, RigidBody Body);

    /// <summary>It turns back when it is farther than the range from the origin.</summary>
    [Table(Durable = false)]
    public partial record Shuttle([Key] int Id, RigidBody Body, double Range);

    [Table(Durable = false)]
    public partial record Link([Key] int Id, Joint Joint);

    /// <summary>The contacts with a prop's id, a player (-1) or a wall (0).</summary>
    [Table]
    public partial record Count([Key] int Other, int Contacts, double Speed);

    [Table]
    public partial record Shot([Key] int Id, string Target, Position At, Position Normal);

    public required Netcode Code { get; init; }

    public required IMotion Moves { get; init; }

    public PhysicsModule Physics { get; init; } = new();

    public override int ReplaySeconds => Code == Netcode.Rollback ? 60 : 0;

    public override IReadOnlyList<Module> Modules => [Physics];

    protected override Netcode Netcode => Code;

    protected override IMotion Motion => Moves;

    internal static TestWorld Start(Netcode netcode, Level level, int latencyMs = 20, int tickRateHz = 30) =>
        Start(netcode, () => new Character { Level = level, TickRateHz = tickRateHz }, latencyMs);

    internal static TestWorld Start(Netcode netcode, Func<IMotion> motion, int latencyMs = 20) =>
        new(
            () => new Course { Code = netcode, Moves = motion() },
            options: new()
            {
                ChecksDeterminism = true,
                Network = new() { LatencyMs = latencyMs },
            }
        );

    protected override void OnTick(ReducerContext ctx)
    {
        foreach (var shuttle in Shuttles.Rows)
        {
            var (at, velocity) = (shuttle.Body.At, shuttle.Body.Velocity);
            if (at.DistanceTo(0, 0) > shuttle.Range && (at.X * velocity.X) + (at.Y * velocity.Y) > 0)
            {
                Shuttles.Put(
                    shuttle with
                    {
                        Body = shuttle.Body with { Velocity = Position.At(-velocity.X, -velocity.Y) },
                    }
                );
            }
        }
    }

    [Reducer]
    private void Put(ReducerContext ctx, int id, RigidBody body) => Props.Put(new(id, body));

    [Reducer]
    private void Remove(ReducerContext ctx, int id) => Props.Delete(id);

    [Reducer(Predicted = true)]
    private void Throw(ReducerContext ctx, int id, RigidBody body) => Probes.Put(new(id, body));

    [Reducer]
    private void Launch(ReducerContext ctx, RigidBody body, double range) => Shuttles.Put(new(0, body, range));

    [Reducer]
    private void Connect(ReducerContext ctx, int id, Joint joint) => Links.Put(new(id, joint));

    [Reducer]
    private void Cut(ReducerContext ctx, int id) => Links.Delete(id);

    [Reducer]
    [System.Diagnostics.CodeAnalysis.SuppressMessage("Performance", "CA1822", Justification = "It is a reducer.")]
    private void Go(ReducerContext ctx, Position to) => ctx.Teleport(ctx.Sender, to);

    [Reducer]
    private void Shoot(ReducerContext ctx, Position from, Position to, int ignoredLayers = 0)
    {
        var hit = ctx.Raycast(from, to, ignoredLayers: ignoredLayers);
        var target = hit switch
        {
            null => "nothing",
            { Row: Prop prop } => $"prop {prop.Id}",
            { Player: not null } => hit.HitBox ?? "player",
            _ => "wall",
        };
        Shots.Put(new(0, target, hit?.At ?? default, hit?.Normal ?? default));
    }

    [OnContact]
    private void Note(ReducerContext ctx, Probe probe, Contact contact)
    {
        var other = contact.Player is null ? (contact.Other as Prop)?.Id ?? 0 : -1;
        var before = Counts.Find(other) ?? new(other, 0, contact.Speed);
        Counts.Put(before with { Contacts = before.Contacts + 1 });
    }
}

internal static class CourseExtensions
{
    public static RigidBody Prop(this TestWorld world, int id) =>
        world.Rows<Course.Prop>().Single(prop => prop.Id == id).Body;

    public static int Contacts(this TestWorld world, int other) =>
        world.Rows<Course.Count>().SingleOrDefault(count => count.Other == other)?.Contacts ?? 0;

    public static TestPlayer JoinAt(this TestWorld world, string name, double x, double y, double z)
    {
        var player = world.Join(name);
        player.Call(Course.Calls.Go(Position.At(x, y, z)));
        world.Advance(seconds: 0.5);
        return player;
    }
}
