using System.Collections.Concurrent;
using Egregore.Cluster.Failovers;
using Egregore.Cluster.Storage;
using Egregore.Internal;
using Egregore.Server;
using Egregore.Server.Core.Lifecycle;
using Egregore.Server.Sqlite;
using Egregore.Tools.Bench.Nodes;
using Egregore.World;
using Egregore.World.Journal;
using Microsoft.Extensions.Logging.Abstractions;

namespace Egregore.Cluster.Tests;

/// <summary>
/// The stores of two nodes in one process, while a real database fails over to a standby that is behind.
/// </summary>
[Trait("Suite", "Full")]
public sealed class RefillTests : IDisposable
{
    private readonly Postgres _postgres = new();
    private readonly List<FailoverWatch> _watches = [];
    private readonly ConcurrentQueue<string> _givenUp = [];

    [Fact]
    public async Task Nodes_store_again_what_the_standby_lacks_in_its_order()
    {
        var a = await NodeAsync("http://a");
        var b = await NodeAsync("http://b");
        var moved = a.Open("moved");
        var ended = a.Open("ended");
        moved.Append(1, [1]);
        ended.Append(1, [1]);
        await a.Bank.WriteAsync(sql => sql.RunScript("CREATE TABLE coins AS SELECT 10::bigint AS n"));
        _postgres.CutOffStandby();

        moved.Append(2, [2]);
        var taken = b.Open("moved");
        taken.Append(3, [3]);
        taken.WriteSnapshotPart(2, 0, [9]);
        taken.CompleteSnapshot(2, keepGroupsFrom: 2, keepSnapshotsFrom: 2);
        ended.Append(2, [2]);
        a.Rooms.Delete("ended", ended);
        b.Rooms.Add(new StoredRoom("ended", "#ab12"));
        b.Open("ended").Append(1, [7]);
        await a.Bank.WriteAsync(sql => sql.Run($"UPDATE coins SET n = n + {5}"));
        await b.Bank.WriteAsync(sql => sql.Run($"UPDATE coins SET n = n * {2}"));
        await a.Bank.WriteAsync(sql => sql.Run($"UPDATE coins SET n = n - {1}"));

        // The second failover finds the receipts of the first replay, and repeats nothing.
        for (var group = 4UL; group <= 5; group++)
        {
            FailOver();
            taken.Append(group, [(byte)group]);
            Assert.True(Assert.Throws<JournalStoreException>(() => moved.Append(3, [0])).IsTaken);
            _postgres.CutOffStandby();
        }

        Assert.Equal([2, 3, 4, 5], BytesOf(taken));
        Assert.Equal([2UL], taken.Snapshots());
        Assert.Equal([7], BytesOf(a.Open("ended")));
        Assert.Equal("#ab12", a.Rooms.Find("ended")!.Origin);
        Assert.Equal(29, await a.Bank.ReadAsync(sql => sql.Find<long>($"SELECT n FROM coins")));
        Assert.Null(taken.Doubt);
        Assert.Empty(_givenUp);
    }

    [Fact]
    public async Task What_no_node_can_supply_closes_its_world_and_is_reported_to_modules()
    {
        var a = await NodeAsync("http://a");
        var dead = await NodeAsync("http://dead");
        var definition = WorldDefinition.Of(new Tally());
        var kept = a.Open("kept");
        var lost = dead.Open("lost");
        WorldRecovery.Open(definition, lost);
        var losses = 0;
        a.Bank.AfterLoss = _ => losses++;
        await a.Bank.WriteAsync(sql => sql.RunScript("CREATE TABLE coins AS SELECT 10::bigint AS n"));
        _postgres.CutOffStandby();
        kept.Append(1, [1]);
        await dead.Bank.WriteAsync(sql => sql.Run($"UPDATE coins SET n = n + {5}"));
        await a.Bank.WriteAsync(sql => sql.Run($"UPDATE coins SET n = n - {15}"));
        _watches[1].Dispose();
        _watches.RemoveAt(1);

        FailOver();
        kept.Append(2, [2]);

        Assert.Equal([1, 2], BytesOf(kept));
        Assert.Null(kept.Doubt);
        var error = Assert.Throws<JournalStoreException>(() => WorldRecovery.Open(definition, a.Open("lost")));
        Assert.Contains("transactions may be missing", error.Message);
        WorldRecovery.Open(definition, a.Open("lost"), recovery: new RecoveryOptions { AcceptsLoss = true });
        Assert.Null(WorldRecovery.Open(definition, a.Open("lost")).Damage);
        // The payment has needed coins that are lost, so it is not repeated.
        Assert.Equal(10, await a.Bank.WriteAsync(sql => sql.Find<long>($"SELECT n FROM coins")));
        await a.Bank.WriteAsync(_ => { });
        Assert.Equal(1, losses);
        Assert.Contains("lost with http://dead", a.Redo.Data.Query<string>("SELECT outcome FROM redo_server")[0]);
    }

    [Fact]
    public async Task A_node_that_no_longer_holds_the_whole_gap_stops_and_its_worlds_stay_closed()
    {
        var a = await NodeAsync("http://a");
        var large = a.Open("large");
        _postgres.CutOffStandby();
        for (var group = 1UL; group <= 9; group++)
            large.Append(group, new byte[8 << 20]);

        FailOver();
        Assert.True(SpinWait.SpinUntil(() => !_givenUp.IsEmpty, Patience.Time));

        Assert.NotNull((await NodeAsync("http://a")).Open("large").Doubt);
    }

    public void Dispose()
    {
        _watches.ForEach(watch => watch.Dispose());
        _postgres.Dispose();
    }

    private static int[] BytesOf(PgJournalStore store) => [.. store.ReadGroups(0).Select(group => group.Bytes.Span[0])];

    private void FailOver()
    {
        _postgres.SwitchToStandby();
        _postgres.Promote();
    }

    private async Task<Stores> NodeAsync(string url)
    {
        var options = new ClusterOptions { Database = _postgres.Database, NodeUrl = url };
        var (data, _, _) = await ClusterDatabase.OpenAsync(options, seed: null, CancellationToken.None);
        _watches.Add(new FailoverWatch(data, options, _givenUp.Enqueue).Start(NullLogger.Instance));
        return new Stores(_watches[^1].Redo, options);
    }

    private sealed record Stores(RedoLog Redo, ClusterOptions Options)
    {
        public SqlDatabase Bank { get; } = SqlDatabase.InPostgres(Redo.Data, "bank", TimeProvider.System, Redo);

        public PgRoomStore Rooms => new(Redo, Options, new AuthorityOptions(), () => [], Open);

        public PgJournalStore Open(string world) => new(Redo, world, Options);
    }
}
