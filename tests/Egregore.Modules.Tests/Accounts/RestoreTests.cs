using Egregore.Accounts.Tests.Support;
using Egregore.Server;
using Egregore.Server.Internal;
using Microsoft.Extensions.DependencyInjection;

namespace Egregore.Accounts.Tests;

/// <summary>A restore rewinds the game, but not what has happened to its accounts.</summary>
public sealed class RestoreTests(ClubServer club) : IClassFixture<ClubServer>
{
    [Fact]
    public async Task A_deleted_account_stays_deleted_and_loses_its_restored_rows_again()
    {
        var backup = $"{club.DataFolder}.backup";
        using var gus = club.NewDevice();
        await using (var client = await gus.JoinAsync(club.Token("gus")))
            await Device.CallAsync(client, Club.Calls.SetMotto("Forget me"));
        WorldBackup.Copy(club.DataFolder, backup);
        await gus.RequestAsync("delete");
        await EraseAsync(gus.Id);
        await club.Server.DisposeAsync();

        WorldRestore.Run(backup, club.DataFolder);
        Directory.Delete(backup, recursive: true);
        Directory.Delete($"{club.DataFolder}.replaced-1", recursive: true);
        await club.InitializeAsync();

        Assert.True(await HasRowsAsync(gus.Id));
        await EraseAsync(gus.Id);
        Assert.False(await HasRowsAsync(gus.Id));
    }

    private async Task<bool> HasRowsAsync(PeerId player)
    {
        var rows = await club.Server.Services.GetRequiredService<EgregoreWorlds>().ExportAccountAsync(player);
        return rows.Values.Any(table => table.Count > 0);
    }

    /// <summary>Lets time pass until the upkeep has marked the account as erased.</summary>
    private async Task EraseAsync(PeerId player)
    {
        var database = club.Server.Services.GetRequiredService<Server.Storage.AccountStore>().Database;
        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        while (
            !await database.ReadAsync(sql =>
                sql.Exists($"SELECT 1 FROM account WHERE player = {player} AND erased = 1")
            )
        )
        {
            club.Time.Advance(TimeSpan.FromSeconds(5));
            await Task.Delay(10, patience.Token);
        }
    }
}
