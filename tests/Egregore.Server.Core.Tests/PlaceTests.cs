using System.Globalization;
using Egregore.Protocol;
using Egregore.Server.Core.Tests.Support;
using Egregore.Testing;

namespace Egregore.Server.Core.Tests;

/// <summary>Reducers find players where the server has computed them to be.</summary>
public sealed class PlaceTests
{
    private const int Block = 256;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_call_sees_its_sender_at_the_position_of_the_calls_tick(bool hasLinks)
    {
        var world = LineWorld.Start(new() { DirectLinks = hasLinks });
        var client = RawClient.Join(world);
        Assert.Equal(0, CallAndRead(world, client, 1));
        client.Walk(new(Block), ticks: 5);
        Assert.Equal(5 * Block, CallAndRead(world, client, 2));

        // The inputs arrive early, with a call among them. The call waits for its tick, and later inputs wait for the
        // call.
        var (tick, startMs) = (client.Tick, world.NowMs);
        client.SendInputs(tick + 8, new(Block), ticks: 8);
        client.SendInputs(tick + 9, default);
        Assert.Equal(9 * Block, CallAndRead(world, client, 3, tick + 5));
        Assert.InRange(world.NowMs - startMs, 130, 300);
        world.Advance(seconds: 1);

        // Claiming a past or a future tick does not change the sender's position.
        Assert.Equal(13 * Block, CallAndRead(world, client, 4, tick));
        Assert.Equal(13 * Block, CallAndRead(world, client, 5, tick + 100_000));
    }

    [Fact]
    public void A_resumed_session_continues_from_its_last_position()
    {
        var world = LineWorld.Start(LineWorld.Linked);
        var first = RawClient.Join(world);
        first.Walk(new(Block), ticks: 3);
        first.Walk(default);
        world.Advance(seconds: 1);
        first.Abort();
        world.Advance(seconds: 20);

        var second = RawClient.Join(world, first.Key, first.Welcome.Session);
        Assert.Equal(first.Welcome.Session, second.Welcome.Session);
        Assert.Equal(LineGame.State(3 * Block, 0), second.Welcome.State.ToArray());
        Assert.Equal(3 * Block, CallAndRead(world, second, 1));
        second.Walk(new(Block), ticks: 2);
        Assert.Equal(5 * Block, CallAndRead(world, second, 2));
    }

    [Fact]
    public void In_an_idle_world_a_call_sees_others_at_the_position_after_their_last_input()
    {
        var world = LineWorld.Start(LineWorld.Linked);
        var (ada, bob) = (RawClient.Join(world), RawClient.Join(world));
        bob.Walk(new(Block), ticks: 10);
        bob.Walk(new(-Block / 2));
        for (uint round = 1; round <= 6; round++)
        {
            // One step takes Bob out of the reducer's radius of 10 units, or back.
            world.Advance(seconds: 1.1);
            var isNear = round % 2 == 0;
            bob.Walk(new(isNear ? (short)-Block : (short)Block));
            Assert.Equal(isNear ? 2 : 1, CallAndRead(world, ada, round, reducer: "mark-near"));
        }
    }

    [Fact]
    public void A_graceful_shutdown_stores_the_latest_positions()
    {
        var world = new TestWorld<Dice>();
        var ada = world.Join("Ada");
        var start = ada.Position;
        ada.Move(new TopDownInput((sbyte)(start.RawX < 20 * Block ? 127 : -127), 0));
        world.Advance(seconds: 0.5);
        ada.Stop();
        // A call also sends the player's pending inputs.
        ada.Call(Dice.Calls.Roll(6));
        world.StopServer();
        ada.Leave();

        world.StartServer();
        var back = world.Add("Ada", "", null, ada.Client.Key).WaitUntilJoined();
        Assert.InRange(Math.Abs(ada.Position.RawX - start.RawX), 3 * Block, 5 * Block);
        Assert.Equal(ada.Position, back.Position);
    }

    /// <summary>The number that the reducer wrote: by default, the x of its sender.</summary>
    private static int CallAndRead(
        TestWorld world,
        RawClient client,
        uint request,
        long? tick = null,
        string reducer = "mark-here"
    )
    {
        client.SendCall(request, reducer, new SetMark { Id = request }.ToArray(), tick);
        Assert.Equal(RefusalCode.None, client.Receive(Kind.CallResult).As<CallResult>().Code);
        return int.Parse(world.Rows<Mark>().Single(mark => mark.Id == request).Text, CultureInfo.InvariantCulture);
    }
}
