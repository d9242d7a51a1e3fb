using System.Numerics;
using Egregore;
using static Battle;

/// <summary>Doors, which open for players and bots, but not for monsters.</summary>
public sealed partial class Doorways : GameSystem
{
    private const int OpenMs = 1_200;
    private const int IdsPerRow = 65_536;

    // A door opens early, so that even a replicated client has the row before its running player reaches the door.
    private const float SensorReach = 2.5f;

    /// <summary>Steps read the time in this row, so the door closes at the same tick on every machine.</summary>
    [Table(Durable = false)]
    public partial record Door([Key] int Tile, long OpenUntilMs);

    public static bool IsOpen(ReducerContext ctx, int x, int y) =>
        Doors.Find(TileId(x, y))?.OpenUntilMs > ctx.WorldTimeMs;

    public static bool IsOpenInStep(in StepContext step, int x, int y) =>
        step.Table<Door, int>().Find(TileId(x, y))?.OpenUntilMs > step.TimeMs;

    public static void Place(TileMap level)
    {
        foreach (var at in level.Find(Battlefield.DoorTile))
            Doors.Put(new Door(TileId((int)at.X, (int)at.Y), OpenUntilMs: 0));
    }

    public static void Open(ReducerContext ctx, List<Target> living)
    {
        foreach (var door in Doors.Rows)
        {
            var hasJustOpened = door.OpenUntilMs > ctx.WorldTimeMs + (OpenMs / 2);
            // A square, so that both leaves open together for a player who comes straight at them.
            if (!hasJustOpened && FindInSquare(living, CentreOf(door), SensorReach) is not null)
                Doors.Put(door with { OpenUntilMs = ctx.WorldTimeMs + OpenMs });
        }
    }

    private static int TileId(int x, int y) => (y * IdsPerRow) + x;

    private static Vector2 CentreOf(Door door) => new((door.Tile % IdsPerRow) + 0.5f, (door.Tile / IdsPerRow) + 0.5f);
}
