using Egregore.Authority.Tests.Support;
using Egregore.Wire;
using Egregore.World.Interest;

namespace Egregore.Authority.Tests;

public sealed class CrowdTests
{
    private const int Block = 256;

    [Fact]
    public void Steps_that_come_together_are_judged_one_by_one()
    {
        var world = LineWorld.Start(new() { Authority = AuthorityMode.Hybrid });
        var player = RawClient.Join(world);
        var steps = Enumerable.Range(1, 16).SelectMany(tick => LineGame.State(10 * tick, 0)).ToArray();
        player.Send(Kind.Motion, steps, sequence: 16);
        world.AdvanceUntil(() => world.StatesAccepted() == 16);

        player.Send(Kind.Motion, [.. steps, .. LineGame.State(170, 0)], sequence: 33);
        var refusal = player.Receive(Kind.Refusal).As<Refusal>();
        Assert.Equal((RefusalCode.Malformed, "not a valid motion state"), (refusal.Code, refusal.Text));
    }

    [Fact]
    public void Who_leaves_is_gone_from_the_others_sight()
    {
        var world = LineWorld.Start();
        var first = RawClient.Join(world);
        var second = RawClient.Join(world);
        first.Send(Kind.Motion, LineGame.State(0, 0), sequence: 1);
        second.Send(Kind.Motion, LineGame.State(0, 0), sequence: 1);
        var met = Assert.Single(first.Receive(Kind.Neighbours).As<Neighbours>().Peers);
        second.Connection.CloseFromClient();
        var left = first.Receive(Kind.Neighbours).As<Neighbours>();
        Assert.Equal([met.Handle], left.Left.ToArray());
        Assert.Empty(left.Peers);
    }

    [Fact]
    public void A_step_that_breaks_the_rules_is_corrected_softly_and_nobody_sees_it()
    {
        var world = LineWorld.Start();
        var cheat = RawClient.Join(world);
        var watcher = RawClient.Join(world);
        watcher.Send(Kind.Motion, LineGame.State(0, 0), sequence: 1);
        cheat.Send(Kind.Motion, LineGame.State(Block, 0), sequence: 1);
        cheat.Send(Kind.Motion, LineGame.State(50 * Block, 0), sequence: 2);
        var refusal = cheat.Receive(Kind.Refusal).As<Refusal>();
        Assert.Equal((RefusalCode.Rejected, 2u, "too fast"), (refusal.Code, refusal.Sequence, refusal.Text));
        var correction = cheat.Receive(Kind.Motion);
        Assert.Equal(LineGame.State(Block, 0), correction.Payload);
        Assert.Equal(1u, correction.Sequence);
        Assert.True(correction.Sender.IsNone);

        cheat.Send(Kind.Motion, LineGame.State(Block + 10, 0), sequence: 3);
        var seen = new MotionSnapshotReader(lookBytes: 6);
        while (true)
        {
            var x = watcher.Receive(Kind.Snapshot).OnlyRecord(seen).X;
            Assert.InRange(x, Block, Block + 10);
            if (x == Block + 10)
                break;
        }
    }

    [Fact]
    public void A_correction_that_reaches_a_distant_player_late_does_not_cause_the_next_one()
    {
        var world = LineWorld.Start();
        var ada = RawClient.Join(world);
        // Her second step is too long. She hears of it after the fifth, and goes on from 0. Then she tries that again.
        int[] places = [0, 300, 400, 650, 900, 200, 450, 700, 200];
        List<uint> refused = [];
        for (var tick = 1u; tick <= places.Length; tick++)
        {
            world.Advance(seconds: 0.1);
            ada.Send(Kind.Motion, LineGame.State(places[tick - 1], 0), sequence: tick);
            ada.Act(tick, "none", []);
            while (ada.Receive() is { Kind: not Kind.ActionResult } message)
            {
                if (message.Kind == Kind.Refusal)
                    refused.Add(message.As<Refusal>().Sequence);
            }
        }

        Assert.Equal([2u, 9u], refused);
    }

    [Fact]
    public void Movement_ticks_that_run_faster_than_time_are_refused()
    {
        var world = LineWorld.Start();
        var client = RawClient.Join(world);
        client.Send(Kind.Motion, LineGame.State(0, 0), sequence: 1);
        client.Send(Kind.Motion, LineGame.State(1, 0), sequence: 1000);
        Assert.Equal(RefusalCode.BadTime, client.Receive(Kind.Refusal).As<Refusal>().Code);
    }

    [Fact]
    public void A_client_with_twenty_others_around_gets_at_most_4096_bytes_a_second()
    {
        var world = LineWorld.Start();
        var clients = Enumerable.Range(0, 21).Select(i => RawClient.Join(world, name: $"walker {i}")).ToArray();

        // They meet in the first second. All bytes of the next four count.
        for (var tick = 1; tick <= 100; tick++)
        {
            foreach (var (i, client) in clients.Index())
            {
                client.Send(
                    Kind.Motion,
                    LineGame.State((i * 2 * Block) + (tick * 40), tick * 20),
                    sequence: (uint)tick
                );
            }
            world.Advance(seconds: 0.05);
            if (tick == 20)
                clients[0].Drain();
        }

        Assert.Equal(21 * 100, world.StatesAccepted());
        Assert.InRange(clients[0].Drain().Sum(message => message.WireBytes) / 4, 1000, 4096);
    }
}
