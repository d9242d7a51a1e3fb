using System.Diagnostics;
using Egregore.Internal;
using Egregore.Protocol;
using Egregore.Server;
using Egregore.Server.Sqlite;
using Egregore.World;

namespace Egregore.EndToEnd.Tests;

/// <summary><c>egregore migrate</c> with CoinRush, on worlds whose coins had smaller coordinates.</summary>
[Trait("Suite", "Full")]
public sealed partial class MigrateCommandTests : ITransactorOutput, IDisposable
{
    private const int CoinsPerCall = 4_000;
    private const int KilledBySigxfsz = 128 + 25;

    private readonly string _data = Directory.CreateTempSubdirectory("egregore-migrate-").FullName;

    public void Dispose() => Directory.Delete(_data, recursive: true);

    [Fact]
    public async Task A_dry_run_says_what_would_happen_and_a_killed_migration_is_finished_by_the_next()
    {
        string[] worlds = [Write("", calls: 1), Write("rooms/a", calls: 40), Write("rooms/b", calls: 1)];
        var before = worlds.Select(File.ReadAllBytes).ToArray();

        var printed = await RunAsync(0, "--dry-run");
        Assert.Contains(
            "the room or zone a:\n  WidenField: coins: X from sbyte to int",
            printed,
            StringComparison.Ordinal
        );
        Assert.EndsWith("3 of 3 journals would be migrated. Nothing was changed.\n", printed, StringComparison.Ordinal);
        Assert.Equal(before, worlds.Select(File.ReadAllBytes));
        using (new SqliteJournalStore(worlds[0]))
        {
            Assert.Contains(
                "in use by another process",
                await RunAsync(ExitCodes.Environment),
                StringComparison.Ordinal
            );
        }

        // The kernel kills the process in the middle of the second world's snapshot, at the limit for a file's size.
        using (var process = Start(fileBytesMax: "500000"))
        {
            await process.WaitForExitAsync();
            Assert.Equal(KilledBySigxfsz, process.ExitCode);
        }

        Assert.Contains("2 of 3 journals were migrated", await RunAsync(0), StringComparison.Ordinal);
        Assert.StartsWith("0 of 3 journals would be", await RunAsync(0, "--dry-run"), StringComparison.Ordinal);
        using var store = new SqliteJournalStore(worlds[1]);
        var coins = WorldRecovery
            .Open(WorldDefinition.Of(new CoinRush()), store, this)
            .Transactor.Db.Rows<CoinRush.Coin>();
        Assert.Equal(Enumerable.Range(0, 40 * CoinsPerCall).Select(id => new CoinRush.Coin(id, -1, (short)id)), coins);
    }

    [Fact]
    public async Task A_dry_run_counts_on_what_a_running_server_may_still_write()
    {
        using (var store = new SqliteJournalStore(Path.Combine(_data, "world.db")))
        {
            WorldRecovery.Open(WorldDefinition.Of(new WithPurses()), store, this);

            Assert.Contains("purses: the table has future rows", await RunAsync(ExitCodes.Failed, "--dry-run"));
        }

        Assert.Contains("KeepTable: purses", await RunAsync(0, "--dry-run"));
    }

    void ITransactorOutput.Send(ulong session, Kind kind, ReadOnlySpan<byte> payload) { }

    void ITransactorOutput.ReducerFailed(string reducer, Exception exception) => Assert.Fail(exception.ToString());

    private string Write(string folder, int calls)
    {
        var path = Path.Combine(_data, folder, "world.db");
        using var store = new SqliteJournalStore(path);
        var transactor = WorldRecovery.Open(WorldDefinition.Of(new SmallCoins()), store, this).Transactor;
        for (var call = 0; call < calls; call++)
            transactor.Run(SmallCoins.Calls.Scatter(), default, 1);
        var group = transactor.Journal.TakeGroup()!;
        store.Append(group.Number, group.Bytes.Span);
        return path;
    }

    private Process Start(string fileBytesMax, params string[] flags)
    {
        string[] command = [ServerProcess.Cli, ServerProcess.Game("CoinRush"), "migrate", "--data", _data, .. flags];
        var info = new ProcessStartInfo("prlimit", [$"--fsize={fileBytesMax}", "--core=0", "dotnet", .. command])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        // Otherwise the runtime maps its code through a large file.
        info.Environment["DOTNET_EnableWriteXorExecute"] = "0";
        return Process.Start(info)!;
    }

    private async Task<string> RunAsync(int exitCode, params string[] flags)
    {
        using var process = Start(fileBytesMax: "unlimited", flags);
        var output = await Task.WhenAll(
            process.StandardOutput.ReadToEndAsync(),
            process.StandardError.ReadToEndAsync()
        );
        await process.WaitForExitAsync();
        Assert.True(exitCode == process.ExitCode, string.Concat(output));
        return string.Concat(output).ReplaceLineEndings("\n");
    }

    private sealed partial class WithPurses : Game
    {
        [Table]
        public partial record Purse([Key] int Id, int Coins);
    }

    private sealed partial class SmallCoins : Game
    {
        [Table]
        public partial record Coin([Key] int Id, sbyte X, short Y);

        [Reducer]
        private void Scatter(ReducerContext ctx)
        {
            for (var i = 0; i < CoinsPerCall; i++)
                Coins.Put(new(Coins.Count, -1, (short)Coins.Count));
        }
    }
}
