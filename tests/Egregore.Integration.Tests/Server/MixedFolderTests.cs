using System.Net.Http.Json;
using Egregore.Markets;
using Egregore.Server.Internal;
using Egregore.Server.Operations;
using Egregore.Server.Rooms;
using Egregore.Server.Routes;
using Egregore.Server.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Egregore.Server.Tests;

/// <summary>A part of the data folder is lost, or comes from another time than the rest.</summary>
public sealed class MixedFolderTests : IDisposable
{
    private const string Room = "table";
    private const string RoomFolder = "rooms/table";

    private readonly TestFolder _folder = new();
    private PeerId _ada;

    private string Data => Path.Combine(_folder.Path, "data");

    private string Backup => Path.Combine(_folder.Path, "backup");

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_room_that_is_older_or_gone_stays_closed_until_its_loss_is_accepted(bool isReplaced)
    {
        await StakeAroundBackupAsync();
        Directory.Delete(Path.Combine(Data, RoomFolder), recursive: true);
        if (isReplaced)
            Directory.Move(Path.Combine(Backup, RoomFolder), Path.Combine(Data, RoomFolder));

        await using var server = await StartAsync();

        Assert.Contains("missing, and the world stays closed", await ProblemAsync(server), StringComparison.Ordinal);
        Assert.Contains(RoomFolder, Assert.Single(WorldBackup.Copy(Data, Backup + "2")).Replace('\\', '/'));
        await AcceptAsync(server);
        Assert.Equal(isReplaced ? 30 : 0, (await server.Worlds.CallAsync(Market.Calls.Audit(), Room)).PotCoins);
    }

    [Fact]
    public async Task A_room_that_has_paid_out_and_ended_does_not_pay_again_from_a_backup()
    {
        await StakeAroundBackupAsync();
        await using (var second = await StartAsync())
        {
            await second.Worlds.CallAsync(Market.Calls.Move(_ada, -50, 0), Room);
            await EndAsync(second);
        }

        Directory.Move(Path.Combine(Backup, RoomFolder), Path.Combine(Data, RoomFolder));
        await using var server = await StartAsync();

        Assert.Contains("it was copied in", await ProblemAsync(server), StringComparison.Ordinal);
        await AcceptAsync(server);
        Assert.Equal(30, (await server.Worlds.CallAsync(Market.Calls.Audit(), Room)).PotCoins);
    }

    [Fact]
    public async Task The_name_of_a_room_that_has_ended_begins_a_new_one()
    {
        await StakeAroundBackupAsync();
        await using (var second = await StartAsync())
            await EndAsync(second);

        await using var server = await StartAsync();

        Assert.Equal(0, (await server.Worlds.CallAsync(Market.Calls.Audit(), Room)).PotCoins);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Shared_tables_that_are_older_or_gone_keep_the_server_from_starting(bool isReplaced)
    {
        await StakeAroundBackupAsync();
        Directory.Delete(Path.Combine(Data, "shared"), recursive: true);
        if (isReplaced)
            Directory.Move(Path.Combine(Backup, "shared"), Path.Combine(Data, "shared"));

        var refusal = await Assert.ThrowsAsync<EgregoreEnvironmentException>(StartAsync);

        Assert.Contains("tables.db has lost changes", refusal.Message, StringComparison.Ordinal);
        Assert.Contains("tables.db is damaged", Assert.Single(WorldBackup.Copy(Data, Backup + "2")));
        File.Delete(refusal.Message.Split("delete ")[^1]);
        await using var server = await StartAsync();
        Assert.Equal(isReplaced ? 70 : 0, (await server.Worlds.CallAsync(Market.Calls.Audit())).WalletCoins);
    }

    [Theory]
    [InlineData("a lost room", false)]
    [InlineData("a lost room", true)]
    [InlineData("an ended room", false)]
    [InlineData("an ended room", true)]
    [InlineData("shared", false)]
    [InlineData("shared", true)]
    public async Task A_backup_and_its_restore_do_not_make_a_mixed_folder_look_sound(string part, bool isInPlace)
    {
        await StakeAroundBackupAsync();
        var folder = part is "shared" ? part : RoomFolder;
        if (part is "an ended room")
        {
            await using var second = await StartAsync();
            await EndAsync(second);
        }
        else
        {
            Directory.Delete(Path.Combine(Data, folder), recursive: true);
        }

        if (part is not "a lost room")
            Directory.Move(Path.Combine(Backup, folder), Path.Combine(Data, folder));

        Assert.Contains(folder, Assert.Single(WorldBackup.Copy(Data, Backup + "2")).Replace('\\', '/'));
        if (!isInPlace)
            Directory.Delete(Data, recursive: true);
        Assert.Single(WorldRestore.Run(Backup + "2", Data).Problems);

        if (part is "shared")
        {
            await Assert.ThrowsAsync<EgregoreEnvironmentException>(StartAsync);
            return;
        }

        await using var server = await StartAsync();
        Assert.Contains("the world stays closed", await ProblemAsync(server), StringComparison.Ordinal);
    }

    [Fact]
    public async Task What_an_interrupted_copy_has_left_is_neither_restored_nor_replaced_by_a_new_game()
    {
        await StakeAroundBackupAsync();
        Directory.Move(Data, Data + ".part");
        UnfinishedCopy.Begin(Data + ".part");
        Directory.CreateDirectory(Data);

        var refusal = Assert.Throws<EgregoreEnvironmentException>(() => WorldRestore.Run(Data + ".part", Data + "2"));
        Assert.Contains("is incomplete", refusal.Message, StringComparison.Ordinal);
        refusal = await Assert.ThrowsAsync<EgregoreEnvironmentException>(StartAsync);
        Assert.Contains("Run it again", refusal.Message, StringComparison.Ordinal);

        WorldRestore.Run(Backup, Data);
        await using var server = await StartAsync();
        Assert.Equal(30, (await server.Worlds.CallAsync(Market.Calls.Audit(), Room)).PotCoins);
    }

    [Fact]
    public async Task A_restore_that_was_interrupted_between_its_renamings_still_keeps_the_accounts()
    {
        await StakeAroundBackupAsync();
        Directory.Move(Data, Data + ".restoring");
        await Assert.ThrowsAsync<EgregoreEnvironmentException>(StartAsync);

        var report = WorldRestore.Run(Backup, Data);

        Assert.StartsWith("Bans, accounts and the ledger stay", report.Summary[1], StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_main_world_that_is_replaced_with_its_lock_file_stays_closed()
    {
        await StakeAroundBackupAsync(room: null);
        File.Delete(Path.Combine(Data, "world.db.lock"));
        File.Copy(Path.Combine(Backup, "world.db"), Path.Combine(Data, "world.db"), overwrite: true);

        await using var server = await StartAsync();

        Assert.Contains("the world stays closed", await ProblemAsync(server, room: null), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_whole_restore_opens_and_so_does_a_room_that_sleeps_through_its_first_start()
    {
        await StakeAroundBackupAsync();
        WorldBackup.Copy(Data, Backup + "2");
        WorldRestore.Run(Backup + "2", Data);
        await using (var first = await StartAsync())
            await first.Worlds.CallAsync(Market.Calls.Move(_ada, 1, 0));

        await using var server = await StartAsync();

        Assert.Equal(new(49, 0, 50, 0), await server.Worlds.CallAsync(Market.Calls.Audit(), Room));
    }

    [Fact]
    public async Task A_backup_copies_a_sleeping_room_without_opening_it()
    {
        await StakeAroundBackupAsync();
        var files = Directory.GetFiles(Path.Combine(Data, RoomFolder));

        Assert.Empty(WorldBackup.Copy(Data, Backup + "2"));

        // SQLite leaves two files beside a journal that it has only read.
        Assert.Equal(files, Directory.GetFiles(Path.Combine(Data, RoomFolder)));
        Assert.Equal(BytesOf(Data), BytesOf(Backup + "2"));

        static byte[] BytesOf(string data) => File.ReadAllBytes(Path.Combine(data, RoomFolder, "world.db"));
    }

    private static async Task<string> ProblemAsync(TestServer server, string? room = Room)
    {
        await Assert.ThrowsAsync<InvalidOperationException>(() => server.Worlds.RowsAsync<Market.Pot>(room));
        var overview = await server.Operator.GetFromJsonAsync<Overview>("/api/console/overview");
        return Assert.Single(overview!.Closed).Problem;
    }

    private static async Task AcceptAsync(TestServer server)
    {
        var address = new Uri($"/api/console/rooms/{Room}/accept-loss", UriKind.Relative);
        using var answer = await server.Operator.PostAsync(address, content: null);
        answer.EnsureSuccessStatusCode();
    }

    private async Task EndAsync(TestServer server)
    {
        using var closing = await server.Operator.PostAsJsonAsync(
            $"/api/console/rooms/{Room}/close",
            new { reason = "over" }
        );
        closing.EnsureSuccessStatusCode();
        var rooms = server.Server.Services.GetRequiredService<GameRooms>();
        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        while (Directory.Exists(Path.Combine(Data, RoomFolder)))
        {
            var swept = rooms.NextSweepAsync();
            server.Time.Advance(TimeSpan.FromSeconds(1));
            await swept.WaitAsync(patience.Token);
        }
    }

    private Task<TestServer> StartAsync() => TestServer.StartAsync(folder: Data, game: new Market());

    /// <summary>Stakes 30 of a wallet's 100 coins, makes a backup, stakes 20 more, and stops.</summary>
    private async Task StakeAroundBackupAsync(string? room = Room)
    {
        await using var server = await StartAsync();
        await using (var ada = await TestClient.JoinAsync(server))
            _ada = ada.Key.Id;
        await server.Worlds.CallAsync(Market.Calls.Move(_ada, 30, 0), room);
        Assert.Empty(WorldBackup.Copy(Data, Backup));
        await server.Worlds.CallAsync(Market.Calls.Move(_ada, 20, 0), room);
    }
}
