using Egregore.World;

namespace Egregore.Server.Core.Tests.Support;

/// <summary>Players pile up stones in one zone.</summary>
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

    protected override IMotion Motion =>
        new TopDown
        {
            Speed = 60,
            Width = 255,
            Height = 16,
        };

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
