using System.Net.Http.Json;
using Egregore.Markets;
using Egregore.Server.Core.Sessions;
using Egregore.Server.Core.Shared;
using Egregore.Server.Internal;
using Egregore.Server.Operations;
using Egregore.Server.Rooms;
using Egregore.Server.Sqlite;
using Egregore.Server.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Egregore.Server.Tests;

/// <summary>A restore is one cut through rooms and shared tables, and rewinds only the game.</summary>
public sealed class RestoreTests : IDisposable
{
    private static readonly PeerId Eve = new(1, 9);

    private readonly TestFolder _folder = new();

    private string Data => Path.Combine(_folder.Path, "data");

    private string Backup => Path.Combine(_folder.Path, "backup");

    [Fact]
    public void A_backup_whose_journal_has_lost_its_bytes_does_not_start_a_new_game()
    {
        Directory.CreateDirectory(Backup);
        File.WriteAllBytes(Path.Combine(Backup, "world.db"), []);

        var error = Assert.Throws<EgregoreEnvironmentException>(() => WorldRestore.Run(Backup, Data));

        Assert.Contains("is empty", error.Message, StringComparison.Ordinal);
        Assert.False(Directory.Exists(Data));
    }

    [Fact]
    public async Task A_ban_outlasts_the_restore_of_an_earlier_backup()
    {
        await using (var first = await StartAsync())
        {
            await using var ada = await TestClient.JoinAsync(first);
            WorldBackup.Copy(Data, Backup);
            await first.Worlds.CallAsync(Market.Calls.Move(ada.Key.Id, 30, 0));
            await Sanctions(first).ImposeAsync(new NewSanction($"{Eve}", SanctionKind.Ban, 86_400_000, "spam"));
            var refusal = Assert.Throws<EgregoreEnvironmentException>(() => WorldRestore.Run(Backup, Data));
            Assert.Contains("stop its server", refusal.Message);
        }

        var report = WorldRestore.Run(Backup, Data);

        Assert.StartsWith("Restored the main world, the shared tables and 0 rooms", report.Summary[0]);
        Assert.True(File.Exists($"{Data}.replaced-1/world.db"));
        await using var server = await StartAsync();
        Assert.Equal(0, (await server.Worlds.CallAsync(Market.Calls.Audit())).PotCoins);
        Assert.Equal("spam", Assert.Single(await Sanctions(server).ListAsync(Eve)).Reason);
    }

    [Fact]
    public async Task The_folder_of_another_game_is_not_mixed_with_a_backup()
    {
        await (await StartAsync()).DisposeAsync();
        Directory.Move(Data, Backup);
        await (await StartAsync()).DisposeAsync();

        var refusal = Assert.Throws<EgregoreEnvironmentException>(() => WorldRestore.Run(Backup, Data));

        Assert.Contains("already exists", refusal.Message);
    }

    [Fact]
    public async Task A_room_that_has_paid_out_and_ended_comes_back_with_its_stakes()
    {
        var staked = await StakePayAndEndAsync();

        Assert.Empty(WorldRestore.Run(Data, Data, staked).Problems);

        await using var server = await StartAsync();
        Assert.Equal(new(70, 0, 30, 0), await server.Worlds.CallAsync(Market.Calls.Audit(), "table"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_restore_is_refused_if_such_a_room_is_gone_for_good(bool isStakeForgotten)
    {
        var staked = await StakePayAndEndAsync();
        if (isStakeForgotten)
            PruneLogUpToStake();
        Directory.Delete(Path.Combine(Data, EndedRoomFolders.FolderName), recursive: true);

        var refusal = Assert.Throws<EgregoreEnvironmentException>(() => WorldRestore.Run(Data, Data, staked));

        Assert.Contains("since: table. Use an earlier backup", refusal.Message);
    }

    [Fact]
    public void An_ended_room_is_kept_for_a_day_and_only_beside_shared_tables()
    {
        const long DayMs = 86_400_000;
        var ended = new EndedRoomFolders(Data);
        End("plain", 0);
        Directory.CreateDirectory(Path.Combine(Data, "shared"));
        End("old", 1);
        End("again", 2);
        End("again", DayMs + 2);

        Assert.Equal(["again@2"], Find(atMs: 0));
        Assert.Equal([$"again@{DayMs + 2}"], Find(atMs: 3));

        void End(string room, long atMs) => ended.Add(Directory.CreateDirectory($"{Data}/rooms/{room}").FullName, atMs);

        IEnumerable<string> Find(long atMs) =>
            ended
                .Find(((string[])["plain", "old", "again"]).ToDictionary(room => room, _ => atMs))
                .Select(one => Path.GetFileName(one.Folder));
    }

    public void Dispose() => _folder.Dispose();

    private static SanctionStore Sanctions(TestServer server) =>
        server.Server.Services.GetRequiredService<SanctionStore>();

    /// <summary>As after a migration, the shared tables' log then begins after the stake.</summary>
    private void PruneLogUpToStake()
    {
        var folder = SqliteSharedStore.FolderIn(Data);
        long kept;
        using (var store = new SqliteSharedStore(folder))
        {
            var log = store.Exchange(new SharedRequest([]) { Position = 0 }).Log;
            kept = log.Last(record => ChangeLog.Read(record).Worlds.Any(world => world.Name == "")).Position;
        }

        using var file = new Sqlite.Database(Path.Combine(folder, SqliteSharedStore.FileName), readOnly: false);
        file.Execute("DELETE FROM log WHERE start < ?1", kept);
    }

    private Task<TestServer> StartAsync() => TestServer.StartAsync(folder: Data, game: new Market());

    /// <summary>Returns a time at which the room holds 30 coins of a wallet.</summary>
    private async Task<DateTimeOffset> StakePayAndEndAsync()
    {
        await using var server = await StartAsync();
        PeerId player;
        await using (var ada = await TestClient.JoinAsync(server, path: "/ws/table"))
            player = ada.Key.Id;
        await server.Worlds.CallAsync(Market.Calls.Move(player, 30, 0), "table");
        foreach (var token in (long[])[1, -1])
            await server.Worlds.CallAsync(Market.Calls.Move(player, 0, token));
        var staked = server.Time.GetUtcNow();
        server.Time.Advance(TimeSpan.FromSeconds(1));
        await server.Worlds.CallAsync(Market.Calls.Move(player, -30, 0), "table");
        using var closing = await server.Operator.PostAsJsonAsync(
            "/api/console/rooms/table/close",
            new { reason = "over" }
        );
        closing.EnsureSuccessStatusCode();
        var rooms = server.Server.Services.GetRequiredService<GameRooms>();
        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        while (Directory.Exists(Path.Combine(Data, "rooms", "table")))
        {
            var swept = rooms.NextSweepAsync();
            server.Time.Advance(TimeSpan.FromSeconds(1));
            await swept.WaitAsync(patience.Token);
        }

        return staked;
    }
}
