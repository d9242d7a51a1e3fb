using Egregore.Tasks;
using Egregore.Tasks.Work;
using Egregore.Testing;
using Microsoft.Extensions.DependencyInjection;
using static Egregore.Npcs.NpcsModule;

namespace Egregore.Npcs.Tests;

/// <summary>A game with a mine behind a wall, a closed cell, and the NPC kinds that a test supplies.</summary>
public sealed partial class Forge(Func<NpcKind[]> kinds) : Game
{
    private static readonly TileMap Map = new(
        """
        ####################
        #@.......#.......m.#
        #........#.........#
        #........#....######
        #........#....#..c.#
        #.............######
        ####################
        """
    );

    public Forge()
        : this(() => [new Smith { Hosts = NpcHosts.Anyone, GiftsPerHourMax = 5 }]) { }

    public static Position Start => Map.Find('@')[0];

    public static Position Mine => Map.Find('m')[0];

    public static Position Cell => Map.Find('c')[0];

    [Table]
    public partial record Bag([Key, Owner] PeerId Player, int Ore = 0, int Tools = 0, int Gold = 100);

    [Table]
    public partial record Diary([Key(Auto = true)] int Id, string Text);

    [Table]
    public partial record Secret([Key] int Id, PeerId Reader);

    [Table]
    public partial record Tree([Key] int Id, int X)
    {
        [Cell]
        public Cell Place => new(X >> 4, 0);
    }

    [Table(Private = true)]
    public partial record Vault([Key] int Id);

    [Event]
    public partial record Bang(PeerId By);

    public bool HasFog { get; init; }

    public int NpcsMax { get; init; } = 8;

    public int StoreEveryMs { get; init; } = 10_000;

    public override int PlayersMax => 2;

    public override IReadOnlyList<Module> Modules =>
        [
            new NpcsModule(kinds())
            {
                NpcsMax = NpcsMax,
                MemoriesMax = 4,
                StoreEveryMs = StoreEveryMs,
            },
        ];

    protected override IMotion Motion => new TopDown { Speed = 8, Map = Map };

    protected override IReadOnlyList<Area> Areas => [new("mine", Position.At(15, 1), Position.At(19, 3))];

    protected override VisibilityRule? Visibility => HasFog ? (_, from, _, to) => Map.IsClear(from, to) : null;

    [Visibility]
    private static bool Sees(PeerId viewer, Secret secret) => secret.Reader == viewer;

    protected override void OnJoin(ReducerContext ctx)
    {
        if (NameOf(ctx.Sender) == "Unwanted")
            throw ctx.Reject("Not you.");
        Bags.Put(new Bag(ctx.Sender));
        Write(ctx, "joins");
    }

    protected override void OnLeave(ReducerContext ctx) => Write(ctx, "leaves");

    protected override void OnEnter(ReducerContext ctx, Area area) => Write(ctx, $"enters the {area.Name}");

    private void Write(ReducerContext ctx, string text) =>
        Diaries.Insert(new Diary(0, $"{(ctx.IsNpc(ctx.Sender) ? "npc" : "player")} {NameOf(ctx.Sender)} {text}"));

    [Reducer]
    private void Dig(ReducerContext ctx)
    {
        if (ctx.Here.DistanceTo(Mine) > 2)
            throw ctx.Reject("Too far from the mine.");
        Bags.Put(Bags.Find(ctx.Sender)! with { Ore = 1 });
    }

    [Reducer]
    private void Hammer(ReducerContext ctx)
    {
        if (Bags.Find(ctx.Sender) is not { Ore: > 0 } bag || ctx.Here.DistanceTo(Start) > 2)
            throw ctx.Reject("You need ore, at the forge.");
        Bags.Put(bag with { Ore = 0, Tools = bag.Tools + 1 });
    }

    [Reducer]
    private void Give(ReducerContext ctx, PeerId to, int gold)
    {
        ctx.ChargeGift(gold);
        Bags.Put(Bags.Find(ctx.Sender)! with { Gold = Bags.Find(ctx.Sender)!.Gold - gold });
        Bags.Put(Bags.Find(to)! with { Gold = Bags.Find(to)!.Gold + gold });
    }

    [Reducer]
    private void Tell(ReducerContext ctx, string text) => Write(ctx, text);

    [Reducer]
    private void Blast(ReducerContext ctx, double radius) => ctx.Emit(new Bang(ctx.Sender), ctx.Here, radius);

    [Reducer(Internal = true)]
    private PeerId Hire(ReducerContext ctx, string kind, string name, Position at) => ctx.Spawn(kind, name, at);

    [Reducer(Internal = true)]
    private void Fire(ReducerContext ctx, PeerId npc, bool byKick)
    {
        if (byKick)
            ctx.Kick(npc, "Out.");
        else
            ctx.Despawn(npc);
    }

    [Reducer(Internal = true)]
    private void Move(ReducerContext ctx, PeerId player, Position to, double pauseSeconds)
    {
        ctx.Teleport(player, to);
        ctx.Pause(player, pauseSeconds);
    }

    [Reducer(Internal = true)]
    private void Slow(ReducerContext ctx, PeerId player) =>
        ctx.Change<TopDownState>(player, state => state with { BoostPercent = -75 });

    [Reducer(Internal = true)]
    private void Teach(ReducerContext ctx, PeerId npc, string topic, double value, double seconds) =>
        ctx.Remember(npc, topic, value: value, seconds: seconds);

    [Reducer(Internal = true)]
    private string Ask(ReducerContext ctx, PeerId npc) =>
        string.Join(
            ' ',
            ctx.MemoriesOf(npc).Select(memory => $"{memory.Topic}={ctx.Recall(npc, memory.Topic)!.Value}")
        );

    [Reducer(Internal = true)]
    private void Furnish(ReducerContext ctx, PeerId reader)
    {
        Secrets.Put(new Secret(1, reader));
        Secrets.Put(new Secret(2, default));
        foreach (var x in (int[])[3, 60, 500])
            Trees.Put(new Tree(x, x));
    }
}

/// <summary>Makes tools until it has as many as it has been told to, and rests when it is tired.</summary>
public sealed class Smith : NpcKind
{
    public Smith()
    {
        var hasOre = Fact("has ore", npc => npc.Find<Forge.Bag>(npc.Id)?.Ore > 0);
        var hasTools = Fact("has tools", npc =>
            npc.Find<Forge.Bag>(npc.Id)?.Tools >= (npc.Recall("order")?.Value ?? 1)
        );
        var tired = Need("tired", seconds: 120);
        Action("conjure", _ => throw new InvalidOperationException("Too dear."), causes: [hasTools], cost: 3);
        Action("dig", npc => npc.WalkTo(Forge.Mine) && npc.Wait(0.5) && npc.Call(Forge.Calls.Dig()), causes: [hasOre]);
        Action("forge", npc => npc.WalkTo(npc.Home) && npc.Call(Forge.Calls.Hammer()), [hasTools], requires: [hasOre]);
        Action("sleep", npc => npc.Wait(2), causes: [!tired]);
        Goal("work", wants: [hasTools], weight: 0.3);
        Goal("rest", wants: [!tired], considers: [tired]);
        Allow(nameof(Forge.Calls.Dig), perMinute: 30);
        Allow(nameof(Forge.Calls.Hammer), perMinute: 30);
        Allow(nameof(Forge.Calls.Give), perMinute: 30);
    }
}

/// <summary>A kind with one goal.</summary>
internal sealed class Doer : NpcKind
{
    public Doer(Func<Mind, bool> run, int tellsPerMinute = 600)
    {
        Goal("do", run);
        On<Forge.Bang>((npc, bang) => npc.Remember("blast", bang.By));
        Allow(nameof(Forge.Calls.Tell), tellsPerMinute);
        Allow(nameof(Forge.Calls.Give), perMinute: 600);
    }
}

internal static class ForgeWorlds
{
    public static TestWorld With(Func<NpcKind> kind, bool hasFog = false) =>
        SendingAll(() => new Forge(() => [kind()]) { HasFog = hasFog });

    /// <summary>A world that sends even cheap thoughts to its helpers.</summary>
    public static TestWorld SendingAll(Func<Game> game)
    {
        var services = new ServiceCollection().AddSingleton(new WorkOptions { SendFuel = 0 });
        return new(game, options: new() { Services = services.BuildServiceProvider() });
    }

    public static TestHelper Help(this TestWorld world, TestPlayer player) =>
        world.Service<TestHelpers>().Add(player: player.Id);

    public static TestWorld Doing(Func<Mind, bool> run, NpcHosts hosts = default, bool hasFog = false) =>
        With(() => new Doer(run) { Hosts = hosts, GiftsPerHourMax = 5 }, hasFog);

    public static PeerId Hire(this TestWorld world, string kind, string name = "Mira", string? room = null) =>
        world.Call(Forge.Calls.Hire(kind, name, Forge.Start), room);

    public static NpcStatus Status(this TestWorld world, PeerId npc) =>
        world.Rows<NpcStatus>().FirstOrDefault(status => status.Id == npc) ?? new(npc, "", [], "", "");

    public static Forge.Bag Bag(this TestWorld world, PeerId player, string? room = null) =>
        world.Rows<Forge.Bag>(room).Single(bag => bag.Player == player);

    public static long Counter(this TestWorld world, string name) =>
        world
            .World(null)
            .Parts.Modules.Reports([], 0, world.NowMs)["npcs"]
            .GetProperty("counters")
            .GetProperty(name)
            .GetInt64();

    public static string[] Diary(this TestWorld world) => [.. world.Rows<Forge.Diary>().Select(entry => entry.Text)];
}
