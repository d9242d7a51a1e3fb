using Egregore.World;

namespace Egregore.Cluster.NextVersion;

/// <summary>The game of the cluster's tests, with one more column.</summary>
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

    [Table]
    public partial record Mark([Key] int Player, int Calls, long Tokens, long LastToken);

    [Reducer]
    private void Count(ReducerContext ctx, int player, long token)
    {
        var mark = Marks.Find(player) ?? new Mark(player, 0, 0, 0);
        Marks.Put(new Mark(player, mark.Calls + 1, mark.Tokens ^ token, token));
    }

    /// <summary>The previous version starts it, so it has to stay for one more deploy.</summary>
    [Effect(OnSuccess = nameof(Reported))]
    private static async Task Post(EffectContext ctx, int player) => await ctx.Http.PostAsync(ctx.Config["Url"], null);

    private void Reported(ReducerContext ctx, int player) => Count(ctx, player, 0);
}
