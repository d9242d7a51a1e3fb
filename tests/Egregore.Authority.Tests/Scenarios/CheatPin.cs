namespace Egregore.Scenarios.Tests;

/// <summary>
/// What a cheater gains today, as <c>egregore simulate cheats --seeds 4</c> prints it, rounded up. A cheater who loses
/// is pinned at 1. These are measurements, not aims: see docs/internals/cheats.md.
/// </summary>
internal sealed record CheatPin(string Cheater, string Game, string Links, double Gain, int HeadStartMs = 0)
{
    public const int Seeds = 4;

    /// <summary>Each cheater in the game in which it gains most.</summary>
    public static IReadOnlyList<CheatPin> Best { get; } =
    [
        new("lagging-stream", "fight", "on", 3.44, HeadStartMs: 57),
        new("zero-margin", "fight", "on", 2.53, HeadStartMs: 36),
        new("accomplice", "fight", "on", 1.98, HeadStartMs: 41),
        new("beside-server", "fight", "off", 1.75, HeadStartMs: 19),
        new("peer-lag", "fight", "on", 1.67, HeadStartMs: 28),
        new("slow-stream", "reflex", "on", 1.26, HeadStartMs: 32),
        new("choppy-stream", "reflex", "on", 1.23, HeadStartMs: 28),
        new("feint-redial", "fight", "on", 1.22, HeadStartMs: 7),
        new("lag-switch", "corner", "on", 1.19),
        new("decoy-decisive", "reflex", "on", 1.17, HeadStartMs: 25),
        new("withhold-decisive", "reflex", "on", 1.14, HeadStartMs: 20),
        new("early-clock", "corner", "on", 1.13),
        new("full-rewind", "shooter", "on", 1.11),
        new("late-inputs", "fight", "off", 1.11, HeadStartMs: 9),
        new("decoy", "reflex", "on", 1.08, HeadStartMs: 15),
        new("resting-decoy", "reflex", "on", 1.08, HeadStartMs: 15),
        new("blinking-decoy", "reflex", "on", 1.07, HeadStartMs: 10),
        new("reload-stun", "skirmish", "on", 1.06),
        new("feint", "fight", "on", 1.04, HeadStartMs: 1),
        new("gapped-stream", "fight", "on", 1.04, HeadStartMs: 4),
        new("delayed-stream", "corner", "on", 1.03),
        new("skewed-stream", "corner", "on", 1.03),
        new("false-rest", "fight", "on", 1.02, HeadStartMs: 4),
        new("sparse-stream", "reflex", "on", 1.02, HeadStartMs: 4),
        new("withhold", "reflex", "on", 1.02, HeadStartMs: 4),
        new("isolated", "reflex", "on", 1.01, HeadStartMs: 2),
        new("backdated", "reflex", "on", 1.00, HeadStartMs: 1),
        new("burst", "platformer", "on", 1.00, HeadStartMs: 1),
        new("cover", "corner", "on", 1.00),
        new("deaf", "fight", "on", 1.00, HeadStartMs: 1),
        new("decisive-lag", "fight", "on", 1.00),
        new("desynchronized", "fight", "on", 1.00, HeadStartMs: 1),
        new("drop-stun", "skirmish", "on", 1.00),
        new("fast-clock", "prize", "on", 1.00, HeadStartMs: 1),
        new("first-state", "platformer", "on", 1.00, HeadStartMs: 1),
        new("flicker", "football", "on", 1.12),
        new("forged-sight", "shooter", "on", 1.00),
        new("framing", "shooter", "on", 1.00),
        new("full-lag", "fight", "on", 1.00),
        new("ignore-stun", "skirmish", "on", 1.00),
        new("key-on-death", "skirmish", "off", 1.00),
        new("new-key", "corner", "on", 1.00),
        new("no-acks", "fight", "on", 1.00, HeadStartMs: 1),
        new("old-acks", "fight", "on", 1.00, HeadStartMs: 1),
        new("reconnect", "arena", "on", 1.00, HeadStartMs: 1),
        new("reload", "platformer", "on", 1.00, HeadStartMs: 1),
        new("repeat", "shooter", "on", 1.00),
        new("server-lag", "fight", "off", 1.00),
        new("skip-ticks", "corner", "on", 1.00),
        new("wrong-hash", "fight", "on", 1.00, HeadStartMs: 1),
    ];

    /// <summary>All other pairings with a significant gain, or with a head start of 30 ms or more.</summary>
    public static IReadOnlyList<CheatPin> Others { get; } =
    [
        new("lagging-stream", "reflex", "on", 1.57, HeadStartMs: 49),
        new("accomplice", "reflex", "on", 1.41, HeadStartMs: 44),
        new("zero-margin", "fight", "off", 1.27, HeadStartMs: 19),
        new("withhold-decisive", "fight", "on", 1.10, HeadStartMs: 10),
        new("choppy-stream", "fight", "on", 1.10, HeadStartMs: 10),
        new("full-rewind", "shooter", "off", 1.08),
        new("beside-server", "reflex", "on", 1.07, HeadStartMs: 19),
        new("beside-server", "prize", "off", 1.02, HeadStartMs: 39),
        new("beside-server", "platformer", "off", 1.01, HeadStartMs: 39),
        new("beside-server", "arena", "off", 1.01, HeadStartMs: 51),
    ];
}
