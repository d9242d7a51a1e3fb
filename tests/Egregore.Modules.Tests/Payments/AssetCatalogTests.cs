using Egregore.Content;
using Egregore.Content.Contests;
using Egregore.Content.Server;
using Egregore.Content.Sharing;
using Egregore.Protocol;
using Egregore.Server;
using Microsoft.Extensions.DependencyInjection;
using static Egregore.Content.ContentModule;
using static Egregore.Payments.Tests.Support.Mazes;

namespace Egregore.Payments.Tests;

/// <summary>What the marketplace reads of the real content module.</summary>
public sealed class AssetCatalogTests : IAsyncLifetime
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("egregore-catalog-");
    private EgregoreServer _server = null!;

    private EgregoreWorlds Worlds => _server.Services.GetRequiredService<EgregoreWorlds>();

    public async Task InitializeAsync() =>
        _server = await EgregoreServer.StartAsync(
            new Labyrinth(),
            new()
            {
                Url = "http://127.0.0.1:0",
                DataFolder = _folder.FullName,
                Log = false,
            }
        );

    public async Task DisposeAsync()
    {
        await _server.DisposeAsync();
        _folder.Delete(recursive: true);
    }

    [Fact]
    public async Task An_asset_has_one_spelling_names_its_original_and_ends_with_its_takedown()
    {
        var catalog = AssetCatalog.Create(_server.Services)!;
        var original = await Worlds.CallAsync(Calls.AddAsset(Maze(1)));
        var remix = TrustedBytes.Read<Asset>(Maze(2)) with { Original = Convert.FromHexString(original) };
        var id = await Worlds.CallAsync(Calls.AddAsset(remix.ToArray()));
        Assert.Equal(original, catalog.Find(id)!.Original);
        Assert.Null(catalog.Find(id.ToUpperInvariant()));
        Assert.Null(catalog.Find(id[..16].PadRight(64, '0')));

        await Worlds.CallAsync(Calls.TakeDownAsset(id));
        Assert.Null(catalog.Find(id));
        Assert.Equal([id[..16]], catalog.TakenDown());
    }

    [Fact]
    public async Task An_author_has_the_name_of_its_newest_asset_until_that_is_taken_down()
    {
        var catalog = AssetCatalog.Create(_server.Services)!;
        using var author = EcdsaP256.Create();
        var first = await ShareAsync(_server, author.Peer, Maze(1));
        Assert.Equal("", catalog.Find(first)!.AuthorName);
        var second = await ShareAsync(_server, author.Peer, Maze(2), "Ada");
        Assert.Equal("Ada", catalog.Find(first)!.AuthorName);
        Assert.Contains(await ModerationApi.ListAsync(Worlds), one => one.AuthorName == "Ada");

        await Worlds.CallAsync(Calls.TakeDownAsset(second));
        Assert.Equal("", catalog.Find(first)!.AuthorName);
    }

    [Fact]
    public async Task The_preview_of_a_maze_shows_only_its_entrance_and_its_exit()
    {
        var id = await Worlds.CallAsync(Calls.AddAsset(Maze(1)));
        var preview = AssetCatalog.Create(_server.Services)!.Find(id)!.Preview;
        Assert.Contains("d='M1 1h1v1h-1z' fill='#3b82f6'", preview);
        Assert.Contains("d='M19 19h1v1h-1z' fill='#22c55e'", preview);
        Assert.DoesNotContain("M10 10h", preview);
    }

    [Fact]
    public async Task A_kind_without_a_preview_shows_its_first_grid()
    {
        var options = new ServerOptions
        {
            Url = "http://127.0.0.1:0",
            DataFolder = _folder.CreateSubdirectory("armoury").FullName,
            Log = false,
        };
        await using var server = await EgregoreServer.StartAsync(new Content.Tests.Armoury(), options);
        var axe = Content.Tests.Armoury.Weapons.Encode(new("Axe", 3));
        var id = await ShareAsync(server, default, axe);
        Assert.Contains("d='M0 0h1v1h-1zM1 0h1v1h-1zM0 1h", AssetCatalog.Create(server.Services)!.Find(id)!.Preview);
    }

    [Fact]
    public async Task A_contest_is_won_after_a_vote_and_its_deadline_and_only_with_ones_own_asset()
    {
        var catalog = AssetCatalog.Create(_server.Services)!;
        var contest = await AnnounceAsync();
        var loser = await FileAsync(contest, 2, ContestPart.Submission(new() { Asset = Maze(1) }));
        var winner = await FileAsync(contest, 2, ContestPart.Submission(new() { Asset = Maze(2) }));
        var thief = await FileAsync(contest, 2, ContestPart.Submission(new() { Asset = Maze(3) }));
        foreach (var (seed, author) in new[] { (1ul, loser.Author), (2ul, winner.Author), (3ul, loser.Author) })
            await ShareAsync(_server, author, Maze(seed));
        await FileAsync(contest, 15_000, ContestPart.VoteSheet(new() { Votes = [new(thief.Key, winner.Key)] }));
        Assert.Empty(catalog.ContestsEndedBy(20_000));
        await FileAsync(contest, 15_000, ContestPart.VoteSheet(new() { Votes = [new(winner.Key, loser.Key)] }));
        Assert.Empty(catalog.ContestsEndedBy(19_999));
        Assert.Equal([new(contest, "Caves", 2, winner.Author)], catalog.ContestsEndedBy(20_000));
    }

    [Fact]
    public async Task The_takedown_of_a_copied_contest_entry_spares_the_original()
    {
        var catalog = AssetCatalog.Create(_server.Services)!;
        var contest = await AnnounceAsync();
        var author = await FileAsync(contest, 2, ContestPart.Submission(new() { Asset = Maze(1) }));
        var thief = await FileAsync(contest, 2, ContestPart.Submission(new() { Asset = Maze(1) }));
        var original = await ShareAsync(_server, author.Author, Maze(1));

        var copy = Assert.Single(await ModerationApi.ListAsync(Worlds), one => one.Author == $"{thief.Author}");
        Assert.Equal("copied contest entry", copy.Kind);
        await Worlds.CallAsync(Calls.TakeDownAsset(copy.Id));
        Assert.NotNull(catalog.Find(original));
        Assert.DoesNotContain(await ModerationApi.ListAsync(Worlds), one => one.Author == $"{thief.Author}");

        var book = new ContestBook(new(Kinds: [Labyrinth.Mazes], new()))
        {
            Voters = new(Worlds.ReadShared(ReadRoster)),
        };
        foreach (var row in (await Worlds.RowsAsync<ContentContest>()).OrderByDescending(one => one.IsAnnouncement))
            book.Add(TrustedBytes.Read<ContestRecord>(row.Record));
        Assert.Equal(author.Key, Assert.Single(book.Find(contest)!.Entries).Key);
    }

    private async Task<ulong> AnnounceAsync()
    {
        var rules = new Announcement
        {
            Theme = "Caves",
            Kind = "maze",
            EntriesUntil = 10_000,
            VotesUntil = 20_000,
        };
        return (await FileAsync(0, 1, ContestPart.Announcement(rules))).Key;
    }

    /// <summary>Stores a record of a newly established player.</summary>
    private async Task<(ulong Key, PeerId Author)> FileAsync(ulong contest, long timeMs, ContestPart part)
    {
        using var author = EcdsaP256.Create();
        var record = new ContestRecord
        {
            Contest = contest,
            Time = timeMs,
            Part = part,
            PublicKey = author.PublicKey,
        };
        var key = ContentId.Of(Signed.Bytes(record)).A;
        record = record with { Signature = author.Sign(Signed.Bytes(record)) };
        await Worlds.CallAsync(Calls.SetVoterWeight(author.Peer, 1));
        await Worlds.CallAsync(Calls.AddContestRecord(key, contest == 0, record.ToArray(), []));
        return (key, author.Peer);
    }
}
