using Egregore.World;

namespace Egregore.Cluster.Tests;

/// <summary>
/// Counts each player's executed calls. The world has two zones, with the border at x = 256, and each zone has its own
/// counts.
/// </summary>
public sealed partial class Tally : Game
{
    public const int Border = 256;

    public override int ZoneCells => 32;

    protected override IMotion Motion =>
        new TopDown
        {
            Speed = 60,
            Width = 2 * Border,
            Height = 16,
        };

    /// <summary>The number of a player's executed calls, and the XOR of their random tokens.</summary>
    [Table]
    public partial record Mark([Key] int Player, int Calls, long Tokens);

    [Reducer]
    private void Count(ReducerContext ctx, int player, long token)
    {
        var mark = Marks.Find(player) ?? new Mark(player, 0, 0);
        Marks.Put(new Mark(player, mark.Calls + 1, mark.Tokens ^ token));
    }

    [Reducer(Internal = true)]
    private int CallsOf(ReducerContext ctx, int player) => Marks.Find(player)?.Calls ?? 0;

    [Reducer(Internal = true)]
    private void Report(ReducerContext ctx, int player) => ctx.Start(Calls.Post(player));

    [Effect(OnSuccess = nameof(Reported))]
    private static async Task Post(EffectContext ctx, int player) => await ctx.Http.PostAsync(ctx.Config["Url"], null);

    private void Reported(ReducerContext ctx, int player) => Count(ctx, player, 0);
}
