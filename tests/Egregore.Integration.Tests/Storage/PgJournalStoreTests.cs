using System.Diagnostics;
using Egregore.Cluster;
using Egregore.Cluster.Failovers;
using Egregore.Cluster.Storage;
using Egregore.Tools.Bench.Nodes;
using Egregore.World.Journal;
using Npgsql;

namespace Egregore.Storage.Tests;

[Trait("Suite", "Full")]
public sealed class PgJournalStoreTests(Postgres postgres) : JournalStoreTests, IClassFixture<Postgres>, IDisposable
{
    private readonly ClusterOptions _options = new() { Database = postgres.Database, NodeUrl = "http://node" };
    private readonly string _world = Guid.NewGuid().ToString();
    private readonly NpgsqlDataSource _data = ClusterDatabase
        .OpenAsync(new ClusterOptions { Database = postgres.Database }, seed: null, CancellationToken.None)
        .GetAwaiter()
        .GetResult()
        .Data;

    [Fact]
    public void Opening_a_world_takes_it_over_and_the_previous_owner_can_no_longer_write()
    {
        using var before = Open();
        before.Append(1, [1]);
        using var now = Open();
        AssertTaken(() => before.Append(2, [2]));
        AssertTaken(() => before.WriteSnapshotPart(2, 0, [2]));
        AssertTaken(() => before.CompleteSnapshot(1, 9, 9));
        AssertTaken(() => before.SetAside());
        Assert.Equal([1ul], now.ReadGroups(0).Select(group => group.Group));
        now.Append(2, [3]);
        AssertTaken(() => before.Append(2, [2]));
        Assert.Equal([3], now.ReadGroups(2).Single().Bytes.ToArray());
    }

    [Fact]
    public void A_takeover_ends_the_session_of_an_owner_that_was_stopped_in_the_middle_of_a_write() =>
        TakeOverFromStoppedOwner();

    [Fact]
    [Trait("Suite", "Soak")]
    public void A_takeover_waits_only_briefly_for_a_stopped_owner() =>
        Assert.InRange(TakeOverFromStoppedOwner().TotalSeconds, 0.4, 4);

    private TimeSpan TakeOverFromStoppedOwner()
    {
        using var before = Open();
        using var stopped = _data.OpenConnection();
        using var transaction = stopped.BeginTransaction();
        Run("SELECT 1 FROM world WHERE name = $1 FOR SHARE", stopped);
        var started = Stopwatch.GetTimestamp();
        using var now = Open();
        var took = Stopwatch.GetElapsedTime(started);
        now.Append(1, [1]);
        AssertTaken(() => before.Append(1, [2]));
        return took;
    }

    [Fact]
    public void A_write_continues_after_its_connection_was_lost()
    {
        using var store = Open();
        store.Append(1, [1]);
        using var other = _data.OpenConnection();
        Run("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE pid <> pg_backend_pid() AND $1 > ''", other);
        store.Append(2, [2]);
        Assert.Equal([1ul, 2ul], store.ReadGroups(0).Select(group => group.Group));
    }

    [Fact]
    public void A_write_that_fails_after_an_unconfirmed_attempt_may_be_stored()
    {
        using var other = _data.OpenConnection();
        using var store = Open();
        // The first attempt loses its connection, and the second cannot raise the epoch.
        Run("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE pid <> pg_backend_pid() AND $1 > ''", other);
        Run($"UPDATE world SET epoch = {long.MaxValue} WHERE name = $1", other);

        var failure = Assert.Throws<JournalStoreException>(() => store.Append(1, [1]));

        Assert.True(failure.MayBeStored, failure.Message);
    }

    public void Dispose() => _data.Dispose();

    private protected override IJournalStore Open(Journal journal) => Open();

    private PgJournalStore Open() => new(new RedoLog(_data), _world, _options);

    private void Run(string sql, NpgsqlConnection connection)
    {
        using var command = new NpgsqlCommand(sql, connection) { Parameters = { new() { Value = _world } } };
        command.ExecuteNonQuery();
    }

    private static void AssertTaken(Action write) => Assert.True(Assert.Throws<JournalStoreException>(write).IsTaken);
}
