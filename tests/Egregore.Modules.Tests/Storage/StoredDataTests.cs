using System.IO.Compression;
using System.Security.Cryptography;
using Egregore.Accounts.Server;
using Egregore.Client;
using Egregore.Internal;
using Egregore.Npcs;
using Egregore.Payments;
using Egregore.Payments.Tests.Support;
using Egregore.Protocol;
using Egregore.Server;
using Egregore.Server.Core.Immunity;
using Egregore.Server.Operations;
using Egregore.Server.Sqlite;
using Egregore.Server.Tests.Support;
using Egregore.World;
using Egregore.World.Immunity;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using static Egregore.Storage.Tests.Homestead;

namespace Egregore.Storage.Tests;

/// <summary>
/// <c>data-0.1.0.zip</c> must open in every later version. Never write it again; add another for a new format. It has a
/// data folder of <see cref="Homestead"/>, the key of its player Ada, and a save that the server has sealed for her.
/// </summary>
public sealed class StoredDataTests : IDisposable
{
    private static readonly DateTimeOffset Written = new(2026, 12, 31, 0, 0, 0, TimeSpan.Zero);
    private static readonly PeerId Eve = new(1, 9);

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("egregore-stored-");

    public StoredDataTests() => ZipFile.ExtractToDirectory(Fixture("data-0.1.0.zip"), _folder.FullName);

    private string Data => $"{_folder}/data";

    private string AdasKey => $"{_folder}/ada.key";

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public async Task Worlds_have_their_rows_positions_scheduled_calls_and_saves()
    {
        await using var server = await StartAsync();
        var worlds = server.Services.GetRequiredService<EgregoreWorlds>();
        await using var ada = await JoinAsync(server, room: null);
        Assert.Equal((12, 34), (ada.Me.X, ada.Me.Y));
        Assert.Equal([new(1, "in the snapshot"), new(2, "after it: é水")], await worlds.RowsAsync<Diary>());
        Assert.Equal("Straw", Assert.Single(await worlds.RowsAsync<NpcsModule.Npc>()).Name);
        await Accounts.Tests.Support.Device.UntilAsync(ada, () => ada.Table<Field, int>().Find(1)!.IsRipe);
        Assert.Equal(
            [new(1, ada.Self, Crop.Wheat, Position.At(12, 34), Luck: 743, IsRipe: true)],
            await worlds.RowsAsync<Field>()
        );

        var sealedSave = await File.ReadAllBytesAsync($"{_folder}/ada.save");
        foreach (var room in (RoomChoice?[])["meadow", RoomChoice.FromSlot(0), RoomChoice.FromFile(sealedSave)])
        {
            await using var visit = await JoinAsync(server, room);
            Assert.Equal(Crop.Barley, Assert.Single(visit.Table<Field, int>().Rows).Crop);
        }
    }

    [Fact]
    public async Task Shared_tables_have_their_rows_ties_and_next_key_also_after_another_restart()
    {
        await using (var first = await StartAsync())
            await first.Services.GetRequiredService<EgregoreWorlds>().CallAsync(Calls.Equip(new(1, 2), "rake"));

        await using var server = await StartAsync();
        var worlds = server.Services.GetRequiredService<EgregoreWorlds>();
        Assert.Equal([new("hoe", 3), new("rake", 4), new("spade", 5)], await worlds.RowsAsync<Price>());
        Assert.Equal([new Tool(2, new(1, 1), "spade")], (await worlds.ExportAccountAsync(new(1, 1)))["tools"]);
        Assert.Equal([new Tool(3, new(1, 2), "rake")], (await worlds.ExportAccountAsync(new(1, 2)))["tools"]);
        var top = worlds.ReadShared(db => db.Table<Harvest, PeerId>().RankedBy("sacks", "").Top(5));
        Assert.Equal([3ul, 1ul, 2ul], top.Select(one => one.Row.Farmer.Low));
    }

    /// <summary>
    /// <c>journal-2.zip</c> has the main world after one more note, two days later, with dated groups.
    /// </summary>
    [Theory]
    [InlineData(12, 2)]
    [InlineData(72, 3)]
    public async Task A_journal_with_old_and_dated_groups_opens_and_can_be_cut(int hours, int notes)
    {
        File.Delete($"{Data}/world.db.lock");
        ZipFile.ExtractToDirectory(Fixture("journal-2.zip"), Data, overwriteFiles: true);

        Assert.True(SqliteBackup.Rewind($"{Data}/world.db", Written.AddHours(24 + hours)));

        await using var server = await StartAsync();
        Assert.Equal(notes, (await server.Services.GetRequiredService<EgregoreWorlds>().RowsAsync<Diary>()).Count);
    }

    /// <summary><c>acknowledged-1.zip</c> has the marks of this folder after a server has written to it.</summary>
    [Fact]
    public async Task Stored_marks_tell_that_the_folder_is_older_than_they_are()
    {
        ZipFile.ExtractToDirectory(Fixture("acknowledged-1.zip"), Data);

        var refusal = await Assert.ThrowsAsync<EgregoreEnvironmentException>(() => StartAsync());
        Assert.Contains("tables.db has lost changes", refusal.Message, StringComparison.Ordinal);

        File.Delete($"{Data}/acknowledged/(shared)");
        await using var server = await StartAsync();
        Assert.Contains("missing", server.Services.GetRequiredService<Server.Hosting.MainWorld>().Problem);
    }

    [Fact]
    public async Task A_refused_game_leaves_the_journals_to_the_earlier_release()
    {
        await Assert.ThrowsAsync<EgregoreEnvironmentException>(() => StartAsync(new Unfit.Homestead()));

        foreach (var file in (string[])["world.db", "rooms/meadow/world.db", "shared/tables.db"])
        {
            using var database = new Server.Sqlite.Database($"{Data}/{file}", readOnly: true);
            Assert.Equal((file, 1), (file, database.Version));
        }
    }

    [Fact]
    public async Task Accounts_the_ledger_and_sanctions_have_their_records()
    {
        await using var server = await StartAsync();
        var services = server.Services;
        using var ada = new Customer(server.Address, EcdsaP256.FromPrivateKey(await File.ReadAllBytesAsync(AdasKey)));
        var account = await services.GetRequiredService<EgregoreAccounts>().FindAsync(ada.Id);
        Assert.Equal(["steward"], account.Roles);
        Assert.Equal("token", Assert.Single(account.Logins).Provider);

        Assert.Equal(300, await ada.BalanceAsync());
        var owned = services
            .GetRequiredService<EgregoreWorlds>()
            .ReadShared(db => db.Rows<PaymentsModule.Entitlement>());
        Assert.Equal("barn", Assert.Single(owned).Item);

        Assert.Equal("spam", Assert.Single(await services.GetRequiredService<SanctionStore>().ListAsync(Eve)).Reason);
        var penalty = services
            .GetRequiredService<ReputationService>()
            .FindPenalty(Eve, Written.ToUnixTimeMilliseconds());
        Assert.Equal(Offence.Equivocation, penalty?.Offence);
    }

    /// <summary>The room's journal has a save, whose bytes change with the engine's schemas.</summary>
    [Fact]
    public void The_journal_of_the_main_world_replays()
    {
        using var journal = new SqliteJournalStore($"{Data}/world.db");
        var replay = JournalReplay.Run(WorldDefinition.Of(new Homestead()), journal);
        Assert.True(replay is { IsEqual: true, Damage: null, Transactions: > 0 }, string.Join('\n', replay.Mismatches));
    }

    [Theory]
    [InlineData("world.db", "world.db")]
    [InlineData("world.db", "rooms/meadow/world.db")]
    [InlineData("shared/world.db", "shared/world.db")]
    [InlineData("payments.db", "payments.db")]
    public async Task A_file_of_an_unreleased_version_is_refused_and_the_folder_is_not_changed(string old, string file)
    {
        // These versions had no shared/tables.db.
        Array.ForEach(Directory.GetFiles($"{Data}/shared"), File.Delete);
        File.Copy(Fixture($"unreleased/{old}"), $"{Data}/{file}", overwrite: true);
        await AssertRefusedAsync(file, "an unreleased version of Egregore");
    }

    [Theory]
    [InlineData("world.db", "PRAGMA user_version = 99")]
    [InlineData("rooms/meadow/world.db", "PRAGMA user_version = 99")]
    [InlineData("shared/tables.db", "PRAGMA user_version = 99")]
    [InlineData("console.db", "UPDATE console_schema SET version = 99")]
    [InlineData("accounts.db", "UPDATE account_schema SET version = 99")]
    [InlineData("payments.db", "UPDATE payment_setting SET value = '99' WHERE name = 'schema'")]
    public async Task A_file_of_a_newer_version_is_refused_and_the_folder_is_not_changed(string file, string upgrade)
    {
        using (var database = new Server.Sqlite.Database($"{Data}/{file}", readOnly: false))
        {
            // As after a crash, the change is only in the write-ahead log.
            database.DisableCheckpointOnClose();
            database.Execute(upgrade);
        }
        await AssertRefusedAsync(file, "a newer version of Egregore");
    }

    private static string Fixture(string name) => Path.Combine(AppContext.BaseDirectory, "Storage", name);

    private async Task AssertRefusedAsync(string file, string writer)
    {
        var before = Hashes();
        var refusal = await Assert.ThrowsAsync<EgregoreEnvironmentException>(() => StartAsync());
        Assert.Matches($"data/{file}.* was written by {writer}", refusal.Message.Replace('\\', '/'));
        Assert.Equal(before, Hashes());

        // SQLite's index of a write-ahead log holds no data, and each reader writes to it.
        Dictionary<string, string> Hashes() =>
            Directory
                .EnumerateFiles(Data, "*", SearchOption.AllDirectories)
                .Where(path => !path.EndsWith("-shm", StringComparison.Ordinal))
                .ToDictionary(path => path, path => Convert.ToHexString(SHA256.HashData(File.ReadAllBytes(path))));
    }

    /// <summary>Starts two days after the data was written, since rooms and sanctions expire.</summary>
    private Task<EgregoreServer> StartAsync(Game? game = null)
    {
        game ??= new Homestead();
        var time = new ManualTime();
        time.Advance(Written.AddDays(2) - time.GetUtcNow());
        string[] settings = ["Payments:Provider=Manual", "Payments:Instructions=By bank.", "Url=http://127.0.0.1:0"];
        var configuration = new ConfigurationBuilder().AddCommandLine([.. settings.Select(one => "Egregore:" + one)]);
        var options = ServerOptions.Read(configuration.Build(), ServerModules.Of(game), "");
        return EgregoreServer.StartAsync(game, options with { DataFolder = Data, Log = false }, services =>
            services.AddSingleton<TimeProvider>(time)
        );
    }

    private Task<GameClient> JoinAsync(EgregoreServer server, RoomChoice? room) =>
        GameClient.JoinAsync(
            server.Address,
            new Homestead(),
            new()
            {
                KeyFile = AdasKey,
                Room = room,
                Direct = false,
            }
        );
}
