using Egregore.Npcs;
using Egregore.Voxels;

namespace Egregore.Bench.Fight;

/// <summary>
/// Runs around its home as the arena's bot does, and shoots twice a second at one of the players who live nearest.
/// </summary>
internal sealed class Bot : NpcKind
{
    private const int RoamBlocks = 24;
    private const int Targets = 5;
    private const int WobblePerTick = 2_086;
    private const int WobbleMax = 7_823;

    public Bot()
    {
        ThinkMs = 500;
        Goal("fight", npc =>
        {
            var home = Firefight.HomeOf(npc.Id);
            var random = new DeterministicRandom(npc.Id.Low + (ulong)(npc.TimeMs / 8_000));
            var (x, z) = (home.X + random.Next(-RoamBlocks, RoamBlocks), home.Z + random.Next(-RoamBlocks, RoamBlocks));
            // It turns once a second. Yaw 0 looks to -z, a quarter turn to -x.
            var yaw = npc.Recall("yaw")?.Value
                ?? DeterministicMath.Atan2(npc.Here.X - x, npc.Here.Z - z) / Math.Tau * 65_536;
            if (npc.Recall("yaw") is null)
                npc.Remember("yaw", value: yaw, seconds: 0.75);
            npc.Hold(new VoxelInput((ushort)DeterministicMath.ToInt(yaw), 0, MoveButtons.Forward | MoveButtons.Sprint));
            // The nearest home is its own.
            var homes = npc.Rows<Firefight.Home>()
                .OrderBy(other => Position.At(other.X, 0, other.Z).DistanceTo(home.X, 0, home.Z));
            return homes.Skip(1).Take(Targets).ToArray() is not { Length: > 0 } targets
                || npc.Call(Firefight.Calls.Shoot(npc.Random.Pick(targets).Player));
        });
        Steer<VoxelInput>(
            (npc, input) =>
            {
                var off = (short)(npc.LastInput<VoxelInput>().Yaw - input.Yaw);
                var wobble = Math.Clamp(
                    off + npc.Random.Next(-WobblePerTick, WobblePerTick + 1),
                    -WobbleMax,
                    WobbleMax
                );
                return input with { Yaw = (ushort)(input.Yaw + wobble) };
            }
        );
    }
}
