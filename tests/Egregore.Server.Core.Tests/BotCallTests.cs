using Egregore.Internal;
using Egregore.Testing;
using Egregore.World;

namespace Egregore.Server.Core.Tests;

/// <summary>A bot calls reducers, under both kinds of netcode.</summary>
public abstract partial class BotCallTests(Netcode netcode)
{
    private TestWorld _world = null!;
    private TestPlayer _ada = null!;
    private int _desyncs;

    public enum Deed
    {
        Predicted,
        ServerOnly,
        Secret,
        Rejected,
        Internal,
        Invalid,
        Flood,
        Replaces,
    }

    [Theory]
    [InlineData(Deed.Predicted)]
    [InlineData(Deed.ServerOnly)]
    [InlineData(Deed.Secret)]
    public void A_call_runs_as_the_seat_and_reaches_clients_and_the_journal(Deed deed)
    {
        var bot = Play(deed);

        Assert.Equal(new Gym.Score(bot, Gym.PointsMax), Assert.Single(_world.Rows<Gym.Score>()));
        Assert.Equal(_world.Rows<Gym.Score>(), _ada.Rows<Gym.Score>());
        Assert.Empty(_world.Log);
        var report = JournalReplay.Run(WorldDefinition.Of(new Gym { Mode = netcode }), _world.Journal(""));
        Assert.True(report.IsEqual, string.Join('\n', report.Mismatches));
    }

    [Theory]
    [InlineData(Deed.Rejected)]
    [InlineData(Deed.Internal)]
    [InlineData(Deed.Invalid)]
    public void A_call_that_a_player_may_not_make_is_refused_silently(Deed deed)
    {
        Play(deed);

        Assert.Empty(_world.Rows<Gym.Score>());
        Assert.Empty(_ada.Rows<Gym.Score>());
        Assert.Empty(_world.Log);
    }

    [Fact]
    public void A_call_may_add_and_remove_bots()
    {
        var bot = Play(Deed.Replaces);

        Assert.False(_world.BotPlays(bot));
        Assert.True(_world.BotPlays(Assert.Single(_ada.Rows<Gym.Score>()).Seat));
        Assert.Empty(_world.Log);
    }

    [Fact]
    public void Too_many_calls_are_an_error_and_none_of_them_runs()
    {
        Play(Deed.Flood);

        Assert.Empty(_world.Rows<Gym.Score>());
        Assert.Contains(_world.Log, line => line.Contains("at most 4 calls"));
    }

    [Fact]
    public void A_reducer_cannot_call()
    {
        Play(Deed.Rejected);

        Assert.ThrowsAny<Exception>(() => _ada.Call(Gym.Calls.Nest()));

        Assert.Contains(_world.Log, line => line.Contains("only in the [Bot] method"));
    }

    private PeerId Play(Deed deed)
    {
        _world = new TestWorld(() => new Gym { Mode = netcode, Plan = deed });
        _world.ExpectsExceptions = deed is Deed.Flood or Deed.Rejected;
        _ada = _world.Join("Ada", network: new() { LatencyMs = 40 });
        _ada.ClientCore.Rollback?.Replica.Compared += isEqual => _desyncs += isEqual ? 0 : 1;
        var bot = _ada.Call(Gym.Calls.Hire());
        _world.Advance(seconds: 5);
        Assert.Equal(0, _desyncs);
        return bot;
    }

    public sealed class Replicated() : BotCallTests(Netcode.Replicated);

    public sealed class WithRollback() : BotCallTests(Netcode.Rollback);
}

/// <summary>Its bots call a reducer in each tick, until they have their points.</summary>
internal sealed partial class Gym : Game
{
    public const int PointsMax = 50;

    [Table]
    public partial record Score([Key] PeerId Seat, int Points);

    public Netcode Mode { get; init; }

    public BotCallTests.Deed Plan { get; init; }

    public override int PlayersMax => 2;

    protected override Netcode Netcode => Mode;

    protected override IMotion Motion => new TopDown { Width = 40, Height = 40 };

    [Bot]
    private TopDownInput? Think(ReducerContext ctx, PeerId seat)
    {
        if (Scores.Find(seat)?.Points >= PointsMax)
            return null;
        var call = Plan switch
        {
            BotCallTests.Deed.ServerOnly => Calls.Lift(),
            BotCallTests.Deed.Secret => Calls.Gamble(),
            BotCallTests.Deed.Rejected => Calls.Jump(0),
            BotCallTests.Deed.Internal => Calls.Cheat(),
            BotCallTests.Deed.Invalid => Calls.Throw(float.NaN),
            BotCallTests.Deed.Replaces => Calls.Retire(),
            _ => Calls.Jump(1),
        };
        var count = Plan switch
        {
            BotCallTests.Deed.Flood => 5,
            BotCallTests.Deed.Replaces => 2,
            _ => 1,
        };
        for (var i = 0; i < count; i++)
            ctx.Call(call);
        return new TopDownInput(20, 0);
    }

    [Reducer]
    private PeerId Hire(ReducerContext ctx) => ctx.AddBot("Rex");

    [Reducer(Predicted = true)]
    private void Jump(ReducerContext ctx, int points)
    {
        Add(ctx.Sender, points);
        if (points == 0)
            throw ctx.Reject("Too low.");
    }

    [Reducer(Predicted = true)]
    private void Throw(ReducerContext ctx, float meters) => Add(ctx.Sender, 1);

    [Reducer]
    private void Lift(ReducerContext ctx) => Add(ctx.Sender, 1);

    [Reducer(Predicted = true)]
    private void Gamble(ReducerContext ctx) => Add(ctx.Sender, ctx.IsPrediction ? 7 : 1);

    [Reducer(Internal = true)]
    private void Cheat(ReducerContext ctx) => Add(ctx.Sender, 1);

    [Reducer]
    private void Retire(ReducerContext ctx)
    {
        ctx.RemoveBot(ctx.Sender);
        Add(ctx.AddBot("Heir"), PointsMax);
    }

    [Reducer]
    private void Nest(ReducerContext ctx) => ctx.Call(Calls.Lift());

    private void Add(PeerId seat, int points) => Scores.Put(new Score(seat, (Scores.Find(seat)?.Points ?? 0) + points));
}
