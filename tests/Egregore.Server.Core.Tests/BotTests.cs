using Egregore.Internal;
using Egregore.Testing;
using Egregore.World;
using Egregore.World.Rollback;
using static Egregore.Server.Core.Tests.Paddock;

namespace Egregore.Server.Core.Tests;

/// <summary>Bots as seats, under both kinds of netcode.</summary>
public abstract class BotTests(Netcode netcode)
{
    private TestWorld _world = null!;
    private TestPlayer _ada = null!;

    [Fact]
    public void A_bot_joins_plays_on_after_a_crash_and_leaves()
    {
        Start();
        var bot = _ada.Call(Calls.Add());
        AssertPlayed(bot);
        Assert.Equal(new Runner(bot, "Rex", IsBot: true), _ada.Sees<Runner>(bot));

        _world.Restart();
        _world.AdvanceUntil(() => _ada.IsConnected);
        AssertPlayed(bot);
        Assert.InRange(_world.PositionOf(bot)!.Value.X, 17, 23);

        Assert.False(_ada.Call(Calls.Remove(_ada.Id)));
        Assert.True(_ada.Call(Calls.Remove(bot)));
        AssertGone(bot);
        var report = JournalReplay.Run(WorldDefinition.Of(new Paddock { Mode = netcode }), _world.Journal(""));
        Assert.True(report.IsEqual, string.Join('\n', report.Mismatches));
    }

    [Theory]
    [InlineData("drop")]
    [InlineData("silence")]
    [InlineData("restart")]
    public void A_bot_stands_in_for_a_dropped_player_and_hands_back(string cause)
    {
        Start();
        var bob = _world.Join("Bob");
        if (cause == "drop")
            bob.Drop();
        else
            bob.IsOffline = true;
        if (cause == "restart")
            _world.Restart();
        _world.AdvanceUntil(() => _world.BotPlays(bob.Id));
        _world.Advance(seconds: 6);
        AssertPlayed(bob.Id);
        Assert.False(_ada.Call(Calls.Remove(bob.Id)));

        bob.IsOffline = false;
        AssertHandedBack(cause == "drop" ? bob.Reload() : bob);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_leavers_seat_plays_on_until_the_player_rejoins(bool timesOut)
    {
        Start(Quirk.KeepsLeavers);
        var bob = _world.Join("Bob");
        _world.Advance(seconds: 3);
        if (timesOut)
            bob.Drop();
        else
            bob.Leave();
        _world.Advance(seconds: 35);
        AssertPlayed(bob.Id);

        AssertHandedBack(_world.Add("Bob", "", null, bob.Client.Key).WaitUntilJoined());
        Assert.Equal(2, _world.Rows<Runner>().Count);
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public void A_player_gets_its_seat_in_a_full_match_back_from_its_bot(bool isLockedByGame, bool backfills)
    {
        var bob = StartMatch(new() { Backfill = backfills, AllowInvites = backfills });
        if (isLockedByGame)
            _ada.Call(Calls.Lock());
        bob.Drop();
        _world.Advance(seconds: 35);
        var stranger = _world.FindMatch("Cay");
        _world.Advance(seconds: 5);
        _world.Restart();
        _world.AdvanceUntil(() => _ada.IsConnected);
        AssertPlayed(bob.Id);

        var back = bob.Reload();

        _world.AdvanceUntil(() => !_world.BotPlays(back.Id, back.Room));
        Assert.Equal(2, _world.Rows<Runner>(back.Room).Count);
        Assert.Null(stranger.Room);
    }

    [Fact]
    public void A_client_that_was_offline_for_longer_than_the_grace_period_returns_to_a_locked_match()
    {
        var bob = StartMatch(new());
        _ada.Call(Calls.Lock());
        bob.IsOffline = true;
        _world.Advance(seconds: 60);
        Assert.True(_ada.Call(Calls.IsBot(bob.Id)));

        bob.IsOffline = false;

        _world.AdvanceUntil(() => bob.IsConnected && !_world.BotPlays(bob.Id, bob.Room));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_lock_keeps_out_a_player_who_was_kicked_or_whose_bot_was_removed(bool isKicked)
    {
        var bob = StartMatch(new());
        _ada.Call(Calls.Lock());
        if (isKicked)
            _ada.Call(Calls.Expel(bob.Id));
        else
            bob.Leave();
        _world.Advance(seconds: 1);
        Assert.True(_world.BotPlays(bob.Id, bob.Room));
        if (!isKicked)
            _ada.Call(Calls.Remove(bob.Id));

        Assert.Contains("locked", Assert.Throws<InvalidOperationException>(bob.Reload).Message);
    }

    [Fact]
    public void A_stand_in_ends_with_the_grace_period_and_a_bot_with_a_kick()
    {
        Start();
        var (bob, bot) = (_world.Join("Bob"), _ada.Call(Calls.Add()));
        bob.Drop();
        _ada.Call(Calls.Expel(bot));
        _world.Advance(seconds: 31);

        AssertGone(bob.Id);
        AssertGone(bot);
    }

    [Fact]
    public void A_bot_plays_on_in_a_loaded_save()
    {
        Start();
        var bot = _ada.Call(Calls.Add());
        _ada.Call(Calls.Store());

        _ada = _ada.Load(slot: 0);
        _world.Advance(seconds: 5);

        AssertPlayed(bot);
    }

    [Fact]
    public void A_game_can_decline_to_stand_in()
    {
        Start(Quirk.Declines);
        _ada.Drop();
        _world.Advance(seconds: 6);

        Assert.False(_world.BotPlays(_ada.Id));
        Assert.Null(_world.PositionOf(_ada.Id));
    }

    [Fact]
    public void No_bot_stands_in_during_a_rated_match()
    {
        Start();
        var search = _world.FindMatch("Bob");
        var mallory = _world.FindMatch("Mallory").Wait();
        search.Wait();
        mallory.Drop();
        _world.Advance(seconds: 2);

        Assert.False(_world.BotPlays(mallory.Id, mallory.Room));
    }

    [Fact]
    public void Leavers_with_new_keys_leave_at_most_64_bots_and_keep_nobody_out()
    {
        Start(Quirk.KeepsLeavers);
        for (var i = 0; i < 62; i++)
            _world.Call(Calls.Add());
        for (var i = 0; i < 4; i++, _world.Advance(seconds: 0.2))
            _world.Join("Mallory").Leave();

        Assert.Equal(65, _world.Rows<Runner>().Count);
        Assert.Contains("64 bots", Assert.Throws<ReducerRejectedException>(() => _ada.Call(Calls.Add())).Message);
        var bob = _world.Join("Bob");
        _world.AdvanceUntil(() => bob.ClientCore.Neighbours.Count > 0);
    }

    [Fact]
    public void Clients_see_a_bot_that_uses_a_secret()
    {
        Start(Quirk.UsesSecret);

        AssertPlayed(_ada.Call(Calls.Add()));
    }

    [Fact]
    public void A_bot_that_writes_is_reported_and_changes_nothing()
    {
        Start(Quirk.Writes);
        _world.ExpectsExceptions = true;
        _ada.Call(Calls.Add());
        _world.Advance(seconds: 1);

        Assert.Equal(2, _world.Rows<Runner>().Count);
        Assert.Contains(_world.Log, line => $"{line}".Contains("[Bot]", StringComparison.Ordinal));
    }

    private void Start(Quirk quirk = Quirk.None)
    {
        _world = new TestWorld(() => new Paddock { Mode = netcode, Variant = quirk });
        _ada = _world.Join("Ada");
    }

    /// <summary>Seats Ada in a casual match for two, and returns her rival.</summary>
    private TestPlayer StartMatch(MatchRules rules)
    {
        _world = new TestWorld(() =>
            new Paddock
            {
                Mode = netcode,
                Variant = Quirk.KeepsLeavers,
                Rules = rules,
            }
        );
        var search = _world.FindMatch("Bob");
        _ada = _world.FindMatch("Ada").Wait();
        return search.Wait();
    }

    private void AssertPlayed(PeerId seat)
    {
        _world.Advance(seconds: 1.5);
        List<double> drawn = [];
        for (var i = 0; i < 20; i++, _world.Advance(seconds: 0.1))
            drawn.Add(_ada.Draws(seat)!.Value.X);
        Assert.True(_world.BotPlays(seat, _ada.Room));
        Assert.InRange(drawn.Min(), 16, 19.5);
        Assert.InRange(drawn.Max(), 20.5, 24);
        Assert.NotEqual(ReplicaState.Desynchronized, _ada.ClientCore.Rollback?.Replica.State);
    }

    private void AssertHandedBack(TestPlayer player)
    {
        _world.AdvanceUntil(() => player.IsConnected && !_world.BotPlays(player.Id));
        player.Move(new TopDownInput(0, 127));
        _world.Advance(seconds: 6);
        Assert.InRange(player.Position.X, 17, 23);
        Assert.InRange(player.Position.Y, 39, 40);
        Assert.InRange(_ada.Draws(player.Id)!.Value.DistanceTo(player.Position), 0, 0.1);
    }

    private void AssertGone(PeerId seat)
    {
        _world.Advance(seconds: 1.5);
        Assert.False(_world.BotPlays(seat));
        Assert.Null(_world.PositionOf(seat));
        Assert.Null(_ada.Draws(seat));
        Assert.Null(_ada.Sees<Runner>(seat));
    }

    public sealed class Replicated() : BotTests(Netcode.Replicated);

    public sealed class WithRollback() : BotTests(Netcode.Rollback)
    {
        [Fact]
        public void A_bot_is_never_mispredicted_even_by_a_late_joiner()
        {
            Start();
            _ada.Call(Calls.Add());
            var bob = _world.Join("Bob", network: new() { LatencyMs = 80 });
            _world.Advance(seconds: 3);
            var rollbacks = bob.ClientCore.Rollback!.Rollbacks;

            _world.Advance(seconds: 5);

            Assert.Equal(rollbacks, bob.ClientCore.Rollback.Rollbacks);
        }
    }
}

/// <summary>Its bots run to and fro around x = 20.</summary>
internal sealed partial class Paddock : Game
{
    public enum Quirk
    {
        None,
        KeepsLeavers,
        Declines,
        UsesSecret,
        Writes,
    }

    [Table(Durable = false)]
    public partial record Runner([Key] PeerId Seat, string Name, bool IsBot);

    [Table(Private = true)]
    public partial record Hint([Key] int Id);

    public Netcode Mode { get; init; }

    public Quirk Variant { get; init; }

    public MatchRules Rules { get; init; } = new() { Rated = true };

    public override int PlayersMax => 2;

    public override int SaveSlots => 1;

    protected override Netcode Netcode => Mode;

    protected override IMotion Motion => new TopDown { Width = 40, Height = 40 };

    protected override MatchRules OnMatch(ReducerContext ctx) => Rules;

    protected override void OnJoin(ReducerContext ctx)
    {
        if (Runners.Contains(ctx.Sender))
            return;
        Runners.Put(new Runner(ctx.Sender, NameOf(ctx.Sender), ctx.IsBot(ctx.Sender)));
        ctx.Teleport(ctx.Sender, Position.At(16, 20));
    }

    protected override void OnLeave(ReducerContext ctx)
    {
        if (Variant != Quirk.KeepsLeavers || !ctx.KeepAsBot())
            Runners.Delete(ctx.Sender);
    }

    [Bot]
    private TopDownInput? Think(ReducerContext ctx, PeerId seat)
    {
        if (Variant == Quirk.Declines && !Runners.Find(seat)!.IsBot)
            return null;
        if (Variant == Quirk.Writes)
            Runners.Delete(seat);
#pragma warning disable EGGAME206
        var pace = Variant == Quirk.UsesSecret ? 100 + Hints.Count : 127;
#pragma warning restore EGGAME206
        var x = ctx.PositionOf(Runners.Find(seat)!.Seat)!.Value.X;
        var goesLeft = x > 22 || (x > 18 && ctx.Input<TopDownInput>(seat)!.Value.X < 0);
        return new TopDownInput((sbyte)(goesLeft ? -pace : pace), 0);
    }

    [Reducer]
    private PeerId Add(ReducerContext ctx)
    {
        Hints.Put(new Hint(Hints.Count));
        return ctx.AddBot("Rex");
    }

    [Reducer]
    private bool Remove(ReducerContext ctx, PeerId seat) => ctx.RemoveBot(seat);

    [Reducer]
    private void Expel(ReducerContext ctx, PeerId seat) => ctx.Kick(seat, "Out.");

    [Reducer]
    private void Lock(ReducerContext ctx) => ctx.LockRoom();

    [Reducer]
    private bool IsBot(ReducerContext ctx, PeerId seat) => ctx.IsBot(seat);

    [Reducer]
    private void Store(ReducerContext ctx) => ctx.Save(slot: 0);
}
