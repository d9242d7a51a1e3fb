using System.Numerics;

namespace Egregore.Server.Tests.Conversations;

/// <summary>A game with every type of key, and with owned, transient, spatial and smoothed rows.</summary>
public sealed partial class Bazaar : Game
{
    [Table]
    public partial record Stall([Key] int Id, [Cell] Cell At, string Text);

    [Table]
    public partial record Debt([Key] long Id, [Owner] PeerId Player);

    [Table]
    public partial record Seal([Key] ulong Id);

    [Table(Durable = false)]
    public partial record Shout([Key] string Id, string Text);

    [Table]
    public partial record Plot([Key] Cell Id);

    [Table]
    public partial record Trader([Key] PeerId Id, int Last);

    [Table]
    public partial record Flag([Key] bool Id);

    [Table]
    public partial record Sign([Key] int Id, [Smooth] Quaternion Turn, [Smooth, Precision(0.001)] Quaternion Fine);

    [Event]
    public partial record Opened(int Id);

    protected override IMotion Motion =>
        new TopDown
        {
            Speed = 20,
            Width = 400,
            Height = 20,
        };

    protected override void OnJoin(ReducerContext ctx) => ctx.Teleport(ctx.Sender, Position.At(250, 10));

    [Reducer(BytesMax = 300_000)]
    private string Echo(ReducerContext ctx, string text) => text;

    [Reducer]
    private void Swing(ReducerContext ctx, Quaternion turn) => Signs.Put(new(0, turn, turn));

    [Reducer]
    private int Open(ReducerContext ctx, int id, string text)
    {
        Stalls.Put(new(id, new Cell(15 + (3 * id), 0), text));
        Debts.Put(new(id * (1L << 60), ctx.Sender));
        Seals.Put(new((ulong)id));
        Shouts.Put(new($"é{id}", text));
        Plots.Put(new(new Cell(id, -id)));
        Traders.Put(new(ctx.Sender, id));
        Flags.Put(new(id > 0));
        ctx.Emit(new Opened(id));
        return Stalls.Count;
    }

    [Reducer]
    private void Close(ReducerContext ctx, int id)
    {
        if (!Stalls.Delete(id))
            throw ctx.Reject("There is no such stall.");
        Debts.Delete(id * (1L << 60));
        Seals.Delete((ulong)id);
        Shouts.Delete($"é{id}");
        Plots.Delete(new Cell(id, -id));
        Traders.Delete(ctx.Sender);
        Flags.Delete(id > 0);
    }
}
