using System.Collections.Immutable;
using static Combat;

/// <summary>The contents of balance.json. Distances are in tiles.</summary>
public sealed record BalanceData(
    HeroStats Hero,
    StrikeStats Strike,
    SkillSet Skills,
    RootsStats Roots,
    ImmutableArray<Species> Monsters,
    ImmutableArray<QuestTerms> Quests
);

/// <summary>
/// Level n takes <c>XpScale</c> × (n - 1)² points of experience. The sword after grade n costs <c>SwordPrice</c> × n².
/// </summary>
public sealed record HeroStats(
    int LevelMax,
    int XpScale,
    int Health,
    int HealthPerLevel,
    int ApplesMax,
    int SwordPrice
);

/// <summary>The basic attack. Monsters share its reach and its wait, but have their own damage.</summary>
public sealed record StrikeStats(double Reach, int WaitMs, int Damage, int DamagePerLevel, int DamagePerSword);

public sealed record SkillSet(SkillStats Whirl, SkillStats Bolt, SkillStats Dash);

/// <summary>A hero learns the skill at <c>Level</c>. Its damage is relative to a strike's.</summary>
public sealed record SkillStats(int Level, int WaitMs, float Range, int DamagePercent);

/// <summary>The Rotking's special attack.</summary>
public sealed record RootsStats(double Range, double Radius, int DelayMs, int Damage);

/// <summary>A kind of monster. <c>Worth</c> scales its rewards, and one that hunts attacks unprovoked.</summary>
public sealed record Species(Kind Kind, int Level, int Health, int Damage, short SpeedPercent, int Worth, bool Hunts);

/// <summary>How many of which kind to defeat. Each quest has stronger prey, and the last one repeats.</summary>
public sealed record QuestTerms(Kind Prey, int Count, int Xp, int Gold);
