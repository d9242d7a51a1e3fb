using Egregore.Modules;

namespace Egregore.Physics;

/// <summary>
/// The buttons of a <see cref="Character"/>. The motion reads only the first; the game defines the others.
/// </summary>
[Flags]
public enum CharacterButtons : ushort
{
    /// <summary>No button.</summary>
    None = 0,

    /// <summary>Jumps once for each press, as soon as the character is on the ground.</summary>
    Jump = 1,

    /// <summary>The game's main action, such as a shot.</summary>
    Primary = 2,

    /// <summary>Its second action.</summary>
    Secondary = 4,

    /// <summary>Uses something.</summary>
    Interact = 8,
}

/// <summary>A <see cref="Character"/>'s input for one tick.</summary>
/// <remarks>
/// Clients quantize X and Y like a <see cref="Stick"/>, and the angles like an <see cref="Aim"/>, but to 0.3 degrees.
/// </remarks>
/// <param name="X">Sideways, -127 to 127; positive is right.</param>
/// <param name="Y">-127 is forward, and 127 backward.</param>
/// <param name="Yaw">The heading, 65,536 for a turn: 0 faces -z, and a quarter turn faces -x.</param>
/// <param name="Pitch">Where it looks: -16,384 is straight down, and 16,384 straight up.</param>
/// <param name="Buttons">The buttons that are held down.</param>
public readonly record struct CharacterInput(
    [field: Analog(AnalogKind.Stick)] sbyte X,
    sbyte Y,
    [field: Analog(AnalogKind.Look)] ushort Yaw = 0,
    [field: Analog(AnalogKind.Look)] short Pitch = 0,
    CharacterButtons Buttons = CharacterButtons.None
);

/// <summary>The state of a <see cref="Character"/>. Its position is under the middle of its feet.</summary>
/// <param name="FineX">The position, in 1/4096 unit.</param>
/// <param name="FineY">The position, in 1/4096 unit; up.</param>
/// <param name="FineZ">The position, in 1/4096 unit.</param>
/// <param name="RawVelocityX">Its own velocity, in 1/256 unit a second.</param>
/// <param name="RawVelocityY">Its own velocity, in 1/256 unit a second.</param>
/// <param name="RawVelocityZ">Its own velocity, in 1/256 unit a second.</param>
/// <param name="RawGroundX">The velocity of the ground that it last stood on, in 1/256 unit a second.</param>
/// <param name="RawGroundY">The velocity of the ground that it stands on, in 1/256 unit a second.</param>
/// <param name="RawGroundZ">The velocity of the ground that it last stood on, in 1/256 unit a second.</param>
/// <param name="Yaw">See <see cref="CharacterInput.Yaw"/>.</param>
/// <param name="Pitch">See <see cref="CharacterInput.Pitch"/>.</param>
/// <param name="StunMs">
/// For this many more milliseconds, it neither walks nor jumps, and slides as it does in the air.
/// </param>
/// <param name="BoostPercent">The change of its speed, -100 to 400 percent. It lasts until a reducer resets it.</param>
/// <param name="AirMs">For how long it has been in the air, up to a minute; 0 on the ground.</param>
/// <param name="UsedButtons">The buttons that have acted, and have not been released since.</param>
public readonly record struct CharacterState(
    int FineX,
    int FineY,
    int FineZ,
    short RawVelocityX = 0,
    short RawVelocityY = 0,
    short RawVelocityZ = 0,
    short RawGroundX = 0,
    short RawGroundY = 0,
    short RawGroundZ = 0,
    [Smooth] ushort Yaw = 0,
    [Smooth] short Pitch = 0,
    ushort StunMs = 0,
    short BoostPercent = 0,
    ushort AirMs = 0,
    CharacterButtons UsedButtons = CharacterButtons.None
)
{
    private const int NewAirMs = Character.CoyoteMs + 1;

    /// <summary>The point under the middle of its feet.</summary>
    public Position Position => Position.FromRaw((FineX + 8) >> 4, (FineY + 8) >> 4, (FineZ + 8) >> 4);

    /// <summary>Whether it stands on something.</summary>
    public bool IsGrounded => AirMs == 0;

    /// <summary>The direction in which it looks, with a length of 64 units so that it stays precise.</summary>
    public Position Aim
    {
        get
        {
            var (yaw, pitch) = (Yaw * Math.PI / 32_768, Pitch * Math.PI / 32_768);
            var level = 64 * DeterministicMath.Cos(pitch);
            return Position.At(
                -level * DeterministicMath.Sin(yaw),
                64 * DeterministicMath.Sin(pitch),
                -level * DeterministicMath.Cos(yaw)
            );
        }
    }

    internal Vec Feet => new(FineX / 4096.0, FineY / 4096.0, FineZ / 4096.0);

    internal Vec Velocity => new(RawVelocityX / 256.0, RawVelocityY / 256.0, RawVelocityZ / 256.0);

    internal Vec Ground => new(RawGroundX / 256.0, RawGroundY / 256.0, RawGroundZ / 256.0);

    /// <summary>The memory holds what a position rounds away. A new or rising body is in the air.</summary>
    internal static CharacterState Of(in Body body)
    {
        var (x, y, z, airMs, buttons) = body.Memory;
        var feet = new Vec(body.At) + (new Vec((short)x, (short)y, (short)z) * (1.0 / 4096));
        var ground = new Vec(Position.FromRaw(x >> 16, y >> 16, z >> 16));
        return default(CharacterState).With(feet, new Vec(body.Velocity), ground) with
        {
            AirMs = (ushort)(NewAirMs + (airMs == -NewAirMs && body.Velocity.Y > 0 ? 0 : airMs)),
            UsedButtons = (CharacterButtons)buttons,
        };
    }

    internal Body ToBody() =>
        new(
            Position,
            Position.FromRaw(RawVelocityX, RawVelocityY, RawVelocityZ),
            new(
                BodyMemory.Pair(FineX - (Position.RawX << 4), RawGroundX),
                BodyMemory.Pair(FineY - (Position.RawY << 4), RawGroundY),
                BodyMemory.Pair(FineZ - (Position.RawZ << 4), RawGroundZ),
                AirMs - NewAirMs,
                (int)UsedButtons
            )
        );

    internal CharacterState With(Vec feet, Vec velocity, Vec ground) =>
        new(
            Fine(feet.X),
            Fine(feet.Y),
            Fine(feet.Z),
            Raw(velocity.X),
            Raw(velocity.Y),
            Raw(velocity.Z),
            Raw(ground.X),
            Raw(ground.Y),
            Raw(ground.Z),
            Yaw,
            Pitch,
            StunMs,
            BoostPercent,
            AirMs,
            UsedButtons
        );

    private static int Fine(double units) =>
        DeterministicMath.ToInt(
            Math.Round(Math.Clamp(units, -RigidBody.CoordinateMax, RigidBody.CoordinateMax) * 4096)
        );

    private static short Raw(double speed) =>
        (short)DeterministicMath.ToInt(Math.Round(Math.Clamp(speed, -Character.SpeedMax, Character.SpeedMax) * 256));
}

/// <summary>A part of a <see cref="Character"/> that <see cref="Rays.Raycast"/> can hit.</summary>
/// <param name="Name">What <see cref="RayHit.HitBox"/> calls it.</param>
/// <param name="Shape">
/// A box, a sphere or a capsule, placed as if the character stood at the origin and faced -z.
/// </param>
public sealed record HitBox(string Name, RigidBody Shape);
