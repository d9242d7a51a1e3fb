using Egregore.Server.Sqlite;
using Egregore.World;
using Egregore.World.Journal;

namespace Egregore.Storage.Tests;

public sealed class SqliteJournalStoreTests : JournalStoreTests
{
    private protected override IJournalStore Open(Journal journal) => journal.Store();

    [Fact]
    public void A_second_server_is_kept_out_and_a_reader_is_not()
    {
        using var journal = new Journal();
        journal.Fill(3, 10);
        using var store = journal.Store();
        Assert.Equal(3, store.ReadGroups(1).Count());
        var exception = Assert.Throws<JournalStoreException>(() => journal.Store());
        Assert.Contains("in use by another process", exception.Message, StringComparison.Ordinal);
        using var reader = journal.Store(new SqliteJournalOptions { Access = JournalAccess.Read });
        Assert.True(JournalReplay.Run(journal.Definition, reader).IsEqual);
    }

    [Fact]
    public void A_large_group_is_stored_without_a_copy_on_the_heap()
    {
        using var journal = new Journal();
        using var store = journal.Store();
        var group = new byte[1 << 20];
        new Random(1).NextBytes(group);
        store.Append(1, group);

        var before = GC.GetAllocatedBytesForCurrentThread();
        store.Append(2, group);

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 10_000);
        Assert.Equal(group, Assert.Single(store.ReadGroups(2)).Bytes.ToArray());
    }

    [Fact]
    public void The_journals_size_limit_acts_like_a_full_disk_and_recovers()
    {
        using var journal = new Journal();
        using var store = journal.Store(new SqliteJournalOptions { JournalSizeBytesMax = 300_000 });
        var transactor = WorldRecovery.Open(journal.Definition, store, new NullOutput()).Transactor;
        var stored = FillUp(transactor, store);
        Assert.InRange(stored, 10, 60);
        // A snapshot replaces the groups: there is space again.
        transactor.Journal.RequestSnapshot();
        store.Append(ulong.MaxValue >> 1, [1]);
        store.CompleteSnapshot(0, (ulong)stored - 3, 0);
        Assert.True(FillUp(transactor, store) > 0);
    }

    [SmallDiskFact]
    public void A_full_disk_refuses_writes_and_recovers()
    {
        using var disk = SmallDisk.TryMount(out var reason) ?? throw new InvalidOperationException(reason);
        var ballast = Path.Combine(disk.Folder, "ballast");
        System.IO.File.WriteAllBytes(ballast, new byte[1_000_000]);
        using var journal = new Journal(Directory.CreateDirectory(Path.Combine(disk.Folder, "j")).FullName);
        byte[] hash;
        using (var store = journal.Store())
        {
            var transactor = WorldRecovery.Open(journal.Definition, store, new NullOutput()).Transactor;
            Assert.True(FillUp(transactor, store) > 0);
            System.IO.File.Delete(ballast);
            Assert.True(FillUp(transactor, store) > 0);
            hash = transactor.Db.StateHash();
        }
        using var again = journal.Store();
        var world = WorldRecovery.Open(journal.Definition, again, new NullOutput());
        Assert.Null(world.Damage);
        Assert.Equal(hash, world.Transactor.Db.StateHash());
    }

    /// <summary>
    /// Appends until the store refuses, and returns the number of stored groups. The server is left in the state after
    /// the last stored group.
    /// </summary>
    private static int FillUp(Transactor transactor, SqliteJournalStore store)
    {
        for (var stored = 0; stored < 2000; stored++)
        {
            var before = transactor.Db.StateHash();
            var transaction = transactor.Transaction;
            Journal.Add(transactor, (ulong)(stored % 5) + 1, new string('x', 8000));
            var group = transactor.Journal.TakeGroup()!;
            try
            {
                store.Append(group.Number, group.Bytes.Span);
                transactor.Journal.Persisted(group);
            }
            catch (JournalStoreException exception)
            {
                Assert.True(exception.Full, exception.Message);
                Assert.Contains("no space left", exception.Message, StringComparison.Ordinal);
                transactor.Journal.Failed(group, exception.Message);
                Assert.Equal(before, transactor.Db.StateHash());
                Assert.Equal(transaction, transactor.Transaction);
                return stored;
            }
        }
        throw new InvalidOperationException("the store never refused a write");
    }
}
