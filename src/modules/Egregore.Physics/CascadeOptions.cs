namespace Egregore.Physics;

/// <summary>The options of a <see cref="PhysicsModule"/>. An invalid value ends the server's start.</summary>
public sealed record CascadeOptions
{
    /// <summary>
    /// The defaults of a 2D game. Its groups of bodies are small, so its frames are shorter and come sooner.
    /// </summary>
    public static CascadeOptions For2D { get; } =
        new()
        {
            FrameMs = 50,
            StepsPerFrame = 3,
            FirstFrameMs = 50,
            LateFrameMs = 75,
            RestBlocks = 0.008f,
            StirSpeed = 0.3f,
            Damping = 0.995f,
            SpinDamping = 0.97f,
        };

    /// <summary>The time that one frame covers, in milliseconds. 20 to 250; default 100.</summary>
    public int FrameMs { get; init; } = 100;

    /// <summary>The solver steps in a frame, each at most 50 ms long. 2 to 16; default 6.</summary>
    public int StepsPerFrame { get; init; } = 6;

    /// <summary>The time from a body's waking to the first commit, in milliseconds. 20 to 2,000; default 200.</summary>
    public int FirstFrameMs { get; init; } = 200;

    /// <summary>
    /// The time from a frame's submission to its commit after late results, in milliseconds. 20 to 2,000; default 150.
    /// </summary>
    public int LateFrameMs { get; init; } = 150;

    /// <summary>The frames that may be computed ahead of their time. 1 to 10; default 3.</summary>
    public int FramesInFlightMax { get; init; } = 3;

    /// <summary>
    /// The moving bodies in an island. The rest form another island, and do not collide with these. 16 to 512; default
    /// 512.
    /// </summary>
    public int IslandBodiesMax { get; init; } = 512;

    /// <summary>The sleeping bodies that support an island. The rest are left out. 16 to 512; default 512.</summary>
    public int IslandHeldMax { get; init; } = 512;

    /// <summary>
    /// The boxes of solid blocks around an island. The rest are left out, and counted. 64 to 8,192; default 2,048.
    /// </summary>
    public int IslandBoxesMax { get; init; } = 2_048;

    /// <summary>The side length of an island's terrain, in units. 32 to 256; default 96.</summary>
    public int IslandBlocksMax { get; init; } = 96;

    /// <summary>
    /// How far a resting body may move in a frame along each axis, in units. It doubles after 20 frames awake, and
    /// shrinks in proportion to a gravity below 20. 0.001 to 0.05; default 0.015.
    /// </summary>
    public float RestBlocks { get; init; } = 0.015f;

    /// <summary>
    /// The speed that a resting body may have at the end of a frame, in units a second. 0.1 to 10; default 1.
    /// </summary>
    public float RestSpeed { get; init; } = 1f;

    /// <summary>The frames for which a body must rest before it sleeps. 3 to 100; default 6.</summary>
    public int RestFrames { get; init; } = 6;

    /// <summary>
    /// The speed that an impact must add to move a sleeping body, in units a second. 0.1 to 10; default 1.
    /// </summary>
    public float StirSpeed { get; init; } = 1f;

    /// <summary>
    /// How far a body must move to wake the bodies that lay on it, in units. 0.01 to 0.5; default 0.05.
    /// </summary>
    public float SupportBlocks { get; init; } = 0.05f;

    /// <summary>
    /// The largest gap that counts as contact with a sleeping body, in units. 0.01 to 0.5; default 0.1.
    /// </summary>
    public float TouchBlocks { get; init; } = 0.1f;

    /// <summary>The fraction of the velocity that is left after a frame. 0.5 to 1; default 0.98.</summary>
    public float Damping { get; init; } = 0.98f;

    /// <summary>The fraction of the spin that is left after a frame. 0 to 1; default 0.92.</summary>
    public float SpinDamping { get; init; } = 0.92f;

    /// <summary>The speed limit of bodies, in units a second. 1 to 200; default 60.</summary>
    public float SpeedMax { get; init; } = 60f;

    /// <summary>The contacts of one island in a frame. The rest are left out. 1 to 1,024; default 256.</summary>
    public int IslandContactsMax { get; init; } = 256;

    /// <summary>
    /// How far below y = 0 a body may fall before its row is deleted, in units. It does not apply in a tile map.
    /// 1 to 100,000; default 1,000.
    /// </summary>
    public int FallMax { get; init; } = 1_000;

    /// <summary>
    /// The bodies of all tables in one room or zone. A reducer that inserts one more fails. 1 to 100,000; default
    /// 4,096.
    /// </summary>
    public int BodiesMax { get; init; } = 4_096;

    /// <summary>See <see cref="PhysicsModule.Gravity"/>.</summary>
    internal float Gravity { get; init; } = 20f;

    /// <summary>Whether bodies move in 2D, where down is +y.</summary>
    internal bool IsFlat { get; init; }
}
