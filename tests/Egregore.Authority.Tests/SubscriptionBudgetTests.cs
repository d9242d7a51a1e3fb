using Egregore.Authority.Tests.Support;
using Egregore.Testing;
using Egregore.Wire;

namespace Egregore.Authority.Tests;

/// <summary>A player pays for the rows that its subscriptions make the server read and send.</summary>
public sealed class SubscriptionBudgetTests
{
    private const int BytesPerSecond = 4_096;
    private const int Cells = 100;

    private static readonly Subscribe Books = new() { Id = 1, TableName = "books" };

    private readonly TestWorld _world = LineWorld.Start(
        LineWorld.Unlinked with
        {
            SubscriptionBytesPerSecond = BytesPerSecond,
        },
        () => new Library()
    );

    public SubscriptionBudgetTests()
    {
        for (var cell = 0; cell < Cells; cell++)
            _world.Call(Library.Calls.Fill(cell));
    }

    [Theory]
    [InlineData("cancel")]
    [InlineData("schema")]
    [InlineData("area")]
    [InlineData("resume")]
    [InlineData("new session")]
    public void Subscribing_to_a_table_repeatedly_stays_within_the_budget(string how)
    {
        var eve = RawClient.Join(_world);
        Go(eve, cell: 50);
        var table = Load(eve, Books);
        var schema = _world.World(null).Definition.Tables.Single(one => one.Name == "books").Schema.Hash;
        var bytes = 0;
        for (var endMs = _world.NowMs + 10_000; _world.NowMs < endMs; )
        {
            if (how is "resume" or "new session")
                eve = RawClient.Join(_world, eve.Key, how == "resume" ? eve.Welcome.Session : 0);
            foreach (var isFirst in (bool[])[true, false])
            {
                var subscribe = how switch
                {
                    "cancel" => Books with { Cancel = isFirst },
                    "schema" => Books with { RowSchema = isFirst ? schema : 0 },
                    "area" => Around(isFirst ? 32 : 68, radius: 16),
                    _ => Books,
                };
                eve.Send(Kind.Subscribe, subscribe);
                _world.Advance(seconds: 0.05);
                bytes += eve.Drain().Where(one => one.Kind == Kind.Delta).Sum(one => one.Payload.Length);
            }
        }

        // One free catch-up, and one load that runs into debt.
        Assert.InRange(bytes, 1, (2 * table) + (26 * BytesPerSecond));
    }

    [Fact]
    public void Cells_without_rows_are_paid_for()
    {
        var eve = RawClient.Join(_world);
        Go(eve, cell: 150);
        for (var id = 1u; id <= 40; id++)
            eve.Send(Kind.Subscribe, Around(150, radius: 16) with { Id = id });
        _world.Advance(seconds: 1);

        Assert.InRange(eve.Drain().Count(one => one.Kind == Kind.Delta && one.As<Delta>().Initial != 0), 2, 6);
    }

    [Fact]
    public void A_deferred_subscription_is_answered_later_and_delays_no_other_player()
    {
        var eve = InDebt();
        eve.Send(Kind.Subscribe, Books with { Id = 3 });
        var startMs = _world.NowMs;

        var table = Load(RawClient.Join(_world), Books);
        Assert.InRange(_world.NowMs - startMs, 0, 200);

        Assert.InRange(BytesUntilAnswer(eve, 3), table, int.MaxValue);
        Assert.InRange(_world.NowMs - startMs, 10_000, 17_000);
    }

    [Fact]
    public void A_subscription_that_reverses_a_deferred_cancel_is_answered()
    {
        var eve = InDebt();
        eve.Send(Kind.Subscribe, Books with { Cancel = true });
        _world.Advance(seconds: 1);

        Assert.InRange(Load(eve, Books), 1, 100);
    }

    [Fact]
    public void A_deferred_catch_up_brings_the_changes_that_happened_while_it_waited()
    {
        var eve = InDebt();
        _world.Call(Library.Calls.Fill(Cells));
        var last = eve.Receive(Kind.Delta).As<Delta>().Transaction;
        eve = RawClient.Join(_world, eve.Key, eve.Welcome.Session, lastTransaction: last);
        eve.Receive(Kind.Delta);

        eve = RawClient.Join(_world, eve.Key, eve.Welcome.Session, lastTransaction: last);
        _world.Call(Library.Calls.Fill(Cells + 1));
        _world.Advance(seconds: 5);
        Assert.DoesNotContain(eve.Drain(), message => message.Kind == Kind.Delta);

        Assert.InRange(eve.Receive(Kind.Delta).Payload.Length, 20 * 300, 20 * 400);
    }

    [Fact]
    public void A_first_join_and_a_walk_do_not_wait_however_far_they_exceed_the_budget()
    {
        var ada = RawClient.Join(_world);
        Go(ada, cell: 0);
        var startMs = _world.NowMs;
        Assert.InRange(Load(ada, new Subscribe { Id = 2, TableName = "maps" }), 32 * BytesPerSecond, int.MaxValue);
        Load(ada, Around(0, radius: 16));
        Assert.InRange(_world.NowMs - startMs, 0, 200);

        var bytes = 0;
        for (var cell = 2; cell < Cells; cell += 2)
        {
            Go(ada, cell);
            _world.Advance(seconds: 2);
            startMs = _world.NowMs;
            bytes += Load(ada, Around(cell, radius: 16));
            Assert.InRange(_world.NowMs - startMs, 0, 100);
        }

        Assert.InRange(bytes, (Cells + 32) * BytesPerSecond, int.MaxValue);
    }

    private static Subscribe Around(int cell, ushort radius) =>
        Books with
        {
            TableName = "signs",
            Area = true,
            CellX = cell,
            Radius = radius,
        };

    private static bool IsAnswer(Received message, uint id) =>
        message.Kind == Kind.Delta && message.As<Delta>() is { More: false } delta && delta.Initial == id;

    private static int Load(RawClient client, Subscribe subscribe)
    {
        client.Send(Kind.Subscribe, subscribe);
        return BytesUntilAnswer(client, subscribe.Id);
    }

    private static int BytesUntilAnswer(RawClient client, uint id)
    {
        var bytes = 0;
        client.Receive(Kind.Delta, delta =>
        {
            bytes += delta.Payload.Length;
            return IsAnswer(delta, id);
        });
        return bytes;
    }

    private void Go(RawClient client, int cell) => _world.Call(Library.Calls.Go(client.Id, cell));

    private RawClient InDebt()
    {
        var eve = RawClient.Join(_world);
        Load(eve, Books);
        Load(eve, Books with { Id = 2 });
        return eve;
    }
}

/// <summary>Three tables with 20 rows for each cell.</summary>
internal sealed partial class Library : Game
{
    [Table]
    public partial record Book([Key] int Id, string Text);

    [Table]
    public partial record Sign([Key] int Id, string Text)
    {
        [Cell]
        public Cell Place => new(Id / 20, 0);
    }

    [Table]
    public partial record Map([Key] int Id, string Text);

    public override int ViewCells => 14;

    protected override IMotion Motion => new TopDown { Width = 3_200, Height = 16 };

    [Reducer]
    [System.Diagnostics.CodeAnalysis.SuppressMessage("Performance", "CA1822", Justification = "It is a reducer.")]
    private void Go(ReducerContext ctx, PeerId player, int cell) => ctx.Teleport(player, Position.At(cell * 16, 8));

    [Reducer]
    private void Fill(ReducerContext ctx, int cell)
    {
        for (var id = cell * 20; id < (cell + 1) * 20; id++)
        {
            Books.Put(new Book(id, new string('x', 300)));
            Signs.Put(new Sign(id, new string('x', 300)));
            Maps.Put(new Map(id, new string('x', 100)));
        }
    }
}
