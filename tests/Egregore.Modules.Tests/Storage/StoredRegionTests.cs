using System.IO.Compression;
using Egregore.Accounts.Server;
using Egregore.Client;
using Egregore.Protocol;
using Egregore.Regions.Tests;
using Egregore.Server;
using Egregore.Server.Operations;
using Egregore.Server.Tests.Support;
using static Egregore.Storage.Tests.Homestead;

namespace Egregore.Storage.Tests;

/// <summary>
/// <c>regions-0.1.0.zip</c> has the data folders of two regions of <see cref="Homestead"/>, and the key of its player
/// Ada. Home stopped first, so the distant region holds a lease, and a change that home has not seen.
/// </summary>
public sealed class StoredRegionTests
{
    private static readonly DateTimeOffset Written = new(2027, 1, 9, 17, 30, 0, TimeSpan.Zero);

    [Fact]
    public async Task The_regions_of_the_first_release_open_whole()
    {
        var time = new ManualTime();
        time.Advance(Written.AddHours(1) - time.GetUtcNow());
        string[] settings = ["Payments:Provider=Manual", "Payments:Instructions=By bank."];
        await using var regions = new TwoRegions(() => new Homestead(), settings) { Time = time };
        await ZipFile.ExtractToDirectoryAsync(Fixture.PathOf("regions-0.1.0.zip"), regions.PathOf(""));
        await regions.StartAsync();
        var (home, distant) = (regions.Get<EgregoreWorlds>("eu"), regions.Get<EgregoreWorlds>("us"));

        Assert.Equal([new(1, "at home")], await home.RowsAsync<Diary>());
        Assert.Equal([new(1, "abroad")], await distant.RowsAsync<Diary>());
        await TwoRegions.UntilAsync(async () => (await ToolsAsync(home)).Length == 2);
        await home.CallAsync(Calls.Equip(new(1, 1), "rake"));
        await TwoRegions.UntilAsync(async () => (await ToolsAsync(distant)).Length == 3);
        foreach (var worlds in (EgregoreWorlds[])[home, distant])
        {
            Assert.Equal([(2, "rake"), ((1L << 44) + 1, "spade"), ((1L << 44) + 2, "spade")], await ToolsAsync(worlds));
            Assert.Equal([new("hoe", 3), new("rake", 4), new("spade", 5)], await worlds.RowsAsync<Price>());
        }

        // The room's name is bound to the other region.
        var asAda = new GameClientOptions
        {
            KeyFile = regions.PathOf("ada.key"),
            Region = "eu",
            Room = "meadow",
            Direct = false,
        };
        await using var ada = await GameClient.JoinAsync(regions.Eu, new Homestead(), asAda);
        Assert.Equal(("us", Crop.Barley), (ada.Region, Assert.Single(ada.Table<Field, int>().Rows).Crop));
        var account = await regions.Get<EgregoreAccounts>("eu").FindAsync(ada.Self);
        Assert.Equal("token", Assert.Single(account.Logins).Provider);
        Assert.Equal("spam", Assert.Single(await regions.Get<SanctionStore>("us").ListAsync(new PeerId(1, 9))).Reason);
    }

    private static async Task<(long Id, string Kind)[]> ToolsAsync(EgregoreWorlds worlds)
    {
        var rows = await worlds.ExportAccountAsync(new(1, 1));
        return [.. rows["tools"].Cast<Tool>().Select(tool => (tool.Id, tool.Kind)).Order()];
    }
}
