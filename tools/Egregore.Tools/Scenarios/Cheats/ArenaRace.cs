using System.Runtime.InteropServices;
using Egregore.Testing;
using Egregore.Voxels;
using Egregore.World;
using VoxelArena;

namespace Egregore.Tools.Scenarios.Cheats;

/// <summary>
/// A race through the arena, with its own rules and terrain. At a random time, the bystander changes its name to a
/// direction. The score is the mean speed from then until the server has computed a step beyond the finish.
/// </summary>
internal sealed class ArenaRace(DeterministicRandom random) : Contest
{
    private const int Length = 30;

    // In the order of the yaw's quarter turns.
    private static readonly (string Name, int X, int Z)[] Directions =
    [
        ("North", 0, -1),
        ("West", -1, 0),
        ("South", 0, 1),
        ("East", 1, 0),
    ];

    private readonly int _direction = random.Next(Directions.Length);
    private readonly Dictionary<PeerId, (double Blocks, long Ms)> _runs = [];
    private long _startedMs;

    public override int WaitMs { get; } = 4_000 + random.Next(2_000);

    public override int PlayMs => 8_000;

    public override Game NewGame() => new VoxelArenaGame();

    public override void Start(TestWorld world, Contestant bystander)
    {
        _startedMs = world.NowMs;
        bystander.Call(Attendance.Calls.SetName(Directions[_direction].Name, 0));
    }

    public override void Steer(Contestant player, ReadOnlySpan<byte> state, long tick, Span<byte> input)
    {
        var buttons = MoveButtons.Forward | MoveButtons.Sprint | MoveButtons.Jump;
        MemoryMarshal.Write(
            input,
            IsDecisive(player) ? new VoxelInput((ushort)(_direction * 16_384), 0, buttons) : default
        );
    }

    public override void Move(TestPlayer player, ReadOnlySpan<byte> input) =>
        player.Move(MemoryMarshal.Read<VoxelInput>(input));

    public override bool IsDecisive(Contestant player) =>
        _startedMs != 0
        && player.Rows.Table<Attendance.Player, PeerId>().Rows.Any(row => row.Name == Directions[_direction].Name);

    public override void OnStep(Contestant player, Position from, Position to, long atMs)
    {
        var (_, x, z) = Directions[_direction];
        var (blocks, step) = (
            _runs.GetValueOrDefault(player.Test.Id).Blocks,
            ((to.X - from.X) * x) + ((to.Z - from.Z) * z)
        );
        if (_startedMs == 0 || blocks >= Length)
            return;
        _runs[player.Test.Id] = (blocks + step, atMs - _startedMs);
        if (step > 0 && player.ReactionsMs.Count == 0)
            player.ReactionsMs.Add(atMs - _startedMs);
    }

    public override bool HasFinished(Database server, PeerId player) =>
        _runs.GetValueOrDefault(player).Blocks >= Length;

    // A hill may stop a runner, whose speed is then averaged over the whole play.
    public override double Score(Database server, Contestant player) =>
        player
            .Ids.Select(id => _runs.GetValueOrDefault(id))
            .Max(run => run.Blocks * 1_000 / (run.Blocks >= Length ? run.Ms : PlayMs));
}
