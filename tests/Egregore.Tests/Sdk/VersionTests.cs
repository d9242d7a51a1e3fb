using System.Collections.Immutable;
using Egregore.Internal;
using Egregore.Server.Sqlite;
using Egregore.World;

namespace Egregore.Tests;

/// <summary>A world outlives its game's versions.</summary>
public sealed partial class VersionTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("egregore-versions-");

    private sealed partial class First : Game
    {
        [Table]
        public partial record Hero([Key] int Id, string Name);

        [Reducer]
        private void Add(ReducerContext ctx, int id, string name) => Heros.Put(new Hero(id, name));
    }

    private sealed partial class Second : Game
    {
        [Table]
        public partial record Hero(
            [Key] int Id,
            string Name,
            int Lives = 3,
            PeerId Friend = default,
            string Title = "",
            ImmutableArray<int> Items = default,
            float? Luck = null
        );
    }

    private sealed partial class Third : Game
    {
        [Table, Gone(1, 3, 4, 5, 6)]
        public partial record Hero([Key] int Id, int Lives = 3);
    }

    private sealed partial class Other : Game
    {
        [Table]
        public partial record Hero([Key] int Id, int Name);
    }

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public void Old_rows_read_newer_fields_as_their_defaults()
    {
        var path = Path.Combine(_folder.FullName, "journal.db");
        using (var store = new SqliteJournalStore(path))
        {
            var run = new GameRun(new First(), store);
            run.Join(new PeerId(1, 1));
            Assert.Equal("", run.Call(new PeerId(1, 1), First.Calls.Add(1, "Ann")));
            run.TakeSnapshot();
        }
        using (var store = new SqliteJournalStore(path))
        {
            var plan = WorldRecovery.Preview(WorldDefinition.Of(new Other()), store);
            Assert.True(plan.IsRefused);
            var run = new GameRun(new Second(), store);
            var hero = Assert.Single(run.Db.Table<Second.Hero, int>().Rows);
            Assert.Equal(new Second.Hero(1, "Ann"), hero);
            Assert.Equal((3, "", null), (hero.Lives, hero.Title, hero.Luck));
        }
        using (var store = new SqliteJournalStore(path))
        {
            var run = new GameRun(new Third(), store);
            Assert.Equal([new Third.Hero(1)], run.Db.Table<Third.Hero, int>().Rows);
        }
    }
}
