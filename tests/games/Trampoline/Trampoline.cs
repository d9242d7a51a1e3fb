namespace Egregore.Games;

/// <summary>Counts the presses and the jumps that the server runs. A jump takes less than half a second.</summary>
public sealed partial class Trampoline : Game
{
    [Table]
    public partial record Jumper([Key] PeerId Player, int Presses, int Jumps, bool IsDown, bool IsRising);

    protected override IMotion Motion => new Platformer { JumpHeight = 1 };

    protected override void OnJoin(ReducerContext ctx) => Jumpers.Put(new(ctx.Sender, 0, 0, false, false));

    protected override void OnTick(ReducerContext ctx)
    {
        foreach (var jumper in Jumpers.Rows.ToArray())
        {
            var isDown = ctx.Input<PlatformerInput>(jumper.Player) is { Jump: not 0 };
            var isRising = ctx.State<PlatformerState>(jumper.Player) is { RawFall: < 0 };
            var presses = jumper.Presses + (isDown && !jumper.IsDown ? 1 : 0);
            var jumps = jumper.Jumps + (isRising && !jumper.IsRising ? 1 : 0);
            if ((isDown, isRising) != (jumper.IsDown, jumper.IsRising))
                Jumpers.Put(new(jumper.Player, presses, jumps, isDown, isRising));
        }
    }
}
