using System.Runtime.InteropServices;

namespace Egregore.Tools.Scenarios.Cheats;

/// <summary>
/// Measures how soon a player answers its rival. Each reverses along x every 1.5 to 2.5 s, and copies the other's
/// newest known direction to y. The score is the inverse of the mean time from a turn until the answering step ends.
/// </summary>
internal sealed class ReflexContest(DeterministicRandom random) : Contest
{
    public const string Name = "reflex";

    private const int TickRateHz = 20;
    private const int Turns = 20;

    // For each seat, the ticks between its turns.
    private readonly int[][] _turns = [NewTurns(random), NewTurns(random)];

    // For each seat, its direction on the server, and the time of its turn if the rival has not answered that yet.
    private readonly (int Sign, long? AtMs)[] _cues = new (int, long?)[2];

    private readonly sbyte[] _answers = new sbyte[2];

    public override int PlayMs => 20_000;

    public override Game NewGame() =>
        new RaceGame
        {
            Rules = new TopDown
            {
                Speed = 1,
                Width = 60,
                Height = 60,
                TickRateHz = TickRateHz,
            },
        };

    public override void Steer(Contestant player, ReadOnlySpan<byte> state, long tick, Span<byte> input)
    {
        input.Clear();
        if (player.Rival is not null)
            MemoryMarshal.Write(input, new TopDownInput(DirectionAt(player, tick), _answers[player.Seat]));
    }

    public override void Watch(Contestant player)
    {
        if (player.Core.FindNeighbour(player.Rival!.Test.Id) is not { Track.IsEmpty: false } rival)
            return;
        _answers[player.Seat] = MemoryMarshal.Read<TopDownInput>(rival.Track.Newest[^player.Rules.InputSizeBytes..]).X;
        player.Press<TopDownInput>(held => held with { Y = _answers[player.Seat] });
    }

    public override bool IsDecisive(Contestant player) =>
        DirectionAt(player, player.Core.Player.Tick) != DirectionAt(player, player.Core.Player.Tick - 2);

    public override void OnStep(Contestant player, Position from, Position to, long atMs)
    {
        if (player is not { Rival: { } rival, IsPlaying: true })
            return;
        if (_cues[rival.Seat] is (var sign, { } cueMs) && Math.Sign(to.RawY - from.RawY) == sign)
        {
            player.ReactionsMs.Add(atMs - cueMs);
            _cues[rival.Seat].AtMs = null;
        }

        var direction = Math.Sign(to.RawX - from.RawX);
        if (direction == 0 || direction == _cues[player.Seat].Sign)
            return;
        // A turn without an answer counts until the next one.
        if (_cues[player.Seat].AtMs is { } missedMs)
            rival.ReactionsMs.Add(atMs - missedMs);
        _cues[player.Seat] = (direction, _cues[player.Seat].Sign == 0 ? null : atMs);
    }

    public override double Score(Database server, Contestant player) =>
        1_000 / (player.ReactionsMs.DefaultIfEmpty(PlayMs).Average() + (1_000.0 / TickRateHz));

    private static int[] NewTurns(DeterministicRandom random) =>
        [.. Enumerable.Range(0, Turns).Select(_ => random.Next(3 * TickRateHz / 2, 5 * TickRateHz / 2))];

    private sbyte DirectionAt(Contestant player, long tick)
    {
        var (turns, left) = (0, tick - player.FirstTick);
        while ((left -= _turns[player.Seat][turns]) >= 0)
            turns++;
        return (sbyte)(turns % 2 == 0 ? 127 : -127);
    }
}
