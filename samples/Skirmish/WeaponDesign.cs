using Egregore;
using Egregore.Content;
using static Workshop;

/// <summary>Checks, suggests and draws weapons for the studio.</summary>
internal static class WeaponDesign
{
    public const int DamageMin = 5;
    public const int DamageMax = 100;
    public const int RangeMin = 3;
    public const int RangeMax = 15;
    public const int ReloadMsMin = 120;
    public const int ReloadMsMax = 1_000;

    private const int ReloadStepMs = 10;
    private const int StandardRange = 10;
    private const int PowerMax = 100;

    /// <summary>At the standard range, a weapon's power is its damage per second. More range costs more.</summary>
    public static void Check(Weapon weapon, ContentCheck check)
    {
        var weightedDamage = 1_000 * weapon.Damage * (weapon.Range + StandardRange) / (2 * StandardRange);
        check.Budget("Power", weightedDamage / weapon.ReloadMs, PowerMax);
    }

    public static Weapon Generate(DeterministicRandom random) =>
        new(
            Name: random.Pick(["Wasp", "Thumper", "Needle", "Old Faithful"]),
            Damage: random.Next(DamageMin, DamageMax + 1),
            Range: random.Next(RangeMin, RangeMax + 1),
            ReloadMs: ReloadStepMs * random.Next(ReloadMsMin / ReloadStepMs, (ReloadMsMax / ReloadStepMs) + 1)
        );

    /// <summary>A grip and a barrel, in SVG.</summary>
    public static string Draw(Weapon weapon)
    {
        var length = 3 * weapon.Range;
        var thickness = 4 + (weapon.Damage / 10);
        return $"<path d='M10 46V28h{length}' fill='none' stroke='#678' stroke-width='{thickness}'/>";
    }
}
