using Egregore.Npcs;
using Egregore.Voice;

namespace Egregore.Rows.Tests;

/// <summary>
/// Players and dogs are rows, and can drive carts. With zones, a border runs along x = 256. In fog, nobody sees the
/// players south of y = 20.
/// </summary>
public sealed partial class Ranch : Game
{
    /// <summary>A fence at x = 10 ends at y = 8.</summary>
    private static readonly TopDown Walk = new()
    {
        Speed = 10,
        Map = new(
            string.Join('\n', Enumerable.Range(0, 40).Select(y => (y < 8 ? "@.........#" : "").PadRight(600, '.')))
        ),
    };

    public readonly record struct Pad(bool Waves, Stick Move, bool Blinks = false);

    [Table]
    public partial record Rancher([Key, Controlled] PeerId Player, [Cell, Smooth] Body Body);

    [Table(Durable = false)]
    public partial record Cart([Key] int Id, [Controlled] PeerId Driver, [Cell, Smooth] Position At, int Roll = 0);

    [Table]
    public partial record Breath([Key, Controlled] PeerId Player, int Waves);

    public bool HasZones { get; init; }

    public bool HasFog { get; init; }

    public override int ZoneCells => HasZones ? 32 : 0;

    public override int SaveSlots => HasZones ? 0 : 1;

    public override IReadOnlyList<Module> Modules => [new NpcsModule(new Dog()), new VoiceModule { Range = 20 }];

    protected override IMotion Motion => new Controls<Pad> { TickRateHz = 20, Terrain = Walk };

    protected override VisibilityRule? Visibility => HasFog ? (_, _, _, to) => to.Y < 20 : null;

    protected override void OnJoin(ReducerContext ctx)
    {
        if (Ranchers.Contains(ctx.Sender))
            return;
        Ranchers.Put(new(ctx.Sender, new(ctx.Here)));
        Breaths.Put(new(ctx.Sender, 0));
    }

    protected override void OnTick(ReducerContext ctx)
    {
        foreach (var (player, pad) in ctx.Inputs<Pad>())
        {
            if (pad.Waves)
                Ranchers.Put(new(player, new(Position.At(30, 35))));
        }
    }

    [Step]
    private Rancher Move(Rancher rancher, Pad pad) =>
        rancher with
        {
            Body = pad.Blinks ? new(Position.At(30, 35)) : Walk.Step(rancher.Body, pad.Move),
        };

    [Step]
    private Cart Drive(Cart cart, Pad pad) =>
        cart with
        {
            At = cart.At with { X = cart.At.X + cart.Roll + (pad.Move.Direction.X / 2) },
        };

    [Step]
    private Breath Wave(Breath breath, Pad pad) => pad.Waves ? breath with { Waves = breath.Waves + 1 } : breath;

    [Reducer]
    private void Go(ReducerContext ctx, int x, int y) => Ranchers.Put(new(ctx.Sender, new(Position.At(x, y))));

    [Reducer]
    private void Park(ReducerContext ctx, int roll) => Carts.Put(new(1, default, ctx.Here, roll));

    [Reducer]
    private void Board(ReducerContext ctx) => Carts.Put(Carts.Find(1)! with { Driver = ctx.Sender });

    [Reducer]
    private PeerId Adopt(ReducerContext ctx) => ctx.Spawn<Dog>(at: Position.At(5, 2));

    [Reducer]
    private void Save(ReducerContext ctx) => ctx.Save(0);

    private sealed class Dog : NpcKind
    {
        public Dog() => Goal("fetch", npc => npc.WalkTo(Position.At(15, 2), within: 0.5));
    }
}
