using Dapper;
using Egregore.Server;
using Egregore.Server.Core.Immunity;
using Egregore.Server.Core.Sessions;
using Egregore.Server.Operations;
using Egregore.Tools.Bench.Nodes;
using Egregore.World.Immunity;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;

namespace Egregore.Cluster.Tests;

/// <summary>Sanctions that a standby has never received are in the database again after its promotion.</summary>
[Trait("Suite", "Full")]
public sealed class GapTests : IDisposable
{
    private static readonly PeerId Eve = new(1, 9);

    private readonly Postgres _postgres = new();
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("egregore-gap-");

    [Fact]
    public async Task An_operators_ban_and_a_cheaters_penalty_outlast_the_failover()
    {
        var nowMs = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        await using (var first = await StartAsync())
        {
            _postgres.CutOffStandby();
            await Sanctions(first).ImposeAsync(new NewSanction($"{Eve}", SanctionKind.Ban, 86_400_000, "spam"));
            var cheat = new Session(1, Eve, "Eve", SeatKind.Player, address: "", nowMs);
            first.Services.GetRequiredService<ReputationService>().Convict(cheat, Offence.Equivocation, nowMs);
            await UntilAsync("SELECT 1 FROM conduct");

            _postgres.SwitchToStandby();
            _postgres.Promote();
            await UntilAsync("SELECT 1 FROM redo_server WHERE outcome LIKE '%nothing is lost'");
            await UntilAsync("SELECT 1 FROM conduct");
        }

        await using var node = await StartAsync();
        Assert.Equal("spam", Assert.Single(await Sanctions(node).ListAsync(Eve)).Reason);
        var reputation = node.Services.GetRequiredService<ReputationService>();
        Assert.True(SpinWait.SpinUntil(() => reputation.FindPenalty(Eve, nowMs) is not null, Patience.Time));
    }

    public void Dispose()
    {
        _postgres.Dispose();
        _folder.Delete(recursive: true);
    }

    private static SanctionStore Sanctions(EgregoreServer node) => node.Services.GetRequiredService<SanctionStore>();

    private async Task UntilAsync(string hasRow)
    {
        using var patience = new CancellationTokenSource(Patience.Time);
        await using var connection = new NpgsqlConnection($"{_postgres.Database};Pooling=false");
        while (!await connection.ExecuteScalarAsync<bool>(hasRow))
            await Task.Delay(100, patience.Token);
    }

    private Task<EgregoreServer> StartAsync() =>
        Node.StartInProcessAsync(new Tally(), _postgres.Database, Path.Combine(_folder.FullName, $"{Guid.NewGuid()}"));
}
