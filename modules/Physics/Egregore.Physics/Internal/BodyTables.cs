using System.ComponentModel;
using System.Numerics;
using Egregore.Protocol;
using Egregore.World;

namespace Egregore.Physics.Internal;

/// <summary>What generated code calls for a table with a <see cref="RigidBody"/> field.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class BodyTables
{
    /// <summary>Makes the rows of a table rigid bodies.</summary>
    /// <param name="table">The table, which is still being registered.</param>
    /// <param name="field">The field's name in the schema.</param>
    /// <param name="bodyOf">Reads the field.</param>
    /// <param name="with">Copies a row with another body.</param>
    /// <param name="onContact">The game's contact method, or null.</param>
    public static void Add<TRow, TKey>(
        TableDefinition<TRow, TKey> table,
        string field,
        Func<TRow, RigidBody> bodyOf,
        Func<TRow, RigidBody, TRow> with,
        Action<ReducerContext, TRow, Contact>? onContact
    )
        where TRow : class, IFlatTable<TRow>
        where TKey : notnull
    {
        table.Extension = new BodyTable<TRow, TKey>(table, bodyOf, with, onContact);
        table.SendCoarsely(field, row => bodyOf(row).IsSentExactly, ["velocity", "spin", "revision"], "moved_at_ms");
    }

    /// <summary>The current body, with the pose that lies a fraction of the way between two earlier ones.</summary>
    public static RigidBody Blend(RigidBody from, RigidBody to, double fraction, RigidBody current)
    {
        var (at, _) = new Pose(from, from.Rotation).Towards(new Pose(to, to.Rotation), fraction);
        var isTurning = from.Rotation != to.Rotation && from.Rotation != -to.Rotation;
        var rotation = isTurning ? FlatValues.Blend(from.Rotation, to.Rotation, fraction) : from.Rotation;
        return current.With(at, rotation, current.Velocity, current.Spin, current.IsAsleep);
    }
}

/// <summary>Where a body was from a server time on.</summary>
internal readonly struct Pose(in RigidBody body, Quaternion rotation)
{
    public Position At { get; } = body.At;

    public Quaternion Rotation { get; } = rotation;

    public long SinceMs { get; } = body.MovedAtMs;

    /// <summary>Turns along the shorter arc. The quaternion is not normalized.</summary>
    public (Position At, Quaternion Rotation) Towards(in Pose to, double fraction)
    {
        var a = Rotation;
        var b = a.Dot(to.Rotation) < 0 ? -to.Rotation : to.Rotation;
        return (
            Position.At(Mix(At.X, to.At.X), Mix(At.Y, to.At.Y), Mix(At.Z, to.At.Z)),
            new((float)Mix(a.X, b.X), (float)Mix(a.Y, b.Y), (float)Mix(a.Z, b.Z), (float)Mix(a.W, b.W))
        );

        double Mix(double from, double to) => from + ((to - from) * fraction);
    }
}
