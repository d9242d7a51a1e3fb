using System.Runtime.InteropServices;
using Egregore.Physics;
using Egregore.Testing;
using Egregore.World;

namespace Egregore.Tools.Scenarios.Cheats;

/// <summary>
/// Scramble's first course, without bots. Both players run as a bot would, in the same lane, and shove the rival when
/// it is close ahead. The score is the distance that a player has covered, averaged over the race.
/// </summary>
internal sealed class ScrambleContest(DeterministicRandom random) : Contest
{
    public const string Name = "scramble";

    // People change their keys at most about ten times a second.
    private const int DecisionTicks = 3;

    private readonly int[] _luck = [.. Enumerable.Range(0, 256).Select(_ => 2 + random.Next(98))];
    private readonly (long Decision, CharacterInput Input)[] _held = new (long, CharacterInput)[2];
    private readonly double[] _distances = new double[2];

    // The countdown takes seven seconds.
    public override int PlayMs => 22_000;

    public override Game NewGame() => new Scramble { HasBots = false };

    public override void Start(TestWorld world, Contestant bystander) => bystander.Call(Racing.Calls.Start());

    public override void Steer(Contestant player, ReadOnlySpan<byte> state, long tick, Span<byte> input)
    {
        input.Clear();
        if (player.Rival is null || !player.IsPlaying)
            return;
        ref var held = ref _held[player.Seat];
        if (tick / DecisionTicks != held.Decision)
        {
            var own = MemoryMarshal.Read<CharacterState>(state);
            var obstacles = player.Rows.Table<Machinery.Obstacle, int>().Rows;
            var next = Autopilot.Think(round: 0, seat: 11, own, obstacles, _luck[tick / DecisionTicks % _luck.Length]);
            // Both as of the same tick. A drawn rival is older than the own state, by a time that depends on the clock.
            var seen = player.Core.Rollback!.Replica.Simulation.Avatars.Find(player.Rival.Test.Id);
            Position? rival = seen.IsEmpty ? null : MemoryMarshal.Read<CharacterState>(seen).Position;
            var shoves = rival?.DistanceTo(own.Position) < 1.8 && rival?.Z < own.Position.Z;
            held = (
                tick / DecisionTicks,
                next with
                {
                    Buttons = next.Buttons | (shoves ? CharacterButtons.Primary : 0),
                }
            );
        }

        MemoryMarshal.Write(input, held.Input);
    }

    public override bool IsDecisive(Contestant player) => _held[player.Seat].Input.Buttons != 0;

    public override void OnTick(Database server, Contestant player)
    {
        if (player is { Rival: not null, IsPlaying: true } && player.World.PositionOf(player.Test.Id) is { } at)
            _distances[player.Seat] += Math.Max(0, -at.Z) / (PlayMs * player.Rules.TickRateHz / 1_000.0);
    }

    public override double Score(Database server, Contestant player) => _distances[player.Seat];

    public override void Move(TestPlayer player, ReadOnlySpan<byte> input) =>
        player.Move(MemoryMarshal.Read<CharacterInput>(input));
}
