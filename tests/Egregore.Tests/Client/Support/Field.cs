using Egregore.Testing;

namespace Egregore.Client.Core.Tests.Support;

/// <summary>An open field, on which the server can move players and report their positions.</summary>
internal sealed partial class Field : Game
{
    /// <summary>The length of a step at full speed, in 1/256 unit.</summary>
    public const int StepLength = 6 * 256 / 20;

    public static readonly TopDownInput Right = new(127, 0);
    public static readonly TopDownInput Down = new(0, 127);

    [Table]
    public partial record Fix([Key] int Id, int X, int Y);

    protected override IMotion Motion => new TopDown { Width = 1_000, Height = 1_000 };

    protected override void OnJoin(ReducerContext ctx) => ctx.Teleport(ctx.Sender, Position.At(500, 500));

    [Reducer(Internal = true)]
    private void Shift(ReducerContext ctx, PeerId player, int x, int y)
    {
        var at = ctx.PositionOf(player)!.Value;
        ctx.Teleport(player, Position.FromRaw(at.RawX + x, at.RawY + y, 0));
    }

    [Reducer(Internal = true)]
    private void Shove(ReducerContext ctx, PeerId player, int x) => ctx.Push(player, Position.FromRaw(x, 0, 0));

    [Reducer(Internal = true)]
    private void Stun(ReducerContext ctx, PeerId player, ushort ms) =>
        ctx.Change<TopDownState>(player, state => state with { StunMs = ms });

    [Reducer(Internal = true)]
    private void Locate(ReducerContext ctx, PeerId player)
    {
        var at = ctx.PositionOf(player)!.Value;
        Fixes.Put(new Fix(0, at.RawX, at.RawY));
    }
}

internal static class FieldWorld
{
    /// <summary>The player's position on the server.</summary>
    public static Position Locate(this TestWorld world, TestPlayer player)
    {
        world.Call(Field.Calls.Locate(player.Id));
        var fix = world.Rows<Field.Fix>()[0];
        return Position.FromRaw(fix.X, fix.Y, 0);
    }

    /// <summary>Stops the player, and asserts that it, the server and a viewer then agree on its position.</summary>
    public static void AssertAgreement(this TestWorld world, TestPlayer player, TestPlayer viewer)
    {
        player.Stop();
        // The drawn position glides from frame to frame.
        for (var frame = 0; frame < 60; frame++)
        {
            world.Advance(seconds: 0.05);
            viewer.Draws(player);
        }

        Assert.Equal(world.Locate(player), player.Position);
        // Snapshots are rounded.
        Assert.True(
            viewer.Draws(player)?.IsWithinRaw(32, player.Position),
            $"{viewer.Draws(player)}, not {player.Position}"
        );
    }
}
