using Egregore.Accounts.Server;
using Egregore.Accounts.Tests.Support;
using Egregore.Client;
using Egregore.Cluster;
using Egregore.Npcs;
using Egregore.Payments;
using Egregore.Payments.Tests.Support;
using Egregore.Protocol;
using Egregore.Regions.Tests;
using Egregore.Server;
using Egregore.Server.Core.Immunity;
using Egregore.Server.Operations;
using Egregore.Tools.Bench.Nodes;
using Egregore.World.Immunity;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;
using static Egregore.Storage.Tests.Homestead;

namespace Egregore.Storage.Tests;

/// <summary>
/// <c>cluster-0.1.0.zip</c> has the <c>pg_dump</c> of a cluster of <see cref="Homestead"/>, the key of its player Ada,
/// and a room that the operator has saved as a file. <c>cluster-10.zip</c> has that database after a node of version 10
/// has run on it, and <c>cluster-11.zip</c> after the next step.
/// </summary>
[Trait("Suite", "Full")]
public sealed class StoredClusterTests : IDisposable
{
    private static readonly DateTimeOffset Written = new(2026, 12, 31, 0, 0, 0, TimeSpan.Zero);
    private static readonly PeerId Eve = new(1, 9);

    private readonly Fixture _stored = new("cluster-0.1.0.zip");
    private readonly Postgres _postgres = new();

    private string AdasKey => $"{_stored.Folder}/ada.key";

    public void Dispose()
    {
        _postgres.Dispose();
        _stored.Dispose();
    }

    [Theory]
    [InlineData("cluster-0.1.0.zip")]
    [InlineData("cluster-10.zip")]
    [InlineData("cluster-11.zip")]
    public async Task A_stored_database_opens_whole(string zip)
    {
        using var dump = new Fixture(zip);
        await RunAsync(await File.ReadAllTextAsync($"{dump.Folder}/database.sql"));
        await using var node = await StartAsync();

        await AssertWorldsAsync(node);
        await AssertSharedTablesAsync(node.Services.GetRequiredService<EgregoreWorlds>());
        await AssertPlayersAsync(node);
    }

    [Fact]
    public async Task A_refused_game_leaves_the_database_to_the_earlier_release()
    {
        await RunAsync(await File.ReadAllTextAsync($"{_stored.Folder}/database.sql"));

        var refusal = await Assert.ThrowsAsync<EgregoreEnvironmentException>(() => StartAsync(new Unfit.Homestead()));

        Assert.Contains("diaries", refusal.Message, StringComparison.Ordinal);
        await using var data = NpgsqlDataSource.Create(_postgres.Database);
        await using var version = data.CreateCommand("SELECT version FROM egregore");
        Assert.Equal(9, await version.ExecuteScalarAsync());
    }

    private static async Task AssertSharedTablesAsync(EgregoreWorlds worlds)
    {
        await worlds.CallAsync(Calls.Equip(new(1, 2), "rake"));
        Assert.Equal([new("hoe", 3), new("rake", 4), new("spade", 5)], await worlds.RowsAsync<Price>());
        Assert.Equal([new Tool(2, new(1, 1), "spade")], (await worlds.ExportAccountAsync(new(1, 1)))["tools"]);
        Assert.Equal([new Tool(3, new(1, 2), "rake")], (await worlds.ExportAccountAsync(new(1, 2)))["tools"]);
        var top = worlds.ReadShared(db => db.Table<Harvest, PeerId>().RankedBy("sacks", "").Top(5));
        Assert.Equal([3ul, 1ul, 2ul], top.Select(one => one.Row.Farmer.Low));
        Assert.Equal("barn", Assert.Single(worlds.ReadShared(db => db.Rows<PaymentsModule.Entitlement>())).Item);
    }

    private async Task AssertWorldsAsync(EgregoreServer node)
    {
        var worlds = node.Services.GetRequiredService<EgregoreWorlds>();
        await using var ada = await JoinAsync(node, room: null);
        Assert.Equal((12, 34), (ada.Me.X, ada.Me.Y));
        Assert.Equal([new(1, "first"), new(2, "second: é水")], await worlds.RowsAsync<Diary>());
        Assert.Equal("Straw", Assert.Single(await worlds.RowsAsync<NpcsModule.Npc>()).Name);
        await Device.UntilAsync(ada, () => ada.Table<Field, int>().Find(1)!.IsRipe);
        Assert.Equal(
            [new(1, ada.Self, Crop.Wheat, Position.At(12, 34), Luck: 42, IsRipe: true)],
            await worlds.RowsAsync<Field>()
        );

        var loaded = await worlds.LoadRoomAsync(await File.ReadAllBytesAsync($"{_stored.Folder}/ada.save"));
        foreach (var room in (RoomChoice?[])["meadow", RoomChoice.FromSlot(0), loaded])
        {
            await using var visit = await JoinAsync(node, room);
            Assert.Equal(Crop.Barley, Assert.Single(visit.Table<Field, int>().Rows).Crop);
        }
    }

    private async Task AssertPlayersAsync(EgregoreServer node)
    {
        var services = node.Services;
        using var ada = new Customer(node.Address, EcdsaP256.FromPrivateKey(await File.ReadAllBytesAsync(AdasKey)));
        var account = await services.GetRequiredService<EgregoreAccounts>().FindAsync(ada.Id);
        Assert.Equal(["steward"], account.Roles);
        Assert.Equal("token", Assert.Single(account.Logins).Provider);
        Assert.Equal(300, await ada.BalanceAsync());

        Assert.Equal("spam", Assert.Single(await services.GetRequiredService<SanctionStore>().ListAsync(Eve)).Reason);
        var reputation = services.GetRequiredService<ReputationService>();
        await TwoRegions.UntilAsync(() =>
            Task.FromResult(
                reputation.FindPenalty(Eve, Written.ToUnixTimeMilliseconds())?.Offence == Offence.Equivocation
            )
        );
    }

    private async Task RunAsync(string script)
    {
        await using var data = NpgsqlDataSource.Create(_postgres.Database);
        await using var command = data.CreateCommand(script);
        await command.ExecuteNonQueryAsync();
    }

    private Task<EgregoreServer> StartAsync(Game? game = null)
    {
        game ??= new Homestead();
        string[] settings =
        [
            // The stored rooms must not expire as the fixtures grow old.
            "RoomKeepDays=36500",
            "Payments:Provider=Manual",
            "Payments:Instructions=By bank.",
            $"Url=http://127.0.0.1:{Postgres.FreePort()}",
            $"DataFolder={_stored.Folder}/node",
        ];
        var configuration = new ConfigurationBuilder().AddCommandLine([.. settings.Select(one => "Egregore:" + one)]);
        var options = ServerOptions.Read(configuration.Build(), ServerModules.Of(game), "");
        var cluster = new ClusterOptions
        {
            Database = _postgres.Database,
            Endpoint = $"127.0.0.1:{Postgres.FreePort()}",
        };
        return EgregoreCluster.StartAsync(game, options with { Log = false }, cluster);
    }

    private Task<GameClient> JoinAsync(EgregoreServer node, RoomChoice? room) =>
        GameClient.JoinAsync(
            node.Address,
            new Homestead(),
            new()
            {
                KeyFile = AdasKey,
                Room = room,
                Direct = false,
            }
        );
}
