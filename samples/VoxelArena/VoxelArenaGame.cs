using Egregore;
using Egregore.Accounts;
using Egregore.Content;
using Egregore.Judges;
using Egregore.Npcs;
using Egregore.Photos;
using Egregore.Physics;
using Egregore.Voxels;
using VoxelArena.Minds;
using VoxelArena.Terrain;

namespace VoxelArena;

/// <summary>
/// The arena: a land from a seed in which players walk, dig, build, throw crates and blast, around a village that
/// trades, gives quests and is raided at night.
/// </summary>
public partial class VoxelArenaGame : Game
{
    // kernels/examples. A machine compiles each array once.
    private static readonly ReadOnlyMemory<byte> Spoon = Kernel("spoon");
    private static readonly ReadOnlyMemory<byte> ShortNames = Kernel("short-names");

    private TerrainCache? _terrain;

    /// <summary>Makes a game for one world.</summary>
    public VoxelArenaGame() => Photos = new ArenaPhotos(this);

    /// <inheritdoc/>
    public override IReadOnlyList<Module> Modules =>
        [
            new PhysicsModule(),
            new PhotosModule(Photos),
            new SceneryModule(new ArenaScenery(Photos)),
            new ContentModule(
                new ContentOptions { Kernels = [(ModRole.Generator, Spoon), (ModRole.Validator, ShortNames)] }
            ),
            new JudgesModule(),
            new NpcsModule(
                new Smith(),
                new Baker(),
                new Farmer(),
                new Mason(),
                new Guard(),
                new Traveller(),
                new Settler(),
                new Pilgrim(),
                new Goblin()
            ),
            new DialogsModule(this) { Range = NearBlocks, ScriptOf = ScriptOf },
            new AccountsModule(),
        ];

    /// <summary>A block that differs from the land: placed, or dug.</summary>
    /// <param name="At">Where, as <see cref="BlockAt"/> packs it.</param>
    /// <param name="Kind">What is there now; air where somebody dug.</param>
    /// <param name="By">Who changed it last.</param>
    /// <param name="Changed">When, in world time, milliseconds.</param>
    [Table]
    public partial record Block([Key] ulong At, BlockKind Kind, PeerRef By, long Changed)
    {
        /// <summary>The chunk that it is in.</summary>
        [Cell]
        public Cell Chunk => BlockAt.Of(At).Chunk;
    }

    /// <summary>Everybody who was ever here.</summary>
    /// <param name="Peer">Who.</param>
    /// <param name="Name">As others see it.</param>
    /// <param name="Colour">0xRRGGBB.</param>
    /// <param name="Online">Whether the player is here now.</param>
    /// <param name="X">The feet, where the server had them last and the player comes back to, in 1/4096 block.</param>
    /// <param name="Y">The same.</param>
    /// <param name="Z">The same.</param>
    [Table]
    public partial record Player([Key] PeerRef Peer, string Name, uint Colour, bool Online, int X, int Y, int Z);

    /// <summary>A rigid body: a crate or rubble. Physics moves it while it is awake.</summary>
    /// <param name="Id">Rises: the transaction, and the number in it.</param>
    /// <param name="Kind">What it is.</param>
    /// <param name="Block">What it is made of; a crate is of planks.</param>
    /// <param name="Rigid">Its shape, pose and motion.</param>
    /// <param name="Born">When it was made, in world time, milliseconds.</param>
    /// <param name="By">Who made it.</param>
    [Table(Version = 2)]
    public partial record Body([Key] ulong Id, BodyKind Kind, BlockKind Block, RigidBody Rigid, long Born, PeerRef By)
    {
        /// <summary>Whether it may go to make room.</summary>
        [Index]
        public bool Rubble => Kind == BodyKind.Rubble;
    }

    /// <summary>
    /// How fast a player changes things. Each change adds to a time; one too far ahead of now is too fast.
    /// </summary>
    [Table(Private = true)]
    private partial record Pace(
        [Key] PeerRef Peer,
        long BusyUntil = 0,
        long CratesUntil = 0,
        long BlastsUntil = 0,
        long BuildingUntil = 0
    );

    /// <summary>That bodies are to be looked after, and when: one row, or none while there is nothing to do.</summary>
    [Table(Private = true)]
    private partial record Sweep([Key] uint Id, long Due);

    /// <inheritdoc/>
    public override string Name => "voxel-arena";

    /// <inheritdoc/>
    public override int ViewCells => 12;

    /// <summary>The land.</summary>
    public TerrainCache Terrain =>
#pragma warning disable EGGAME105 // A cache of what the seed determines.
        _terrain ??= new TerrainCache(new TerrainGenerator(Options.Seed), Options.CacheBytesMax);
#pragma warning restore EGGAME105

    /// <summary>The land and the blocks, as photos see them.</summary>
    public IPhotoSource Photos { get; }

    /// <inheritdoc/>
    protected override IMotion Motion => new ArenaMotion(this);

    /// <summary>Where a player stands who was never here: on a ring around the middle of the plaza.</summary>
    public static MoveState Spawn(PeerId peer)
    {
        var angle = (ushort)(peer.Low * 0x9E37);
        (var x, var z) = (IntegerMath.Sin(angle) * 5 / IntegerMath.One, IntegerMath.Cos(angle) * 5 / IntegerMath.One);
        return MoveState.AtBlock(x, TerrainGenerator.PlazaLevel + 1, z) with
        {
            Yaw = angle,
            Flags = MoveFlags.Grounded,
        };
    }

    private static byte[] Kernel(string name)
    {
        using var stream = typeof(VoxelArenaGame).Assembly.GetManifestResourceStream(name)!;
        var bytes = new byte[stream.Length];
        stream.ReadExactly(bytes);
        return bytes;
    }
}
