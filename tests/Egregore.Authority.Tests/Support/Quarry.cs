using Egregore.Wire;
using Egregore.World;

namespace Egregore.Authority.Tests.Support;

/// <summary>Players begin around x = 128, where a border appears after two splits, and pile up stones.</summary>
internal sealed partial class Quarry : Game
{
    [Table]
    public partial record Pile([Key] int Column, int Stones)
    {
        [Cell]
        public Cell Place => new(Column, 0);
    }

    [Table]
    public partial record Wage([Key] PeerId Player, int Stones, long PaidMs);

    public override int ZoneCells => 32;

    public override int ZoneCellsMin => 8;

    protected override IMotion Motion =>
        new TopDown
        {
            Speed = 60,
            Width = 255,
            Height = 16,
        };

    // This column is in a region that the main world hands off.
    protected override void OnJoin(ReducerContext ctx) => Add(7);

    [Reducer]
    private void Carry(ReducerContext ctx, int column)
    {
        Add(column);
        Wages.Put(new Wage(ctx.Sender, (Wages.Find(ctx.Sender)?.Stones ?? 0) + 1, ctx.WorldTimeMs));
    }

    [Reducer]
    private void Toil(ReducerContext ctx)
    {
        if (!ctx.IsPrediction)
            Thread.Sleep(60);
        Wages.Put(new Wage(ctx.Sender, 0, ctx.WorldTimeMs));
    }

    private void Add(int column) => Piles.Put(new Pile(column, (Piles.Find(column)?.Stones ?? 0) + 1));
}
