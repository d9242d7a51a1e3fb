using Egregore.Internal;
using Egregore.Testing;
using Egregore.World;
using static Egregore.Npcs.NpcsModule;

namespace Egregore.Npcs.Tests;

/// <summary>The rules and other players treat an NPC as a player.</summary>
public sealed class LifeTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Players_see_it_come_walk_and_go_and_the_rules_treat_it_as_one_of_them(bool hasLinks)
    {
        var world = new TestWorld<Forge>(1, new() { Server = new() { DirectLinks = hasLinks } });
        var (ada, bob) = (world.Join("Ada"), world.Join("Bob"));
        var mira = world.Hire("smith");
        world.Advance(0.5);
        Assert.Equal(new Npc(mira, "smith", "Mira"), ada.Sees<Npc>(mira));
        for (var i = 0; i < 20; i++)
        {
            world.Advance(0.2);
            Assert.InRange(ada.PositionOf(mira)!.Value.DistanceTo(world.PositionOf(mira)!.Value), 0, 1);
        }

        Assert.True(bob.ClientCore.FindNeighbour(mira)!.IsBot);
        Assert.Equal(hasLinks ? 1 : 0, bob.ClientCore.Mesh.MemberCount);

        world.Call(Forge.Calls.Fire(mira, byKick: false));
        world.Advance(1);
        Assert.Null(ada.PositionOf(mira));
        Assert.Null(world.PositionOf(mira));
        Assert.Empty(ada.Rows<Npc>());
        Assert.Empty(world.Rows<NpcStatus>());
        Assert.Equal(
            ["player Ada joins", "player Bob joins", "npc Mira joins", "npc Mira enters the mine", "npc Mira leaves"],
            world.Diary()
        );
        Assert.Empty(world.Log);
    }

    [Fact]
    public void No_bot_keeps_its_seat_when_it_is_despawned()
    {
        var world = new TestWorld<Fair>();
        var ada = world.Join("Ada");
        ada.Call(Fair.Calls.Hire());
        world.Advance(0.5);
        var mira = Assert.Single(world.Rows<Npc>()).Id;

        ada.Call(Fair.Calls.Fire(mira));
        world.Advance(0.5);
        Assert.False(world.BotPlays(mira));
        Assert.Null(world.PositionOf(mira));
    }

    [Fact]
    public void When_it_stops_far_away_it_is_not_drawn_beyond_that_point()
    {
        var world = ForgeWorlds.Doing(npc =>
            npc.Name == "Mira"
            && npc.WalkTo(Position.At(6.5, 1.5))
            && npc.Wait(1)
            && npc.WalkTo(npc.Home)
            && npc.Wait(1)
        );
        var ada = world.Join("Ada");
        // The five nearest are sent at every tick.
        for (var i = 0; i < 5; i++)
            world.Hire("doer", "Bystander");
        world.Advance(3);
        var mira = world.Hire("doer");
        var (reached, drawn) = (0.0, 0.0);
        for (var frame = 0; frame < 1_000; frame++)
        {
            world.Advance(0.02);
            reached = Math.Max(reached, world.PositionOf(mira)?.X ?? 0);
            drawn = Math.Max(drawn, ada.Draws(mira)?.X ?? 0);
        }

        // One tick's walk is 0.4 units.
        Assert.InRange(drawn - reached, -0.05, 0.45);
    }

    [Fact]
    public void It_lives_in_its_room_and_takes_no_seat()
    {
        var world = new TestWorld<Forge>();
        world.Join("Ada", "red");
        var mira = world.Hire("smith", room: "red");
        world.Join("Bob", "red");
        world.AdvanceUntil(() => world.Bag(mira, "red").Tools == 1);
        Assert.Null(world.PositionOf(mira));
    }

    [Fact]
    public void It_keeps_its_position_and_memory_across_a_restart_and_joins_only_once()
    {
        var world = ForgeWorlds.Doing(npc => npc.WalkTo(Forge.Mine) && npc.Remember("arrived", text: npc.Name));
        var mira = world.Hire("doer");
        world.Advance(5);
        var before = world.PositionOf(mira)!.Value;
        world.StopServer();
        world.StartServer();
        world.Advance(0.1);

        Assert.Equal(before, world.PositionOf(mira));
        Assert.Equal("Mira", Assert.Single(world.Rows<NpcMemory>()).Text);
        Assert.Single(world.Diary(), entry => entry.EndsWith("joins", StringComparison.Ordinal));
    }

    [Fact]
    public void What_a_reducer_has_changed_in_its_motion_state_survives_a_crash()
    {
        var world = ForgeWorlds.Doing(npc => npc.WalkTo(Forge.Mine));
        var mira = world.Hire("doer");
        world.Advance(0.1);
        world.Call(Forge.Calls.Slow(mira));
        world.Advance(0.2);

        world.Restart();
        world.Advance(0.5);
        var before = world.PositionOf(mira)!.Value;
        world.Advance(1);

        Assert.InRange(world.PositionOf(mira)!.Value.DistanceTo(before), 1.5, 2.1);
    }

    [Theory]
    [InlineData(100, true)]
    [InlineData(3_600_000, false)]
    public void A_crash_undoes_the_walk_since_its_position_was_stored(int storeEveryMs, bool isAtMine)
    {
        var world = new TestWorld(() =>
            new Forge(() => [new Doer(npc => npc.WalkTo(Forge.Mine))]) { StoreEveryMs = storeEveryMs }
        );
        var mira = world.Hire("doer");
        world.Advance(5);
        world.Restart();
        world.Advance(0.1);
        Assert.InRange(world.PositionOf(mira)!.Value.DistanceTo(isAtMine ? Forge.Mine : Forge.Start), 0, 2);
    }

    [Fact]
    public void A_replay_of_the_journal_matches()
    {
        var world = new TestWorld<Forge>();
        var mira = world.Hire("smith");
        world.Call(Forge.Calls.Teach(mira, "order", 2, 0));
        world.Advance(70);
        world.Call(Forge.Calls.Fire(mira, byKick: false));
        world.Advance(1);
        var report = JournalReplay.Run(WorldDefinition.Of(new Forge()), world.Journal(""));
        Assert.True(report is { IsEqual: true, Transactions: > 8 }, string.Join("\n", report.Mismatches));
    }

    [Fact]
    public void A_kick_or_a_rejection_in_OnJoin_removes_it()
    {
        var world = new TestWorld<Forge>();
        world.ExpectsExceptions = true;
        world.Hire("smith", "Unwanted");
        var mira = world.Hire("smith");
        world.Call(Forge.Calls.Teach(mira, "order", 2, 0));
        world.Call(Forge.Calls.Fire(mira, byKick: true));
        world.Advance(0.5);

        Assert.Empty(world.Rows<Npc>());
        Assert.Empty(world.Rows<NpcMemory>());
        Assert.Equal(["npc Mira joins", "npc Mira leaves"], world.Diary());
        Assert.Contains("Not you.", Assert.Single(world.Log), StringComparison.Ordinal);
    }

    [Fact]
    public void A_spawn_that_cannot_be_stored_leaves_no_npc()
    {
        var world = new TestWorld<Forge>();
        world.Hire("smith");
        world.Advance(0.2);
        world.IsDiskFull = true;
        Assert.Throws<InvalidOperationException>(() => world.Hire("smith", "Ghost"));
        world.IsDiskFull = false;
        world.Advance(1);
        Assert.Single(world.Rows<Npc>());
        Assert.Equal(1, world.World(null).Transactor.Simulation.Avatars.Count);
    }

    [Fact]
    public void Rules_can_teleport_and_pause_it()
    {
        var world = ForgeWorlds.Doing(npc => npc.WalkTo(Forge.Mine));
        var mira = world.Hire("doer");
        world.Advance(1);
        world.Call(Forge.Calls.Move(mira, Position.At(2.5, 4.5), pauseSeconds: 2));
        world.Advance(1.8);
        Assert.Equal(Position.At(2.5, 4.5), world.PositionOf(mira));
        world.AdvanceUntil(() => world.PositionOf(mira)!.Value.DistanceTo(Forge.Mine) < 2, secondsMax: 5);
    }

    [Fact]
    public void Mistakes_get_errors_that_say_what_to_do()
    {
        var world = new TestWorld<Forge>();
        var unknown = Assert.Throws<InvalidOperationException>(() => world.Hire("baker"));
        Assert.Contains("pass it to new NpcsModule", unknown.InnerException!.Message, StringComparison.Ordinal);
        for (var i = 0; i < 8; i++)
            world.Hire("smith");
        var full = Assert.Throws<ReducerRejectedException>(() => world.Hire("smith"));
        Assert.Equal("The world already has 8 NPCs (NpcsMax).", full.Message);
        var twice = Assert.Throws<ArgumentException>(() => new NpcsModule(new Smith(), new Smith()));
        Assert.StartsWith("Two kinds of NPC are named smith", twice.Message, StringComparison.Ordinal);
        Assert.Throws<ArgumentOutOfRangeException>(nameof(NpcKind.ThinkMs), () => new Smith { ThinkMs = 0 });
    }
}

/// <summary>A game with NPCs, in which bots keep the seats of leavers.</summary>
public sealed partial class Fair : Game
{
    public override IReadOnlyList<Module> Modules => [new NpcsModule(new Juggler())];

    protected override IMotion Motion => new TopDown();

    protected override void OnLeave(ReducerContext ctx) => ctx.KeepAsBot();

    [Bot]
    private static TopDownInput Think(ReducerContext ctx, PeerId seat) => default;

    [Reducer]
    private static void Hire(ReducerContext ctx) => ctx.Spawn<Juggler>("Mira", default);

    [Reducer]
    private static void Fire(ReducerContext ctx, PeerId npc) => ctx.Despawn(npc);

    private sealed class Juggler : NpcKind
    {
        public Juggler() => Goal("juggle", npc => npc.Wait(1));
    }
}
