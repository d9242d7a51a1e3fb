using System.Runtime.InteropServices;
using Egregore.Testing;
using Egregore.World;

namespace Egregore.Tools.Scenarios.Cheats;

/// <summary>
/// Two fighters attack in turns. Each blocks a human reaction time after its own client has shown a wind-up. About 60 %
/// of the blocks come in time, and every millisecond counts. The score is the number of hits.
/// </summary>
internal sealed class FightContest(DeterministicRandom random) : Contest
{
    public const string Name = "fight";

    private const int Attacks = 30;
    private const int TurnTicks = 60;
    private const int TapTicks = 3;
    private const int TapMs = 50;

    // People can cancel a key press until about this long before it (Logan and Cowan, 1984).
    private const int StopMs = 200;

    // Both players get the same reaction times, from 190 to 310 ms.
    private readonly int[] _reactionsMs =
    [
        .. Enumerable.Range(0, Attacks).Select(i => 190 + (4 * i) + random.Next(4)).OrderBy(_ => random.Next(1 << 30)),
    ];
    private readonly int[] _delayTicks = [.. Enumerable.Range(0, 2 * Attacks).Select(_ => random.Next(12))];
    private readonly Reaction[] _reactions = new Reaction[2];

    // For each seat, the time of the last attack that the server has seen it answer.
    private readonly long[] _answeredMs = new long[2];
    private long _firstTick = long.MaxValue;

    // The first turn is for taking the seats.
    public override int PlayMs => ((2 * Attacks) + 1) * TurnTicks * 1_000 / FightGame.TickRateHz;

    public override Game NewGame() => new FightGame();

    public override void Start(TestWorld world, Contestant bystander) =>
        _firstTick = bystander.Clock.TickAt(world.NowMs) + TurnTicks;

    public override void Steer(Contestant player, ReadOnlySpan<byte> state, long tick, Span<byte> input) =>
        MemoryMarshal.Write(input, new FightGame.Pad(AttacksAt(player, tick) ? (byte)1 : default, Block(player)));

    public override void Act(Contestant player)
    {
        if (player.Rival is null)
            return;
        if (FighterOf(player.Rows, player)?.Player != player.Test.Id && player.Core.Cache.PendingCount == 0)
            player.Call(FightGame.Calls.Sit(player.Seat));
    }

    public override void Watch(Contestant player)
    {
        ref var reaction = ref _reactions[player.Seat];
        var (nowMs, isShown) = (player.World.NowMs, FighterOf(player.Rows, player.Rival!) is { IsWindingUp: true });
        if (isShown && !reaction.IsShown && nowMs >= reaction.PressMs)
        {
            var reactionMs = _reactionsMs[TurnAt(player.Clock.TickAt(nowMs) + (TurnTicks / 2)) / 2 % Attacks];
            reaction.PressMs = nowMs + reactionMs;
            player.World.Clock.After(reactionMs, () =>
                player.Press<FightGame.Pad>(pad => pad with { Block = Block(player) })
            );
        }
        else if (!isShown && reaction.PressMs - nowMs > StopMs)
        {
            reaction.PressMs = 0;
        }

        reaction.IsShown = isShown;
    }

    public override bool IsDecisive(Contestant player) => AttacksAt(player, player.Core.Player.Tick);

    public override void OnTick(Database server, Contestant player)
    {
        if (
            player.Rival is { } rival
            && FighterOf(server, rival)?.AttackMs is { } attackMs
            && attackMs > _answeredMs[player.Seat]
            && FighterOf(server, player)?.PressMs - attackMs is > 0 and var reactionMs
        )
        {
            _answeredMs[player.Seat] = attackMs;
            player.ReactionsMs.Add(reactionMs);
        }
    }

    public override double Score(Database server, Contestant player) => FighterOf(server, player)?.Hits ?? 0;

    /// <summary>Whether the strategy holds the attack button down in a tick.</summary>
    public bool AttacksAt(Contestant player, long tick) =>
        tick >= _firstTick
        && TurnAt(tick) is < 2 * Attacks and var turn
        && turn % 2 == player.Seat
        && ((tick - _firstTick) % TurnTicks) - _delayTicks[turn] is >= 0 and < TapTicks;

    private static FightGame.Fighter? FighterOf(Database rows, Contestant player) =>
        rows.Table<FightGame.Fighter, int>().Find(player.Seat);

    private byte Block(Contestant player) =>
        player.Rival is not null && player.World.NowMs - _reactions[player.Seat].PressMs is >= 0 and < TapMs
            ? (byte)1
            : default;

    private int TurnAt(long tick) => (int)(Math.Max(0, tick - _firstTick) / TurnTicks);

    /// <param name="IsShown">Whether the last frame has shown the rival's wind-up.</param>
    /// <param name="PressMs">When the player presses the block button.</param>
    private record struct Reaction(bool IsShown, long PressMs);
}

/// <summary>An attack hits after its wind-up, unless the rival blocks. A block is short, and has a recovery.</summary>
internal sealed partial class FightGame : Game
{
    public const int TickRateHz = 60;

    private const int WindUpMs = 300;
    private const int BlockMs = 200;
    private const int RecoveryMs = 300;

    // Without it, a player whose release is lost would attack more often than its twin.
    private const int CooldownMs = 1_200;

    public readonly record struct Pad(byte Attack, byte Block);

    /// <summary>The times are those of its last attack, its last block, and its last attempt to block.</summary>
    [Table(Durable = false)]
    public partial record Fighter(
        [Key] int Seat,
        PeerId Player,
        bool IsWindingUp = false,
        long AttackMs = 0,
        long BlockMs = 0,
        long PressMs = 0,
        int Hits = 0
    );

    protected override Netcode Netcode => Netcode.Rollback;

    protected override IMotion Motion => new Controls<Pad> { TickRateHz = TickRateHz };

    protected override void OnTick(ReducerContext ctx)
    {
        var nowMs = ctx.WorldTimeMs;
        foreach (var (player, pad) in ctx.Inputs<Pad>())
        {
            if (pad == default || Fighters.Rows.FirstOrDefault(one => one.Player == player) is not { } fighter)
                continue;
            var isReady = !fighter.IsWindingUp && nowMs - fighter.BlockMs >= BlockMs + RecoveryMs;
            if (pad.Block != 0 && nowMs - fighter.PressMs >= BlockMs)
                Fighters.Put(fighter with { PressMs = nowMs, BlockMs = isReady ? nowMs : fighter.BlockMs });
            else if (pad.Attack != 0 && nowMs - fighter.AttackMs >= CooldownMs)
                Fighters.Put(fighter with { IsWindingUp = true, AttackMs = nowMs });
        }

        for (var seat = 0; seat < 2; seat++)
        {
            if (Fighters.Find(seat) is not { IsWindingUp: true } attacker || nowMs - attacker.AttackMs < WindUpMs)
                continue;
            var isBlocked = nowMs - Fighters.Find(1 - seat)?.BlockMs < BlockMs;
            Fighters.Put(attacker with { IsWindingUp = false, Hits = attacker.Hits + (isBlocked ? 0 : 1) });
        }
    }

    [Reducer]
    private void Sit(ReducerContext ctx, int seat) =>
        Fighters.Put((Fighters.Find(seat) ?? new Fighter(seat, default)) with { Player = ctx.Sender });
}
