namespace Egregore.Simulator;

/// <summary>The simulator's matrix: what the game of one run uses, and how its server is set up.</summary>
/// <remarks>
/// To add a feature, give it a flag here, rules in <see cref="MatrixGame"/>, and steps in <see cref="Actions"/>.
/// </remarks>
[Flags]
internal enum Features : long
{
    None = 0,

    /// <summary>Players move. Without it, the game has no ticks.</summary>
    Motion = 1 << 0,
    Rollback = 1 << 1,

    /// <summary>Players are controlled rows instead of built-in bodies.</summary>
    ControlledRows = 1 << 2,
    ClickToMove = 1 << 3,
    Zones = 1 << 4,
    Rooms = 1 << 5,
    RatedMatches = 1 << 6,
    LocalSeats = 1 << 7,
    Bots = 1 << 8,
    Spectators = 1 << 9,
    Replays = 1 << 10,
    DelayedSpectators = 1 << 11,
    HiddenRows = 1 << 12,
    Fog = 1 << 13,
    NearbyRows = 1 << 14,
    FastRows = 1 << 15,
    Areas = 1 << 16,
    SharedTables = 1 << 17,
    Saves = 1 << 18,
    Physics = 1 << 19,
    Npcs = 1 << 20,
    DirectLinks = 1 << 21,

    /// <summary>The server's budgets for rows and chat are small enough to be reached.</summary>
    TightBudgets = 1 << 22,
    Effects = 1 << 23,
    Accounts = 1 << 24,
    LagCompensation = 1 << 25,
    AutoKeys = 1 << 26,

    /// <summary>A deploy migrates tables with every kind of field, and keeps the game's version.</summary>
    Migrations = 1 << 27,

    /// <summary>More rows move than a tight budget can carry.</summary>
    Crowds = 1 << 28,

    /// <summary>A module has a part on the server, filters chat, and has a bug that makes its world fault.</summary>
    WorldModules = 1 << 29,

    /// <summary>Strangers link only if they agree, and there is a TURN server.</summary>
    PublicServer = 1 << 30,

    /// <summary>Seats have their own sights, and rows have a radius.</summary>
    Sights = 1L << 31,

    /// <summary>Seats pick up what they touch, and spawn rows after their steps.</summary>
    SeatRules = 1L << 32,

    /// <summary>A rollback room has more players than a client has links.</summary>
    LargeRooms = 1L << 33,

    /// <summary>Another region writes the same shared rows.</summary>
    Regions = 1L << 34,

    /// <summary>Days pass. Rooms hold stakes and long timers, and they sleep, expire or are ended.</summary>
    Months = 1L << 35,

    /// <summary>The operator makes backups, and returns the game to them.</summary>
    Backups = 1L << 36,
}

/// <summary>Which features a game can combine.</summary>
internal static class Matrix
{
    /// <summary>Each feature, and the share of runs that ask for it, in percent.</summary>
    private static readonly (Features Feature, int Percent)[] Shares =
    [
        .. Enum.GetValues<Features>()[1..]
            .Select(feature =>
                (
                    feature,
                    feature switch
                    {
                        Features.Motion => 92,
                        Features.Rooms or Features.Months or Features.Replays or Features.DelayedSpectators => 70,
                        Features.Rollback or Features.ControlledRows or Features.ClickToMove => 30,
                        Features.Physics or Features.Npcs or Features.TightBudgets or Features.LargeRooms => 25,
                        Features.Effects or Features.Accounts or Features.WorldModules => 30,
                        Features.Migrations or Features.Crowds or Features.PublicServer or Features.Backups => 20,
                        _ => 50,
                    }
                )
            ),
    ];

    /// <summary>The engine refuses a feature without all that it needs, or with one that it excludes.</summary>
    private static readonly (Features Feature, Features Needs, Features Excludes)[] Rules =
    [
        (Features.Rollback, Features.Motion, Features.None),
        (Features.ControlledRows, Features.Motion, Features.None),
        (Features.Zones, Features.Motion, Features.Rollback),
        (Features.RatedMatches, Features.Rooms, Features.None),
        (Features.LocalSeats, Features.None, Features.Zones),
        (Features.Bots, Features.Motion, Features.None),
        (Features.ClickToMove, Features.Motion, Features.ControlledRows | Features.Bots),
        (Features.Replays, Features.Rollback, Features.None),
        (Features.LargeRooms, Features.Rollback, Features.None),
        (Features.DelayedSpectators, Features.Replays | Features.Spectators, Features.None),
        (Features.Fog, Features.Motion, Features.Rollback),
        (Features.NearbyRows, Features.Motion, Features.None),
        (Features.Sights, Features.Motion, Features.None),
        (Features.SeatRules, Features.Motion, Features.None),
        (Features.FastRows, Features.Motion, Features.None),
        (Features.Areas, Features.Motion, Features.None),
        (Features.Saves, Features.Rooms, Features.Zones),
        (Features.LagCompensation, Features.FastRows, Features.None),
        (Features.AutoKeys, Features.None, Features.Zones),
        (Features.Crowds, Features.Motion, Features.Rollback),
        (Features.Regions, Features.SharedTables, Features.None),
        (Features.Backups, Features.None, Features.Regions),
        (Features.Months, Features.Rooms | Features.SharedTables, Features.None),
        (Features.Npcs, Features.Motion, Features.ControlledRows | Features.ClickToMove),
    ];

    public static IEnumerable<Features> Each => Shares.Select(share => share.Feature);

    public static bool Has(this Features features, Features wanted) => (features & wanted) == wanted;

    public static Features Draw(DeterministicRandom random) =>
        Allowed(
            Shares
                .Where(share => random.Chance(share.Percent, 100))
                .Aggregate(Features.None, (all, one) => all | one.Feature)
        );

    /// <summary>Removes the features that cannot be combined with the others.</summary>
    public static Features Allowed(Features features)
    {
        foreach (var (feature, needs, excludes) in Rules)
        {
            if (!features.Has(needs) || (features & excludes) != 0)
                features &= ~feature;
        }

        return features;
    }
}
