using Egregore;
using Egregore.Npcs;
using Egregore.Voxels;
using static VoxelArena.Fighting;
using static VoxelArena.Law;
using static VoxelArena.VillageLife;

namespace VoxelArena.Minds;

/// <summary>Chases outlaws, and fights goblins that come near its post. A hired one is posted in a field.</summary>
internal sealed class Guard : NpcKind
{
    private const int PostBlocks = 8;

    public Guard()
    {
        Sight = 48;
        var seesOutlaw = Fact("sees an outlaw", npc => OutlawOf(npc) is not null);
        var seesGoblin = Fact("sees a goblin", npc => GoblinOf(npc) is not null);

        Goal(
            "chase",
            npc => OutlawOf(npc) is not { } outlaw || (npc.WalkTo(outlaw.At) && npc.Call(Law.Calls.Arrest(outlaw.Id))),
            weight: 3,
            [seesOutlaw]
        );
        Goal(
            "fight",
            npc =>
                GoblinOf(npc) is not { } goblin
                || (npc.WalkTo(goblin.At, within: 2) && npc.Call(Fighting.Calls.Strike(goblin.Id)) && npc.Wait(1)),
            weight: 2,
            [seesGoblin]
        );
        Goal("patrol", npc => npc.WalkTo(npc.Home, within: 4) && npc.Wander(npc.Home, 2) && npc.Wait(4));
        Goal("escape", npc => npc.Call(VillageLife.Calls.Escape(npc.Home)), weight: 0.01);
        AdjustInput<VoxelInput>(
            (npc, input) => npc.Goal == "chase" ? input with { Buttons = input.Buttons | MoveButtons.Sprint } : input
        );
    }

    // Scanning for players costs more than reading a table that is usually empty.
    private static SeenPlayer? OutlawOf(Mind npc) =>
        npc.Rows<Outlaw>() is { Count: > 0 } outlaws
            ? npc.NearbyPlayers.FirstOrDefault(other => outlaws.Any(outlaw => outlaw.Player == other.Id))
            : null;

    // There are far fewer goblins than villagers in sight.
    private static SeenPlayer? GoblinOf(Mind npc) =>
        npc.Rows<Creature>()
            .Select(goblin => npc.Locate(goblin.Id))
            .Where(goblin => goblin?.At.DistanceTo(npc.Home) <= PostBlocks)
            .MinBy(goblin => goblin!.At.DistanceTo(npc.Here));
}

/// <summary>Bites players and steals crops. It climbs one block, and cannot dig.</summary>
internal sealed class Goblin : NpcKind
{
    // A raider is after the crops, and attacks only a player who is in its way.
    private const int RaiderBlocks = 6;

    public Goblin()
    {
        Sight = 20;
        var raids = Fact("raids", npc => IsRaider(npc));
        var seesPrey = Fact("sees prey", npc => PreyOf(npc) is not null);

        Goal("attack", Attack, weight: 3, [seesPrey]);
        foreach (var (index, plot) in VillagePlan.Fields.Index())
        {
            // It tries the other field if it finds no path into the raid's target.
            var isTarget = Fact($"field {index + 1} is the target", npc =>
                npc.Find<Village>(0)?.Target == index ? 1 : 0.7
            );
            Goal(
                $"raid field {index + 1}",
                npc => npc.WalkTo(plot.Middle, within: 1.2) && npc.Wait(6) && npc.Call(Farming.Calls.Steal()),
                weight: 2,
                [raids, isTarget]
            );
        }

        Goal("prowl", npc => npc.Wander(IsRaider(npc) ? VillagePlan.Well : npc.Home, 12) && npc.Wait(1), weight: 0.1);
    }

    private static bool IsRaider(Mind npc) => npc.Find<Creature>(npc.Id)?.IsRaider() ?? false;

    private static SeenPlayer? PreyOf(Mind npc) =>
        npc.NearbyPlayers.FirstOrDefault(other => !VillagePlan.IsSafe(other.At)) is { } prey
        && (!IsRaider(npc) || prey.At.DistanceTo(npc.Here) <= RaiderBlocks)
            ? prey
            : null;

    /// <summary>It winds up before each bite, so that a player can strike first or step back.</summary>
    private static bool Attack(Mind npc)
    {
        if (PreyOf(npc) is not { } prey)
            return true;
        return npc.WalkTo(prey.At, within: 1.3)
            && npc.Wait(0.5)
            && (
                prey.At.DistanceTo(npc.Here) > BiteBlocks || (npc.Call(Fighting.Calls.Bite(prey.Id)) && npc.Wait(0.75))
            );
    }
}
