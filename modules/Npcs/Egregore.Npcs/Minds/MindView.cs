using System.Collections.Immutable;
using Egregore.Npcs.Protocol;
using Egregore.Protocol;
using Egregore.World;
using static Egregore.Npcs.NpcsModule;

namespace Egregore.Npcs;

/// <summary>One NPC and what it perceives: on the server, on a host, or in the client of a load test.</summary>
internal abstract class MindView(NpcKind kind, PeerId id)
{
    /// <summary>The topic of a mind that lists all its memories.</summary>
    public const string AllTopics = "";

    public NpcKind Kind => kind;

    public PeerId Id => id;

    public string Name { get; set; } = "";

    public Position Home { get; set; }

    public long SpawnedMs { get; set; }

    public ulong Seed { get; init; } = id.Low;

    /// <summary>It may include memories that have ended. The array is never changed.</summary>
    public NpcMemory[] Memories { get; set; } = [];

    public PlanState Plan { get; set; }

    /// <summary>The events since its last thought, each a <see cref="ModuleMessage"/>.</summary>
    public List<Blob> Events { get; } = [];

    public abstract ReadOnlySpan<byte> State { get; }

    /// <summary>Where its steering is taking it.</summary>
    public abstract Route Route { get; }

    /// <summary>Called before the mind reads its memories of a topic.</summary>
    public virtual void OnRecall(string topic) { }

    /// <summary>Adds the players within its sight, in no particular order.</summary>
    public abstract void FindNearby(List<(PeerId Id, Position At, bool IsBot)> seen);

    /// <summary>Adds at least the players within a range, for its steering.</summary>
    public virtual void FindClose(int units, List<(PeerId Id, Position At, bool IsBot)> seen) => FindNearby(seen);

    /// <inheritdoc cref="Mind.Locate"/>
    public abstract SeenPlayer? Locate(PeerId player);

    /// <summary>The rows that it may see: that of an encoded key, or without a key all within its sight.</summary>
    public abstract TRow[] Read<TRow>(Table table, byte[]? key)
        where TRow : class, IFlatTable<TRow>;

    /// <summary>Whether a mind may read a table itself, since <see cref="Read"/> would only copy its rows.</summary>
    public virtual bool SeesAllOf(Table table) => false;

    protected static bool Covers(ImmutableArray<string> topics, string topic) =>
        topics.Contains(topic) || topics.Contains(AllTopics);

    /// <summary>The rows of <see cref="Read"/>, including those that are hidden from it.</summary>
    protected IEnumerable<object> Candidates(Table table, byte[]? key, IMotion motion)
    {
        if (key is not null)
            return table.FindBytes(key) is { } found ? [found] : [];
        if (!table.Definition.HasCells)
            return table.RowsFor(id);
        var (x, z) = motion.Ground(motion.Position(State));
        var (low, high) = (CellAt(x - kind.Sight, z - kind.Sight), CellAt(x + kind.Sight, z + kind.Sight));
        return from column in Enumerable.Range(low.X, high.X - low.X + 1)
            from line in Enumerable.Range(low.Z, high.Z - low.Z + 1)
            from row in table.RowsIn(new Cell(column, line))
            select row;

        static Cell CellAt(double x, double z) => Cell.Of(Position.At(x, z), isFlat: true);
    }
}

/// <summary>Converts between the engine's types and those of the protocol.</summary>
internal static class Conversions
{
    /// <summary>A greater difference in height means another floor, in units.</summary>
    public const double FloorHeight = 2;

    public static ActorId ToActor(this PeerId id) => new(id.High, id.Low);

    public static PeerId ToPeer(this ActorId id) => new(id.High, id.Low);

    public static Point ToPoint(this Position at) => new(at.RawX, at.RawY, at.RawZ);

    public static Position ToPosition(this Point at) => Position.FromRaw(at.X, at.Y, at.Z);

    /// <summary>A position on the ground plane, in units.</summary>
    public static (double X, double Z) Ground(this IMotionRules motion, Position at) =>
        (at.X, motion.IsFlat ? at.Y : at.Z);

    /// <summary>The position at a point of the ground plane, at the height of another.</summary>
    public static Position OnGround(this IMotionRules motion, double x, double z, Position level) =>
        motion.IsFlat ? Position.At(x, z) : Position.At(x, level.Y, z);

    public static double GroundDistance(this IMotionRules motion, Position from, Position to) =>
        motion.IsFlat ? from.DistanceTo(to.X, to.Y, from.Z) : from.DistanceTo(to.X, from.Y, to.Z);

    /// <summary>The distance on the ground. On a navmesh, that to another floor includes the height.</summary>
    public static double GoalDistance(this IMotion motion, Position from, Position to) =>
        motion.NavMesh is not null && Math.Abs(from.Y - to.Y) > FloorHeight
            ? from.DistanceTo(to)
            : motion.GroundDistance(from, to);
}
