using Egregore.Authority;
using Egregore.Authority.Shared;
using Egregore.Bench.Nodes;
using Egregore.Cluster.Storage;
using Egregore.Server.Hosting;
using Egregore.World;
using Egregore.World.Journal;
using Microsoft.Extensions.Logging.Abstractions;
using Npgsql;

namespace Egregore.Cluster.Tests;

/// <summary>The shared tables of several nodes, in one process and on a real database.</summary>
[Trait("Suite", "Full")]
public sealed partial class SharedJournalTests : IClassFixture<Postgres>, IDisposable
{
    private readonly ClusterOptions _options;
    private readonly NpgsqlDataSource _data;
    private readonly List<IDisposable> _owned = [];

    public SharedJournalTests(Postgres postgres)
    {
        _options = new ClusterOptions { Database = postgres.Database, NodeUrl = "http://node" };
        _data = ClusterDatabase.OpenAsync(_options, seed: null, CancellationToken.None).GetAwaiter().GetResult().Data;
        using var clear = _data.CreateCommand(
            "TRUNCATE journal_group, snapshot, snapshot_part; UPDATE shared_head SET number = 0"
        );
        clear.ExecuteNonQuery();
    }

    [Fact]
    public async Task Nodes_that_race_for_one_row_lose_no_update_and_a_new_node_starts_from_a_snapshot()
    {
        var counts = await Task.WhenAll(
            Enumerable
                .Range(0, 3)
                .Select(i =>
                    Task.Run(() =>
                    {
                        var room = OpenRoom(Node(new First()), new First(), $"room-{i}");
                        return Enumerable.Range(0, 400).Count(_ => room.Count() == Wire.RefusalCode.None);
                    })
                )
        );
        Assert.InRange(counts.Sum(), 1_100, 1_200);
        Assert.True(new PgSharedJournal(_data).Snapshots()[0] > 1);
        Assert.Equal(
            counts.Sum(),
            OpenRoom(Node(new First()), new First(), "new").Transactor.Db.Rows<First.Counter>()[0].Value
        );
    }

    [Fact]
    public void A_room_that_has_moved_cannot_commit_and_its_next_node_gets_what_it_had_committed()
    {
        var before = OpenRoom(Node(new First()), new First(), "room");
        before.Transactor.Run(First.Calls.Count(), default, 1);
        var after = OpenRoom(Node(new First()), new First(), "room");
        before.Transactor.Run(First.Calls.Count(), default, 2);
        Assert.True(Assert.Throws<JournalStoreException>(before.Transactor.Journal.TakeGroup).IsTaken);
        Assert.Equal(1, after.Transactor.Db.Rows<First.Counter>()[0].Value);
        Assert.Equal(1, after.Transactor.Db.Rows<First.Local>()[0].Value);
    }

    [Fact]
    public async Task A_node_runs_alongside_a_version_that_adds_a_table_and_stops_before_it_could_drop_a_field()
    {
        var (node, ended) = (
            Node(new First()),
            new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)
        );
        node.Ended += ended.SetResult;
        var room = OpenRoom(node, new First(), "room");
        room.Count();
        Node(new WithTable()).Open();
        using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(30));
        while (room.Count() != Wire.RefusalCode.None)
            await Task.Delay(20, timeout.Token);

        var newest = OpenRoom(Node(new WithField()), new WithField(), "new");
        Assert.Equal(Wire.RefusalCode.StorageUnavailable, room.Count());
        await ended.Task.WaitAsync(timeout.Token);
        Assert.Equal(2, newest.Transactor.Db.Rows<WithField.Counter>()[0].Value);
        Assert.Throws<SchemaRefusedException>(Node(new First()).Open);
    }

    public void Dispose()
    {
        _owned.ForEach(owned => owned.Dispose());
        _data.Dispose();
    }

    private SharedData Node(Game game)
    {
        var (thread, options) = (new LoopThread("shared"), new AuthorityOptions { SnapshotEveryBytes = 65_536 });
        var node = new SharedData(
            game,
            new PgSharedJournal(_data),
            options,
            TimeProvider.System,
            thread,
            NullLogger.Instance
        );
        lock (_owned)
            _owned.AddRange([thread, node]);
        return node;
    }

    private Room OpenRoom(SharedData node, Game game, string name)
    {
        var store = new PgJournalStore(_data, name, _options);
        var transactor = node.OpenWorld(name, store, recovery =>
            WorldRecovery.Open(WorldDefinition.Of(game), store, recovery: recovery)
        ).Transactor;
        _ = new SharedLink(node, transactor, name, store, new SharedOptions());
        return new Room(transactor, store);
    }

    private sealed record Room(Transactor Transactor, IJournalStore Store)
    {
        public Wire.RefusalCode Count()
        {
            var outcome = Transactor.Run(First.Calls.Count(), default, 1);
            if (Transactor.Journal.TakeGroup() is { } group)
            {
                Store.Append(group.Number, group.Bytes.Span);
                Transactor.Journal.Persisted(group);
            }

            return outcome.Code;
        }
    }

    internal sealed partial class First : Game
    {
        [Table(Scope = Scope.Game)]
        public partial record Counter([Key] int Id, int Value);

        [Table]
        public partial record Local([Key] int Id, int Value);

        [Reducer]
        private void Count(ReducerContext ctx)
        {
            Counters.Put(new Counter(0, (Counters.Find(0)?.Value ?? 0) + 1));
            Locals.Put(new Local(0, (Locals.Find(0)?.Value ?? 0) + 1));
        }
    }

    internal sealed partial class WithTable : Game
    {
        [Table(Scope = Scope.Game)]
        public partial record Counter([Key] int Id, int Value);

        [Table(Scope = Scope.Game)]
        public partial record Other([Key] int Id);
    }

    internal sealed partial class WithField : Game
    {
        [Table(Scope = Scope.Game)]
        public partial record Counter([Key] int Id, int Value, int More = 0);
    }
}
