using Egregore.Cluster.Failovers;
using Egregore.Cluster.Storage;
using Egregore.Internal;
using Egregore.Server;
using Egregore.Server.Core.Shared;
using Egregore.Server.Hosting;
using Egregore.Tools.Bench.Nodes;
using Egregore.World;
using Egregore.World.Journal;
using Microsoft.Extensions.Logging.Abstractions;
using Npgsql;

namespace Egregore.Cluster.Tests;

/// <summary>The shared tables of several nodes, in one process and on a real database.</summary>
[Trait("Suite", "Full")]
public sealed partial class SharedStoreTests : IClassFixture<Postgres>, IDisposable
{
    private readonly ClusterOptions _options;
    private readonly NpgsqlDataSource _data;
    private readonly List<IDisposable> _owned = [];

    public SharedStoreTests(Postgres postgres)
    {
        _options = new ClusterOptions { Database = postgres.Database, NodeUrl = "http://node" };
        _data = ClusterDatabase.OpenAsync(_options, seed: null, CancellationToken.None).GetAwaiter().GetResult().Data;
        using var clear = _data.CreateCommand(
            "TRUNCATE journal_group, snapshot, snapshot_part, shared_entry, shared_log; "
                + "UPDATE shared_lease SET next = 0, holder = NULL, expires = '-infinity', waiting = '{}'"
        );
        clear.ExecuteNonQuery();
    }

    [Fact]
    public async Task Nodes_that_race_for_one_row_lose_no_update_and_each_gets_its_turns()
    {
        var counts = await Task.WhenAll(
            Enumerable
                .Range(0, 3)
                .Select(i =>
                    Task.Run(() =>
                    {
                        var room = OpenRoom(Node(new First()), new First(), $"room-{i}");
                        return Enumerable.Range(0, 400).Count(_ => room.Count() == Protocol.RefusalCode.None);
                    })
                )
        );
        Assert.Equal([400, 400, 400], counts);
        Assert.Equal(1_200, Node(new First()).Read(db => db.Rows<First.Counter>())[0].Value);
    }

    [Fact]
    public void A_room_that_has_moved_cannot_commit_and_its_next_node_gets_what_it_had_committed()
    {
        var before = OpenRoom(Node(new First()), new First(), "room");
        Assert.Equal(CommitState.Durable, before.Commit());
        var after = OpenRoom(Node(new First()), new First(), "room");
        Assert.Equal(CommitState.Failed, before.Commit());
        Assert.Equal(1, before.Node.Read(db => db.Rows<First.Counter>())[0].Value);
        Assert.Equal(1, after.Transactor.Db.Rows<First.Local>()[0].Value);
        Assert.Equal(Protocol.RefusalCode.None, after.Count());
    }

    [Fact]
    public void A_node_that_hangs_with_the_lease_delays_the_others_briefly_and_its_late_commit_is_refused()
    {
        var (frozen, other) = (Node(new First(), isRunning: false), Node(new First()));
        var (late, room) = (OpenRoom(frozen, new First(), "late"), OpenRoom(other, new First(), "room"));
        late.Count();
        Assert.Equal(Protocol.RefusalCode.None, late.Run().Code);

        Assert.Equal(Protocol.RefusalCode.None, room.Count());
        Assert.Equal(Protocol.RefusalCode.None, room.Count());
        frozen.Sync.Exchange();
        Assert.Equal(CommitState.Failed, late.Link.Awaited!.State);
        Assert.All([frozen, other], node => Assert.Equal(3, node.Read(db => db.Rows<First.Counter>())[0].Value));
    }

    [Fact]
    public async Task A_node_runs_alongside_a_version_that_adds_a_table_and_stops_before_it_could_drop_a_field()
    {
        var (node, ended) = (
            Node(new First()),
            new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)
        );
        node.Sync.Ended += ended.SetResult;
        var room = OpenRoom(node, new First(), "room");
        room.Count();
        Node(new WithTable()).Open();
        Assert.Equal(Protocol.RefusalCode.None, room.Count());

        var newest = Node(new WithField());
        newest.Open();
        Assert.Equal(Protocol.RefusalCode.StorageUnavailable, room.Count());
        await ended.Task.WaitAsync(Patience.Time);
        Assert.Equal(2, newest.Read(db => db.Rows<WithField.Counter>())[0].Value);
        Assert.Throws<SchemaRefusedException>(Node(new First()).Open);
    }

    [Fact]
    public void A_node_follows_the_changes_of_rows_and_ranks_that_it_has_in_memory()
    {
        var (writer, reader) = (Node(new Ranked()), Node(new Ranked()));
        for (var round = 1; round <= 20; round++)
        {
            writer.Change(db => db.Table<Ranked.Clan, int>().Put(new(round % 7, round)));
            var around = reader.Read(db => db.Table<Ranked.Clan, int>().RankedBy("points", "").Around(1, 7));
            Assert.Equal(
                Enumerable.Range(0, Math.Min(7, round)).Select(i => (i + 1, round - i)),
                around.Select(one => (one.Rank, one.Row.Points))
            );
        }
    }

    [Fact]
    public async Task Worlds_share_one_commit_and_one_that_has_moved_is_left_out()
    {
        using var committer = new GroupCommitter(new RedoLog(_data));
        var stores = Enumerable
            .Range(0, 50)
            .Select(i => new PgJournalStore(new RedoLog(_data), $"w{i}", _options) { Committer = committer })
            .ToArray();
        _ = new PgJournalStore(new RedoLog(_data), "w0", _options);
        var stored = await Task.WhenAll(stores.Select(AppendAsync));
        Assert.Equal(stores.Select(store => store.World != "w0"), stored);
        Assert.InRange(_data.Query<int>("SELECT count(DISTINCT xmin::text) FROM journal_group")[0], 1, 10);
        Assert.True(Assert.Throws<JournalStoreException>(() => stores[0].Append(1, [1])).IsTaken);

        static Task<bool> AppendAsync(PgJournalStore store)
        {
            var done = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
            Assert.True(store.TryBeginAppend(1, new byte[100], done.SetResult));
            return done.Task;
        }
    }

    public void Dispose()
    {
        _owned.ForEach(owned => owned.Dispose());
        _data.Dispose();
    }

    private SharedData Node(Game game, bool isRunning = true)
    {
        var (thread, options) = (new LoopThread("shared"), new AuthorityOptions());
        if (!isRunning)
            thread.Dispose();
        var node = new SharedData(
            game,
            new PgSharedStore(new RedoLog(_data)),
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
        var store = new PgJournalStore(new RedoLog(_data), name, _options);
        var transactor = node.OpenWorld(name, store, recovery =>
            WorldRecovery.Open(WorldDefinition.Of(game), store, recovery: recovery)
        ).Transactor;
        return new Room(node, transactor, store, new SharedLink(node, transactor, name, store, new SharedOptions()));
    }

    /// <summary>Does what a world's loop does, one call at a time.</summary>
    private sealed record Room(SharedData Node, Transactor Transactor, IJournalStore Store, SharedLink Link)
    {
        public CallOutcome Run()
        {
            CallOutcome outcome;
            while ((outcome = Transactor.Run(First.Calls.Count(), default, 1)) == SharedLink.Waiting)
                Node.Sync.Exchange();
            return outcome;
        }

        /// <summary>Runs a call, and stores only its shared rows.</summary>
        public CommitState Commit()
        {
            Run();
            while (Link.IsPending(Link.Awaited))
                Node.Sync.Exchange();
            return Link.Awaited!.State;
        }

        public Protocol.RefusalCode Count()
        {
            var outcome = Run();
            while (Link.IsPending(Link.Awaited))
                Node.Sync.Exchange();
            if (Transactor.Journal.TakeGroup() is { } group)
            {
                Assert.Equal(CommitState.Durable, Link.Awaited!.State);
                Store.Append(group.Number, group.Bytes.Span);
                Transactor.Journal.Persisted(group);
            }

            return outcome.Code;
        }
    }

    internal sealed partial class Ranked : Game
    {
        [Table(Scope = Scope.Game)]
        public partial record Clan([Key] int Id, [Ranked] int Points);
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
