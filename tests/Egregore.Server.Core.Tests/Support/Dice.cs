using Egregore.World;

namespace Egregore.Server.Core.Tests.Support;

/// <summary>Players walk about and roll dice.</summary>
public sealed partial class Dice : Game
{
    [Table]
    public partial record Score([Key] PeerId Player, int Rolls, int Sum, bool IsHere);

    [Table(Private = true)]
    public partial record Secret([Key] int Id, int Value);

    public int TickRateHz { get; init; } = 20;

    public int Cells { get; init; }

    /// <summary>Replaces the motion, as in a modified client.</summary>
    public IMotion? Moves { get; init; }

    public Module[] With { get; init; } = [];

    public override int PlayersMax => 2;

    public override int ZoneCells => Cells;

    public override IReadOnlyList<Module> Modules => With;

    protected override IMotion Motion =>
        Moves
        ?? new TopDown
        {
            Speed = 8,
            Width = Cells == 0 ? 40 : 1_000,
            Height = 40,
            TickRateHz = TickRateHz,
        };

    protected override void OnJoin(ReducerContext ctx) =>
        Scores.Put((Scores.Find(ctx.Sender) ?? new Score(ctx.Sender, 0, 0, false)) with { IsHere = true });

    protected override void OnLeave(ReducerContext ctx) => Scores.Put(Scores.Find(ctx.Sender)! with { IsHere = false });

    [Reducer]
    private void Roll(ReducerContext ctx, int sides)
    {
        if (sides < 0)
            throw ctx.Reject("A die has sides.");
        var score = Scores.Find(ctx.Sender)!;
        Scores.Put(score with { Rolls = score.Rolls + 1, Sum = score.Sum + (ctx.Random.Next(1_000_000) % sides) });
    }

    [Reducer]
    private void Hide(ReducerContext ctx, int value) => Secrets.Put(new Secret(Secrets.Count, value));
}
