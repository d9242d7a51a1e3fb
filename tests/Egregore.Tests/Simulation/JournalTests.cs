using System.Security.Cryptography;
using Egregore.Protocol;
using Egregore.World.Journal;
using Egregore.World.Tests.One;

namespace Egregore.World.Tests;

public sealed class JournalTests
{
    [Fact]
    public void Crc_is_castagnoli() => Assert.Equal(0xE3069283u, JournalFormat.Crc32C("123456789"u8));

    [Fact]
    public void Random_numbers_are_pinned()
    {
        var random = new DeterministicRandom(42);
        Assert.Equal(
            [0x15780B2E0C2EC716ul, 0x6104D9866D113A7Eul, 0xAE17533239E499A1ul],
            new[] { random.NextUInt64(), random.NextUInt64(), random.NextUInt64() }
        );
    }

    [Fact]
    public void Golden_bytes_of_a_group()
    {
        var transactor = new Transactor(TestGame.Create().Definition, new TransactorOptions(), new Output());
        transactor.Run(
            "put-item",
            new PutItem
            {
                Id = 1,
                Owner = 2,
                Count = 3,
                Name = "a",
            },
            new PeerId(0x0102030405060708, 9),
            1_000_000
        );
        transactor.Run("take-item", new TakeItem { Id = 1 }, default, 1_000_001);
        var golden = File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "golden", "group-v4.hex"))
            .ReplaceLineEndings("");
        Assert.Equal(golden, Convert.ToHexStringLower(transactor.Journal.TakeGroup()!.Bytes.Span));
    }

    [Fact]
    public void Golden_journal_is_read_by_every_later_version()
    {
        var golden = File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "golden", "group-v1.hex"))
            .ReplaceLineEndings("");
        var world = new World();
        world.Store.Append(1, Convert.FromHexString(golden));
        var again = world.Restart();
        Assert.Null(again.Recovered.Damage);
        Assert.Equal(2ul, again.Transactor.Transaction);
        Assert.True(JournalReplay.Run(again.Definition, again.Store).IsEqual);
    }

    [Fact]
    public void Any_damaged_byte_is_detected_and_the_data_before_it_is_kept()
    {
        var world = new World();
        var session = world.Open(1);
        var hashes = new List<byte[]> { world.Transactor.Db.StateHash() };
        world.Persist();
        hashes.Add(world.Transactor.Db.StateHash());
        for (uint i = 1; i <= 6; i++)
        {
            if (i % 3 == 0)
            {
                world.Call(session, i, "roll", new Roll { Id = 5, Sides = 9 });
            }
            else
            {
                world.Call(session, i, "put-item", World.Item(i, 1));
            }
            hashes.Add(world.Transactor.Db.StateHash());
            if (i % 3 == 0)
            {
                world.Persist();
            }
        }
        hashes[0] = new Database(world.Definition).StateHash();
        foreach (var group in world.Store.Groups.Keys.ToArray())
        {
            for (var at = 0; at < world.Store.Groups[group].Length; at++)
            {
                var damaged = world.Store.Copy();
                damaged.Groups[group][at] ^= 0x41;
                Assert.NotNull(
                    Assert.Throws<JournalStoreException>(() => WorldRecovery.Open(world.Definition, damaged)).Loss
                );
                var recovered = WorldRecovery.Open(world.Definition, damaged, recovery: new() { AcceptsLoss = true });
                Assert.NotNull(recovered.Damage);
                Assert.Equal(group, recovered.Damage.Group);
                Assert.Equal(recovered.Transactor.Transaction + 1, recovered.Damage.Transaction);
                Assert.Equal(hashes[(int)recovered.Transactor.Transaction], recovered.Transactor.Db.StateHash());
                Assert.Equal("aside 1", recovered.SetAside);
                var again = WorldRecovery.Open(world.Definition, damaged, new Output());
                Assert.Null(again.Damage);
                Assert.Equal(recovered.Transactor.Db.StateHash(), again.Transactor.Db.StateHash());
            }
        }
    }

    [Fact]
    public void Records_in_front_of_the_damage_in_a_group_are_kept()
    {
        var world = new World();
        var session = world.Open(1);
        for (uint i = 1; i <= 9; i++)
        {
            world.Call(session, i, "put-item", World.Item(i, 1));
        }
        world.Persist();
        var bytes = world.Store.Groups[1];
        bytes[bytes.Length - 40] ^= 1;
        Assert.Equal(new JournalLoss(1, IsExact: true), Assert.Throws<JournalStoreException>(world.Restart).Loss);
        var again = WorldRecovery.Open(world.Definition, world.Store, recovery: new() { AcceptsLoss = true });
        Assert.Equal(9ul, again.Transactor.Transaction);
        Assert.Equal(10ul, again.Damage!.Transaction);
        Assert.True(again.Damage.Byte > 64);
        Assert.Contains("checksum", again.Damage.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_group_from_a_newer_engine_is_refused_and_not_mistaken_for_damage()
    {
        var world = new World();
        world.Call(world.Open(1), 1, "put-item", World.Item(1, 1));
        world.Persist();
        var group = world.Store.Groups[1];
        group[4] = JournalFormat.GroupVersion + 1;
        SHA256.HashData(group.AsSpan(..^JournalFormat.HashBytes), group.AsSpan(^JournalFormat.HashBytes..));
        AssertRefusedAsNewer(world);
    }

    [Fact]
    public void A_snapshot_of_a_newer_engine_is_refused_and_one_wrong_version_is_damage()
    {
        var world = new World();
        world.Call(world.Open(1), 1, "put-item", World.Item(1, 1));
        world.Persist();
        world.Transactor.Journal.RequestSnapshot();
        world.Transactor.Journal.TakeSnapshot()!.WriteAll(world.Store);
        var parts = world.Store.Parts[world.Store.Snapshots()[0]];
        parts[0][4]++;
        Assert.NotNull(WorldRecovery.Open(world.Definition, world.Store.Copy(), new Output()).Damage);
        foreach (var part in parts.Skip(1))
        {
            part[4]++;
        }
        AssertRefusedAsNewer(world);
    }

    private static void AssertRefusedAsNewer(World world)
    {
        var snapshots = world.Store.Snapshots();
        var refusal = Assert.Throws<JournalStoreException>(() => world.Restart());
        Assert.Contains("a newer version of Egregore", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(snapshots, world.Store.Snapshots());
    }

    [Fact]
    public void A_missing_group_is_damage()
    {
        var world = new World();
        var session = world.Open(1);
        for (uint i = 1; i <= 5; i++)
        {
            world.Call(session, i, "put-item", World.Item(i, 1));
            world.Persist();
        }
        world.Store.Groups.Remove(3);
        Assert.Equal(new JournalLoss(3, IsExact: false), Assert.Throws<JournalStoreException>(world.Restart).Loss);
        var again = WorldRecovery.Open(world.Definition, world.Store, recovery: new() { AcceptsLoss = true });
        Assert.Equal(3ul, again.Damage!.Group);
        Assert.Equal(3ul, again.Transactor.Transaction);
    }

    [Fact]
    public void A_snapshot_drops_older_data_and_keeps_the_previous_snapshot_as_a_fallback()
    {
        var world = new World();
        var session = world.Open(1);
        uint request = 0;
        for (var round = 0; round < 3; round++)
        {
            for (var i = 0; i < 5; i++)
            {
                world.Call(session, ++request, "put-item", World.Item(request, round));
                world.Persist();
            }
            // The snapshot is taken while transactions continue.
            world.Call(session, ++request, "put-item", World.Item(request, round));
            world.Transactor.Journal.RequestSnapshot();
            Assert.Null(world.Transactor.Journal.TakeSnapshot());
            var group = world.Transactor.Journal.TakeGroup()!;
            world.Call(session, ++request, "put-item", World.Item(1, 77 + round));
            Assert.Null(world.Transactor.Journal.TakeSnapshot());
            world.Store.Append(group.Number, group.Bytes.Span);
            world.Transactor.Journal.Persisted(group);
            world.Transactor.Journal.TakeSnapshot()!.WriteAll(world.Store);
            world.Persist();
        }
        Assert.Equal(2, world.Store.Complete.Count);
        Assert.Equal(world.Store.Complete.First(), world.Store.Groups.Keys.First());
        var again = world.Restart();
        Assert.Equal(world.Transactor.Db.StateHash(), again.Transactor.Db.StateHash());
        Assert.Equal(world.Store.Complete.Last(), again.Recovered.Snapshot);
        // The newest snapshot is damaged: the previous one and the groups after it give the same state.
        world.Store.Parts[world.Store.Complete.Last()][3][30] ^= 1;
        var reserve = world.Restart();
        Assert.NotNull(reserve.Recovered.Damage);
        Assert.Equal(world.Transactor.Db.StateHash(), reserve.Transactor.Db.StateHash());
    }

    [Fact]
    public void A_snapshot_of_a_group_that_fails_is_abandoned()
    {
        var world = new World();
        var session = world.Open(1);
        world.Persist();
        world.Call(session, 1, "put-item", World.Item(1, 1));
        world.Transactor.Journal.RequestSnapshot();
        var group = world.Transactor.Journal.TakeGroup()!;
        world.Transactor.Journal.Failed(group, "full");
        Assert.Null(world.Transactor.Journal.TakeSnapshot());
        var job = world.Transactor.Journal.TakeSnapshot()!;
        job.WriteAll(world.Store);
        Assert.Equal(world.Transactor.Db.StateHash(), world.Restart().Transactor.Db.StateHash());
    }

    [Fact]
    public void Replay_finds_rules_that_changed()
    {
        var world = new World();
        world.Transactor.Run("put-item", World.Item(1, 5), default, world.Now);
        world.Transactor.Run("put-item", World.Item(2, 5), default, world.Now);
        world.Transactor.Run("take-item", new TakeItem { Id = 2 }, default, world.Now);
        world.Persist();
        Assert.True(JournalReplay.Run(world.Definition, world.Store).IsEqual);
        var report = JournalReplay.Run(ChangedGame(), world.Store);
        Assert.False(report.IsEqual);
        Assert.Equal(3, report.Transactions);
        Assert.Equal([1ul, 2ul, 3ul], report.Mismatches.Select(mismatch => mismatch.Transaction));
        Assert.Equal("take-item", report.Mismatches[2].Reducer);
    }

    /// <summary>The same tables, but items count double and cannot be taken.</summary>
    private static WorldDefinition ChangedGame() => WorldBuilder.Define("test-game", 2, world =>
        {
            world.Table<Block, long>("block", block => block.Key);
            world.Table<Friend, ulong>("friend", friend => friend.Id);
            world.Table<Secret, ulong>("secret", secret => secret.Id);
            var items = world.Table<Item, ulong>("item", item => item.Id);
            world.Reducer<PutItem>("put-item", (ctx, args) => ctx
                    .Db.Table(items)
                    .Put(
                        new Item
                        {
                            Id = args.Id,
                            Owner = args.Owner,
                            Count = args.Count * 2,
                            Name = args.Name,
                        }
                    ));
        });
}
