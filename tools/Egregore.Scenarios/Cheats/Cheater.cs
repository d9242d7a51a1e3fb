using Egregore.Wire;

namespace Egregore.Scenarios.Cheats;

/// <summary>A kind of modified client.</summary>
/// <param name="Name">As on the command line.</param>
/// <param name="Modify">Creates its modifications, when the cheating begins.</param>
/// <param name="IsWithinWindow">Whether it only uses the window for late inputs, which any server has to allow.</param>
internal sealed record Cheater(string Name, Func<Contestant, Modification[]> Modify, bool IsWithinWindow = false)
{
    private const int SybilKeys = 25;

    // One frame less than the window.
    private static readonly int LateMs = InputForger.Limits.InputWindowMs - 20;

    /// <summary>The control: two honest players.</summary>
    public static Cheater Honest { get; } = new("honest", _ => []);

    /// <summary>The table in docs/internals/cheats.md describes them.</summary>
    public static IReadOnlyList<Cheater> All { get; } =
    [
        Honest,
        new("late-inputs", player => [new InputForger(player, () => LateMs)], IsWithinWindow: true),
        new("late-shots", player => [new ForgedSight(player, 0, LateMs)], IsWithinWindow: true),
        new("burst", player => [Burst(player)]),
        new("early-clock", player => [new FastClock(player, leadMsMax: 110, msPerFrame: 110)]),
        new("fast-clock", player => [new FastClock(player, leadMsMax: 5_000, msPerFrame: 4)]),
        new("first-state", player => [Burst(player), new RestartedCount(player)]),
        new("repeat", player => [new RepeatedInputs(player)]),
        new("skip-ticks", player => [new SkippedTicks(player)]),
        new("reconnect", player =>
            [Burst(player), new Periodic(player, 3_000, () => player.Test.Client.Connection?.Break())]
        ),
        new("reload", player =>
            [Burst(player), new Periodic(player, 8_000, () => player.Rejoin(player.Test.Client.Key, keepsSeat: true))]
        ),
        new("new-key", player =>
            [Burst(player), new Periodic(player, 8_000, () => player.Rejoin(player.World.Random.NextKey()))]
        ),
        new("key-on-death", player => [new NewKeyWhenDead(player)]),
        new("ignore-stun", _ => [new IgnoredCorrections()]),
        new("reload-stun", player => [new ReloadWhenStunned(player, keepsSeat: false)]),
        new("drop-stun", player => [new ReloadWhenStunned(player, keepsSeat: true)]),
        new("silent", player => [new InputForger(player, () => 7_000) { Tactic = DelayTactic.Exceed }]),
        new("fake-lag", player => [FakeLag(player, () => true)]),
        new("lag-switch", player => [FakeLag(player, () => player.World.NowMs % 4_000 < 2_000)]),
        new("rewrite-batch", player => [RewriteBatch(player)]),
        new("forged-receipts", player => Collude(player, keys: 1)),
        new("colluding", player => Collude(player, SybilKeys)),
        new("framing", player =>
            [new Accomplices(player, SybilKeys, one => Accomplices.Frame(one, player.Rival!.Test.Id))]
        ),
        new("isolated", _ => [new Isolation()]),
        new("decoy", player => [new Decoy(player, isMasked: false)]),
        new("masked-decoy", player => [new Decoy(player, isMasked: true)]),
        new("blinking-decoy", player => [new BlinkingDecoy(player)]),
        new("moved-decoy", player => [new MovedDecoy(player)]),
        new("sparse-stream", player => [new SparseStream(player, 1_400)]),
        new("choppy-stream", player => [new SparseStream(player, 300)]),
        new("delayed-stream", player => [new DelayedStream(player, 600)]),
        new("slow-stream", player => [new DelayedStream(player, 100)]),
        new("lagging-stream", player => [new DelayedStream(player, 60)]),
        new("skewed-stream", player => [new SkewedStream(player)]),
        new("forged-sight", player => [new ForgedSight(player, InputForger.Limits.InputWindowMs, int.MaxValue)]),
    ];

    /// <summary>Half a second ahead, as far as the server accepts inputs.</summary>
    private static FastClock Burst(Contestant player) => new(player, leadMsMax: 480, msPerFrame: 120);

    private static InputForger FakeLag(Contestant player, Func<bool> isOn) =>
        new(player, () => isOn() ? InputForger.Limits.DelayMsMax - (int)player.Test.Network.LatencyMs : 0)
        {
            Tactic = DelayTactic.Inflate,
        };

    private static InputForger RewriteBatch(Contestant player) =>
        new(player, () => player.Mode.MayBatch ? ProtocolLimits.BatchMs + 250 : 0)
        {
            Tactic = DelayTactic.Exceed,
            IsBatch = true,
        };

    /// <summary>It hides from honest players, and its accomplices confirm its stream.</summary>
    private static Modification[] Collude(Contestant player, int keys)
    {
        var inputs = RewriteBatch(player);
        return
        [
            inputs,
            new Isolation(),
            new Accomplices(player, keys, one =>
                Accomplices.SendReceipt(one, player.Test.Id, inputs.SentTick, inputs.SentState)
            ),
        ];
    }
}
