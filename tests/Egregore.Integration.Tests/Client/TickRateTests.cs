using Egregore.Client.Internal;
using Egregore.Internal;
using Egregore.Protocol;
using Egregore.World;

namespace Egregore.Client.Tests;

/// <summary>Honest players of games whose motion has a different rate from the server's 20 Hz.</summary>
public sealed class TickRateTests
{
    [Fact]
    [Trait("Suite", "Full")]
    public async Task Players_at_60_hz_are_not_treated_as_speed_hackers()
    {
        var time = new FastClock();
        await using var server = await GameServer.StartAsync(
            () => new Walk60(),
            options => options with { DirectLinks = false },
            time
        );
        await using var ada = await server.JoinAsync("Ada", new() { Direct = false });
        await using var bob = await server.JoinAsync("Bob", new() { Direct = false, Room = "blue" });
        GameClient[] all = [ada, bob];
        List<string> refusals = [];
        foreach (var client in all)
            client.ClientCore.RefusedByServer += refusal => refusals.Add(refusal.Text);

        // 40 s of play. The clock waits for the server four times a second.
        for (var round = 0; round < 160; round++)
        {
            time.Advance(250);
            foreach (var client in all)
            {
                client.Move(new TopDownInput(round / 8 % 2 == 0 ? (sbyte)9 : (sbyte)-9, 0));
                client.Update();
            }

            var calls = Array.ConvertAll(all, client => client.CallAsync(Walk.Nothing));
            await GameServer.UntilAsync(() => calls.All(call => call.IsCompleted), all);
            await Task.WhenAll(calls);
        }

        using var http = server.NewOperator();
        Assert.Equal("[]", await http.GetStringAsync("api/incidents"));
        Assert.Empty(refusals);
        // Each jump of the clock makes inputs late by its length, so corrections are to be expected.
        Assert.All(all, client => Assert.True(client.IsLive));
    }

    [Theory]
    [InlineData(9)]
    [InlineData(61)]
    public void A_rate_out_of_range_is_an_error(int rateHz) =>
        Assert.Equal(
            $"The motion's TickRateHz is {rateHz}; it must be 10 to 60.",
            Assert.Throws<InvalidOperationException>(() => WorldDefinition.Of(new Walk(rateHz))).Message
        );

    // Each room creates its own game instance, without arguments.
    private sealed class Walk60() : Walk(60)
    {
        protected override void Register(WorldBuilder world) => RegisterNothing(world);
    }

    private class Walk(int rateHz) : Game
    {
        public static ReducerCall Nothing => new("nothing", new Pong().ToArray());

        public override int PlayersMax => 2;

        protected override IMotion Motion => new Line(rateHz);

        protected override void Register(WorldBuilder world) => RegisterNothing(world);

        protected static void RegisterNothing(WorldBuilder world) => world.Reducer<Pong>("nothing", (_, _) => { });
    }

    private sealed class Line(int rateHz) : Motion<TopDownState, TopDownInput>
    {
        public override int TickRateHz => rateHz;

        protected override double ReachPerTick => 20 / 256.0;

        protected override TopDownState Start(PeerId peer) => new(5_000, 5_000);

        protected override TopDownState Step(TopDownState state, TopDownInput input) =>
            state with
            {
                RawX = state.RawX + (20 * Math.Sign(input.X)),
            };

        protected override Position Position(in TopDownState state) =>
            Egregore.Position.FromRaw(state.RawX, state.RawY, 0);
    }

    /// <summary>The system clock, which the test advances for both the server and its clients.</summary>
    private sealed class FastClock : TimeProvider
    {
        private long _aheadMs;

        public override DateTimeOffset GetUtcNow() => base.GetUtcNow().AddMilliseconds(Volatile.Read(ref _aheadMs));

        public override long GetTimestamp() =>
            base.GetTimestamp() + (Volatile.Read(ref _aheadMs) * TimestampFrequency / 1_000);

        public void Advance(int ms) => Interlocked.Add(ref _aheadMs, ms);
    }
}
