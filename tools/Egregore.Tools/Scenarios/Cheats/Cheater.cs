using System.Runtime.InteropServices;
using Egregore.Testing;
using Egregore.World.Rollback;
using static Egregore.Netcode;

namespace Egregore.Tools.Scenarios.Cheats;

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

    /// <summary>Sends each input at the last moment.</summary>
    public static Cheater NoMargin { get; } = new("zero-margin", player => [new ZeroMargin(player)]);

    /// <summary>The same, and it sees up to twice as many frames as its twin.</summary>
    public static Cheater FastScreen { get; } =
        new("fast-screen", player => [new ZeroMargin(player) { HasFastScreen = true }]) { Game = FightContest.Name };

    /// <summary>All cheaters. The table in docs/internals/cheats.md describes them.</summary>
    public static IReadOnlyList<Cheater> All { get; } =
    [
        Honest,
        NoMargin,
        FastScreen,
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
        new("key-on-death", player => [new NewKeyWhenDead(player)]) { Game = SkirmishDuel.Name },
        new("ignore-stun", _ => [new IgnoredCorrections()]) { Netcode = Replicated },
        new("reload-stun", player => [new ReloadWhenStunned(player, keepsSeat: false)]) { Netcode = Replicated },
        new("drop-stun", player => [new ReloadWhenStunned(player, keepsSeat: true)]) { Netcode = Replicated },
        new("framing", player => [new Accusers(player, SybilKeys)]),
        new("full-rewind", player => [new ForgedViewTime(player, isBeyondRewind: false)]) { Game = "shooter" },
        new("forged-sight", player => [new ForgedViewTime(player, isBeyondRewind: true)]) { Game = "shooter" },
        Cover,
        OnLinks("listener", player => ForgedStream.Withheld(player, Always)),
        Listening("listener-good", TestLines.Good),
        Listening("listener-overseas", TestLines.Overseas),
        OnLinks("withhold-decisive", player => ForgedStream.Withheld(player, new Moments(player).IsNow)),
        Withholding("withhold-5s", everyMs: 5_000),
        Withholding("withhold-30s", everyMs: 30_000),
        OnLinks("choppy-stream", player => ForgedStream.Withheld(player, () => player.World.NowMs % 700 < 350)),
        OnLinks("decoy", player => ForgedStream.Frozen(player, Always)),
        OnLinks("decoy-decisive", player => ForgedStream.Frozen(player, new Moments(player).IsNow)),
        OnLinks("gapped-decoy", player => ForgedStream.BetweenSnapshots(player, aheadMs: 0)),
        OnLinks("future-decoy", player => ForgedStream.BetweenSnapshots(player, aheadMs: 700)),
        OnLinks("slow-stream", player => new DelayedStream(player, 100)),
        new("lagging-stream", Lag) { WithoutLinks = NoMargin },
        new("beside-server", Lag) { IsBesideServer = true },
        InRollback("server-lag", player => [new LagSwitch(player, 100, Always)]),
        InRollback("decisive-lag", player => [new LagSwitch(player, 230, new Moments(player, 50).IsNow)]),
        new("flicker", player => [new Flicker(player), .. Lag(player)])
        {
            Game = FootballContest.Name,
            IsBesideServer = true,
        },
        Feinting("feint"),
        Feinting("feint-5s", everyMs: 5_000),
        Feinting("feint-30s", everyMs: 30_000),
        Feinting("feint-redial", hangsUp: true),
        Forging("deaf", digest => digest),
        Forging("wrong-hash", digest => digest with { Count = 150 }),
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

    /// <summary>The cheater that plays the same way in a room without links; null if there is none.</summary>
    public Cheater? WithoutLinks { get; init; }

    /// <summary>
    /// Whether it feints, or withholds so rarely that its link stays ahead. Those are reported apart.
    /// </summary>
    public bool IsOccasional { get; init; }

    /// <summary>The lines of all players, in place of the near network.</summary>
    public TestLines? Lines { get; init; }

    /// <summary>Whether it is 1 ms from the server, and its rival on the far network.</summary>
    public bool IsBesideServer { get; init; }

    private static bool Always() => true;

    /// <summary>Gets the server's copy of each change at once, in case that is faster than the link's.</summary>
    private static ForgedDigest Deaf(Contestant player) => new(player, digest => digest);

    private static Cheater OnLinks(string name, Func<Contestant, Modification> stream) =>
        new(name, player => [Deaf(player), stream(player)]) { WithoutLinks = Honest };

    private static Cheater InRollback(string name, Func<Contestant, Modification[]> modify) =>
        new(name, modify) { Netcode = Rollback };

    private static Cheater Listening(string name, TestLines lines) =>
        new(name, player => [Deaf(player), ForgedStream.Withheld(player, Always)])
        {
            Game = FightContest.Name,
            Lines = lines,
        };

    private static Cheater Withholding(string name, int everyMs) =>
        OnLinks(name, player => ForgedStream.Withheld(player, new Moments(player, everyMs: everyMs).IsNow)) with
        {
            IsOccasional = true,
        };

    private static Cheater Feinting(string name, int everyMs = 1, bool hangsUp = false) =>
        new(name, player => Feint(player, everyMs, hangsUp))
        {
            Game = FightContest.Name,
            WithoutLinks = Honest,
            IsOccasional = true,
        };

    private static Cheater Forging(string name, Func<InputDigest, InputDigest> forge) =>
        InRollback(name, player => [new ForgedDigest(player, forge)]);

    private static ShiftedClock Burst(Contestant player) => new(player, shiftMs: 480, msPerFrame: 120);

    /// <summary>Shows its peers an attack 400 ms before a real one, which then meets the recovery of a block.</summary>
    private static Modification[] Feint(Contestant player, int everyMs, bool hangsUp)
    {
        var attack = MemoryMarshal.AsBytes([new FightGame.Pad(Attack: 1, Block: 0)]).ToArray();
        var feints = new Moments(player, lengthMs: 30, everyMs)
        {
            Cue = () =>
                ((FightContest)player.Contest).AttacksAt(player, player.Core.Player.Tick + player.Clock.TickAt(400)),
        };
        var stream = new ForgedStream(player, _ => feints.IsNow() ? attack : null);
        return hangsUp ? [Deaf(player), stream, new HangUp(player, feints.IsNow)] : [Deaf(player), stream];
    }

    /// <summary>Uses no input margin, and delays its stream to reach the rival just before the server's copy.</summary>
    private static Modification[] Lag(Contestant player) =>
        [new ZeroMargin(player), Deaf(player), new DelayedStream(player, SpareMs(player))];

    /// <summary>How early the stream of a client without an input margin reaches its rival.</summary>
    private static double SpareMs(Contestant player)
    {
        var (ownMs, rivalMs) = (player.Test.Network.LatencyMs, player.Rival!.Test.Network.LatencyMs);
        // An input is sent one one-way delay before its tick. The link has the mean delay of both players.
        return rivalMs + ownMs - ((ownMs + rivalMs) / 2) - 1;
    }
}
