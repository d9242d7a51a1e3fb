using Egregore.Server.Sqlite;
using Egregore.World;
using Egregore.World.Journal;

namespace Egregore.Storage.Tests;

public sealed class DamageTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    public void Damage_anywhere_in_the_file_never_crashes_and_earlier_transactions_are_kept(int seed)
    {
        using var journal = new Journal();
        journal.Fill(120, 300);
        var good = File.ReadAllBytes(journal.File);
        var hashes = new List<string>();
        using (var store = journal.Store())
        {
            var whole = WorldRecovery.Open(journal.Definition, store, new NullOutput());
            Assert.Null(whole.Damage);
        }
        var random = new DeterministicRandom((ulong)seed);
        var found = 0;
        for (var round = 0; round < 12; round++)
        {
            byte[] bytes = [.. good];
            var at = 4096 + random.Next(bytes.Length - 4096 - 600);
            for (var i = 0; i < 512; i++)
            {
                bytes[at + i] ^= (byte)(1 + random.Next(255));
            }
            Delete(journal);
            File.WriteAllBytes(journal.File, bytes);
            using var store = journal.Store();
            try
            {
                var world = WorldRecovery.Open(journal.Definition, store, recovery: new() { AcceptsLoss = true });
                if (world.Damage is null)
                {
                    // The damaged bytes were not part of any stored data.
                    Assert.Equal(120ul, world.Transactor.Transaction);
                    continue;
                }
                found++;
                Assert.Equal(
                    world.Damage.Transaction is 0 ? world.Transactor.Transaction : world.Damage.Transaction - 1,
                    world.Transactor.Transaction
                );
                Assert.Equal((int)world.Transactor.Transaction, world.Transactor.Db.Table(journal.Game.Counters).Count);
                Assert.Equal(bytes, File.ReadAllBytes(world.SetAside!));
                // The world continues from the recovered state.
                Journal.Add(world.Transactor, 1000, "after");
                Journal.Persist(world.Transactor, store);
                var again = WorldRecovery.Open(journal.Definition, store, new NullOutput());
                Assert.Null(again.Damage);
                Assert.Equal(world.Transactor.Db.StateHash(), again.Transactor.Db.StateHash());
            }
            catch (JournalStoreException exception)
            {
                found++;
                Assert.True(exception.Damaged, exception.Message);
                Assert.Contains("Move it elsewhere", exception.Message, StringComparison.Ordinal);
            }
        }
        Assert.True(found > 6, $"{found} of 12 corruptions were detected");
    }

    [Fact]
    public void A_truncated_file_counts_as_damaged()
    {
        using var journal = new Journal();
        journal.Fill(200, 300, snapshot: false);
        using (var file = new FileStream(journal.File, FileMode.Open))
        {
            file.SetLength(file.Length * 6 / 10 / 4096 * 4096);
        }
        using var store = journal.Store();
        Assert.Throws<JournalStoreException>(() => WorldRecovery.Open(journal.Definition, store));
        var world = WorldRecovery.Open(journal.Definition, store, recovery: new() { AcceptsLoss = true });
        Assert.NotNull(world.Damage);
        Assert.InRange(world.Transactor.Transaction, 10ul, 199ul);
    }

    [Theory]
    [InlineData(0, 16)]
    [InlineData(0, 4096)]
    [InlineData(100, 300)]
    public void A_damaged_first_page_loses_nothing(int at, int count)
    {
        using var journal = new Journal();
        var hash = journal.Fill(50, 300);
        var bytes = File.ReadAllBytes(journal.File);
        Array.Fill(bytes, (byte)0xEE, at, count);
        File.WriteAllBytes(journal.File, bytes);
        using var store = journal.Store();
        var world = WorldRecovery.Open(journal.Definition, store, new NullOutput());
        Assert.Equal(51ul, world.Damage!.Transaction);
        Assert.Equal(hash, world.Transactor.Db.StateHash());
        Assert.Equal(bytes, File.ReadAllBytes(world.SetAside!));
        Assert.False(File.Exists(journal.File + ".salvage"));
        Assert.Null(WorldRecovery.Open(journal.Definition, store, new NullOutput()).Damage);
    }

    [Fact]
    public void A_file_that_is_not_a_database_is_reported_and_left_unchanged()
    {
        using var journal = new Journal();
        var text = System.Text.Encoding.UTF8.GetBytes(string.Concat(Enumerable.Repeat("this is no journal. ", 1000)));
        File.WriteAllBytes(journal.File, text);
        using var store = journal.Store();
        var exception = Assert.Throws<JournalStoreException>(() =>
            WorldRecovery.Open(journal.Definition, store, new NullOutput())
        );
        Assert.True(exception.Damaged);
        Assert.Equal(text, File.ReadAllBytes(journal.File));
    }

    [Fact]
    public void A_damaged_write_ahead_log_is_reported_and_kept()
    {
        using var journal = Killed();
        var log = File.ReadAllBytes(journal.File + "-wal");
        log[log.Length / 2] ^= 1;
        File.WriteAllBytes(journal.File + "-wal", log);
        using var store = journal.Store();
        var loss = Assert.Throws<JournalStoreException>(() => WorldRecovery.Open(journal.Definition, store)).Loss!;
        var world = WorldRecovery.Open(journal.Definition, store, recovery: new() { AcceptsLoss = true });
        Assert.Equal(new JournalLoss(50 - (long)world.Transactor.Transaction, IsExact: false), loss);
        Assert.Contains("but had 50", world.Damage!.Reason, StringComparison.Ordinal);
        Assert.InRange(world.Transactor.Transaction, 1ul, 49ul);
        Assert.Equal(log, File.ReadAllBytes(world.SetAside + "-wal"));
        Assert.Null(WorldRecovery.Open(journal.Definition, store, new NullOutput()).Damage);
    }

    [Theory]
    [InlineData("emptied")]
    [InlineData("deleted")]
    [InlineData("without its log")]
    public void A_lost_file_does_not_begin_a_new_world_until_the_operator_says_so(string loss)
    {
        using var journal = Killed();
        if (loss == "emptied")
        {
            File.WriteAllBytes(journal.File, []);
        }
        else
        {
            File.Delete(loss == "deleted" ? journal.File : journal.File + "-wal");
        }
        using (var store = journal.Store())
        {
            var refusal = Assert.Throws<JournalStoreException>(() =>
                WorldRecovery.Open(journal.Definition, store, new NullOutput())
            );
            Assert.Contains("is missing or empty, but it had data", refusal.Message, StringComparison.Ordinal);
        }
        Assert.True(loss == "without its log" || new FileInfo(journal.File + "-wal").Length > 0);

        File.Delete(journal.File + ".lock");
        File.Delete(journal.File + "-wal");
        using var anew = journal.Store();
        Assert.Equal(0ul, WorldRecovery.Open(journal.Definition, anew, new NullOutput()).Transactor.Transaction);
    }

    /// <summary>The files that a killed server leaves: 50 groups, all still in the write-ahead log.</summary>
    private static Journal Killed()
    {
        using var running = new Journal();
        var killed = new Journal();
        using (var store = running.Store())
        {
            running.Fill(store, 50, 300);
            File.Copy(running.File, killed.File);
            File.Copy(running.File + "-wal", killed.File + "-wal");
        }
        File.Copy(running.File + ".lock", killed.File + ".lock");
        return killed;
    }

    private static void Delete(Journal journal)
    {
        foreach (var file in Directory.GetFiles(journal.Folder))
        {
            File.Delete(file);
        }
    }
}
