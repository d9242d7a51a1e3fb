using Egregore.Cli.Portals;
using Egregore.Protocol;
using Egregore.Tools.Bench.Hosts;
using Egregore.WebRtc.Tests.Interop;
using Microsoft.AspNetCore.Builder;

namespace Egregore.EndToEnd.Tests;

/// <summary>Rooms among friends, through the samples' own pages.</summary>
[Trait("Suite", "Full")]
[Collection(nameof(Alone))] // A host that gets no processor for two seconds is replaced.
public sealed class FriendsTests(BrowserFixture chromium, FirefoxFixture firefox)
    : IClassFixture<BrowserFixture>,
        IClassFixture<FirefoxFixture>,
        IAsyncLifetime
{
    private const string Pitch = "#you:not(:empty)";
    private const string Table = ".seats";
    private const string Link = "world.host.invitation.link";
    private const string Hand = "[...document.querySelectorAll('.hand .card')].map((card) => card.ariaLabel)";
    private const string Goals = "world.scores.get(0).blue + world.scores.get(0).red";

    // A blocked main thread makes inputs late, and the page rightly says so.
    private const string Problems = "problems.filter((text) => !/^The host plays your inputs late.*too.$/.test(text))";

    // Plays the first card that fits, or draws.
    private const string Move = "($('.suits button') ?? $('.hand button:enabled') ?? $('.deck.needed'))?.click()";

    // Plays for red as a bot does, until a goal that does not end the match.
    private const string Attack = $$"""
        world.onGoal(({ team }) => (window.goals = world.scores.get(0)[team ? 'red' : 'blue'] < 3 && {{Goals}})),
        world.move(() => {
          if (window.goals) return {};
          const [own, ball] = [world.discs.get(1).at, world.discs.get(8).at];
          const toGoal = Math.atan2(-ball.y, -21 - ball.x);
          const isAimed = Math.cos(Math.atan2(ball.y - own.y, ball.x - own.x) - toGoal) > 0.9;
          const runUp = isAimed ? 0 : 1.8;
          const [x, y] = [ball.x - runUp * Math.cos(toGoal) - own.x, ball.y - runUp * Math.sin(toGoal) - own.y];
          return { move: { x: 100 * x, y: 100 * y }, kick: isAimed || Math.abs(ball.y) > 10 };
        })
        """;

    private readonly string _folder = Directory.CreateTempSubdirectory("egregore-friends-").FullName;
    private LocalRelay? _relay;
    private WebApplication? _files;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await (_files?.DisposeAsync() ?? default);
        await (_relay?.DisposeAsync() ?? default);
        Directory.Delete(_folder, recursive: true);
    }

    [FirefoxFact]
    public async Task A_hidden_tab_hosts_Football_and_the_score_outlives_its_killed_browser()
    {
        var site = await ServeFilesAsync("Football");
        var browser = await PlainChromium.OpenAsync($"{site}?name=Ada&host=friends");
        await using var ada = new Friend(browser);
        await ada.EnterAsync(Pitch);
        await browser.HideAsync();
        await ada.UntilAsync("document.hidden");

        var invitation = await ada.ReadAsync("location.hash");
        await using var bob = new Friend(await chromium.VisitAsync($"{site}?name=Bob{invitation}"));
        await bob.EnterAsync(Pitch);
        await using var cay = new Friend(await firefox.OpenTabAsync($"{site}?name=Cay{invitation}"));
        await cay.EnterAsync(Pitch);
        await cay.ReadAsync("world.setPrediction('full')");
        foreach (var guest in (Friend[])[bob, cay])
            await guest.UntilAsync("world.prediction === 'full' && world.members.size === 3 && world.host.successor");
        // Three timers in a row take two seconds only if the tab is throttled.
        await ada.UntilAsync(
            """
            await (async (startMs) => {
              for (let i = 0; i < 3; i++) await new Promise((resolve) => setTimeout(resolve, 5));
              return Date.now() - startMs > 1500;
            })(Date.now())
            """
        );
        await SeesMoveAsync(cay, bob);
        await SeesMoveAsync(ada, cay);
        await bob.ReadAsync(Attack);
        await bob.UntilAsync("window.goals");
        var goals = await bob.ReadAsync("goals");
        Assert.Equal(ada.Id, await bob.ReadAsync("world.host.player"));
        browser.Kill();

        await FollowAnotherHostAsync(ada, bob, cay);
        await bob.UntilAsync("world.scores.get(0).pauseTicks === 0");
        await SeesMoveAsync(bob, cay);
        foreach (var guest in (Friend[])[bob, cay])
        {
            Assert.Equal(goals, await guest.ReadAsync(Goals));
            Assert.Empty(await guest.ReadAsync(Problems));
        }
    }

    [FirefoxFact]
    public async Task Firefox_takes_Eights_over_with_the_same_hands_from_a_killed_browser()
    {
        var browser = await PlainChromium.OpenAsync(await ServeFilesAsync("Eights"));
        await using var ada = new Friend(browser);
        await ada.ClickAsync("Host for friends");
        await ada.EnterAsync(Table);
        await using var bob = new Friend(await firefox.OpenTabAsync(await ada.ReadAsync(Link)));
        await SitDownAsync(bob);
        await bob.UntilAsync("world.host.successor === world.self");
        await using var cay = new Friend(await chromium.VisitAsync(await ada.ReadAsync(Link)));
        await SitDownAsync(cay);
        await cay.ClickAsync("Deal");

        // Play up to Bob's turn. Cay's is next, so neither has to wait for Ada's timer.
        foreach (var player in (Friend[])[bob, cay, ada])
            await player.UntilAsync("$('.hand')");
        var first = int.Parse(await bob.ReadAsync("world.rounds.get(0).turn"));
        foreach (var player in ((Friend[])[ada, bob, cay, ada])[first..])
            await PlayTurnAsync(player);
        await bob.UntilAsync("$('.hand.own')");
        string[] hands = [await bob.ReadAsync(Hand), await cay.ReadAsync(Hand)];
        browser.Kill();

        await FollowAnotherHostAsync(ada, bob, cay);
        // Only the new host's rows say that Ada is away.
        foreach (var guest in (Friend[])[bob, cay])
            await guest.UntilAsync("world.seats.get(0).isAway");
        Assert.Equal(hands, (string[])[await bob.ReadAsync(Hand), await cay.ReadAsync(Hand)]);
        await PlayTurnAsync(bob);
        await PlayTurnAsync(cay);
        Assert.Equal("1", await cay.ReadAsync("world.hands.size"));
        Assert.Equal("false", await cay.ReadAsync(ThinClientTests.HasRequestedDotnet));
        Assert.Empty(await bob.ReadAsync(Problems) + await cay.ReadAsync(Problems));
    }

    [Fact]
    public async Task A_guest_is_told_of_altered_inputs_and_three_of_four_vote_the_host_out()
    {
        var site = await ServeFilesAsync("Football");
        await using var ada = await EnterWithoutDotnetAsync(site, "host: 'friends'");
        var invitation = await ada.ReadAsync("location.hash");
        await using var bob = new Friend(await chromium.VisitAsync($"{site}?name=Bob{invitation}"));
        await bob.EnterAsync(Pitch);
        await bob.UntilAsync("world.prediction === 'full' && world.host.successor === world.self");
        await using var cay = await EnterWithoutDotnetAsync(site, $"invitation: '{invitation}'");
        await using var dan = await EnterWithoutDotnetAsync(site, $"invitation: '{invitation}'");
        Assert.Empty(await bob.ReadAsync(Problems));

        // The last byte of an input is the kick.
        await ada.ReadAsync(
            $$"""
            Worker.prototype.postMessage = new Proxy(Worker.prototype.postMessage, {
              apply(post, worker, given) {
                for (const { bytes } of [given[0]].flat())
                  if (bytes?.[4] === {{(int)Kind.RollbackInputs}}) bytes[bytes.length - 1] = 1;
                post.apply(worker, given);
              },
            })
            """
        );
        await bob.UntilAsync("$('dialog.egregore-host[open]')?.innerText.includes('an input that you did not make')");

        await bob.ClickAsync("Vote for another host");
        await cay.ClickAsync("New host? 1 of 3 votes");
        await cay.ClickAsync("Vote for another host");
        await dan.ClickAsync("New host? 2 of 3 votes");
        await SeesMoveAsync(dan, bob);
        foreach (var guest in (Friend[])[bob, cay, dan])
            Assert.Equal(ada.Id, await guest.ReadAsync("world.host.player"));
        await dan.ClickAsync("Vote for another host");

        await FollowAnotherHostAsync(ada, bob, cay, dan, ada);
        await SeesMoveAsync(ada, bob);
        Assert.Equal("null 4", await bob.ReadAsync("`${world.host.warning} ${world.members.size}`"));
    }

    [Fact]
    public async Task A_win_among_friends_does_not_reach_the_server_which_knows_the_player_by_another_key()
    {
        using var server = await ServerProcess.StartAsync(ServerProcess.Game("Eights"));
        var site = server.Address + "/health";
        await using var ada = await EnterWithoutDotnetAsync(site, "host: 'friends', options: { handSize: 1 }");
        await using var bob = await EnterWithoutDotnetAsync(site, $"invitation: '{await ada.ReadAsync(Link)}'");
        await bob.ReadAsync("world.deal()");
        foreach (var player in (Friend[])[ada, bob])
        {
            await player.ReadAsync(
                """
                world.onChange(() => {
                  const cards = world.hints.get(0)?.cards;
                  if (cards) (cards[0] ? world.play(cards[0], cards[0].suit) : world.draw()).catch(() => {});
                })
                """
            );
        }

        await bob.ReadAsync("window.board = world.leaderboard('records.wins')");
        await bob.UntilAsync("board.top.length === 1");

        await bob.ReadAsync("(world.leave(), window.world = await (await import('/egregore.js')).join())");
        Assert.Equal("null", await bob.ReadAsync("world.host"));
        Assert.NotEqual(bob.Id, await bob.ReadAsync("world.self"));
        await bob.ReadAsync("window.board = world.leaderboard('records.wins')");
        await bob.UntilAsync("board.isLoaded");
        Assert.Equal("0", await bob.ReadAsync("board.top.length"));
    }

    [Fact]
    public async Task A_lone_host_resumes_its_room_and_is_told_when_the_relay_is_gone()
    {
        await using var ada = await EnterWithoutDotnetAsync(await ServeFilesAsync("Eights"), "host: 'friends'");
        var options = $"{{ runtime: 'never', invitation: '{await ada.ReadAsync(Link)}' }}";

        await ada.ReadAsync($"(world.leave(), window.world = await (await import('./egregore.js')).join({options}))");
        Assert.Equal($"{ada.Id} null", await ada.ReadAsync("`${world.host.player} ${world.host.warning}`"));

        await _relay!.DisposeAsync();
        _relay = null;
        await ada.UntilAsync("world.host.warning?.includes('introduces friends')");
    }

    /// <summary>Starts a plain file server and a relay, and returns the page's address.</summary>
    private async Task<string> ServeFilesAsync(string game)
    {
        _relay = await LocalRelay.StartAsync();
        StaticSite.WriteServerless(ServerProcess.Game(game), _folder, _relay.Url);
        await File.WriteAllTextAsync(Path.Combine(_folder, "empty.html"), "<!doctype html><body>");
        _files = await PortalTests.ServeAsync(_folder, "/games/mine");
        return $"{_files.Urls.Single()}/games/mine/index.html";
    }

    /// <summary>Joins from an empty page, which costs the test's machine little.</summary>
    private async Task<Friend> EnterWithoutDotnetAsync(string site, string options)
    {
        var friend = new Friend(
            await chromium.VisitAsync(site.Replace("index.html", "empty.html", StringComparison.Ordinal))
        );
        await friend.ReadAsync($"(await import('./egregore.js')).join({{ runtime: 'never', {options} }})");
        await friend.EnterAsync("body");
        return friend;
    }

    private static async Task SitDownAsync(Friend guest)
    {
        await guest.ClickAsync("Join the table");
        await guest.EnterAsync(Table);
    }

    private static async Task PlayTurnAsync(Friend player)
    {
        await player.UntilAsync("$('.hand.own')");
        await player.UntilAsync($"world.waiting === 0 && (!$('.hand.own') || {Move})");
    }

    /// <summary>The mover runs to the farther touchline.</summary>
    private static async Task SeesMoveAsync(Friend mover, Friend viewer)
    {
        var y = $"world.discs.get(world.members.get('{mover.Id}')?.seat)?.at.y";
        var side = await viewer.ReadAsync($"{y} > 0 ? -1 : 1");
        await mover.ReadAsync($"world.move({{ move: {{ y: 127 * {side} }} }})");
        await viewer.UntilAsync($"{y} * {side} > 7");
    }

    private static async Task FollowAnotherHostAsync(Friend former, params Friend[] guests)
    {
        await guests[0].UntilAsync($"world.host.player !== '{former.Id}'");
        var host = await guests[0].ReadAsync("world.host.player");
        foreach (var guest in guests)
            await guest.UntilAsync($"world.host.player === '{host}' && world.status === 'live'");
    }
}
