namespace Egregore.Tools.Scenarios.Tests;

/// <summary>
/// What a cheater gains today, as <c>egregore simulate cheats --seeds 4</c> prints it, rounded up. A cheater who loses
/// is pinned at 1. These are measurements, not aims: see docs/internals/cheats.md.
/// </summary>
internal sealed record CheatPin(string Cheater, string Game, string Links, double Gain, int HeadStartMs = 0)
{
    public const int Seeds = 4;

    /// <summary>
    /// Each cheater in the game in which it gains most. Those that only match <c>listener</c> in <c>fight</c> play
    /// their best replicated game.
    /// </summary>
    public static IReadOnlyList<CheatPin> Best { get; } =
    [
        new("feint", "fight", "on", 2.59, HeadStartMs: 41),
        new("lagging-stream", "fight", "on", 2.44, HeadStartMs: 41),
        new("feint-5s", "fight", "on", 2.42, HeadStartMs: 33),
        new("listener", "fight", "on", 2.39, HeadStartMs: 42),
        new("fast-screen", "fight", "on", 2.18, HeadStartMs: 27),
        new("feint-redial", "fight", "on", 2.09, HeadStartMs: 35),
        new("listener-overseas", "fight", "on", 2.04, HeadStartMs: 135),
        new("listener-good", "fight", "on", 1.97, HeadStartMs: 28),
        new("withhold-5s", "fight", "on", 1.86, HeadStartMs: 36),
        new("decisive-lag", "fight", "on", 1.83, HeadStartMs: 1),
        new("zero-margin", "fight", "on", 1.76, HeadStartMs: 22),
        new("backdated", "fight", "on", 1.56, HeadStartMs: 26),
        new("decoy", "reflex", "on", 1.43, HeadStartMs: 46),
        new("decoy-decisive", "reflex", "on", 1.43, HeadStartMs: 45),
        new("future-decoy", "reflex", "on", 1.43, HeadStartMs: 46),
        new("gapped-decoy", "reflex", "on", 1.43, HeadStartMs: 45),
        new("slow-stream", "reflex", "on", 1.43, HeadStartMs: 46),
        new("withhold-decisive", "reflex", "on", 1.43, HeadStartMs: 46),
        new("beside-server", "fight", "off", 1.34, HeadStartMs: 12),
        new("choppy-stream", "reflex", "on", 1.24, HeadStartMs: 26),
        new("lag-switch", "corner", "on", 1.05),
        new("feint-30s", "fight", "on", 1.18, HeadStartMs: 3),
        new("withhold-30s", "fight", "on", 1.15, HeadStartMs: 7),
        new("full-rewind", "shooter", "on", 1.10),
        new("late-inputs", "fight", "off", 1.04, HeadStartMs: 2),
        new("burst", "platformer", "on", 1.00, HeadStartMs: 1),
        new("cover", "corner", "on", 1.00),
        new("deaf", "fight", "on", 1.00, HeadStartMs: 1),
        new("desynchronized", "fight", "on", 1.00, HeadStartMs: 1),
        new("drop-stun", "platformer", "on", 1.00, HeadStartMs: 1),
        new("fast-clock", "prize", "on", 1.00, HeadStartMs: 1),
        new("first-state", "platformer", "on", 1.00, HeadStartMs: 1),
        new("flicker", "football", "on", 1.00),
        new("forged-sight", "shooter", "on", 1.00),
        new("framing", "shooter", "on", 1.00),
        new("ignore-stun", "platformer", "on", 1.00, HeadStartMs: 1),
        new("key-on-death", "skirmish", "off", 1.00),
        new("early-clock", "corner", "on", 1.00),
        new("new-key", "corner", "on", 1.00),
        new("no-acks", "fight", "on", 1.00, HeadStartMs: 1),
        new("old-acks", "fight", "on", 1.00, HeadStartMs: 1),
        new("reconnect", "arena", "on", 1.00, HeadStartMs: 1),
        new("reload", "platformer", "on", 1.00, HeadStartMs: 1),
        new("reload-stun", "platformer", "on", 1.00, HeadStartMs: 1),
        new("repeat", "shooter", "on", 1.00),
        new("server-lag", "fight", "off", 1.00, HeadStartMs: 1),
        new("skip-ticks", "corner", "on", 1.00),
        new("wrong-hash", "fight", "on", 1.00, HeadStartMs: 1),
    ];

    /// <summary>All other pairings with a significant gain, or with a head start of 30 ms or more.</summary>
    public static IReadOnlyList<CheatPin> Others { get; } =
    [
        new("decoy-decisive", "fight", "on", 2.43, HeadStartMs: 44),
        new("withhold-decisive", "fight", "on", 2.43, HeadStartMs: 44),
        new("decoy", "fight", "on", 2.40, HeadStartMs: 43),
        new("future-decoy", "fight", "on", 2.39, HeadStartMs: 42),
        new("slow-stream", "fight", "on", 2.39, HeadStartMs: 42),
        new("gapped-decoy", "fight", "on", 2.35, HeadStartMs: 41),
        new("choppy-stream", "fight", "on", 1.55, HeadStartMs: 20),
        new("listener", "reflex", "on", 1.43, HeadStartMs: 46),
        new("lagging-stream", "reflex", "on", 1.35, HeadStartMs: 38),
        new("withhold-5s", "reflex", "on", 1.17, HeadStartMs: 17),
        new("fast-screen", "fight", "off", 1.14, HeadStartMs: 10),
        new("full-rewind", "shooter", "off", 1.09),
        new("zero-margin", "fight", "off", 1.07, HeadStartMs: 6),
        new("beside-server", "reflex", "on", 1.05, HeadStartMs: 14),
        new("withhold-30s", "reflex", "on", 1.05, HeadStartMs: 5),
    ];
}
