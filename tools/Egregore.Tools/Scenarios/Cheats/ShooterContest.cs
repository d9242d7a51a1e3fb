using System.Runtime.InteropServices;
using Egregore.World;

namespace Egregore.Tools.Scenarios.Cheats;

/// <summary>
/// Two players, one unit wide and seven units apart, strafe in and out of cover at seven units a second. They turn
/// every 0.3 to 0.9 s. Twice a second, each shoots at the centre of the other, if it draws the other outside the
/// cover. The score is the number of hits.
/// </summary>
internal sealed class ShooterContest(DeterministicRandom random) : Contest
{
    public const int ShotIntervalMs = 500;

    private readonly Strafing[] _paths = [new(random, speed: 7, tickRateHz: 20), new(random, speed: 7, tickRateHz: 20)];

    public override int WaitMs => 1_000;

    public override int PlayMs => 15_000;

    public override Game NewGame() => new ShooterGame();

    public override void Steer(Contestant player, ReadOnlySpan<byte> state, long tick, Span<byte> input)
    {
        var path = _paths[player.Seat % 2];
        var goal = player.Rival is null
            ? Position.At(20, 10)
            : Position.At(16.5 + (7 * player.Seat), 20 + path.At(tick - player.FirstTick));
        MemoryMarshal.Write(input, path.Toward(player.Rules.Position(state), goal));
    }

    public override void Act(Contestant player)
    {
        if (player.Rival is { } rival && player.Test.Draws(rival.Test) is { RawY: <= ShooterGame.CoverY } drawn)
            TryShoot(player, drawn);
    }

    // True while the player moves out of cover.
    public override bool IsDecisive(Contestant player) =>
        player.Test.Position.RawY > ShooterGame.CoverY && NewestInput(player).Y < 0;

    public override double Score(Database server, Contestant player) =>
        player.Ids.Sum(id => server.Table<ShooterGame.Score, PeerId>().Find(id)?.Hits ?? 0);

    /// <summary>Shoots at a position, if the weapon is ready.</summary>
    public static void TryShoot(Contestant player, Position at)
    {
        var here = player.Test.Position;
        if (player.World.NowMs - player.CalledMs >= ShotIntervalMs)
            player.Call(ShooterGame.Calls.Shoot(player.Rival!.Test.Id, at.RawX - here.RawX, at.RawY - here.RawY));
    }
}

/// <summary>Hitscan with lag compensation.</summary>
internal sealed partial class ShooterGame : Game
{
    /// <summary>Players beyond this y are in cover, in 1/256 unit.</summary>
    public const int CoverY = 21 * 256;

    [Table]
    public partial record Score([Key] PeerId Player, int Hits);

    protected override IMotion Motion =>
        new TopDown
        {
            Speed = 7,
            Width = 40,
            Height = 40,
            RewindMs = 250,
        };

    [Reducer]
    private void Shoot(ReducerContext ctx, PeerId target, int aimX, int aimY)
    {
        if (ctx.SeenBySender(target) is not { RawY: <= CoverY } seen)
            return;
        var (x, y) = ((double)seen.RawX - ctx.Here.RawX, (double)seen.RawY - ctx.Here.RawY);
        var aim = Math.Sqrt(((double)aimX * aimX) + ((double)aimY * aimY));
        if ((x * aimX) + (y * aimY) > 0 && Math.Abs((x * aimY) - (y * aimX)) <= 128 * aim)
            Scores.Put(new Score(ctx.Sender, (Scores.Find(ctx.Sender)?.Hits ?? 0) + 1));
    }
}
