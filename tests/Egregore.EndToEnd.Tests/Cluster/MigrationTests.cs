using Egregore.Server;
using Egregore.Tools.Bench.Nodes;
using Egregore.World;
using Microsoft.Extensions.DependencyInjection;

namespace Egregore.Cluster.Tests;

/// <summary>Rows in PostgreSQL are converted, and the application's calls reach them through any node.</summary>
[Trait("Suite", "Full")]
public sealed partial class MigrationTests : IDisposable
{
    private readonly Postgres _postgres = new();
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("egregore-migration-");

    [Fact]
    public async Task Rooms_and_shared_tables_are_converted_once_as_the_dry_run_predicted()
    {
        await using (var one = await StartAsync(new Gold()))
        await using (var two = await StartAsync(new Gold()))
        {
            // Each world runs on one of them, so half of these calls are forwarded.
            foreach (var room in (string?[])[null, "den"])
            {
                Assert.Equal(1, await WorldsOf(one).CallAsync(Gold.Calls.Earn(), room));
                Assert.Equal(2, await WorldsOf(two).CallAsync(Gold.Calls.Earn(), room));
                foreach (var node in (EgregoreServer[])[one, two])
                {
                    await Assert.ThrowsAsync<ReducerRejectedException>(() =>
                        WorldsOf(node).CallAsync(Gold.Calls.Earn(), room)
                    );
                }
            }

            var plans = new ClusterServer().PreviewMigration(new Cents(), new CommandSettings(), _postgres.Database)!;
            Assert.Equal(
                ["the shared tables", "the main world", "the room or zone den"],
                plans.Select(one => one.Title)
            );
            Assert.All(plans, one => Assert.Contains("converts 1 row", string.Concat(one.Plan.Preview())));
        }

        for (var start = 0; start < 2; start++)
        {
            await using var node = await StartAsync(new Cents());
            foreach (var room in (string?[])[null, "den"])
                Assert.Equal("200 400", await WorldsOf(node).CallAsync(Cents.Calls.Count(), room));
        }
    }

    [Fact]
    public async Task The_command_reads_a_running_cluster_and_changes_nothing()
    {
        string[] migrate = ["migrate", "--game", Trial.NextGame, "--cluster", _postgres.Database];
        Assert.Contains("no node has used it yet", await Node.RunAsync([.. migrate, "--dry-run"]));
        await using var node = await StartAsync(new Tally());
        await WorldsOf(node).CallAsync(Tally.Calls.Count(1, 1));

        Assert.Matches(
            @"the main world:\s.*marks[^$]* would be migrated",
            await Node.RunAsync([.. migrate, "--dry-run"])
        );
        Assert.Contains("add --dry-run", await Node.RunAsync(migrate));
        Assert.Equal(1, await WorldsOf(node).CallAsync(Tally.Calls.CallsOf(1)));
    }

    public void Dispose()
    {
        _postgres.Dispose();
        _folder.Delete(recursive: true);
    }

    private static EgregoreWorlds WorldsOf(EgregoreServer node) => node.Services.GetRequiredService<EgregoreWorlds>();

    private Task<EgregoreServer> StartAsync(Game game) =>
        Node.StartInProcessAsync(game, _postgres.Database, Path.Combine(_folder.FullName, $"{Guid.NewGuid()}"));

    internal sealed partial class Gold : Game
    {
        [Table]
        public partial record Purse([Key] int Id, int Gold);

        [Table(Scope = Scope.Game)]
        public partial record Bank([Key] int Id, int Gold);

        public override string Name => "mint";

        [Reducer]
        private int Earn(ReducerContext ctx)
        {
            var gold = (Purses.Find(0)?.Gold ?? 0) + 1;
            Purses.Put(gold > 2 ? throw ctx.Reject("Enough.") : new(0, gold));
            Banks.Put(new(0, (Banks.Find(0)?.Gold ?? 0) + 1));
            return gold;
        }
    }

    internal sealed partial class Cents : Game
    {
        [Table(Version = 2)]
        public partial record Purse([Key] int Id, long Cents);

        [Table(Scope = Scope.Game, Version = 2)]
        public partial record Bank([Key] int Id, long Cents);

        public override string Name => "mint";

        [Migration(From = 1)]
        private static Purse ToPurse(int id, int gold) => new(id, gold * 100L);

        [Migration(From = 1)]
        private static Bank ToBank(int id, int gold) => new(id, gold * 100L);

        [Reducer]
        private string Count(ReducerContext ctx) => $"{Purses.Find(0)!.Cents} {Banks.Find(0)!.Cents}";
    }
}
