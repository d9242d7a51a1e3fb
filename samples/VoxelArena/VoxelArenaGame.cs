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
/// The arena: procedural terrain in which players walk, dig, build, throw crates and blast, around a village that
/// trades, gives quests and is raided at night.
/// </summary>
public partial class VoxelArenaGame : Game
{
    /// <summary>The farthest view that the page offers, in blocks.</summary>
    private const int ViewRange = 192;

    // The sources are in kernels/examples. A machine compiles each array only once.
    private static readonly ReadOnlyMemory<byte> Spoon = Kernel("spoon");
    private static readonly ReadOnlyMemory<byte> ShortNames = Kernel("short-names");

    private TerrainCache? _terrain;

    /// <summary>Creates the game for one world.</summary>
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

    /// <summary>A block that differs from the generated terrain, because it was placed or dug.</summary>
    /// <param name="At">The position, packed by <see cref="BlockAt"/>.</param>
    /// <param name="Kind">The current kind; air if the block was dug.</param>
    /// <param name="By">The player who changed it last.</param>
    /// <param name="Changed">The world time of that change, in milliseconds.</param>
    [Table(Range = ViewRange)]
    public partial record Block([Key] ulong At, BlockKind Kind, PeerRef By, long Changed)
    {
        /// <summary>The chunk that it is in.</summary>
        [Cell]
        public Cell Chunk => BlockAt.Of(At).Chunk;
    }

    /// <summary>A player who has joined at least once.</summary>
    /// <param name="Peer">The player's id.</param>
    /// <param name="Name">The display name.</param>
    /// <param name="Colour">0xRRGGBB.</param>
    /// <param name="Online">Whether the player is online.</param>
    [Table, Gone(4, 5, 6)]
    public partial record Player([Key] PeerRef Peer, string Name, uint Colour, bool Online);

    /// <summary>A rigid body: a crate or rubble. Physics moves it while it is awake.</summary>
    /// <param name="Id">An increasing id, made of the transaction number and an index within the transaction.</param>
    /// <param name="Kind">Whether it is a crate or rubble.</param>
    /// <param name="Block">Its material; planks for a crate.</param>
    /// <param name="Rigid">Its shape, pose and motion.</param>
    /// <param name="Born">The world time of its creation, in milliseconds.</param>
    /// <param name="By">The player who created it.</param>
    [Table(Version = 2, Range = ViewRange)]
    public partial record Body([Key] ulong Id, BodyKind Kind, BlockKind Block, RigidBody Rigid, long Born, PeerRef By)
    {
        /// <summary>Whether it is rubble, which is removed first when the body limit is reached.</summary>
        [Index]
        public bool Rubble => Kind == BodyKind.Rubble;
    }

    /// <summary>
    /// A player's rate limits. Each action advances a timestamp, and is rejected if that gets too far ahead of the
    /// current time.
    /// </summary>
    [Table(Private = true)]
    private partial record Pace(
        [Key] PeerRef Peer,
        long BusyUntil = 0,
        long CratesUntil = 0,
        long BlastsUntil = 0,
        long BuildingUntil = 0
    );

    /// <summary>The next scheduled clean-up of bodies. There is one row, or none if nothing is scheduled.</summary>
    [Table(Private = true)]
    private partial record Sweep([Key] uint Id, long Due);

    /// <inheritdoc/>
    public override string Name => "voxel-arena";

    /// <summary>The generated terrain.</summary>
    public TerrainCache Terrain =>
#pragma warning disable EGGAME105 // A cache of what the seed determines.
        _terrain ??= new TerrainCache(new TerrainGenerator(Options.Seed), Options.CacheBytesMax);
#pragma warning restore EGGAME105

    /// <summary>The terrain and the changed blocks, for ray-traced photos.</summary>
    public IPhotoSource Photos { get; }

    /// <inheritdoc/>
    protected override IMotion Motion => new ArenaMotion(this);

    /// <summary>The spawn state of a new player, on a ring around the centre of the plaza.</summary>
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
