namespace Egregore.World;

/// <summary>A box along the axes, in 1/4096 unit. The upper ends are exclusive.</summary>
internal readonly struct Extent(int minX, int minY, int minZ, int maxX, int maxY, int maxZ)
{
    public const int PerUnit = 4096;

    public int MinX => minX;

    public int MinY => minY;

    public int MinZ => minZ;

    public int MaxX => maxX;

    public int MaxY => maxY;

    public int MaxZ => maxZ;
}

/// <summary>The rigid bodies in one <see cref="Database"/>, as players' steps meet them.</summary>
internal interface IObstacles
{
    /// <summary>Told of every change of every table, also when it is undone.</summary>
    void OnChange(Table table, object? before, object? after);

    /// <summary>
    /// How far a player can move along an axis (0 to 2) at a tick's time, at most that distance. The result is the same
    /// on every machine that has the rows.
    /// </summary>
    int Sweep(long timeMs, in Extent player, int axis, int distance);
}

/// <summary>What the physics module adds to the definition of a table whose rows are rigid bodies.</summary>
internal interface IBodyTable
{
    /// <summary>Creates the index of all such tables of a database.</summary>
    IObstacles CreateIndex(Database db);

    /// <summary>Throws if a reducer may not write the row.</summary>
    void Check(Database db, object row, bool isNew);

    /// <summary>Called when the game and its modules have registered everything.</summary>
    /// <param name="world">The game's definition.</param>
    /// <param name="motion">The game's motion.</param>
    /// <param name="modules">Null in a browser that has not created them yet.</param>
    void Complete(WorldBuilder world, IMotionRules motion, IReadOnlyList<object>? modules);
}
