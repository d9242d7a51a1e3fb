using System.ComponentModel;
using System.Numerics;

namespace Egregore;

/// <summary>Lets a game write <c>var (x, y) = vector</c>.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class VectorParts
{
    /// <summary>The coordinates of a vector.</summary>
    public static void Deconstruct(this Vector2 vector, out float x, out float y) => (x, y) = (vector.X, vector.Y);

    /// <summary>The coordinates of a vector.</summary>
    public static void Deconstruct(this Vector3 vector, out float x, out float y, out float z) =>
        (x, y, z) = (vector.X, vector.Y, vector.Z);
}
