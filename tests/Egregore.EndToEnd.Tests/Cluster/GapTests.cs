using Dapper;
using Egregore.Server;
using Egregore.Server.Core.Immunity;
using Egregore.Server.Core.Sessions;
using Egregore.Server.Nodes;
using Egregore.Server.Operations;
using Egregore.Tools.Bench.Nodes;
using Egregore.World.Immunity;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;
using Orleans.Runtime;
using Orleans.Runtime.Placement;

namespace Egregore.Cluster.Tests;

/// <summary>What a standby has never received is in the database again after its promotion.</summary>
[Trait("Suite", "Full")]
public sealed partial class GapTests : IDisposable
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

    [Fact]
    public async Task A_room_ends_and_another_moves_while_both_nodes_spend_one_wallet()
    {
        await using (var first = await StartAsync())
        await using (var second = await StartAsync())
        {
            await PlaceAsync("ends", first);
            await PlaceAsync("moves", first);
            await PlaceAsync("stays", second);
            _postgres.CutOffStandby();

            await Worlds(first).CallAsync(Stakes.Calls.Stake(1), "ends");
            await Worlds(second).CallAsync(Stakes.Calls.Stake(2), "stays");
            await Worlds(first).CallAsync(Stakes.Calls.Stake(4), "moves");
            await Task.Run(() => first.Services.GetRequiredService<HostedWorlds>().Stop("moves"));
            await UntilAsync("SELECT NOT EXISTS (SELECT FROM place WHERE grain LIKE '%/moves')");
            await PlaceAsync("moves", second);
            await Worlds(second).CallAsync(Stakes.Calls.Stake(8), "moves");
            await Worlds(first).CallAsync(Stakes.Calls.Finish(), "ends");
            await UntilAsync("SELECT NOT EXISTS (SELECT FROM world WHERE name = 'ends')");

            _postgres.SwitchToStandby();
            _postgres.Promote();
            await UntilAsync("SELECT 1 FROM redo_server WHERE outcome LIKE '%nothing is lost'");
            await Worlds(first).CallAsync(Stakes.Calls.Stake(16), "moves");
            await Worlds(second).CallAsync(Stakes.Calls.Stake(32), "stays");
        }

        await using var node = await StartAsync();
        Assert.Equal(4 + 8 + 16, await Worlds(node).CallAsync(Stakes.Calls.Stake(0), "moves"));
        Assert.Equal(2 + 32, await Worlds(node).CallAsync(Stakes.Calls.Stake(0), "stays"));
        Assert.Equal([new Stakes.Wallet(Eve, Spent: 62, Refunds: 1)], await Worlds(node).RowsAsync<Stakes.Wallet>());
        await UntilAsync("SELECT NOT EXISTS (SELECT FROM world WHERE name = 'ends')");
    }

    public void Dispose()
    {
        _postgres.Dispose();
        _folder.Delete(recursive: true);
    }

    private static SanctionStore Sanctions(EgregoreServer node) => node.Services.GetRequiredService<SanctionStore>();

    private static EgregoreWorlds Worlds(EgregoreServer node) => node.Services.GetRequiredService<EgregoreWorlds>();

    private static async Task PlaceAsync(string room, EgregoreServer node)
    {
        var silo = node.Services.GetRequiredService<ILocalSiloDetails>().SiloAddress;
        RequestContext.Set(IPlacementDirector.PlacementHintKey, silo);
        await Worlds(node).CallAsync(Stakes.Calls.Stake(0), room);
        Assert.True(node.Services.GetRequiredService<HostedWorlds>().IsRunning(room));
    }

    private async Task UntilAsync(string hasRow)
    {
        using var patience = new CancellationTokenSource(Patience.Time);
        await using var connection = new NpgsqlConnection($"{_postgres.Database};Pooling=false");
        while (!await connection.ExecuteScalarAsync<bool>(hasRow))
            await Task.Delay(100, patience.Token);
    }

    private Task<EgregoreServer> StartAsync() =>
        Node.StartInProcessAsync(new Stakes(), _postgres.Database, Path.Combine(_folder.FullName, $"{Guid.NewGuid()}"));

    internal sealed partial class Stakes : Game
    {
        [Table(Scope = Scope.Account)]
        public partial record Wallet([Key] PeerId Player, int Spent, int Refunds);

        [Table]
        public partial record Pot([Key] int Id, int Coins);

        private Wallet EvesWallet => Wallets.Find(Eve) ?? new(Eve, 0, 0);

        private int Staked => Pots.Find(0)?.Coins ?? 0;

        protected override void OnRoomEnd(ReducerContext ctx, RoomEnd end) =>
            Wallets.Put(new(Eve, EvesWallet.Spent - Staked, EvesWallet.Refunds + 1));

        [Reducer(Internal = true)]
        private int Stake(ReducerContext ctx, int coins)
        {
            Wallets.Put(EvesWallet with { Spent = EvesWallet.Spent + coins });
            Pots.Put(new(0, Staked + coins));
            return Staked;
        }

        [Reducer(Internal = true)]
        private void Finish(ReducerContext ctx) => ctx.CloseRoom("It is over.");
    }
}
