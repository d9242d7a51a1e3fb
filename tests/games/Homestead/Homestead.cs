using Egregore.Content;
using Egregore.Npcs;
using Egregore.Physics;
using Egregore.SharedState;
using Egregore.Tasks;
using Egregore.Voice;

namespace Egregore.Homesteads;

/// <summary>A farm that uses each module which runs without a server.</summary>
public sealed partial class Homestead : Game
{
    public static readonly Content<Tool> Tools = new();

    public sealed record Tool(string Name, [Between(1, 9)] int Power);

    [Table]
    public partial record Bale([Key] int Id, RigidBody Body);

    [Table]
    public partial record Tally([Key] string Name, int Value);

    [Table(Private = true)]
    public partial record Treasure([Key] int Id);

    [Table(Scope = Scope.Account)]
    public partial record Purse([Key, Owner] PeerId Player, int Coins);

    public override int SaveSlots => 2;

    public override IReadOnlyList<Module> Modules =>
        [
            new PhysicsModule { Gravity = 20 },
            new NpcsModule(new Farmer(), new Hen()),
            new DialogsModule(this),
            new VoiceModule(),
            new SharedStateModule(),
            Tools,
        ];

    protected override IMotion Motion => new TopDown { Width = 40, Height = 20 };

    protected override void OnCreate(ReducerContext ctx)
    {
        ctx.Spawn<Farmer>("Mira", Position.At(5, 5));
        ctx.Spawn<Hen>("Henny", Position.At(10, 2));
        Treasures.Put(new(1));
    }

    protected override void OnJoin(ReducerContext ctx)
    {
        if (!ctx.IsNpc(ctx.Sender))
            ctx.Teleport(ctx.Sender, Position.At(5, 6));
    }

    [Reducer]
    private void Drop(ReducerContext ctx, int id) => Bales.Put(new(id, RigidBody.Box(Position.At(30, 10), 1, 1)));

    [OnContact]
    private void Land(ReducerContext ctx, Bale bale, Contact contact) => Add("contacts", 1);

    [Reducer]
    private int Look(ReducerContext ctx) =>
        ctx.Raycast(Position.At(30, 8), Position.At(30, 19.9))?.Row is Bale bale ? bale.Id : 0;

    [Reducer]
    private void Lay(ReducerContext ctx) => Add("eggs", 1);

    [YarnCommand]
    private void GiveApples(ReducerContext ctx, int count) => Add("apples", count);

    [Reducer]
    private void Earn(ReducerContext ctx) => Purses.Put(new(ctx.Sender, (Purses.Find(ctx.Sender)?.Coins ?? 0) + 1));

    [Reducer]
    private void Save(ReducerContext ctx, int slot) => ctx.Save(slot, $"{Bales.Count} bales");

    [Reducer]
    private ReadOnlyMemory<byte> Forge(ReducerContext ctx) => Tools.Encode(new("Fork", 5));

    [Reducer]
    private void Wield(ReducerContext ctx, string id) =>
        Add("power", ctx.FindAsset<Tool>(id)?.Power ?? throw ctx.Reject("There is no such tool."));

    /// <summary>Runs a standard kernel, and the game's own with a good and a bad input.</summary>
    [Reducer]
    private void Survey(ReducerContext ctx)
    {
        var grid = PathGrid.From(new TileMap("...."));
        ctx.Compute(GridPath.Find(grid, Position.At(0.5, 0.5), Position.At(3.5, 0.5)), Calls.Routed);
        ctx.Compute(Heatmap.Of(width: 2, [7, 7, 7, 7], steps: 3), Calls.Blurred);
        ctx.Compute(Heatmap.Of(width: 0, [7], steps: 1), Calls.Blurred);
    }

    [Reducer]
    private void Routed(ReducerContext ctx, TaskResult<GridPath> path) => Add("cells", path.Value.Cells.Length);

    [Reducer]
    private void Blurred(ReducerContext ctx, TaskResult<Heatmap> map)
    {
        if (map.IsSuccess)
            Add("heat", map.Value.Cells.Span[0]);
        else
            Add("failures", 1);
    }

    private void Add(string name, int count) => Tallies.Put(new(name, (Tallies.Find(name)?.Value ?? 0) + count));

    private sealed class Farmer : NpcKind
    {
        public Farmer() => Goal("stand", npc => npc.Wait(60));
    }

    /// <summary>It would use helpers if there were any.</summary>
    private sealed class Hen : NpcKind
    {
        public Hen()
        {
            Hosts = NpcHosts.Anyone;
            HelpersFindPaths = true;
            Allow(nameof(Calls.Lay), perMinute: 60);
            Goal("lay", npc => npc.WalkTo(Position.At(20, 2)) && npc.Call(Calls.Lay()) && npc.Wait(2));
        }
    }
}
