using Egregore.Protocol;
using Egregore.Server.Core.Tests.Support;
using Egregore.Testing;
using Egregore.World;
using Egregore.World.Replication;

namespace Egregore.Server.Core.Tests;

public sealed class CrowdTests
{
    private const int Block = 256;

    [Fact]
    public void Inputs_that_arrive_together_are_simulated_one_by_one()
    {
        var world = LineWorld.Start(LineWorld.Linked);
        var player = RawClient.Join(world);
        world.Advance(seconds: 0.3);
        byte[] runs =
        [
            .. LineGame.Inputs(new(10), ticks: 2),
            .. LineGame.Inputs(new(10_000, 7), ticks: 3)[4..],
            .. LineGame.Inputs(default)[4..],
        ];
        player.Send(Kind.Inputs, runs, sequence: (uint)player.Tick + 6);
        world.Advance(seconds: 2);
        Assert.Equal(Position.FromRaw((2 * 10) + (3 * LineGame.StepMax), 0, 3 * 7), player.Position);
    }

    [Fact]
    public void A_player_who_leaves_disappears_for_the_others()
    {
        var world = LineWorld.Start();
        var first = RawClient.Join(world);
        var second = RawClient.Join(world);
        var met = Assert.Single(first.Receive(Kind.Neighbours).As<Neighbours>().Peers);
        second.Connection.CloseFromClient();
        var left = first.Receive(Kind.Neighbours).As<Neighbours>();
        Assert.Equal([met.Handle], left.Left.ToArray());
        Assert.Empty(left.Peers);
    }

    [Fact]
    public void A_wrong_prediction_is_corrected_and_nobody_sees_it()
    {
        var world = LineWorld.Start();
        var cheat = RawClient.Join(world);
        var watcher = RawClient.Join(world);
        world.Advance(seconds: 1);
        var (honest, leap) = (new LineInput(10), new LineInput(50 * Block));
        cheat.SendInputs(cheat.Tick + 1, honest, checksum: InputRuns.Checksum(LineGame.State(10, 0, honest)));
        world.NextTick();
        Assert.Equal(10, cheat.Position.RawX);
        Assert.DoesNotContain(cheat.Drain(), message => message.Kind == Kind.Motion);

        var tick = cheat.Tick + 1;
        cheat.SendInputs(tick, leap, checksum: InputRuns.Checksum(LineGame.State(10 + leap.X, 0, leap)));
        cheat.SendInputs(tick + 1, default);
        var correction = cheat.Receive(Kind.Motion);
        byte[] stateAndMarks = [.. LineGame.State(10 + Block, 0, leap), 0];
        Assert.Equal(stateAndMarks, correction.Payload[..stateAndMarks.Length]);
        Assert.Equal((uint)tick, correction.Sequence);
        Assert.True(correction.Sender.IsNone);

        world.Advance(seconds: 1);
        var reader = new SnapshotReader(lookBytes: 7);
        reader.Add(cheat.Handle);
        var snapshots = watcher.Drain().Where(message => message.Kind == Kind.Snapshot);
        Assert.Equal(
            [0, 10, 10 + Block],
            snapshots.SelectMany(snapshot => snapshot.Records(reader)).Select(body => body.X).Distinct()
        );
    }

    [Fact]
    public void A_correction_that_reaches_a_distant_player_late_does_not_cause_the_next_one()
    {
        var world = LineWorld.Start();
        var ada = world.Join("Ada", network: new TestNetwork { LatencyMs = 200 });
        ada.Move(new LineInput(100));
        world.Advance(seconds: 3);
        Assert.Equal(0, ada.Corrections);

        // She keeps walking while the correction is in flight.
        ada.Call(new ReducerCall("teleport", new Teleport { Z = 5 * Block }.ToArray()));
        world.Advance(seconds: 5);
        ada.Stop();
        world.Advance(seconds: 1);
        Assert.Equal(1, ada.Corrections);
        Assert.Equal(LineGame.State(ada.Position.RawX, 5 * Block), world.Sessions().Find(ada.Id)!.Seat.State);
    }

    [Fact]
    public void A_client_with_twenty_others_around_gets_at_most_4096_bytes_a_second()
    {
        var world = LineWorld.Start();
        var clients = Enumerable.Range(0, 21).Select(i => RawClient.Join(world, name: $"walker {i}")).ToArray();
        foreach (var (i, client) in clients.Index())
            client.Teleport(i * 2 * Block);

        // They meet in the first second. All bytes of the next four seconds are counted. No step is predictable.
        for (var tick = 1; tick <= 100; tick++)
        {
            world.NextTick();
            foreach (var client in clients)
                client.SendInputs(client.Tick + 1, new((sbyte)(40 + (tick % 2)), 20));
            if (tick == 20)
                clients[0].Drain();
        }

        world.Advance(seconds: 0.001);
        Assert.All(clients, client => Assert.InRange(client.Position.RawZ, 99 * 20, 100 * 20));
        Assert.InRange(clients[0].Drain().Sum(message => message.WireBytes) / 4, 1000, 4096);
    }
}
