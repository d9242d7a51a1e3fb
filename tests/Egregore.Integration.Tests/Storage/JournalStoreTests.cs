using Egregore.World;
using Egregore.World.Journal;

namespace Egregore.Storage.Tests;

/// <summary>The contract that every journal store must meet.</summary>
public abstract class JournalStoreTests
{
    /// <summary>Opens the test's journal. A test may open it more than once.</summary>
    private protected abstract IJournalStore Open(Journal journal);

    [Fact]
    public void Groups_and_snapshots_are_read_as_written()
    {
        using var journal = new Journal();
        using (var store = Open(journal))
        {
            Assert.Empty(store.Snapshots());
            store.Append(1, [1, 2, 3]);
            store.Append(2, []);
            store.Append(3, new byte[100_000]);
            store.WriteSnapshotPart(2, 0, [9]);
            store.WriteSnapshotPart(2, 1, [8, 8]);
            Assert.Empty(store.Snapshots());
            store.CompleteSnapshot(2, 2, 2);
        }
        using var again = Open(journal);
        Assert.Equal([2ul], again.Snapshots());
        Assert.Equal([2ul, 3ul], again.ReadGroups(0).Select(group => group.Group));
        Assert.Equal(100_000, again.ReadGroups(3).Single().Bytes.Length);
        Assert.Equal([1, 2], again.ReadSnapshot(2).Select(part => part.Length));
    }

    [Fact]
    public void Snapshots_and_compaction_give_the_same_world()
    {
        using var journal = new Journal();
        byte[] hash;
        using (var filled = Open(journal))
            hash = journal.Fill(filled, 50, 500, snapshot: true);
        using var store = Open(journal);
        var world = WorldRecovery.Open(journal.Definition, store, new NullOutput());
        Assert.Equal(hash, world.Transactor.Db.StateHash());
        Assert.Equal(0, world.Transactions);
        for (var round = 0; round < 3; round++)
        {
            for (ulong i = 1; i <= 20; i++)
            {
                Journal.Add(world.Transactor, i, $"{round}");
                Journal.Persist(world.Transactor, store);
            }
            world.Transactor.Journal.RequestSnapshot();
            world.Transactor.Journal.TakeSnapshot()!.WriteAll(store);
        }
        Assert.Equal(2, store.Snapshots().Count);
        Assert.Equal(20, store.ReadGroups(0).Count());
        Assert.Equal(
            world.Transactor.Db.StateHash(),
            WorldRecovery.Open(journal.Definition, store, new NullOutput()).Transactor.Db.StateHash()
        );
    }

    [Fact]
    public void A_group_that_is_written_again_replaces_the_first()
    {
        using var journal = new Journal();
        using var store = Open(journal);
        store.Append(1, [1]);
        store.Append(1, [2, 2]);
        Assert.Equal([2, 2], store.ReadGroups(1).Single().Bytes.ToArray());
    }

    [Fact]
    public void A_damaged_journal_stays_closed_until_its_loss_is_accepted_and_is_then_set_aside()
    {
        using var journal = new Journal();
        using var store = Open(journal);
        journal.Fill(store, 10, 100);
        store.Append(8, [1, 2, 3]);
        var refusal = Assert.Throws<JournalStoreException>(() => WorldRecovery.Open(journal.Definition, store));
        Assert.Contains("transactions are missing", refusal.Message, StringComparison.Ordinal);
        var world = WorldRecovery.Open(journal.Definition, store, recovery: new() { AcceptsLoss = true });
        Assert.Equal(8ul, world.Damage!.Group);
        Assert.Equal(7ul, world.Transactor.Transaction);
        Assert.NotEmpty(world.SetAside!);
        Journal.Add(world.Transactor, 1, "on it goes");
        Journal.Persist(world.Transactor, store);
        var again = WorldRecovery.Open(journal.Definition, store, new NullOutput());
        Assert.Null(again.Damage);
        Assert.Equal(world.Transactor.Db.StateHash(), again.Transactor.Db.StateHash());
    }
}
