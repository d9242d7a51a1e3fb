using Egregore.Server;
using Egregore.Server.Core.Lifecycle;
using Egregore.Server.Core.Sessions;
using Egregore.Server.Nodes;
using Egregore.Server.Operations;
using Egregore.Tools.Bench.Nodes;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;

namespace Egregore.Cluster.Tests;

/// <summary><c>egregore restore --cluster</c> rewinds only the game.</summary>
[Trait("Suite", "Full")]
public sealed class RestoreTests : IDisposable
{
    private static readonly PeerId Eve = new(1, 9);
    private static readonly ReducerCall Keyed = KeyedCalls.Wrap(Tally.Calls.Count(1, 3), "order-17", receiptsMax: 1);
    private static readonly CallReceipt Receipt = new()
    {
        Key = KeyedCalls.Unwrap(Keyed)!.Key,
        Digest = ulong.MaxValue,
    };

    private readonly Postgres _postgres = new();
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("egregore-restore-");

    private string Backup => $"{_postgres.Database};Database=restored";

    [Fact]
    public async Task Worlds_return_to_the_backup_while_bans_stay_and_modules_are_told_once()
    {
        await using (var first = await StartAsync())
        {
            await CountAsync(first, request: 1);
            await UpgradeTests.BackUpAndRestoreAsync(new NpgsqlConnectionStringBuilder(_postgres.Database));
            await CountAsync(first, request: 2);
            EndedCallsOf(first).Keep("barn", [Receipt]);
            var refusal = await EndedCallsOf(first).RecallAsync("barn", Keyed);
            Assert.Contains("used for another call", refusal?.Text);
            await Sanctions(first).ImposeAsync(new NewSanction($"{Eve}", SanctionKind.Ban, 86_400_000, "spam"));
            Assert.Equal(0, await CountRewindsAsync(first));
            Assert.Contains("stop all nodes first", await RestoreAsync(Backup));
        }

        Assert.Contains("into a new database", await RestoreAsync(_postgres.Database));
        Assert.Matches("^Restored [2-9] worlds .* from restored", await RestoreAsync(Backup));

        await using var node = await StartAsync();
        foreach (var room in (string?[])[null, "den"])
            Assert.Equal(1, await WorldsOf(node).CallAsync(Tally.Calls.CallsOf(1), room));
        Assert.Equal("spam", Assert.Single(await Sanctions(node).ListAsync(Eve)).Reason);
        Assert.Equal(1, await CountRewindsAsync(node));
        Assert.Null(await EndedCallsOf(node).RecallAsync("barn", Keyed));
    }

    public void Dispose()
    {
        _postgres.Dispose();
        _folder.Delete(recursive: true);
    }

    private static EgregoreWorlds WorldsOf(EgregoreServer node) => node.Services.GetRequiredService<EgregoreWorlds>();

    private static EndedCalls EndedCallsOf(EgregoreServer node) => node.Services.GetRequiredService<EndedCalls>();

    private static SanctionStore Sanctions(EgregoreServer node) => node.Services.GetRequiredService<SanctionStore>();

    private static async Task CountAsync(EgregoreServer node, int request)
    {
        foreach (var room in (string?[])[null, "den"])
            await WorldsOf(node).CallAsync(Tally.Calls.Count(1, request), room);
    }

    private static async Task<int> CountRewindsAsync(EgregoreServer node)
    {
        var rewinds = 0;
        using var module = node.Services.GetRequiredService<INodes>().OpenDatabase("guests", TimeProvider.System);
        for (var start = 0; start < 2; start++)
            await module.WriteIfRewoundAsync(_ => rewinds++);
        return rewinds;
    }

    private Task<string> RestoreAsync(string from) =>
        Node.RunAsync(["restore", from, "--cluster", _postgres.Database, "--game", Trial.NextGame]);

    private Task<EgregoreServer> StartAsync() =>
        Node.StartInProcessAsync(new Tally(), _postgres.Database, Path.Combine(_folder.FullName, $"{Guid.NewGuid()}"));
}
