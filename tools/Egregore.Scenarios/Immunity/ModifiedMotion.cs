using Egregore.Voxels;
using Egregore.Wire;
using Egregore.World;

namespace Egregore.Scenarios.Immunity;

/// <summary>
/// The motion of a modified client. It accepts every state, so the client shows and signs its own illegal steps,
/// and accuses nobody.
/// </summary>
internal sealed class ModifiedMotion(int tickRateHz) : ArenaMotion(tickRateHz), IMotion
{
    private const int Block = MoveState.BlockUnits;

    private readonly Dictionary<uint, byte[]> _otherStory = [];
    private long _tick;

    /// <summary>The player whose steps it changes.</summary>
    public PeerId Self { get; set; }

    /// <summary>What it does now.</summary>
    public Cheat Cheat { get; set; }

    /// <summary>Whether it has made a step that the real rules reject.</summary>
    public bool HasOffended { get; private set; }

    /// <summary>The state that an equivocating client shows to half of its neighbours.</summary>
    public byte[] OtherStory(uint tick) => _otherStory[tick];

    Verdict IMotionRules.Check(ReadOnlySpan<byte> previous, ReadOnlySpan<byte> next, int ticks, Database world) =>
        Verdict.Accept;

    Verdict IMotionRules.CheckAnywhere(ReadOnlySpan<byte> previous, ReadOnlySpan<byte> next, int ticks) =>
        Verdict.Accept;

    void IMotion.Step(ReadOnlySpan<byte> state, ReadOnlySpan<byte> input, in StepContext step, Span<byte> next)
    {
        Step(state, input, step, next);
        // Other calls extrapolate, or repeat a tick.
        var tick = new MotionClock(TickRateHz).TickAt(step.TimeMs);
        if (step.Player != Self || tick <= _tick)
            return;
        _tick = tick;
        MoveState.TryRead(state, out var before);
        MoveState.TryRead(next, out var legal);
        Bend(before, legal).Write(next);
        var verdict =
            Cheat < Cheat.Equivocate
                ? CheckAnywhere(state, next, 1)
                : VoxelMovement.Check(before, Read(next), 1, Voxels(step, 0), Limits);
        HasOffended |= Cheat != Cheat.None && verdict.Kind == VerdictKind.Reject;
        _otherStory[(uint)tick] = next.ToArray();
        if (Cheat != Cheat.Equivocate || !_otherStory.TryGetValue((uint)tick - 1, out var other))
            return;
        var turned = legal.Input with { Yaw = (ushort)(legal.Yaw + 20_000) };
        VoxelMovement.Step(Read(other), turned, Voxels(step, 0), Limits).Write(OtherStory((uint)tick));
    }

    private static MoveState Read(ReadOnlySpan<byte> bytes) =>
        MoveState.TryRead(bytes, out var state) ? state : default;

    private MoveState Bend(in MoveState before, MoveState next) =>
        Cheat switch
        {
            Cheat.Speed or Cheat.Withhold => next with { X = next.X + next.VelocityX, Z = next.Z + next.VelocityZ },
            Cheat.Dash when _tick % TickRateHz == 0 => next with { VelocityX = 0, VelocityZ = 0 },
            Cheat.Dash when _tick % TickRateHz == 1 => next with { VelocityX = (short)Limits.Sprint, VelocityZ = 0 },
            Cheat.Teleport when _tick % (2 * TickRateHz) == 0 => next with
            {
                X = next.X + (next.X < 0 ? 24 * Block : -24 * Block),
            },
            Cheat.Fly => next with
            {
                Y = Math.Min(before.Y + (5 * Block / TickRateHz), 8 * Block),
                VelocityY = 0,
                Flags = MoveFlags.None,
            },
            Cheat.NoClip => VoxelMovement.Step(before, next.Input, new ArenaBlocks(HasWalls: false), Limits),
            _ => next,
        };
}
