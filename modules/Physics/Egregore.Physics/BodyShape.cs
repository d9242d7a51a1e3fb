namespace Egregore.Physics;

/// <summary>The shape of a <see cref="RigidBody"/>.</summary>
public enum BodyShape : byte
{
    /// <summary>A box; in 2D, a rectangle.</summary>
    Box = 0,

    /// <summary>A sphere; in 2D, a circle. Its diameter is the x of its size.</summary>
    Sphere = 1,

    /// <summary>
    /// A capsule along its own y axis. Its diameter is the x of its size, and its whole height the y.
    /// </summary>
    Capsule = 2,

    /// <summary>A <see cref="CollisionMesh"/>. Its size is that of the mesh's bounding box.</summary>
    Mesh = 3,
}
