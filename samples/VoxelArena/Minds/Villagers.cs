using System.Collections.Immutable;
using Egregore;
using Egregore.Npcs;
using static VoxelArena.Creations;
using static VoxelArena.VillageLife;

namespace VoxelArena.Minds;

/// <summary>
/// Sleeps at home, has lunch at the well, runs errands, and otherwise does the work that its kind adds. Planning that
/// costs more than sending a thought, so players who help run these minds.
/// </summary>
internal abstract class Villager : NpcKind
{
    private const int ReplanMeanMs = 1_000;
    private const int ErrandLastsSeconds = 30;
    private const string Intention = "intends to";

    private static readonly ImmutableArray<Activity> Errands =
    [
        new("have tools sharpened", VillagePlan.Smithy.Porch, FromHour: 14, Hours: 2, Worth: 20),
        new("buy bread", VillagePlan.Bakery.Porch, FromHour: 16, Hours: 2, Worth: 20),
        new("fetch water", VillagePlan.Well, FromHour: 19, Hours: 2, Worth: 20),
    ];

    protected Villager(string job, Position workplace, Func<Mind, bool> work)
    {
        ThinkMs = 500;
        Hosts = NpcHosts.Anyone;
        Allow(nameof(VillageLife.Calls.Mend), perMinute: 20);
        Allow(nameof(VillageLife.Calls.Hammer), perMinute: 30);
        Allow(nameof(VillageLife.Calls.Escape), perMinute: 20);

        // Facts are sensed in order, so the later ones see the new plan.
        Fact("has replanned", npc => npc.Random.Chance(ThinkMs, ReplanMeanMs) && Replan(npc, job, workplace));

        PlannedGoal("sleep", npc => npc.WalkTo(npc.Home, within: 0.8) && npc.Wait(10), weight: 3);
        PlannedGoal("have lunch", npc => npc.WalkTo(VillagePlan.Well, within: 3.5) && npc.Wait(10), weight: 2);
        foreach (var errand in Errands)
            PlannedGoal(errand.Name, npc => Run(npc, errand), weight: 1.5);
        Goal(job, work, weight: 1, [Fact("may work", npc => !IsNight(npc) || !Intends(npc, "sleep"))]);
        // This goal runs only when all others have failed.
        Goal("escape", npc => npc.Call(VillageLife.Calls.Escape(IsNight(npc) ? npc.Home : VillagePlan.Refuge)), 0.01);
    }

    public static bool IsNight(Mind npc) => npc.Find<Village>(0)?.IsNightAt(npc.TimeMs) ?? false;

    protected static bool Mend(Mind npc, Plot plot, double seconds) =>
        npc.WalkTo(plot.Porch, within: 1)
        && npc.Wait(seconds)
        && npc.Call(VillageLife.Calls.Mend(VillagePlan.Plots.IndexOf(plot)));

    private static bool Replan(Mind npc, string job, Position workplace)
    {
        if (npc.Find<Village>(0) is not { } village)
            return false;
        Activity[] errands = [.. Errands.Where(errand => !IsDone(npc, errand))];
        Activity[] routine =
        [
            new("sleep", npc.Home, FromHour: 21, Hours: 8, Worth: 4),
            new("have lunch", VillagePlan.Well, FromHour: 13, Hours: 1, Worth: 4),
            new(job, workplace, FromHour: 5, Hours: 16, Worth: 1),
        ];
        return npc.Remember(Intention, text: DayPlan.Next(errands, routine, npc.Here, village, npc.TimeMs).Name);
    }

    private static bool Run(Mind npc, Activity errand) =>
        npc.WalkTo(errand.At, within: 3.5)
        && npc.Forget(errand.Name)
        && npc.Remember(errand.Name, seconds: ErrandLastsSeconds);

    // A lying host could make the memory last for ever, but the server sets its time.
    private static bool IsDone(Mind npc, Activity errand) =>
        npc.TimeMs - npc.Recall(errand.Name)?.AtMs < ErrandLastsSeconds * 1_000;

    private static bool Intends(Mind npc, string activity) => npc.Recall(Intention)?.Text == activity;

    private void PlannedGoal(string name, Func<Mind, bool> run, double weight) =>
        Goal(name, run, weight, [Fact($"{Intention} {name}", npc => Intends(npc, name))]);
}

internal sealed class Smith()
    : Villager("forge", VillagePlan.Smithy.Porch, npc =>
        npc.WalkTo(VillagePlan.Smithy.Porch, within: 0.5)
        && npc.Call(VillageLife.Calls.Hammer())
        && npc.Wait(1)
        && npc.WalkTo(VillagePlan.At(-3.5, -9.5), within: 0.5)
        && npc.Wait(1)
    );

internal sealed class Baker()
    : Villager("bake and sell", VillagePlan.Bakery.Porch, npc =>
        npc.WalkTo(VillagePlan.Bakery.Porch, within: 0.5)
        && npc.Wait(15)
        && npc.WalkTo(npc.Home, within: 0.8)
        && npc.Wait(4)
    );

internal sealed class Farmer()
    : Villager("tend the fields", VillagePlan.At(0.5, 10.5), npc => Mend(npc, npc.Random.Pick(VillagePlan.Fields), 8));

/// <summary>Repairs what blasts have broken, and otherwise fills up the quarry.</summary>
internal sealed class Mason : Villager
{
    public Mason()
        : base("cut stone", VillagePlan.Quarry.Porch, npc =>
            Mend(npc, VillagePlan.Quarry, 5) && npc.Wander(VillagePlan.Quarry.Porch, 1)
        )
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
        Goal("escape", npc => npc.Call(VillageLife.Calls.Escape(npc.Home)), weight: 0.01);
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
        Goal(
            "escape",
            npc => LeaderOf(npc) is not { } at || (npc.Wait(2) && npc.Call(VillageLife.Calls.Escape(at))),
            0.01
        );
    }

    private static Position? LeaderOf(Mind npc) =>
        npc.NearbyPlayers.FirstOrDefault(other => npc.Recall(Leader, other.Id) is not null)?.At;
}
