using Egregore;
using Egregore.Npcs;
using static Combat;

/// <summary>It fights the hero who has hurt it most, and never strays far from its lair.</summary>
internal sealed class Monster : NpcKind
{
    private const int CommonSight = 6;
    private const int BossSight = 12;
    private const int RoamRadius = 5;
    private const int ChaseRadius = 20;
    private const double ReachMargin = 0.5;

    private const int IdleSecondsMin = 3;
    private const int IdleSecondsMax = 8;
    private const int AttackSeconds = 1;
    private const int SummonEverySeconds = 5;

    private readonly Species _species;

    public Monster(Species species)
    {
        _species = species;
        Sight = IsBoss ? BossSight : CommonSight;
        Hosts = NpcHosts.Server;

        var hasFoe = Fact("has a foe", npc => FoeOf(npc) is not null);
        Goal("fight", Fight, considers: [hasFoe]);
        Goal("roam", Roam, weight: 0.1);
    }

    public override string Name => _species.Kind.ToString();

    private bool IsBoss => _species.Kind == Kind.Rotking;

    private static bool Roam(Mind npc) =>
        npc.Wander(npc.Home, RoamRadius) && npc.Wait(npc.Random.Next(IdleSecondsMin, IdleSecondsMax + 1));

    private bool Fight(Mind npc)
    {
        if (FoeOf(npc) is not { } foe)
            return true;
        var second = npc.TimeMs / 1_000;
        if (IsBoss && second % SummonEverySeconds == 0)
            return npc.Call(BossFight.Calls.Summon()) && npc.Wait(AttackSeconds);
        return npc.WalkTo(foe.At, within: Orchard.Tuning.Strike.Reach - ReachMargin)
            && npc.Call(Combat.Calls.Strike(foe.Id))
            && npc.Wait(AttackSeconds);
    }

    private SeenPlayer? FoeOf(Mind npc)
    {
        var threats = npc.Memories.OrderByDescending(memory => memory.Value);
        return threats
            .Select(memory => npc.Locate(memory.About))
            .Append(_species.Hunts ? npc.NearestPlayer : null)
            .FirstOrDefault(foe => foe?.At.DistanceTo(npc.Home) < ChaseRadius);
    }
}
