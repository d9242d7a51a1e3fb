using System.Numerics;

namespace Egregore.Physics;

/// <summary>
/// A rigid body at one moment. Places are whole numbers, so that every host means the same place; the rest is what the
/// kernel takes.
/// </summary>
internal readonly record struct BodyState
{
    /// <summary>Units of a place in a block.</summary>
    public const int BlockUnits = 4096;

    /// <summary>Identifies it while its world runs. Never sent to a helper.</summary>
    public ulong Id { get; init; }

    /// <summary>
    /// Rises with each change that did not come from physics: a teleport, or a push while it sleeps. Physics starts
    /// over from such a state.
    /// </summary>
    public uint Touched { get; init; }

    /// <summary>Its shape.</summary>
    public BodyShape Shape { get; init; }

    /// <summary>Whether it moves or may move; a sleeping body costs nothing.</summary>
    public bool Awake { get; init; }

    /// <summary>The centre, 1/4096 block.</summary>
    public int X { get; init; }

    /// <inheritdoc cref="X"/>
    public int Y { get; init; }

    /// <inheritdoc cref="X"/>
    public int Z { get; init; }

    /// <summary>A unit quaternion.</summary>
    public Quaternion Rotation { get; init; }

    /// <summary>Blocks a second.</summary>
    public Vector3 Velocity { get; init; }

    /// <summary>Angular velocity, radians a second.</summary>
    public Vector3 Spin { get; init; }

    /// <summary>Half extents, blocks.</summary>
    public Vector3 Half { get; init; }

    /// <summary>Mass of a cubic block.</summary>
    public float Density { get; init; }

    /// <summary>See <see cref="RigidBody.Friction"/>.</summary>
    public float Friction { get; init; }

    /// <summary>See <see cref="RigidBody.Bounce"/>.</summary>
    public float Bounce { get; init; }

    /// <summary>Whether its table has a contact method.</summary>
    public bool ReportsImpacts { get; init; }

    /// <summary>Whether it passes through players.</summary>
    public bool IgnoresPlayers { get; init; }

    /// <summary>Whether some players may not see it: a hidden row, or a player under fog of war.</summary>
    public bool IsHidden { get; init; }

    /// <summary>Whether it stands for a player, which is a sleeper that never wakes.</summary>
    public bool IsPlayer { get; init; }

    /// <summary>Radius of the ball around it that holds it whatever its rotation, blocks.</summary>
    public float Reach => Shape == BodyShape.Box ? Half.Length() : Half.Y;

    public float Volume =>
        Shape == BodyShape.Box
            ? 8 * Half.X * Half.Y * Half.Z
            : MathF.PI * Half.X * Half.X * ((2 * Half.Y) - (2 * Half.X / 3));

    public float Mass => Density * Volume;
}
