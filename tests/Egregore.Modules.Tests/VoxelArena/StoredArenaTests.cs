using System.Reflection;
using Egregore;
using Egregore.Content;
using Egregore.Npcs;
using Egregore.Storage.Sqlite;
using Egregore.Testing;
using Egregore.Wire;
using Egregore.World;
using Egregore.World.Journal;
using static VoxelArena.VoxelArenaGame;

namespace VoxelArena.Tests;

/// <summary>
/// Journals of earlier versions. Never write these files again. kept-world.db is from when the arena's rows had a
/// schema file, and has players, blocks, crates and rubble, written by every reducer of that version. stored-world.db
/// is from when <c>PeerId</c> and <c>Cell</c> were in other namespaces.
/// </summary>
public sealed class StoredArenaTests : ITransactorOutput, IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("arena-kept-");
    private readonly WorldDefinition _arena = WorldDefinition.Of(new VoxelArenaGame(), new WorldOptions { Seed = 7 });

    [Theory]
    [InlineData("kept-world.db", "4c1526cbbfd6209ad19c3cd7ea3224a3ae5731ac004ea56174a7f731852351f2")]
    [InlineData("stored-world.db", "1ba8b4323dd2717938f7fa0f475918c733803b202a1c6240153e5708774dff15")]
    public void Every_stored_row_is_kept_and_every_body_is_where_it_was(string file, string stateHash)
    {
        using var original = Copy(file);
        var before = WorldRecovery.Open(WorldDefinition.Of(new FirstArena()), original, this).Transactor;
        Assert.Equal(stateHash, Convert.ToHexStringLower(before.Db.StateHash()));

        using var store = Copy(file);
        var after = WorldRecovery.Open(_arena, store, this).Transactor;

        Assert.Equal(before.Transaction, after.Transaction);
        foreach (var name in before.Definition.Tables.Select(table => table.Name).Except(["bodies"]))
            AssertSame(before.Db.Find(name)!, after.Db.Find(name)!);
        var (old, bodies) = (before.Db.Table<FirstArena.Body, ulong>().Rows, after.Db.Table<Body, ulong>().Rows);
        Assert.Equal(
            old.Select(body => (body.Id, body.Kind, body.Block, body.Born, body.By)),
            bodies.Select(body => (body.Id, body.Kind, body.Block, body.Born, body.By))
        );
        foreach (var (was, rigid) in old.Zip(bodies.Select(body => body.Rigid)))
        {
            Assert.Equal(Position.FromRaw(was.At.X >> 4, was.At.Y >> 4, was.At.Z >> 4), rigid.At);
            Assert.Equal(was.Half.X / 2048.0, rigid.Size.X, 0.005);
            Assert.Equal(was.Rotation.Y / (double)short.MaxValue, rigid.Rotation.Y, 0.001);
        }

        // The arena's rows also have computed properties, and may have more fields.
        static void AssertSame(Table was, Table now)
        {
            Assert.Equal(was.Count, now.Count);
            foreach (var (row, restored) in was.Objects.Zip(now.Objects))
            {
                foreach (var field in row.GetType().GetProperties(BindingFlags.Public | BindingFlags.Instance))
                    Assert.Equal(Value(row, field.Name), Value(restored, field.Name));
            }
        }

        static object? Value(object row, string name) =>
            row.GetType().GetProperty(name)!.GetValue(row) switch
            {
                ReadOnlyMemory<byte> bytes => bytes.ToArray(),
                var value => value,
            };
    }

    [Fact]
    public void A_migrated_world_continues_and_replays()
    {
        using var store = Copy("kept-world.db");
        var changed = SchemaPlan.Preview(_arena, store).Steps.Where(step => step.Kind != SchemaStepKind.AddTable);
        Assert.Equal(["bodies", "paces"], changed.Select(step => step.Table).Order(StringComparer.Ordinal));
        var world = WorldRecovery.Open(_arena, store, this).Transactor;
        var bob = world.Db.Table<Player, PeerId>().Find(new PeerId(2, 0xABCDEF0123456789))!;
        Assert.Equal(("Bob", true, 50_000, 90_112, -3), (bob.Name, bob.Online, bob.X, bob.Y, bob.Z));
        Assert.Equal(BlockKind.Planks, world.Db.Table<Block, ulong>().Find(new BlockAt(1, 21, 1).Packed)!.Kind);
        var kinds = world.Db.Table<Body, ulong>().Rows.Select(body => body.Kind).Distinct().Order();
        Assert.Equal(Enum.GetValues<BodyKind>(), kinds);

        // The sweep that the earlier version has scheduled.
        world.Tick(world.WorldTimeMs + 60_000);
        var group = world.Journal.TakeGroup()!;
        store.Append(group.Number, group.Bytes.Span);

        var report = JournalReplay.Run(_arena, store);
        Assert.True(report.IsEqual, string.Join('\n', report.Mismatches));
        Assert.Equal((Convert.ToHexStringLower(world.Db.StateHash()), null), (report.StateHash, report.Damage));
        Assert.True(report.Transactions > 0);
    }

    [Fact]
    public void A_world_from_before_the_village_keeps_its_land_and_gold_and_its_characters_come_alive()
    {
        var isOld = true;
        var world = new TestWorld(() => isOld ? new ArenaWithoutVillage() : new VoxelArenaGame());
        var (ada, bard) = (new PeerId(1, 2), ContentGenerator.Make(new Recipe(AssetDataType.Character, 3)).ToArray());
        world.Call(ArenaWithoutVillage.Calls.Play(ada, bard));
        isOld = false;
        world.Restart();
        var bob = world.Join("Bob");
        world.Advance(seconds: 0.5);

        Assert.Equal(8 + 30, Assert.Single(world.Rows<Adventurer>()).Gold);
        Assert.Equal("Pell", Assert.Single(bob.Rows<NpcsModule.Npc>()).Name);
        Assert.Empty(world.Rows<Block>());

        world.Call(Calls.FoundVillage());
        world.Advance(seconds: 0.5);
        Assert.Equal("Welcome to the village", bob.Sees<Objective>(bob.Id)!.Title);
        Assert.Empty(world.Log);
    }

    public void Dispose() => _folder.Delete(recursive: true);

    void ITransactorOutput.Send(ulong session, Kind kind, ReadOnlySpan<byte> payload) { }

    void ITransactorOutput.ReducerFailed(string reducer, Exception exception) => Assert.Fail($"{reducer}: {exception}");

    private SqliteJournalStore Copy(string file)
    {
        var path = Path.Combine(_folder.FullName, $"{_folder.GetFiles().Length}.db");
        File.Copy(Path.Combine(AppContext.BaseDirectory, file), path);
        return new SqliteJournalStore(path);
    }
}
