using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using Egregore.Authority.Tests.Support;
using Egregore.Testing;
using Egregore.Wire;
using Egregore.World;

#pragma warning disable CA1822 // A reducer cannot be static.

namespace Egregore.Authority.Tests;

/// <summary>Rows with a cell reach a client only if they are near its player, whatever it subscribes to.</summary>
public sealed partial class ViewTests
{
    /// <summary>The default view of six cells, plus four cells of slack.</summary>
    private const int Bound = 10;

    private static readonly Subscribe Chests = new() { Id = 1, TableName = "chests" };

    private TestWorld _world = Start(() => new Trail());

    [Theory]
    [InlineData("chests")]
    [InlineData("ghosts")]
    public void A_subscription_to_all_rows_or_to_a_far_area_gets_only_the_near_ones(string table)
    {
        var eve = Join(cell: 50);
        var all = Chests with { TableName = table };
        eve.Send(Kind.Subscribe, all with { Area = true, CellX = 90, Radius = 16 });
        Assert.Empty(CellsSentTo(eve));

        eve.Send(Kind.Subscribe, all with { Area = true, CellX = 70, Radius = 16 });
        Assert.Equal(Enumerable.Range(54, 7), CellsSentTo(eve));

        eve.Send(Kind.Subscribe, all with { Id = 2 });
        _world.Call(Trail.Calls.Fill());
        Assert.Equal(Around(50), CellsSentTo(eve));
    }

    [Fact]
    public void An_index_cannot_bypass_the_view()
    {
        var eve = Join(cell: 50);
        eve.Send(Kind.Subscribe, Chests with { Index = "kind", Key = new byte[] { 0x80, 0, 0, 0 } });
        Assert.Contains("subscribe to an area", eve.Receive(Kind.Refusal).As<Refusal>().Text);
        Assert.Empty(CellsSentTo(eve));
    }

    [Fact]
    public void After_a_teleport_the_changes_of_the_old_area_stop_even_if_the_budget_is_used_up()
    {
        _world = Start(() => new Trail(), bytesPerSecond: 1_024);
        var eve = Join(cell: 20);
        for (var id = 1u; id <= 20; id++)
            eve.Send(Kind.Subscribe, Chests with { Id = id });
        Assert.Equal(Around(20), CellsSentTo(eve));

        _world.Call(Trail.Calls.Go(eve.Id, 80));
        _world.Advance(seconds: 0.2);
        eve.Drain();
        _world.Call(Trail.Calls.Fill());
        Assert.Empty(CellsSentTo(eve));
        Assert.Equal(Around(80), CellsSentTo(eve, seconds: 20));
    }

    [Fact]
    public void A_resume_brings_nothing_from_where_the_player_was_before()
    {
        var eve = Join(cell: 20);
        eve.Send(Kind.Subscribe, Chests);
        _world.Advance(seconds: 1);
        _world.Call(Trail.Calls.Fill());
        _world.Advance(seconds: 1);
        var last = eve.Drain().Last(message => message.Kind == Kind.Delta).As<Delta>().Transaction;

        eve.Abort();
        _world.Advance(seconds: 1);
        _world.Call(Trail.Calls.Go(eve.Id, 80));
        _world.Call(Trail.Calls.Fill());
        _world.Advance(seconds: 1);
        var back = RawClient.Join(_world, eve.Key, eve.Welcome.Session, lastTransaction: last);

        Assert.Equal(eve.Welcome.Session, back.Welcome.Session);
        Assert.Equal(Around(80), CellsSentTo(back));
    }

    [Fact]
    public void Without_a_motion_all_players_are_at_the_origin_and_a_game_can_widen_the_view()
    {
        _world = Start(() => new Trail { IsStill = true, View = 14 });
        var eve = RawClient.Join(_world);
        eve.Send(Kind.Subscribe, Chests);
        Assert.Equal(Enumerable.Range(0, 19), CellsSentTo(eve));
    }

    [Theory]
    [InlineData(false, 0)]
    [InlineData(true, 0)]
    [InlineData(true, 32)]
    public void An_honest_client_keeps_its_view_while_it_runs_and_after_a_teleport(bool hasLinks, int zoneCells)
    {
        var world = new TestWorld(
            () => new Trail { Zones = zoneCells },
            options: new() { Server = new() { DirectLinks = hasLinks } }
        );
        var ada = world.Join("Ada");
        for (var cell = 39; cell >= 0; cell--)
        {
            ada.Call(Trail.Calls.Go(ada.Id, cell));
            world.Advance(seconds: 0.5);
            ada.Call(Trail.Calls.Put(cell));
        }

        ada.Call(Trail.Calls.Go(ada.Id, 25));
        world.Advance(seconds: 2);
        ada.Call(Trail.Calls.Go(ada.Id, 2));
        world.Advance(seconds: 2);

        ada.Move(new TopDownInput(127, 0));
        for (var i = 0; i < 100; i++)
        {
            var here = (int)ada.Position.X / 16;
            Assert.All(Enumerable.Range(0, 40).Where(cell => Math.Abs(cell - here) <= 5), cell =>
                Assert.NotNull(ada.Sees<Trail.Chest>(cell))
            );
            world.Advance(seconds: 0.25);
        }

        Assert.True(ada.Position.X > 33 * 16);
        Assert.Null(ada.Sees<Trail.Chest>(2));
    }

    [Fact]
    public void A_spectator_gets_the_rows_around_its_camera()
    {
        var world = new TestWorld<Trail>();
        world.Join("Ada", "den").Call(Trail.Calls.Fill());
        var sam = world.Spectate("Sam", "den");
        foreach (var cell in (int[])[10, 80])
        {
            sam.LookAt(Position.At(cell * 16, 8));
            world.Advance(seconds: 2);
            Assert.NotNull(sam.Sees<Trail.Chest>(cell + 6));
            Assert.Null(sam.Sees<Trail.Chest>(90 - cell));
        }
    }

    private static IEnumerable<int> Around(int cell) => Enumerable.Range(cell - Bound, (2 * Bound) + 1);

    private static TestWorld Start(Func<Game> game, int bytesPerSecond = 1 << 20)
    {
        var world = LineWorld.Start(LineWorld.Unlinked with { SubscriptionBytesPerSecond = bytesPerSecond }, game);
        world.Call(Trail.Calls.Fill());
        return world;
    }

    [GeneratedRegex(@"<cell (\d+)>")]
    private static partial Regex Mark();

    private RawClient Join(int cell)
    {
        var client = RawClient.Join(_world);
        _world.Call(Trail.Calls.Go(client.Id, cell));
        _world.Advance(seconds: 0.2);
        return client;
    }

    /// <summary>Searches all bytes that arrive for the marks of rows.</summary>
    private int[] CellsSentTo(RawClient client, double seconds = 1)
    {
        _world.Advance(seconds);
        var text = string.Concat(client.Drain().Select(message => Encoding.Latin1.GetString(message.Payload)));
        var cells = Mark().Matches(text).Select(mark => int.Parse(mark.Groups[1].Value, CultureInfo.InvariantCulture));
        return [.. cells.Distinct().Order()];
    }
}

/// <summary>A row of 100 cells, each with a public row and a row under a visibility method.</summary>
internal sealed partial class Trail : Game
{
    [Table]
    public partial record Chest([Key] int Id, [Cell] Cell Place, [Index] int Kind, string Text, long Version);

    [Table(Durable = false)]
    public partial record Ghost([Key] int Id, [Cell] Cell Place, string Text, long Version);

    public bool IsStill { get; init; }

    public int View { get; init; } = 6;

    public int Zones { get; init; }

    public override int ViewCells => View;

    public override int ZoneCells => Zones;

    public override int SpectatorsMax => 1;

    protected override IMotion Motion =>
        IsStill
            ? new Still()
            : new TopDown
            {
                Speed = 22,
                Width = 1_600,
                Height = 16,
            };

    [Visibility]
    private static bool Sees(PeerId viewer, Ghost ghost) => true;

    [Reducer]
    private void Fill(ReducerContext ctx)
    {
        for (var cell = 0; cell < 100; cell++)
            Put(ctx, cell);
    }

    [Reducer]
    private void Put(ReducerContext ctx, int cell)
    {
        Chests.Put(new(cell, new(cell, 0), 0, $"<cell {cell}>", (long)ctx.Transaction));
        Ghosts.Put(new(cell, new(cell, 0), $"<cell {cell}>", (long)ctx.Transaction));
    }

    [Reducer]
    private void Go(ReducerContext ctx, PeerId player, int cell) =>
        ctx.Teleport(player, Position.At((cell * 16) + 8, 8));
}
