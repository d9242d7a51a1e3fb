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
/// trades, gives quests and is raided at night. Its rules are in the <see cref="Systems"/>.
/// </summary>
public partial class VoxelArenaGame : Game
{
    // The sources are in modules/Helpers/kernels/examples. A machine compiles each array only once.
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
            new DialogsModule(this) { Range = Creations.NearBlocks, ScriptOf = Settling.ScriptOf },
            new AccountsModule(),
        ];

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

    /// <inheritdoc/>
    protected override IReadOnlyList<GameSystem> Systems
    {
        get
        {
            var landscape = new Landscape(this);
            var farming = new Farming(landscape);
            var fighting = new Fighting(landscape);
            var law = new Law(farming, fighting);
            var villageLife = new VillageLife(landscape, farming);
            var questing = new Questing(landscape, farming, fighting);
            var construction = new Construction(landscape);
            return
            [
                new Attendance(),
                new Pacing(),
                new Cues(),
                landscape,
                new Digging(landscape, villageLife, questing),
                new LooseBodies(landscape),
                new Blasting(landscape, law),
                construction,
                villageLife,
                farming,
                new Nights(farming, fighting),
                fighting,
                law,
                questing,
                new Progression(),
                new Trade(farming),
                new Creations(landscape, construction),
                new Settling(),
            ];
        }
    }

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
