using Egregore.Cluster.Failovers;
using Egregore.Cluster.Storage;
using Egregore.Server;
using Egregore.Server.Core.Lifecycle;
using Egregore.Tools.Bench.Nodes;
using Npgsql;

namespace Egregore.Cluster.Tests;

/// <summary>The records of rooms in the database. <c>RoomEndTests</c> has the rules that use them.</summary>
[Trait("Suite", "Full")]
public sealed class RoomStoreTests : IAsyncLifetime, IDisposable
{
    private const long DayMs = 86_400_000;

    private readonly Postgres _postgres = new();
    private NpgsqlDataSource _data = null!;
    private string[] _nodes = ["http://a", "http://b"];

    public async Task InitializeAsync() =>
        (_data, _, _) = await ClusterDatabase.OpenAsync(OptionsOf("http://a"), seed: null, CancellationToken.None);

    public async Task DisposeAsync() => await _data.DisposeAsync();

    public void Dispose() => _postgres.Dispose();

    [Fact]
    public void A_room_is_claimed_once_by_its_last_node_or_after_that_has_gone()
    {
        var (a, b) = (StoreOf("http://a"), StoreOf("http://b"));
        var room = new StoredRoom("den", "203.0.113.1")
        {
            Creator = new PeerId(1, 2),
            DueMs = 5_000,
            HasCalls = true,
            IdleSinceMs = 1_000,
        };
        a.Add(room);
        a.Add(room with { Name = "unused" });
        a.OpenJournal("den");
        a.Put(room);
        Assert.Equal(room, b.Find("den"));

        Assert.Empty(TakeDue(a, 4_999));
        Assert.Empty(TakeDue(b, 5_000));
        Assert.Null(b.Find("unused"));
        Assert.Equal(["den"], TakeDue(a, 5_000));
        Assert.Empty(TakeDue(a, 5_000));
        _nodes = ["http://b"];
        Assert.Equal(["den"], TakeDue(b, 35_000));
    }

    [Fact]
    public void A_node_that_has_lost_a_room_neither_changes_nor_deletes_it()
    {
        var (a, b) = (StoreOf("http://a"), StoreOf("http://b"));
        var lost = a.OpenJournal("den");
        var journal = b.OpenJournal("den");
        journal.Append(1, [1]);
        journal.WriteSnapshotPart(1, 0, [1]);
        journal.CompleteSnapshot(1, keepGroupsFrom: 1, keepSnapshotsFrom: 1);
        b.Put(new StoredRoom("den", ""));

        a.Put(new StoredRoom("den", "") { DueMs = null });
        a.Delete("den", lost);
        Assert.Equal(0, b.Find("den")!.DueMs);

        b.Delete("den", journal);
        Assert.Null(b.Find("den"));
        foreach (var table in (string[])["journal_group", "snapshot", "snapshot_part"])
            Assert.Empty(_data.Query<string>($"SELECT world FROM {table}"));
    }

    [Fact]
    public void A_node_that_starts_applies_its_limits_and_retries_problems()
    {
        var earlier = StoreOf("http://a");
        var idle = new StoredRoom("", "")
        {
            Creator = new PeerId(1, 2),
            DueMs = 90 * DayMs,
            IdleSinceMs = 1,
        };
        StoredRoom[] rooms =
        [
            idle with
            {
                Name = "idle",
            },
            idle with
            {
                Name = "kept",
                DueMs = null,
            },
            idle with
            {
                Name = "timed",
                HasCalls = true,
            },
            idle with
            {
                Name = "troubled",
                Problem = "it cannot end",
            },
        ];
        foreach (var room in rooms)
        {
            earlier.OpenJournal(room.Name);
            earlier.Put(room);
        }

        var later = StoreOf("http://a", new() { RoomKeepDays = 7, RoomsPerPlayerMax = 4 });

        Assert.Equal(["troubled"], TakeDue(later, DayMs));
        Assert.Equal(["idle", "troubled"], TakeDue(later, 8 * DayMs).Order());
        Assert.Equal("troubled", Assert.Single(later.Troubled).Name);
        Assert.Equal(4, later.CountOf(idle.Creator));
    }

    [Theory]
    [InlineData("203.0.113.1")]
    [InlineData("2001:0db8:0000:0100::")]
    [InlineData(StoredRoom.ServerAddress)]
    public void A_node_replaces_the_address_that_an_earlier_release_has_stored(string address)
    {
        var store = StoreOf("http://a");
        store.Add(new StoredRoom("den", address) { DueMs = DayMs });

        TakeDue(store, 0);

        Assert.Equal(RoomOrigin.Of(address), store.Find("den")!.Origin);
        Assert.Equal(1, store.CountOfOrigin(RoomOrigin.Of(address)));
    }

    private static IReadOnlyList<string> TakeDue(PgRoomStore store, long nowMs) =>
        store.TakeDue(nowMs, nowMs + 30_000, countMax: 10, running: new HashSet<string>());

    private ClusterOptions OptionsOf(string node) => new() { Database = _postgres.Database, NodeUrl = node };

    private PgRoomStore StoreOf(string node, AuthorityOptions? server = null) =>
        new(
            new RedoLog(_data),
            OptionsOf(node),
            server ?? new(),
            () => _nodes,
            name => new PgJournalStore(new RedoLog(_data), name, OptionsOf(node))
        );
}
