using Egregore.Storage.Sqlite;
using Egregore.World;
using Egregore.World.Journal;

namespace Egregore.Tests;

/// <summary>
/// Journals from the version that had <c>PeerId</c> and <c>Cell</c> in other namespaces. In each, one player plays
/// before a snapshot and another after it. Never write these files again. The arena's is in <c>StoredArenaTests</c>.
/// </summary>
public sealed class StoredWorldTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("egregore-stored-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData(typeof(CoinRush), 9, "99987c5f602e23415dca95cb3c2e05f87c8f9c36725754564acce37818643894")]
    public void It_replays_and_opens_with_the_same_rows(Type type, ulong transactions, string stateHash)
    {
        var game = (Game)Activator.CreateInstance(type)!;
        var path = Path.Combine(_folder.FullName, "world.db");
        File.Copy(Path.Combine(AppContext.BaseDirectory, "worlds", game.Name + ".db"), path);
        using var store = new SqliteJournalStore(path);

        var world = WorldDefinition.Of(game);
        Assert.DoesNotContain(SchemaPlan.Preview(world, store).Steps, step => step.Kind != SchemaStepKind.AddTable);
        var replay = JournalReplay.Run(world, store);
        Assert.True(replay.IsEqual, string.Join('\n', replay.Mismatches));

        var run = new GameRun(game, store);
        Assert.Equal(
            (transactions, stateHash),
            (run.Transactor.Transaction, Convert.ToHexStringLower(run.Db.StateHash()))
        );
    }
}
