using Egregore.Testing;
using Egregore.Wire;
using static Egregore.Authority.Tests.Movement.YardWorld;

namespace Egregore.Authority.Tests.Movement;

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
        // A page's ?latency=150&jitter=40&loss=2, whose times are round trips.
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
            if (
                view.Header.Kind == Kind.Action
                && ActionRequest.TryRead(view.Payload, out var call) == VerifyError.None
            )
            {
                var forged = call! with { Seen = [new(call.Seen[1].Handle, agoMs)], Tick = call.Tick - backdatedTicks };
                message = Envelopes.Write(Kind.Action, 0, forged.ToArray());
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
        // A call names the moment in whole milliseconds.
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
}
