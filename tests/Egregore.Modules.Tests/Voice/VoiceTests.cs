using Egregore.Games;
using Egregore.Protocol;
using Egregore.Server;
using Egregore.Server.Core;
using Egregore.Server.Core.Sessions;
using Egregore.Testing;
using Egregore.Voice.Server;
using Microsoft.Extensions.DependencyInjection;

namespace Egregore.Voice.Tests;

/// <summary>Who hears whom, and what hostile clients achieve.</summary>
public sealed class VoiceTests
{
    /// <summary>Long enough for a change to cross a border and come back.</summary>
    private const double SettleSeconds = 2;

    /// <summary>A player who comes from the west belongs to the next zone from here on.</summary>
    private const int HandoffX = 272;

    private TestWorld _world = null!;

    [Fact]
    public void Players_within_range_become_partners_and_stay_so_a_little_beyond_it()
    {
        Start();
        var (ada, bob) = (Enter(30).Join(), Enter(52).Join());
        Settle();
        Assert.Empty(ada.Partners);

        Go(bob, 49);
        Assert.Equal([bob.Id], ada.Partners);
        Assert.Equal([ada.Id], bob.Partners);
        Assert.Equal(20, ada.State.Range);

        var messages = ada.Received.Count;
        Go(bob, 54);
        Assert.Equal(messages, ada.Received.Count);
        Go(bob, 56);
        Assert.Empty(ada.Partners);
        Assert.Empty(bob.Partners);
    }

    [Fact]
    public void A_player_who_has_not_agreed_or_has_left_is_no_partner_and_exchanges_no_signal()
    {
        Start();
        var (ada, bob) = (Enter(30).Join(), Enter(31));
        Settle();
        AssertApart(ada, bob);
        Assert.All(bob.Received, message => Assert.True(message.Hello));

        bob.Join();
        Settle();
        Assert.Equal([bob.Id], ada.Partners);
        bob.Send(new() { Leave = true });
        Settle();
        AssertApart(ada, bob);
    }

    [Fact]
    public void In_a_crowd_each_player_has_at_most_eight_partners_and_they_are_the_nearest()
    {
        Start();
        var crowd = Enumerable.Range(0, 12).Select(i => Enter(30 + i)).ToArray();
        foreach (var page in crowd)
            page.Join();
        Settle();

        Assert.Equal(
            crowd[1..10].Where(page => page != crowd[5]).Select(page => page.Id).ToHashSet(),
            [.. crowd[5].Partners]
        );
        foreach (var page in crowd)
        {
            Assert.InRange(page.Partners.Length, 1, PartnerChoice.PartnersMax);
            Assert.Equal(
                crowd.Where(one => one.Partners.Contains(page.Id)).Select(one => one.Id).ToHashSet(),
                [.. page.Partners]
            );
        }
    }

    [Fact]
    public void In_a_rollback_room_only_teammates_of_that_room_are_partners()
    {
        Start(() => new Football());
        var pages = Enumerable.Range(0, 3).Select(i => new VoicePage(_world.Join($"P{i}", "one")).Join()).ToArray();
        var elsewhere = new VoicePage(_world.Join("Other", "two")).Join();
        Settle();

        Assert.Equal([pages[2].Id], pages[0].Partners);
        Assert.Equal(0, pages[0].State.Range);
        Assert.Empty(pages[1].Partners);
        Assert.Empty(elsewhere.Partners);
    }

    [Fact]
    public void A_team_function_that_throws_or_returns_null_leaves_only_that_player_without_partners()
    {
        var teams = new Dictionary<PeerId, int?>();
        Start(() => new Plaza { Team = player => teams[player] });
        _world.ExpectsExceptions = true;
        var (ada, bob, cay, dan, eve) = (Enter(30), Enter(31), Enter(32), Enter(33), Enter(34));
        (teams[ada.Player.Id], teams[bob.Player.Id], teams[cay.Player.Id], teams[dan.Player.Id]) = (0, 0, null, null);
        foreach (var page in new[] { eve, ada, bob, cay, dan })
            page.Join();
        Settle();

        Assert.Equal([bob.Id], ada.Partners);
        Assert.Empty(cay.Partners);
        Assert.Empty(eve.Partners);
        Assert.Contains(_world.Log, line => line.Contains("Team", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(false, 250)]
    [InlineData(true, 250)]
    [InlineData(false, 274)]
    public void Listeners_learn_of_a_mute_by_the_game_or_an_operator_until_it_ends(bool isOperator, int bobAt)
    {
        Start();
        var (ada, bob) = (Enter(255).Join(), Enter(bobAt).Join());
        Settle();
        Assert.Empty(ada.State.Muted);

        var sanctions = _world.Server!.Services.Sanctions;
        if (isOperator)
            sanctions.Set(bob.Player.Id, SanctionKind.Mute, _world.NowMs + 60_000, "", _world.NowMs);
        else
            bob.Player.Call(Plaza.Calls.Silence());
        Settle();
        Assert.Equal([bob.Id], ada.State.Muted.ToArray());
        Assert.StartsWith("You are muted for 1 min", bob.State.Mute, StringComparison.Ordinal);

        // It can still listen, and joining again does not help it.
        bob.Send(new() { Leave = true });
        bob.Join();
        Settle();
        Assert.Equal([ada.Id], bob.Partners);
        Assert.Equal([bob.Id], ada.State.Muted.ToArray());

        _world.Advance(60);
        Assert.Empty(ada.State.Muted);
        Assert.Empty(bob.State.Mute);
    }

    [Theory]
    [InlineData(250)]
    [InlineData(274)]
    public void A_block_parts_two_players_in_both_directions(int bobAt)
    {
        Start();
        var (ada, bob) = (Enter(255).Join(), Enter(bobAt).Join());
        Settle();
        Assert.Equal([ada.Id], bob.Partners);

        ada.Join(blocked: bob.Id);
        Settle();
        AssertApart(ada, bob);
        Assert.Empty(bob.Partners);
    }

    [Theory]
    [InlineData(250)]
    [InlineData(274)]
    public void A_player_that_the_fog_of_war_hides_is_not_revealed(int bobAt)
    {
        Start(() => new Plaza { HasFog = true });
        var (ada, bob) = (Enter(255).Join(), Enter(bobAt).Join());
        Settle();
        Assert.Equal([bob.Id], ada.Partners);

        bob.Player.Call(Plaza.Calls.Vanish());
        Settle();
        Assert.NotNull(bob.Player.PositionOf(ada.Player));
        AssertApart(ada, bob);
    }

    [Fact]
    public void Partners_stay_partners_while_they_walk_across_a_border_and_their_signals_cross_it()
    {
        Start();
        var (ada, bob) = (Enter(238).Join(), Enter(250).Join());
        Settle();
        var (adaFrom, bobFrom) = (ada.States.Count() - 1, bob.States.Count() - 1);

        Walk(untilX: 273);
        Assert.DoesNotContain(ada.Received, message => message.Hello);
        Assert.Single(bob.Received, message => message.Hello);
        ada.Signal(bob, "there");
        bob.Signal(ada, "back");
        Settle();
        Assert.Equal((ada.Id, "there"), (Assert.Single(bob.Signals).Sender, bob.Signals[0].Sdp));
        Assert.Equal((bob.Id, "back"), (Assert.Single(ada.Signals).Sender, ada.Signals[0].Sdp));

        Walk(untilX: 308);
        Assert.Single(ada.Received, message => message.Hello);
        Assert.All(ada.States.Skip(adaFrom), state => Assert.Equal([bob.Id], state.Partners.ToArray()));
        Assert.All(bob.States.Skip(bobFrom), state => Assert.Equal([ada.Id], state.Partners.ToArray()));

        void Walk(int untilX)
        {
            ada.Player.Move(new TopDownInput(127, 0));
            bob.Player.Move(new TopDownInput(127, 0));
            _world.AdvanceUntil(() => bob.Player.Position.X > untilX);
            ada.Player.Stop();
            bob.Player.Stop();
            _world.Advance(5);
        }
    }

    [Fact]
    public void Partners_stay_partners_whenever_one_teleports_into_a_zone_that_was_empty()
    {
        for (var delayMs = 0; delayMs < 500; delayMs += 50)
        {
            Start();
            var (ada, bob) = (Enter(270).Join(), Enter(266).Join());
            _world.Advance(12 + (delayMs / 1000.0));
            Assert.Equal([bob.Id], ada.Partners);
            ada.Received.Clear();
            bob.Received.Clear();

            Go(bob, 274);
            Assert.Empty(ada.States);
            Assert.Equal([ada.Id], Assert.Single(bob.States).Partners.ToArray());
        }
    }

    [Fact]
    public void Partners_find_each_other_after_a_restart_and_forget_a_player_who_stays_away()
    {
        Start();
        var (ada, bob) = (Enter(30).Join(), Enter(31).Join());
        Settle();
        ada.Received.Clear();
        _world.Restart(1);
        _world.Advance(10);
        Assert.Equal([bob.Id], ada.Partners);

        bob.Player.Leave();
        _world.Advance(4);
        Assert.Empty(ada.Partners);
    }

    [Theory]
    [InlineData(true, true, false)]
    [InlineData(false, false, false)]
    [InlineData(false, true, true)]
    public void Hidden_addresses_need_a_turn_server(bool gameHides, bool hasDirectLinks, bool playerHides)
    {
        var server = new AuthorityOptions { DirectLinks = hasDirectLinks, IceServers = ["stun:stun.example"] };
        Start(() => new Plaza { IsAnonymous = gameHides }, server);
        var (ada, bob) = (Enter(30).Join(playerHides), Enter(31).Join());
        Settle();
        Assert.Contains("the server has no relay", Assert.Single(ada.Received).Refusal, StringComparison.Ordinal);
        Assert.DoesNotContain(bob.States, state => state.Partners.Length > 0);

        Start(
            () => new Plaza { IsAnonymous = gameHides },
            server with
            {
                IceServers = ["turn:t.example"],
                TurnSecret = "s",
            }
        );
        (ada, bob) = (Enter(30).Join(playerHides), Enter(31).Join());
        Settle();
        Assert.Equal([bob.Id], ada.Partners);
        Assert.Equal(!playerHides, ada.State.RelayOnly);
        Assert.EndsWith($":{ada.Player.Id}", ada.State.TurnUsername, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_stranger_who_withdraws_consent_talks_through_turn_or_is_told_why_not(bool hasTurn)
    {
        const string Host = "a=candidate:1 1 udp 1 203.0.113.7 9 typ host";
        const string Relay = "a=candidate:1 1 udp 1 198.51.100.1 9 typ relay";
        Start(() => new Plaza(), hasTurn ? new() { IceServers = ["turn:t.example"], TurnSecret = "s" } : new());
        _world.Server!.Services.IsLocal = false;
        var (ada, bob) = (Enter(30), Enter(31));
        ada.Player.LinkWithStrangers = bob.Player.LinkWithStrangers = true;
        ada.Join();
        bob.Join();
        Settle();
        Assert.False(ada.State.RelayOnly);

        // Ada's page would answer this offer with its address.
        ada.Player.LinkWithStrangers = false;
        Settle();
        bob.Signal(ada, Host);
        Settle();
        Assert.Empty(ada.Signals);
        Assert.True(hasTurn ? ada.State.RelayOnly : ada.Received[^1].Refusal.Contains("strangers"));

        ada.Signal(bob, $"{Relay}\r\n{Host}");
        ada.Signal(bob, Relay);
        Settle();
        Assert.Equal(hasTurn ? [Relay] : [], bob.Signals.Select(signal => signal.Sdp));
    }

    [Fact]
    public void A_signal_reaches_only_a_partner_and_names_its_real_sender()
    {
        Start();
        var (ada, bob, far) = (Enter(30).Join(), Enter(31).Join(), Enter(90).Join());
        Settle();
        AssertApart(far, ada);

        bob.Signal(ada, from: far.Id);
        Settle();
        Assert.Equal(bob.Id, Assert.Single(ada.Signals).Sender);
    }

    [Fact]
    public void Malformed_and_oversized_messages_and_those_of_the_server_change_nothing()
    {
        Start();
        var (ada, bob, far) = (Enter(30).Join(), Enter(31).Join(), Enter(90).Join());
        Settle();
        var messages = ada.Received.Count;

        bob.Signal(ada, new string('x', VoiceWorldModule.MessageBytesMax));
        bob.Join(blocked: [.. Enumerable.Repeat(ada.Id, VoiceWorldModule.BlockedMax + 1)]);
        bob.Player.SendToModule("voice", [255, 255, 255, 255, 1]);
        bob.Player.SendToModule("voice", []);
        _world.Advance(0.5);
        far.Send(
            new()
            {
                Member = new()
                {
                    Id = new(1, 2),
                    Team = 0,
                    X = 30 * 256,
                    Y = 50 * 256,
                    Chosen = [ada.Id],
                },
            }
        );
        Settle();

        Assert.Equal(messages, ada.Received.Count);
        Assert.Equal([ada.Id], bob.Partners);
        Assert.DoesNotContain(_world.Log, line => line.Contains("voice", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3_000)]
    public void A_flood_of_signals_is_cut_to_the_rate_limit_even_if_its_sender_keeps_joining_again(int sdpBytes)
    {
        Start();
        var (ada, bob) = (Enter(30).Join(), Enter(31).Join());
        Settle();
        const int Seconds = 30;
        var signal = new VoiceMessage
        {
            Signal = new() { Target = ada.Id, Sdp = new string('x', sdpBytes) },
        }.ToArray();
        var sent = 0;
        for (var i = 1; i <= 20 * Seconds; i++)
        {
            if (i % 100 == 0)
            {
                bob.Send(new() { Leave = true });
                bob.Join();
            }

            sent += bob.Player.SendToModule("voice", signal) ? 1 : 0;
            _world.Advance(0.05);
        }

        var allowed =
            (VoiceWorldModule.SignalBurstBytes + (Seconds * VoiceWorldModule.SignalBytesPerSecond))
            / Math.Max(sdpBytes, VoiceWorldModule.SignalCostBytesMin);
        Assert.InRange(sent, allowed * 3 / 2, int.MaxValue);
        Assert.InRange(ada.Signals.Length, allowed / 2, allowed);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(65)]
    [InlineData(double.NaN)]
    public void A_range_out_of_bounds_is_refused(double range) =>
        Assert.Throws<ArgumentOutOfRangeException>(() => new VoiceModule { Range = range });

    private void Start(Func<Game>? newGame = null, AuthorityOptions? server = null)
    {
        var services = new ServiceCollection();
        new VoiceServer().ConfigureServices(services);
        var options = new TestWorldOptions { Services = services.BuildServiceProvider(), Server = server ?? new() };
        _world = new TestWorld(newGame ?? (() => new Plaza()), options: options);
    }

    private VoicePage Enter(int x)
    {
        var player = _world.Join($"P{_world.Players.Count}");
        // From the west, so that its zone does not depend on where it has spawned.
        foreach (var step in new[] { 10, x })
        {
            player.Call(Plaza.Calls.Go(step));
            Settle();
        }

        Assert.Equal(x < HandoffX, _world.World(null).Sessions.Find(player.Id) is not null);
        return new VoicePage(player);
    }

    private void Go(VoicePage page, int x)
    {
        page.Player.Call(Plaza.Calls.Go(x));
        Settle();
    }

    private void Settle() => _world.Advance(SettleSeconds);

    private void AssertApart(VoicePage one, VoicePage other)
    {
        one.Signal(other);
        other.Signal(one);
        Settle();
        Assert.DoesNotContain(other.Id, one.Partners);
        Assert.Empty(one.Signals);
        Assert.Empty(other.Signals);
    }
}
