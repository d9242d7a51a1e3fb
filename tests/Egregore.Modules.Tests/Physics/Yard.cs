using Egregore.Internal;
using Egregore.Npcs;
using Egregore.Testing;
using Egregore.Voxels;
using Egregore.World;

namespace Egregore.Physics.Tests;

/// <summary>
/// A game with three tables of rigid bodies, which a test can write freely, and a log of the balls' contacts.
/// </summary>
public sealed partial class Yard : Game
{
    [Table]
    public partial record Crate([Key] int Id, RigidBody Body);

    [Table(Durable = false)]
    public partial record Ball([Key] string Name, RigidBody Body);

    [Table(Private = true)]
    public partial record Mine([Key] int Id, RigidBody Body);

    [Table]
    public partial record Hit([Key] int Number, string Ball, int Crate, PeerId Player, double Speed, Position Normal);

    /// <summary>A block that was dug from the ground of <see cref="Blocks"/>.</summary>
    [Table]
    public partial record Hole([Key] int X, int Z)
    {
        [Cell]
        public Cell Place => new(X >> 4, Z >> 4);
    }

    public IMotion Moves { get; init; } =
        new TopDown
        {
            Width = 40,
            Height = 40,
            TickRateHz = 30,
        };

    public PhysicsModule? Physics { get; init; } = new();

    public bool HasNpcs { get; init; }

    public int Zones { get; init; }

    public override int ZoneCells => Zones;

    public override IReadOnlyList<Module> Modules =>
        Physics is null ? []
        : HasNpcs ? [Physics, new NpcsModule(new Runner())]
        : [Physics];

    public bool HasFog { get; init; }

    protected override IMotion Motion => Moves;

    protected override VisibilityRule? Visibility => HasFog ? (_, _, _, _) => false : null;

    internal static void AssertReplays(TestWorld world)
    {
        var report = JournalReplay.Run(WorldDefinition.Of(world.NewGame()), world.Journal(""));
        Assert.True(report.IsEqual, string.Join('\n', report.Mismatches));
    }

    [Reducer]
    private void Put(ReducerContext ctx, int id, RigidBody body) => Crates.Put(new Crate(id, body));

    [Reducer]
    private void Throw(ReducerContext ctx, string name, RigidBody body) => Balls.Put(new Ball(name, body));

    [Reducer]
    private void Duel(ReducerContext ctx, RigidBody ball, RigidBody crate)
    {
        Throw(ctx, "red", ball);
        Put(ctx, 1, crate);
    }

    [Reducer]
    private void Hide(ReducerContext ctx, int id, RigidBody body) => Mines.Put(new Mine(id, body));

    [Reducer]
    private void Remove(ReducerContext ctx, int id) => Crates.Delete(id);

    [Reducer]
    private void Shove(ReducerContext ctx, int id, Position impulse, bool isRejected = false)
    {
        Crates.Put(new Crate(id, Crates.Find(id)!.Body.Push(impulse)));
        if (isRejected)
            throw ctx.Reject("Not after all.");
    }

    [Reducer]
    private void Steer(ReducerContext ctx, int id, Position velocity) =>
        Crates.Put(new Crate(id, Crates.Find(id)!.Body with { Velocity = velocity }));

    [Reducer]
    private void Dig(ReducerContext ctx, int x, int z) => Holes.Put(new Hole(x, z));

    [Reducer]
    [System.Diagnostics.CodeAnalysis.SuppressMessage("Performance", "CA1822", Justification = "It is a reducer.")]
    private void Go(ReducerContext ctx, Position to) => ctx.Teleport(ctx.Sender, to);

    [Reducer]
    [System.Diagnostics.CodeAnalysis.SuppressMessage("Performance", "CA1822", Justification = "It is a reducer.")]
    private void Spawn(ReducerContext ctx, Position at) => ctx.Spawn<Runner>("Runner", at);

    [Reducer]
    private void Catch(ReducerContext ctx, string name) => Balls.Delete(name);

    [OnContact]
    private void Note(ReducerContext ctx, Ball ball, Contact contact) =>
        Hits.Put(
            new Hit(
                Hits.Count,
                ball.Name,
                (contact.Other as Crate)?.Id ?? 0,
                contact.Player ?? default,
                contact.Speed,
                contact.Normal
            )
        );

    /// <summary>Walks 20 units along x.</summary>
    public sealed class Runner : NpcKind
    {
        public Runner() => Goal("run", npc => npc.WalkTo(npc.Home with { X = npc.Home.X + 20 }) && npc.Wait(600));
    }

    /// <summary>Solid ground below y = 10. A hole is one block deep.</summary>
    public sealed class Blocks : Voxel<Blocks.Ground>
    {
        protected override Ground Voxels(in StepContext step) => new(step.Table<Hole, int>());

        protected override MoveState Start(PeerId peer) =>
            MoveState.AtBlock(0, 10, 0) with
            {
                Flags = MoveFlags.Grounded,
            };

        public readonly struct Ground(StepTable<Hole, int> holes) : IVoxelSource
        {
            public VoxelClass At(int x, int y, int z) =>
                y < 9 || (y == 9 && holes.Find(x)?.Z != z) ? VoxelClass.Solid : VoxelClass.Air;
        }
    }
}
