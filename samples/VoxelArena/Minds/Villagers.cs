using Egregore;
using Egregore.Npcs;
using static VoxelArena.VoxelArenaGame;

namespace VoxelArena.Minds;

/// <summary>Sleeps at home, has lunch at the well, and otherwise does the work that its kind adds.</summary>
internal abstract class Villager : NpcKind
{
    private const int LunchHour = 13;

    protected Villager(string job, Func<Mind, bool> work)
    {
        ThinkMs = 500;
        var night = Fact("night", npc => IsNight(npc));
        var noon = Fact("lunchtime", npc => npc.Find<Village>(0)?.HoursAt(npc.TimeMs) % 24 == LunchHour);

        Goal("sleep", npc => npc.WalkTo(npc.Home, within: 0.8) && npc.Wait(10), weight: 3, [night]);
        Goal("have lunch", npc => npc.WalkTo(VillagePlan.Well, within: 3.5) && npc.Wait(10), weight: 2, [noon]);
        Goal(job, work, weight: 1, [!night]);
        // This goal runs only when all others have failed.
        Goal("escape", npc => npc.Call(Calls.Escape(IsNight(npc) ? npc.Home : VillagePlan.At(0.5, -3.5))), 0.01);
    }

    public static bool IsNight(Mind npc) => npc.Find<Village>(0)?.IsNightAt(npc.TimeMs) ?? false;

    protected static bool Mend(Mind npc, Plot plot, double seconds) =>
        npc.WalkTo(plot.Porch, within: 1) && npc.Wait(seconds) && npc.Call(Calls.Mend(VillagePlan.Plots.IndexOf(plot)));
}

internal sealed class Smith()
    : Villager("forge", npc =>
        npc.WalkTo(VillagePlan.Smithy.Porch, within: 0.5)
        && npc.Call(Calls.Hammer())
        && npc.Wait(1)
        && npc.WalkTo(VillagePlan.At(-3.5, -9.5), within: 0.5)
        && npc.Wait(1)
    );

internal sealed class Baker()
    : Villager("bake and sell", npc =>
        npc.WalkTo(VillagePlan.Bakery.Porch, within: 0.5)
        && npc.Wait(15)
        && npc.WalkTo(npc.Home, within: 0.8)
        && npc.Wait(4)
    );

internal sealed class Farmer() : Villager("tend the fields", npc => Mend(npc, npc.Random.Pick(VillagePlan.Fields), 8));

/// <summary>Repairs what blasts have broken, and otherwise fills up the quarry.</summary>
internal sealed class Mason : Villager
{
    public Mason()
        : base("cut stone", npc => Mend(npc, VillagePlan.Quarry, 5) && npc.Wander(VillagePlan.Quarry.Porch, 1))
    {
        foreach (var (index, plot) in VillagePlan.Plots.Index())
        {
            var isDamaged = Fact($"plot {index} is damaged", npc =>
                ((npc.Find<Village>(0)?.Damaged >> index) & 1) == 1
            );
            Goal($"repair plot {index}", npc => Mend(npc, plot, 3), weight: 2.2, [isDamaged]);
        }
    }
}

/// <summary>Gives quests, so it stays where players can find it, also at night.</summary>
internal sealed class Traveller : NpcKind
{
    public Traveller()
    {
        ThinkMs = 1_000;
        Goal("wait for help", npc => npc.Wait(6) && npc.Wander(npc.Home, 1.5));
    }
}

/// <summary>A character from the studio. It lives where it was put, which may be far from the village.</summary>
internal sealed class Settler : NpcKind
{
    public Settler()
    {
        ThinkMs = 1_000;
        var night = Fact("night", npc => Villager.IsNight(npc));
        var hasGuest = Fact("has a guest", npc => npc.NearestPlayer?.At.DistanceTo(npc.Here) < NearBlocks);
        var lonely = Need("lonely", seconds: 180);
        var isLocal = Fact("lives near the village", npc =>
            npc.Find<Village>(0) is not null && npc.Home.DistanceTo(VillagePlan.Well) < 48
        );

        Action("meet at the well", npc => npc.WalkTo(VillagePlan.Well, 4) && npc.Wait(15), [!lonely], [isLocal]);
        Goal("listen", npc => npc.Wait(2), weight: 4, [hasGuest]);
        Goal("sleep", npc => npc.WalkTo(npc.Home) && npc.Wait(10), weight: 3, [night]);
        Goal("find company", wants: [!lonely], weight: 2, [isLocal, !night]);
        Goal("stroll", npc => npc.WalkTo(npc.Home, 8) && npc.Wander(npc.Home, 5) && npc.Wait(5), 1, [!night]);
        Goal("escape", npc => npc.Call(Calls.Escape(npc.Home)), weight: 0.01);
    }
}

/// <summary>Follows the player who escorts it, and waits if that player runs ahead.</summary>
internal sealed class Pilgrim : NpcKind
{
    public const string Leader = "follows";

    public Pilgrim()
    {
        Sight = 24;
        Goal("follow", npc => LeaderOf(npc) is not { } at || npc.WalkTo(at, within: 2.5));
        Goal("escape", npc => LeaderOf(npc) is not { } at || (npc.Wait(2) && npc.Call(Calls.Escape(at))), 0.01);
    }

    private static Position? LeaderOf(Mind npc) =>
        npc.NearbyPlayers.FirstOrDefault(other => npc.Recall(Leader, other.Id) is not null)?.At;
}
