using Egregore.Testing;

namespace Egregore.Server.Core.Tests.Movement;

/// <summary>The work that a player's orders cause, on the server and in the clients of others.</summary>
public sealed partial class PathBudgetTests
{
    private const int Size = 80;

    private long _reads;

    [Fact]
    public void Clicking_into_a_vault_in_each_tick_causes_few_searches_and_the_last_order_is_carried_out()
    {
        // The floor consists of open doors, which count how often a search looks at a tile.
        // A vault in the wall is free but out of reach, which makes a search as long as it can be.
        string[] wall = [new('#', 50), new string('#', 40) + ".......###", new('#', 50)];
        var rows = Enumerable.Range(0, Size).Select(y => (wall.ElementAtOrDefault(y - 39) ?? ".").PadRight(Size, '+'));
        var map = new TileMap(string.Join('\n', rows)) { IsOpen = (in _, _, _) => ++_reads > 0 };
        var world = new TestWorld(() => new Hall { Map = map });
        var mallory = world.Join("Mallory");
        world.Join("Ada");
        world.Advance(seconds: 3);

        var intoWall = ReadsOf(clicks: 1, y: 39.5);
        var (once, always) = (ReadsOf(clicks: 1), ReadsOf(clicks: 400));
        mallory.Move(ClickToMoveInput.To(Position.At(40.5, 45.5)));
        world.Advance(seconds: 15);

        Assert.InRange(intoWall, 1, once / 10);
        Assert.InRange(always, once, 40 * once);
        Assert.InRange(mallory.Position.DistanceTo(40.5, 45.5), 0, 0.1);

        long ReadsOf(int clicks, double y = 40.5)
        {
            _reads = 0;
            for (var i = 0; i < clicks; i++, world.Advance(seconds: 0.05))
                mallory.Move(ClickToMoveInput.To(Position.At(40.5 + (i % 7), y)));
            world.Advance(seconds: 0.2);
            return _reads;
        }
    }

    internal sealed partial class Hall : Game
    {
        public TileMap? Map { get; init; }

        protected override IMotion Motion => new ClickToMove(new TopDown { Map = Map });

        protected override void OnJoin(ReducerContext ctx) => ctx.Teleport(ctx.Sender, Position.At(40.5, 36.5));
    }
}
