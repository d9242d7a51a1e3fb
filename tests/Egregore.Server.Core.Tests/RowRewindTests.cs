using Egregore.Internal;
using Egregore.Protocol;
using Egregore.Testing;
using Egregore.World;

namespace Egregore.Server.Core.Tests;

/// <summary>Lag compensation for rows with <c>[Smooth]</c> fields.</summary>
public sealed partial class RowRewindTests
{
    [Theory]
    [InlineData(false, 20, 0, false)]
    [InlineData(true, 20, 0, true)]
    [InlineData(true, 75, 20, false)]
    [InlineData(false, 75, 20, true)]
    public void Shots_that_hit_on_screen_hit_on_the_server(bool hasLinks, int latencyMs, int jitterMs, bool walks)
    {
        var world = Start(rewindMs: 400, hasLinks);
        var ada = world.Join("Ada", network: new() { LatencyMs = latencyMs, JitterMs = jitterMs });
        ada.FrameMs = 1_000 / 60.0;
        Drawn(ada);
        world.Advance(seconds: 12);
        List<double> aimed = [];
        for (; aimed.Count < 200; world.Advance(seconds: 0.233))
        {
            if (walks)
                ada.Move(new TopDownInput((sbyte)(aimed.Count % 8 < 4 ? 127 : -127), 0));
            aimed.Add(Drawn(ada));
            ada.BeginCall(Range.Calls.Shoot());
        }

        world.Advance(seconds: 1);
        var shots = world.Rows<Range.Shot>();
        Assert.Equal(aimed.Count, shots.Count);
        // Against a hare that is one unit wide, every shot would miss without compensation.
        Assert.All(aimed.Zip(shots), shot => Assert.InRange(shot.First - shot.Second.Seen, -0.3, 0.3));
        Assert.All(aimed.Zip(shots), shot => Assert.True(shot.Second.Current - shot.First > 0.5));
    }

    [Fact]
    public void A_claimed_round_trip_rewinds_nothing()
    {
        var world = Start(rewindMs: 1_000);
        var mallory = world.Join("Mallory");
        mallory.Client.Filter = (_, message, send) =>
        {
            EnvelopeCodec.TryRead(message, out var view);
            if (view.Header.Kind == Kind.Ping && Ping.TryRead(view.Payload, out var ping) == VerifyError.None)
                message = Envelopes.Write(Kind.Ping, view.Header.Sequence, (ping! with { RttMs = 800 }).ToArray());
            send(message);
        };
        world.Advance(seconds: 6);
        Assert.Equal(800, world.World(null).Sessions.Find(mallory.Id)!.RttMs);

        mallory.Call(Range.Calls.Shoot());

        // The interpolation delay, a round trip of 40 ms, and up to three frames of 50 ms.
        Assert.InRange(Assert.Single(world.Rows<Range.Shot>()).AgeMs - mallory.SmoothDelayMs, 40, 190);
    }

    [Fact]
    public void Fake_lag_rewinds_by_the_limit_of_the_game_at_most()
    {
        var world = Start(rewindMs: 250);
        var mallory = world.Join("Mallory");
        world.Advance(seconds: 2);
        mallory.Network = new() { LatencyMs = 240 };
        mallory.Move(new TopDownInput(127, 0));
        world.Advance(seconds: 13);

        mallory.Call(Range.Calls.Shoot());

        var shot = Assert.Single(world.Rows<Range.Shot>());
        Assert.Equal(250, shot.AgeMs, tolerance: 1);
    }

    [Fact]
    public void A_reinserted_row_has_no_history_and_a_loop_sees_the_present()
    {
        var world = Start(rewindMs: 250);
        var ada = world.Join("Ada");
        world.Advance(seconds: 2);

        ada.BeginCall(Range.Calls.Replace());
        ada.Call(Range.Calls.Shoot());

        Assert.InRange(Assert.Single(world.Rows<Range.Shot>()).Seen, -100, -99);
        Assert.Empty(world.Log);
    }

    [Fact]
    public void The_journal_replays_what_was_seen_also_after_a_crash()
    {
        var world = Start(rewindMs: 250);
        var ada = world.Join("Ada");
        for (var i = 0; i < 5; i++)
        {
            world.Advance(seconds: 0.77);
            ada.Call(Range.Calls.Shoot());
        }

        Assert.All(world.Rows<Range.Shot>(), shot => Assert.True(shot.Seen < shot.Current));
        world.StopServer(kill: true);
        var report = JournalReplay.Run(WorldDefinition.Of(new Range { RewindMs = 250 }), world.Journal(""));
        Assert.True(report.IsEqual && report.Transactions >= 5, string.Join('\n', report.Mismatches));
    }

    [Fact]
    public void One_transaction_sees_a_row_as_each_player_does_and_replays()
    {
        var world = Start(rewindMs: 400);
        TestPlayer[] players = [world.Join("Ada"), world.Join("Bob", network: new() { LatencyMs = 100 })];
        foreach (var player in players)
        {
            player.FrameMs = 1_000 / 60.0;
            player.Move(new TopDownInput(20, 0));
            Drawn(player);
        }

        world.Advance(seconds: 12);
        var drawn = Array.ConvertAll(players, Drawn);
        // The server simulates this moment for each player after that player's delay, while the hare keeps running.
        world.Call(Range.Calls.Watch(players[0].Id, players[1].Id));
        var shots = world.Rows<Range.Shot>();
        Assert.Equal(drawn[0] - (20 * Range.UnitsPerMs), shots[0].Seen, tolerance: 0.3);
        Assert.Equal(drawn[1] - (100 * Range.UnitsPerMs), shots[1].Seen, tolerance: 0.3);

        world.StopServer(kill: true);
        var report = JournalReplay.Run(WorldDefinition.Of(new Range { RewindMs = 400 }), world.Journal(""));
        Assert.True(report.IsEqual, string.Join('\n', report.Mismatches));
    }

    [Theory]
    [InlineData(0, "needs RewindMs")]
    [InlineData(250, "Shot is not a table with a [Smooth] field")]
    public void A_game_is_told_what_it_lacks(int rewindMs, string text)
    {
        var world = Start(rewindMs);
        Assert.ThrowsAny<Exception>(() => world.Join("Ada").Call(Range.Calls.Misuse()));
        Assert.Contains(text, world.Logger.LastException!.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0, -30_000, 0, 0, 50)]
    [InlineData(0, 0, 100_000_000, 400, 400)]
    [InlineData(7, 30_000, 0, 130, 280)]
    [InlineData(null, 30_000, 0, 130, 280)]
    public void A_forged_delay_is_clamped_and_a_missing_one_is_taken_from_the_pings(
        int? handle,
        short agoMs,
        uint backdatedTicks,
        int ageMsMin,
        int ageMsMax
    )
    {
        var world = Start(rewindMs: 400);
        var mallory = world.Join("Mallory");
        world.Advance(seconds: 6);
        SeenPlayer[] seen = [new(0, short.MaxValue)];
        mallory.Client.Filter = (_, message, send) =>
        {
            if (Received.Of(message) is { Kind: Kind.Call } sent && sent.As<CallRequest>() is var call)
            {
                message = Envelopes.Write(
                    Kind.Call,
                    0,
                    (call with { Seen = [.. seen], Tick = call.Tick - backdatedTicks }).ToArray()
                );
            }

            send(message);
        };

        // An earlier call must leave nothing behind.
        mallory.Call(Range.Calls.Shoot());
        seen = handle is null ? [] : [new((ushort)handle, agoMs)];
        mallory.Call(Range.Calls.Shoot());

        Assert.InRange(world.Rows<Range.Shot>()[1].AgeMs, ageMsMin - 1, ageMsMax + 1);
    }

    private static TestWorld Start(int rewindMs, bool hasLinks = true) =>
        new(() => new Range { RewindMs = rewindMs }, options: new() { Server = new() { DirectLinks = hasLinks } });

    private static double Drawn(TestPlayer player) =>
        player.Smoothed<Range.Hare, int>() is [var hare] ? hare.At.X : double.NaN;

    /// <summary>A hare runs along the x axis, and each shot records where it was seen.</summary>
    internal sealed partial class Range : Game
    {
        public const double UnitsPerMs = 0.005;

        [Table(Durable = false)]
        public partial record Hare([Key] int Id, [Smooth] Position At, long MovedMs);

        [Table]
        public partial record Shot([Key] int Id, double Seen, double Current, double AgeMs);

        public int RewindMs { get; init; }

        protected override IMotion Motion => new TopDown { TickRateHz = 30, RewindMs = RewindMs };

        [Reducer(EveryMs = 50)]
        private void Run(ReducerContext ctx)
        {
            var hare = Hares.Find(0) ?? new Hare(0, default, 0);
            if (RewindMs > 0 && ctx.SeenBySender(hare) != hare)
                throw ctx.Reject("A loop has no sender.");
            Hares.Put(new Hare(0, hare.At with { X = hare.At.X + (50 * UnitsPerMs) }, ctx.WorldTimeMs));
        }

        [Reducer]
        private void Shoot(ReducerContext ctx)
        {
            var hare = Hares.Find(0)!;
            var seen = ctx.SeenBySender(hare).At.X;
            var ageMs = ctx.WorldTimeMs - hare.MovedMs + ((hare.At.X - seen) / UnitsPerMs);
            Shots.Put(new Shot(Shots.Count, seen, hare.At.X, ageMs));
        }

        [Reducer]
        private void Watch(ReducerContext ctx, PeerId one, PeerId other)
        {
            foreach (var player in (PeerId[])[one, other])
                Shots.Put(new Shot(Shots.Count, ctx.SeenBy(player, Hares.Find(0)!).At.X, 0, 0));
        }

        [Reducer]
        private void Replace(ReducerContext ctx)
        {
            Hares.Delete(0);
            Hares.Insert(new Hare(0, Position.At(-100, 0), ctx.WorldTimeMs));
        }

        [Reducer]
        private void Misuse(ReducerContext ctx) => Shots.Put(ctx.SeenBySender(new Shot(0, 0, 0, 0)));
    }
}
