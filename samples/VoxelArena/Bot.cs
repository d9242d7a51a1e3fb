using Egregore;
using Egregore.Npcs;
using Egregore.Voxels;
using VoxelArena.Terrain;
using static VoxelArena.Checks;
using static VoxelArena.Landscape;

namespace VoxelArena;

/// <summary>
/// Controls the clients of <c>egregore bots</c>. It sprints around its home without stopping, and digs or places a
/// block every three seconds.
/// </summary>
[ServerOnly]
internal sealed class Bot : NpcKind
{
    private const int DownPitch = -60;
    private const int RoamBlocks = 24;

    // A player's view is never still: it drifts by up to 0.2 radians per tick, and up to 0.75 radians from the heading.
    private const int WobblePerTick = 2_086;
    private const int WobbleMax = 7_823;

    public Bot(VoxelArenaGame game)
    {
        ThinkMs = 1_000;
        var isNamed = Fact("named", npc => npc.Recall("named") is not null);
        Goal(
            "say its name",
            npc => npc.Call(Attendance.Calls.SetName(npc.Name, 0)) && npc.Remember("named"),
            2,
            [!isNamed]
        );
        Goal("roam", npc =>
        {
            // It holds a heading for a second, and so runs past its goal and back.
            var random = new DeterministicRandom(npc.Id.Low + (ulong)(npc.TimeMs / 8_000));
            var dx = npc.Here.X - npc.Home.X - random.Next(-RoamBlocks, RoamBlocks);
            var dz = npc.Here.Z - npc.Home.Z - random.Next(-RoamBlocks, RoamBlocks);
            // Yaw 0 looks to -z, a quarter turn to -x.
            var yaw = (ushort)DeterministicMath.ToInt(DeterministicMath.Atan2(dx, dz) / Math.Tau * 65_536);
            npc.Hold(new VoxelInput(yaw, 0, MoveButtons.Forward | MoveButtons.Sprint));
            var isDue = (npc.Id.High + (ulong)(npc.TimeMs / 1_000)) % 3 == 0;
            return !isDue || Build(npc, game.Terrain) is not { } call || npc.Call(call);
        });
        AdjustInput<VoxelInput>(
            (npc, input) =>
            {
                var body = npc.State<MoveState>();
                var wobble = (short)(body.Yaw - input.Yaw) + npc.Random.Next(-WobblePerTick, WobblePerTick + 1);
                var jumps = body is { VelocityX: 0, VelocityZ: 0 } || body.Flags.HasFlag(MoveFlags.Swimming);
                return input with
                {
                    Yaw = (ushort)(input.Yaw + Math.Clamp(wobble, -WobbleMax, WobbleMax)),
                    Buttons = input.Buttons | (jumps ? MoveButtons.Jump : 0),
                };
            }
        );
    }

    private static ReducerCall? Build(Mind npc, TerrainCache terrain)
    {
        var eyes = npc.State<MoveState>() with { Pitch = DownPitch };
        var reach = ReachBlocks * MoveState.BlockUnits;
        if (!VoxelRaycast.Look(eyes, reach, new VisibleVoxels(npc, terrain), MovementLimits.Default, out var hit))
            return null;
        return npc.Random.Chance(1, 2)
            ? Digging.Calls.DigBlock(hit.X, hit.Y, hit.Z)
            : Digging.Calls.PlaceBlock(hit.X + hit.NormalX, hit.Y + hit.NormalY, hit.Z + hit.NormalZ, BlockKind.Planks);
    }

    private readonly struct VisibleVoxels(Mind npc, TerrainCache terrain) : IVoxelSource
    {
        public VoxelClass At(int x, int y, int z)
        {
            var change = (uint)y < TerrainGenerator.Height ? npc.Find<Block, ulong>(new BlockAt(x, y, z).Packed) : null;
            return VoxelWorld.Class(change?.Kind ?? terrain.At(x, y, z));
        }
    }
}
