using Egregore;
using Egregore.Storage.Sqlite;
using Egregore.Wire;
using Egregore.World;
using Egregore.World.Journal;

namespace VoxelArena.Tests;

/// <summary>
/// A world that the arena kept when its rows still stood in a schema of their own (kept-world.db): players, blocks,
/// crates and rubble, by every reducer that there was.
/// </summary>
public sealed class KeptWorldTests : ITruthOutput, IDisposable
{
    private const string StateHash = "4c1526cbbfd6209ad19c3cd7ea3224a3ae5731ac004ea56174a7f731852351f2";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("arena-kept-");
    private readonly WorldDefinition _arena = WorldDefinition.Of(new VoxelArenaGame(), new WorldOptions { Seed = 7 });

    private string Journal => Path.Combine(_folder.FullName, "world.db");

    public KeptWorldTests() => File.Copy(Path.Combine(AppContext.BaseDirectory, "kept-world.db"), Journal);

    [Fact]
    public void It_replays_to_the_same_rows()
    {
        using var store = new SqliteJournalStore(Journal, new SqliteJournalOptions { ReadOnly = true });
        var report = JournalReplay.Run(_arena, store);
        Assert.True(report.IsEqual, string.Join('\n', report.Mismatches));
        Assert.Equal((StateHash, null), (report.StateHash, report.Damage));
        Assert.True(report.Transactions > 20);
    }

    [Fact]
    public void It_opens_and_everything_is_where_it_was()
    {
        using var store = new SqliteJournalStore(Journal);
        var changed = SchemaPlan.Preview(_arena, store).Steps.Where(step => step.Kind != SchemaStepKind.AddTable);
        Assert.Equal(["building_until: long"], changed.Select(step => step.Text));
        var world = WorldRecovery.Open(_arena, store, this).Truth;
        Assert.Equal(StateHash, Convert.ToHexStringLower(world.Db.StateHash()));
        var bob = world.Db.Table<Player, PeerId>().Find(new PeerId(2, 0xABCDEF0123456789))!;
        Assert.Equal(("Bob", true, 50_000, 90_112, -3), (bob.Name, bob.Online, bob.X, bob.Y, bob.Z));
        Assert.Equal(BlockKind.Planks, world.Db.Table<Block, ulong>().Find(new BlockAt(1, 21, 1).Packed)!.Kind);
    }

    public void Dispose() => _folder.Delete(recursive: true);

    void ITruthOutput.Send(ulong session, Kind kind, ReadOnlySpan<byte> payload) { }

    void ITruthOutput.ReducerFailed(string reducer, Exception exception) => Assert.Fail($"{reducer}: {exception}");
}
