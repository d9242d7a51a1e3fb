using Egregore.World.Rollback;
using static Egregore.Netcode;

namespace Egregore.Scenarios.Cheats;

/// <summary>A kind of modified client.</summary>
/// <param name="Name">The name on the command line.</param>
/// <param name="Modify">Creates its modifications, when the cheating begins.</param>
internal sealed record Cheater(string Name, Func<Contestant, Modification[]> Modify)
{
    private const int SybilKeys = 25;

    /// <summary>The control: two honest players.</summary>
    public static Cheater Honest { get; } = new("honest", _ => []);

    /// <summary>Steps out of cover, shoots and steps back, in one packet.</summary>
    public static Cheater Cover { get; } = new("cover", player => [new GhostPeek(player)]) { Game = "corner" };

    /// <summary>Withholds its stream, and gets its rival's from a second key.</summary>
    public static Cheater Accomplice { get; } =
        new("accomplice", player => [.. Withhold(player, Always), new Forwarder(player)]) { NeedsLinks = true };

    /// <summary>All cheaters. The table in docs/internals/cheats.md describes them.</summary>
    public static IReadOnlyList<Cheater> All { get; } =
    [
        Honest,
        new("zero-margin", player => [new ZeroMargin(player)]),
        new("late-inputs", player => [new ShiftedClock(player, shiftMs: -130, msPerFrame: 2)]),
        new("backdated", player => [new Backdating(player)]),
        new("burst", player => [Burst(player)]),
        new("early-clock", player => [new ShiftedClock(player, shiftMs: 110, msPerFrame: 110)]),
        new("fast-clock", player => [new ShiftedClock(player, shiftMs: 5_000, msPerFrame: 4)]),
        new("first-state", player => [Burst(player), new RestartedCount(player)]),
        new("repeat", player => [new RepeatedInputs(player)]),
        new("skip-ticks", player => [new SkippedTicks(player)]),
        new("lag-switch", player => [new LagSwitch(player, 200, () => player.World.Clock.NowMs % 4_000 < 2_000)]),
        new("reconnect", player =>
            [Burst(player), new Periodic(player, 3_000, () => player.Test.Client.Connection?.Break())]
        ),
        new("reload", player =>
            [Burst(player), new Periodic(player, 8_000, () => player.Rejoin(player.Test.Client.Key, keepsSeat: true))]
        ),
        new("new-key", player =>
            [Burst(player), new Periodic(player, 8_000, () => player.Rejoin(player.World.Random.NextKey()))]
        ),
        new("key-on-death", player => [new NewKeyWhenDead(player)]) { Game = "skirmish" },
        new("ignore-stun", _ => [new IgnoredCorrections()]) { Netcode = Replicated },
        new("reload-stun", player => [new ReloadWhenStunned(player, keepsSeat: false)]) { Netcode = Replicated },
        new("drop-stun", player => [new ReloadWhenStunned(player, keepsSeat: true)]) { Netcode = Replicated },
        new("framing", player => [new Accusers(player, SybilKeys)]),
        new("full-rewind", player => [new ForgedViewTime(player, isBeyondRewind: false)]) { Game = "shooter" },
        new("forged-sight", player => [new ForgedViewTime(player, isBeyondRewind: true)]) { Game = "shooter" },
        Cover,
        OnLinks("isolated", _ => [new Isolation()]),
        OnLinks("withhold", player => Withhold(player, Always)),
        OnLinks("withhold-decisive", player => Withhold(player, new DecisiveMoments(player).IsNow)),
        OnLinks("decoy", player => Fake(player, Always)),
        OnLinks("decoy-decisive", player => Fake(player, new DecisiveMoments(player).IsNow)),
        OnLinks("blinking-decoy", player => Fake(player, () => player.World.NowMs % 6_000 < 1_000)),
        OnLinks("resting-decoy", player =>
            [new Listener(player), new FakedStream(player, Always) { PromisedTicks = player.Rules.TickRateHz }]
        ),
        OnLinks("sparse-stream", player => Withhold(player, Between(player, 1_400))),
        OnLinks("choppy-stream", player => Withhold(player, Between(player, 200))),
        OnLinks("delayed-stream", player => [new Listener(player), new DelayedStream(player, 600)]),
        OnLinks("slow-stream", player => [new Listener(player), new DelayedStream(player, 100)]),
        OnLinks("lagging-stream", Lag),
        OnLinks("skewed-stream", player => [new SkewedStream(player)]),
        new("beside-server", Lag) { IsBesideServer = true },
        Accomplice,
        InRollback("server-lag", player => [new LagSwitch(player, 100, Always)]),
        InRollback("decisive-lag", player =>
            [new LagSwitch(player, 230, new DecisiveMoments(player, 50).IsNow), new Listener(player)]
        ),
        InRollback("peer-lag", player => [new DelayedStream(player, SpareMs(player) + 5)], needsLinks: true),
        InRollback(
            "full-lag",
            player => [new LagSwitch(player, 100, Always), new DelayedStream(player, 100)],
            needsLinks: true
        ),
        new("flicker", player => [new Flicker(player), .. Lag(player)])
        {
            Game = FootballContest.Name,
            IsBesideServer = true,
        },
        Feinting("feint", hangsUp: false),
        Feinting("feint-redial", hangsUp: true),
        InRollback(
            "gapped-stream",
            player => [new Listener(player), new GappedStream(player, new DecisiveMoments(player, 200).IsNow)],
            needsLinks: true
        ),
        InRollback(
            "false-rest",
            player =>
                [
                    new Listener(player),
                    new GappedStream(player, new DecisiveMoments(player).IsNow, player.Rules.TickRateHz),
                ],
            needsLinks: true
        ),
        Forging("deaf", digest => digest),
        Forging("desynchronized", digest => digest with { State = ReplicaState.Desynchronized }),
        Forging("no-acks", digest => digest with { ConfirmedTick = 0 }),
        InRollback("old-acks", player =>
            [
                new Flicker(player),
                new ForgedDigest(player, digest => digest with { ConfirmedTick = digest.ConfirmedTick - 200 }),
            ]
        ),
    ];

    /// <summary>The only game in which this cheat applies; null for all games.</summary>
    public string? Game { get; init; }

    /// <summary>The only netcode in which this cheat applies; null for both.</summary>
    public Netcode? Netcode { get; init; }

    /// <summary>Whether it plays honestly while direct links are off.</summary>
    public bool NeedsLinks { get; init; }

    /// <summary>Whether it is 1 ms from the server, and its rival on the far network.</summary>
    public bool IsBesideServer { get; init; }

    private static bool Always() => true;

    private static Cheater OnLinks(string name, Func<Contestant, Modification[]> modify) =>
        new(name, modify) { NeedsLinks = true };

    private static Cheater InRollback(string name, Func<Contestant, Modification[]> modify, bool needsLinks = false) =>
        new(name, modify) { Netcode = Rollback, NeedsLinks = needsLinks };

    private static Cheater Feinting(string name, bool hangsUp) =>
        OnLinks(name, player => [new Listener(player), new Feints(player, hangsUp)]) with
        {
            Game = FightContest.Name,
        };

    private static Cheater Forging(string name, Func<InputDigest, InputDigest> forge) =>
        InRollback(name, player => [new ForgedDigest(player, forge)]);

    private static ShiftedClock Burst(Contestant player) => new(player, shiftMs: 480, msPerFrame: 120);

    private static Modification[] Withhold(Contestant player, Func<bool> isOn) =>
        [new Listener(player), new WithheldStream(isOn)];

    private static Modification[] Fake(Contestant player, Func<bool> isOn) =>
        [new Listener(player), new FakedStream(player, isOn)];

    /// <summary>True except for one tick in each interval.</summary>
    private static Func<bool> Between(Contestant player, int intervalMs) =>
        () => player.Core.Player.Tick % player.Clock.TickAt(intervalMs) != 0;

    /// <summary>Uses no input margin, and delays its stream to reach the rival just before it is due.</summary>
    private static Modification[] Lag(Contestant player) =>
        [new ZeroMargin(player), new Listener(player), new DelayedStream(player, SpareMs(player))];

    /// <summary>How early the stream of a client without an input margin reaches its rival.</summary>
    private static double SpareMs(Contestant player)
    {
        var (ownMs, rivalMs) = (player.Test.Network.LatencyMs, player.Rival!.Test.Network.LatencyMs);
        // An input is sent one one-way delay before its tick. The link has the mean delay of both players.
        return Math.Max(rivalMs, 20) + ownMs - ((ownMs + rivalMs) / 2) - 1;
    }
}
