using System.Collections.Immutable;
using Egregore;
using Egregore.Content;
using Egregore.Payments;
using Egregore.Tasks;

/// <summary>Players race to the exit of a dark maze. They can buy hints, a lantern, and each other's mazes.</summary>
public sealed partial class Labyrinth : Game
{
    private const int HintsPerPack = 5;
    private const int HintsMax = 100;

    /// <summary>A room's options: the id of a maze, or empty for a random one.</summary>
    public partial record Pick(string Maze = "");

    /// <summary>The room's maze, in row 0. It is private, or a modified page would need no lantern.</summary>
    [Table(Private = true)]
    public partial record Board([Key] int Id, string Name, string Tiles, bool IsShared = false);

    /// <summary>The maze as a player sees it, with spaces for the tiles in the dark.</summary>
    [Table]
    public partial record View([Key, Owner] PeerId Player, string Name, string Tiles);

    /// <summary>A player's tile, how far it sees, and how often it has found the exit.</summary>
    [Table]
    public partial record Walker([Key] PeerId Player, int X, int Y, int Sight, int Escapes);

    /// <summary>The way out that a hint has shown.</summary>
    [Table]
    public partial record Trail([Key, Owner] PeerId Player, ImmutableArray<Position> Steps);

    /// <summary>
    /// The hints that a player has left; negative after a refund of used ones. With the scope of an account, deleting
    /// the account would erase that debt.
    /// </summary>
    [Table(Scope = Scope.Game)]
    public partial record Pouch([Key, Owner] PeerId Player, int Hints);

    /// <inheritdoc/>
    public override IReadOnlyList<Module> Modules =>
        [
            Mazes,
            new PaymentsModule
            {
                Products =
                [
                    new("hints", "Five hints", 50) { IsConsumable = true, Description = "Each shows the way out." },
                    new("lantern", "Lantern", 200) { Description = "See twice as far, in every maze." },
                ],
                OnPurchase = (ctx, purchase) => AddHints(ctx, purchase, HintsPerPack),
                OnRefund = (ctx, purchase) => AddHints(ctx, purchase, -HintsPerPack),
            },
        ];

    private TileMap Map => new(Boards.Find(0)!.Tiles);

    /// <inheritdoc/>
    protected override void OnJoin(ReducerContext ctx) => Start(ctx, escapes: 0);

    /// <inheritdoc/>
    protected override void OnLeave(ReducerContext ctx)
    {
        Walkers.Delete(ctx.Sender);
        Views.Delete(ctx.Sender);
        Trails.Delete(ctx.Sender);
    }

    // Only the room's creator needs to own the maze.
    private void OnCreate(ReducerContext ctx, Pick pick)
    {
        var maze = pick.Maze is "" ? Dig(ctx.Random) : ctx.FindAsset<Maze>(pick.Maze);
        if (maze is null || !ctx.MayUse(ctx.Sender, pick.Maze))
            throw ctx.Reject(maze is null ? "There is no such maze." : "Buy this maze in the marketplace first.");
        Boards.Put(new(0, maze.Name, maze.Tiles, IsShared: pick.Maze is not ""));
    }

    [Reducer]
    private void Step(ReducerContext ctx, int dx, int dy)
    {
        var walker = Walkers.Find(ctx.Sender)!;
        var tile = (dx, dy) is (0, 1 or -1) or (1 or -1, 0) ? Map[walker.X + dx, walker.Y + dy] : '#';
        if (tile == 'x')
            Start(ctx, walker.Escapes + 1);
        else if (tile is '.' or '@')
            MoveTo(ctx, walker.X + dx, walker.Y + dy, walker.Escapes);
    }

    [Reducer]
    private void Hint(ReducerContext ctx)
    {
        if (Pouches.Find(ctx.Sender) is not { Hints: > 0 } pouch)
            throw ctx.Reject("You have no hints. Get some in the marketplace.");
        Pouches.Put(pouch with { Hints = pouch.Hints - 1 });
        var (map, walker) = (Map, Walkers.Find(ctx.Sender)!);
        var task = GridPath.Find(PathGrid.From(map), Position.At(walker.X, walker.Y), map.Find('x')[0]);
        // A random maze stays on the server. Anybody can download a shared one, so helpers may see that too.
        ctx.Compute(task with { IsSecret = !Boards.Find(0)!.IsShared }, Calls.Found);
    }

    [Reducer]
    private void Found(ReducerContext ctx, TaskResult<GridPath> path)
    {
        if (path.IsSuccess && Walkers.Contains(ctx.Sender))
            Trails.Put(new(ctx.Sender, path.Value.ToPositions()));
        else if (Pouches.Find(ctx.Sender) is { } pouch)
            Pouches.Put(pouch with { Hints = pouch.Hints + 1 });
    }

    private void AddHints(ReducerContext ctx, Purchase purchase, int count)
    {
        if (purchase.Item != "hints")
            return;
        var hints = (Pouches.Find(purchase.Player)?.Hints ?? 0) + count;
        Pouches.Put(new(purchase.Player, hints <= HintsMax ? hints : throw ctx.Reject("Your pouch is full.")));
    }

    private void Start(ReducerContext ctx, int escapes)
    {
        var start = Map.Find('@')[0];
        MoveTo(ctx, (int)start.X, (int)start.Y, escapes);
        Trails.Delete(ctx.Sender);
    }

    private void MoveTo(ReducerContext ctx, int x, int y, int escapes)
    {
        var (board, sight) = (Boards.Find(0)!, ctx.Owns(ctx.Sender, "lantern") ? 8 : 4);
        var rows = board
            .Tiles.Split('\n')
            .Select((row, j) => string.Concat(row.Select((tile, i) => Lit(tile, i - x, j - y))));
        Walkers.Put(new(ctx.Sender, x, y, sight, escapes));
        Views.Put(new(ctx.Sender, board.Name, string.Join('\n', rows)));

        char Lit(char tile, int dx, int dy) => tile == 'x' || (dx * dx) + (dy * dy) < sight * sight ? tile : ' ';
    }
}
