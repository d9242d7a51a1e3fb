using Egregore.Protocol;
using Egregore.Server.Core.Tests.Support;
using Egregore.Testing;
using static Egregore.Server.Core.Tests.Movement.YardWorld;

namespace Egregore.Server.Core.Tests.Movement;

public sealed class LagCompensationTests
{
    private static readonly TopDown Moves = new()
    {
        Speed = 7,
        TickRateHz = 30,
        RewindMs = 250,
    };

    /// <summary>
    /// The target is one unit wide, and turns every 0.3 to 0.9 s. Each shot aims at its drawn centre.
    /// </summary>
    [Theory]
    [InlineData(false, false, 2)]
    [InlineData(false, true, 5)]
    [InlineData(true, false, 2)]
    [InlineData(true, true, 5)]
    public void Shots_that_hit_on_screen_hit_on_the_server(bool hasLinks, bool isFar, int missedPercentMax)
    {
        const int Shots = 1_000;
        // Matches ?delay=150&jitter=40&loss=2 on a page, where the times are round trips.
        var network = isFar
            ? new TestNetwork
            {
                LatencyMs = 75,
                JitterMs = 20,
                Loss = 0.02,
            }
            : new TestNetwork();
        var world = Yard.Start(() => new() { Moves = Moves, Spawn = Position.At(50, 50) }, hasLinks, network);
        var (ada, bob) = (world.Join("Ada"), world.Join("Bob"));
        world.Advance(seconds: 6);
        List<Position> aimed = [];
        for (var (turnMs, isRight) = (0L, false); aimed.Count < Shots; world.Advance(seconds: 0.23))
        {
            if (world.NowMs >= turnMs)
            {
                bob.Move((isRight = !isRight) ? Right : Left);
                turnMs = world.NowMs + 200 + world.Random.Next(600);
            }

            aimed.Add(ada.Draws(bob)!.Value);
            ada.BeginCall(Yard.Calls.Shoot(bob.Id));
        }

        world.Advance(seconds: 2);
        var judged = world.Rows<Yard.Note>();
        Assert.Equal(Shots, judged.Count);
        var missed = aimed.Zip(judged).Count(shot => Math.Abs(shot.First.RawX - shot.Second.X) > 128);
        Assert.InRange(missed, 0, Shots * missedPercentMax / 100);
    }

    [Theory]
    [InlineData(short.MaxValue, 0, 250)]
    [InlineData(short.MaxValue, 60, 250)]
    [InlineData(0, 60, 250)]
    [InlineData(short.MinValue, 0, 0)]
    public void A_forged_view_is_clamped_to_the_rewind_limit(short agoMs, uint backdatedTicks, int rewoundMs)
    {
        var world = Yard.Start(() => new() { Moves = Moves, Spawn = Position.At(30, 50) });
        var (mallory, bob) = (world.Join("Mallory"), world.Join("Bob"));
        world.Advance(seconds: 6);
        mallory.Client.Filter = (_, message, send) =>
        {
            EnvelopeCodec.TryRead(message, out var view);
            if (view.Header.Kind == Kind.Call && CallRequest.TryRead(view.Payload, out var call) == VerifyError.None)
            {
                var forged = call! with { Seen = [new(call.Seen[1].Handle, agoMs)], Tick = call.Tick - backdatedTicks };
                message = Envelopes.Write(Kind.Call, 0, forged.ToArray());
            }

            send(message);
        };
        bob.Move(Right);
        world.Advance(seconds: 2);
        mallory.BeginCall(Yard.Calls.Shoot(bob.Id));
        mallory.Call(Yard.Calls.Locate(bob.Id));

        var notes = world.Rows<Yard.Note>();
        Assert.Equal(rewoundMs * Moves.Speed / 1_000.0, (notes[1].X - notes[0].X) / 256.0, tolerance: 0.03);
    }

    [Fact]
    public void A_crowd_near_the_shooter_does_not_shield_its_target()
    {
        var world = Yard.Start(() => new() { Moves = Moves, Spawn = Position.At(30, 50) }, false);
        var ada = world.Join("Ada", network: new() { LatencyMs = 75 });
        for (var i = 0; i < 20; i++)
            world.Join($"Key {i}");
        var bob = world.Join("Bob");
        bob.Move(Right);
        world.Advance(seconds: 2);
        var aimed = ada.Draws(bob)!.Value;
        ada.Call(Yard.Calls.Shoot(bob.Id));
        // A call states its view time in whole milliseconds.
        Assert.InRange(aimed.UnitsTo(world.LastNote()), 0, 0.01);
    }

    [Fact]
    public void A_game_without_a_limit_is_told_to_set_one()
    {
        var world = Yard.Start(() => new());
        var ada = world.Join("Ada");
        Assert.ThrowsAny<Exception>(() => ada.Call(Yard.Calls.Shoot(ada.Id)));
        Assert.Contains("needs RewindMs", world.Logger.LastException!.Message);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(0.1)]
    public void A_player_is_not_rewound_to_before_a_teleport(double secondsSince)
    {
        var (world, eve, bob) = StartRaw();
        world.Advance(seconds: 1);

        Call(eve, 1, Yard.Calls.Send(bob.Id, 70, 50, fails: false));
        world.Advance(secondsSince);
        Call(eve, 2, Yard.Calls.Shoot(bob.Id), new SeenPlayer(bob.Handle, 250));
        world.Advance(seconds: 1);

        Assert.Equal(("shot", bob.Position), (world.Texts()[^1], world.LastNote()));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_player_is_not_rewound_to_before_it_joined(bool hasNoTickYet)
    {
        var (world, eve, bob) = StartRaw();

        Call(eve, 1, Yard.Calls.Shoot(bob.Id), new SeenPlayer(bob.Handle, 250));
        // Her call then runs at once.
        if (hasNoTickYet)
            eve.Send(Kind.PeerLeave, new PeerLeave { Peer = eve.Id });
        world.Advance(seconds: 1);

        Assert.Equal(bob.Position, world.LastNote());
    }

    [Fact]
    public void A_view_counts_only_for_its_own_call()
    {
        var (world, eve, _) = StartRaw(new Area("mirror", Position.At(4, 0), Position.At(9, 100)));
        world.Call(Yard.Calls.Send(eve.Id, 1, 50, fails: false));
        Call(eve, 1, Yard.Calls.Shoot(eve.Id), new SeenPlayer(eve.Handle, 250));
        eve.Send(Kind.Inputs, [0, 0, 0, 0, 15, 127, 0, 0, 0, 1, 0, 0, 0, 0], sequence: (uint)eve.Tick + 16);
        world.Advance(seconds: 2);

        var notes = world.Rows<Yard.Note>();
        Assert.Equal(("mirror", notes[^2].X), (notes[^1].Text, notes[^1].X));
    }

    [Fact]
    public void A_call_without_a_view_does_not_inherit_one()
    {
        var (world, eve, bob) = StartRaw();
        bob.Send(Kind.Inputs, [0, 0, 0, 0, 15, 127, 0, 0, 0], sequence: (uint)bob.Tick + 15);
        world.Advance(seconds: 0.5);

        Call(eve, 1, Yard.Calls.Shoot(bob.Id), new SeenPlayer(bob.Handle, 250));
        Call(eve, 2, Yard.Calls.Shoot(bob.Id));
        world.Advance(seconds: 1);

        Assert.True(world.Rows<Yard.Note>() is [var rewound, var newest] && rewound.X < newest.X);
    }

    [Fact]
    public void A_malformed_call_and_a_view_of_too_many_players_do_no_harm()
    {
        var (world, eve, bob) = StartRaw();

        eve.Send(Kind.Call, [1, 2, 3]);
        Call(eve, 1, Yard.Calls.Shoot(bob.Id), [.. Enumerable.Repeat(new SeenPlayer(bob.Handle, 0), 100)]);
        world.Advance(seconds: 1);

        Assert.Equal(["shot"], world.Texts());
    }

    private static (TestWorld World, RawClient Eve, RawClient Bob) StartRaw(params Area[] areas)
    {
        var world = LineWorld.Start(game: () =>
            new Yard
            {
                Moves = new() { RewindMs = 250 },
                Triggers = areas,
            }
        );
        var eve = RawClient.Join(world);
        world.NextTick();
        return (world, eve, RawClient.Join(world));
    }

    private static void Call(RawClient player, uint request, ReducerCall call, params SeenPlayer[] seen) =>
        player.Send(
            Kind.Call,
            new CallRequest
            {
                Request = request,
                Reducer = call.Reducer,
                Arguments = call.Arguments,
                Tick = (uint)player.Tick + 1,
                Seen = [.. seen],
            }
        );
}
