using System.Numerics;
using Egregore;
using Egregore.Testing;
using Xunit;
using Xunit.Abstractions;

/// <summary>The real server and real clients, on a virtual clock and network. Run: dotnet test tests</summary>
public sealed class FootballTests(ITestOutputHelper output)
{
    [Fact]
    public void Bots_finish_a_match_and_every_tick_is_deterministic()
    {
        var world = new TestWorld<Football>(options: new() { ChecksDeterminism = true });
        var (ada, bob) = FindRatedMatch(world);
        // Ada leaves the way to her goal free.
        ada.Move(new Football.Pad(Stick.Of(0, 1), Kick: false));
        world.AdvanceUntil(() => Chase(world, bob) && world.Rows<RatedPlay.Career>().Count == 2, secondsMax: 600);
        world.Advance(seconds: 1);

        var score = world.Rows<Scoring.Score>(ada.Room)[0];
        Assert.Equal(score.Blue + score.Red, ada.Events<Scoring.Goal>().Count);
        Assert.Equal([0, 1], world.Rows<RatedPlay.Career>().Select(career => career.Wins).Order());
    }

    [Fact]
    public void A_player_who_leaves_a_rated_match_loses_it_and_gets_no_other_seat()
    {
        var world = new TestWorld<Football>();
        var (ada, bob) = FindRatedMatch(world);

        ada.Leave();
        Assert.Throws<InvalidOperationException>(() => world.Join("Ada's spare key", ada.Room));
        world.Advance(seconds: 32);

        var careers = world.Rows<RatedPlay.Career>().OrderBy(career => career.Rating.Mu);
        Assert.Equal([(ada.Id, 0), (bob.Id, 1)], careers.Select(career => (career.Player, career.Wins)));
    }

    [Fact]
    public void Bots_alone_keep_scoring()
    {
        var world = new TestWorld<Football>();
        var ada = world.Join("Ada");
        ada.Move(new Football.Pad(Stick.Of(0, 1), Kick: false));
        for (var goals = 1; goals <= 10; goals++)
            world.AdvanceUntil(() => ada.Events<Scoring.Goal>().Count == goals, secondsMax: 300);
    }

    [Fact]
    public void On_a_central_server_a_player_runs_at_once_and_without_a_correction()
    {
        var world = Start(isCentral: true);
        var ada = world.Join("Ada", network: new() { LatencyMs = 60 });
        for (var i = 0; i < 3; i++)
            world.Join($"Player {i}");
        world.Advance(seconds: 15);
        var corrections = ada.Corrections;

        ada.Move(new Football.Pad(Stick.Of(0, 1), Kick: false));
        world.Advance(seconds: 0.04);
        Assert.True(ada.Sees<Movement.Disc>(0)!.Velocity.Y > 0.005f);
        world.Advance(seconds: 3);

        Assert.Equal(corrections, ada.Corrections);
    }

    [Fact]
    public void A_power_up_is_secret_until_it_is_used()
    {
        var world = new TestWorld<Football>();
        var ada = world.Join("Ada");
        var bob = world.Join("Bob");
        world.Advance(seconds: 1);
        var power = ada.Sees<Powers.PowerUp>(ada.Id)!.Power;
        Assert.Null(bob.Sees<Powers.PowerUp>(ada.Id));

        ada.Call(Powers.Calls.UsePower());
        world.Advance(seconds: 0.1);
        Assert.Equal(power, bob.Sees<Movement.Disc>(0)!.Power);
        Assert.Throws<ReducerRejectedException>(() => ada.Call(Powers.Calls.UsePower()));

        world.Restart();
        world.Advance(seconds: 1);
        ada.Leave();
        world.Advance(seconds: 1);
        ada = world.Join("Ada's spare key");
        Assert.Equal(Powers.Power.None, ada.Sees<Powers.PowerUp>(ada.Id)!.Power);
    }

    [Fact]
    public void The_server_sends_a_tenth_of_what_a_central_server_sends()
    {
        var linked = BytesPerSecond(isCentral: false);
        var central = BytesPerSecond(isCentral: true);
        output.WriteLine($"linked {linked}, central {central}");

        Assert.InRange(linked, 1, Math.Min(1_000, central / 10));
    }

    [Fact]
    public void A_rival_sees_a_move_in_half_the_time_of_a_central_server()
    {
        var linked = OutcomeMs(false, linkMs: 20);
        var central = OutcomeMs(true, linkMs: 20);
        var slowLink = OutcomeMs(false, linkMs: 100);
        output.WriteLine($"linked {linked}, slow link {slowLink}, central {central}");

        Assert.InRange(linked, 20, central / 2);
        Assert.InRange(slowLink, linked, central);
    }

    private static (TestPlayer, TestPlayer) FindRatedMatch(TestWorld world)
    {
        var rated = new Football.Mode(Rated: true);
        var ada = world.FindMatch("Ada", rated);
        var bob = world.FindMatch("Bob", rated);
        return (ada.Wait(), bob.Wait());
    }

    /// <summary>A central server runs the same rules alone, and sends every tick.</summary>
    private static TestWorld Start(bool isCentral) =>
        new(
            () => new Football { IsReplicated = isCentral },
            options: new()
            {
                Server = new() { DirectLinks = !isCentral, TickRateHz = 60 },
                Network = new() { LatencyMs = 30 },
            }
        );

    /// <summary>The IP bytes that the server sends to each of eight players who chase the ball.</summary>
    private static long BytesPerSecond(bool isCentral)
    {
        const int Seconds = 30;
        var world = Start(isCentral);
        for (var i = 0; i < 8; i++)
            world.Join($"Player {i}", network: new() { LatencyMs = 30, DirectLinks = !isCentral });
        Play(15);
        var before = world.Players.Sum(player => player.Traffic.FromServerBytes);
        Play(Seconds);
        return (world.Players.Sum(player => player.Traffic.FromServerBytes) - before) / 8 / Seconds;

        // Each player decides four times a second.
        void Play(int seconds)
        {
            for (var turn = 0; turn < 32 * seconds; turn++, world.Advance(seconds: 1.0 / 32))
                Chase(world, world.Players[turn % 8]);
        }
    }

    /// <summary>The mean time from a key press until the disc turns on the rival's client.</summary>
    private static double OutcomeMs(bool isCentral, int linkMs)
    {
        const int Presses = 20;
        var world = Start(isCentral);
        TestPlayer[] players = [.. Enumerable.Range(0, 4).Select(i => world.Join($"Player {i}"))];
        world.SetNetwork(players[0], players[1], new() { LatencyMs = linkMs });
        world.Advance(seconds: 15);
        var totalMs = 0L;
        for (var press = 0; press < Presses; press++, world.Advance(seconds: 0.703))
        {
            var sign = press % 2 == 0 ? 1 : -1;
            var pressedMs = world.NowMs;
            var speed = sign * players[1].Sees<Movement.Disc>(0)!.Velocity.Y;
            players[0].Move(new Football.Pad(Stick.Of(0, sign), Kick: false));
            world.AdvanceUntil(() => sign * players[1].Sees<Movement.Disc>(0)!.Velocity.Y > speed + 0.005f);
            totalMs += world.NowMs - pressedMs;
        }

        return (double)totalMs / Presses;
    }

    private static bool Chase(TestWorld world, TestPlayer player)
    {
        var seat = player.Sees<Seating.Member>(player.Id)?.Seat ?? 0;
        var own = player.Sees<Movement.Disc>(seat);
        var ball = player.Sees<Movement.Disc>(Movement.BallId);
        if (own is null || ball is null)
            return true;
        var way = ball.At - own.At + new Vector2(Seating.IsBlue(seat) ? -0.8f : 0.8f, 0);
        player.Move(new Football.Pad(Stick.Of(Toward(way.X), Toward(way.Y)), Kick: world.NowMs / 500 % 2 == 1));
        return true;

        static sbyte Toward(float distance) => (sbyte)(Math.Abs(distance) < 0.4f ? 0 : Math.Sign(distance));
    }
}
