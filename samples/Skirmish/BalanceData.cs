/// <summary>
/// The contents of balance.json. Distances are in tiles, speeds and pushes in tiles per second, and a pace is a share
/// of a player's speed.
/// </summary>
public sealed record BalanceData(
    RoundStats Round,
    PlayerStats Player,
    MonsterStats Monster,
    BotStats Bot,
    BulletStats Bullet,
    ProjectileStats Rocket,
    ProjectileStats Grenade,
    BlastStats Blast,
    PickupStats Pickup
);

public sealed record RoundStats(int LengthMs, int BreakMs);

/// <summary>They also apply to bots. <c>Ammo</c> is the number of rockets after a spawn.</summary>
public sealed record PlayerStats(int Health, int Ammo, int AmmoMax, ushort RespawnMs, int ShieldMs);

public sealed record MonsterStats(int Health, ushort RespawnMs, float Pace, int Damage, float Push, int ReloadMs);

/// <summary>A bot tries to stay at <c>Distance</c> from its enemy.</summary>
public sealed record BotStats(float Pace, float Distance, int ReactionMs, int ReloadMs);

/// <summary>What all rifles share. The rest is in <see cref="Workshop.Weapon"/>, which players can design.</summary>
public sealed record BulletStats(float HitRadius, float Push, float CratePush);

public sealed record ProjectileStats(float Speed, int FuseMs, int ReloadMs);

/// <summary>The damage and the pushes are those at the centre.</summary>
public sealed record BlastStats(float Radius, int Damage, float Push, float CratePush);

public sealed record PickupStats(int RespawnMs, int Rockets, short BoostPercent, int BoostMs);
