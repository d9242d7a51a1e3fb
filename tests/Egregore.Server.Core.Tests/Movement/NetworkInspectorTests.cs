using Egregore.Client.Core;
using Egregore.Server.Core.Tests.Rollback;
using Egregore.Testing;

namespace Egregore.Server.Core.Tests.Movement;

/// <summary>What the network overlay reads from a client core, and how its probes are answered.</summary>
public sealed class NetworkInspectorTests
{
    private const uint ProbeId = 1 << 30;

    private static readonly TestNetwork Far = new() { LatencyMs = 100 };
    private static readonly TopDownInput East = new(127, 0);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Server_positions_are_those_that_the_server_had_a_moment_ago(bool isRollback)
    {
        var world = isRollback ? Rink.Start(network: Far) : StartYard();
        var (ada, bob) = (world.Join("Ada"), world.Join("Bob"));
        world.Advance(seconds: 5);
        using var own = new NetworkInspector(ada.ClientCore);
        using var other = new NetworkInspector(bob.ClientCore);
        Assert.InRange(own.LeadMs, 100, 200);

        ada.Move(East);
        List<Position> past = [];
        for (var i = 0; i < 150; i++, world.Advance(seconds: 0.01))
            past.Add(world.OnServer(ada));

        // The one-way delay takes ten samples, and a snapshot or a confirmation is at most a second old.
        Assert.Contains(own.OwnServerPosition, past[^50..^5]);
        Assert.Contains(other.ServerPositionOf(bob.ClientCore.FindNeighbour(ada.Id)!)!.Value, past[^120..^5]);
        Assert.InRange(ada.Position.X - own.OwnServerPosition.X, 1.5, 5);

        ada.Stop();
        world.Advance(seconds: 2);
        Assert.Equal(world.OnServer(ada), own.OwnServerPosition);
        Assert.Equal(world.OnServer(ada), other.ServerPositionOf(bob.ClientCore.FindNeighbour(ada.Id)!));
    }

    [Fact]
    public void Confirmed_rows_are_behind_the_predicted_ones_by_the_unconfirmed_ticks()
    {
        var world = Rink.Start(network: Far);
        var core = world.Join("Ada").ClientCore;
        world.Advance(seconds: 3);

        var (replica, table) = (core.Rollback!.Replica, core.Cache.Db.Table<Rink.Puck, int>());
        var confirmed = (Rink.Puck)Assert.Single(replica.ConfirmedRows(table));
        Assert.InRange(replica.Tick - replica.ConfirmedTick, 10, 40);
        Assert.Equal(replica.Tick - replica.ConfirmedTick, table.Find(0)!.Ticks - confirmed.Ticks);
    }

    [Fact]
    public void A_probe_is_answered_on_its_own_channel_and_changes_no_estimate()
    {
        var world = StartYard();
        var (ada, bob) = (world.Join("Ada"), world.Join("Bob"));
        world.Advance(seconds: 3);
        var (core, session) = (ada.ClientCore, world.World(null).Sessions.Find(ada.Id)!);
        using var inspector = new NetworkInspector(core);
        var (path, before) = (session.Connection!.Datagrams!, Estimates());
        var (pathBytes, socketBytes) = (path.BytesSent, ada.Client.Connection!.BytesSent);
        var peerBytes = bob.ClientCore.Mesh.Stats.BytesOut;

        Assert.True(inspector.Probe(ProbeId));
        world.Advance(seconds: 0.3);

        Assert.InRange(path.BytesSent - pathBytes, 100, 200);
        Assert.Equal(socketBytes, ada.Client.Connection.BytesSent);
        Assert.InRange(bob.ClientCore.Mesh.Stats.BytesOut - peerBytes, 1, 1_000);
        Assert.Equal(before, Estimates());
        Assert.Equal(0, core.Stats.ServerMessagesRefused);

        (int, int, double, long) Estimates() =>
            (session.RttMs, session.Report.ViewDelayMs, core.ServerRttMs, core.ServerOffsetMs);
    }

    private static TestWorld StartYard() => Yard.Start(() => new() { Spawn = Position.At(50, 50) }, network: Far);
}
