using Egregore.Voxels;
using Egregore.World;

namespace Egregore.Simulation.Immunity;

/// <summary>
/// The motion of a modified client. It accepts every state, so the client signs its own illegal steps and attests
/// those of others.
/// </summary>
internal sealed class ModifiedMotion(int tickRateHz) : ArenaMotion(tickRateHz), IMotion
{
    private const int Block = MoveState.BlockUnits;

    private readonly List<byte[]> _otherStory = [];
    private uint _tick;
    private long _calls;

    /// <summary>What it does now.</summary>
    public Cheat Cheat { get; set; }

    /// <summary>Whether it has made a step that the real rules reject.</summary>
    public bool HasOffended { get; private set; }

    /// <summary>The state that an equivocating client shows to half of its neighbours.</summary>
    public byte[] OtherStory(uint tick) => _otherStory[(int)tick - 1];

    Verdict IMotionRules.Check(ReadOnlySpan<byte> previous, ReadOnlySpan<byte> next, int ticks, Database world) =>
        Verdict.Accept;

    Verdict IMotionRules.CheckAnywhere(ReadOnlySpan<byte> previous, ReadOnlySpan<byte> next, int ticks) =>
        Verdict.Accept;

    void IMotion.Step(ReadOnlySpan<byte> state, ReadOnlySpan<byte> input, Database world, Span<byte> next)
    {
        Step(state, input, world, next);
        // The client calls it twice in each tick: for the real step, and then to extrapolate.
        if (++_calls % 2 == 0)
            return;
        _tick++;
        MoveState.TryRead(state, out var before);
        MoveState.TryRead(next, out var legal);
        Bend(before, legal).Write(next);
        var verdict = Cheat < Cheat.Equivocate ? CheckAnywhere(state, next, 1) : Check(state, next, 1, world);
        HasOffended |= Cheat != Cheat.None && verdict.Kind == VerdictKind.Reject;
        _otherStory.Add(next.ToArray());
        if (Cheat != Cheat.Equivocate || _tick == 1)
            return;
        MoveState.TryRead(OtherStory(_tick - 1), out var other);
        var turned = legal.Input with { Yaw = (ushort)(legal.Yaw + 20_000) };
        VoxelMovement.Step(other, turned, Voxels(world, 0), Limits).Write(OtherStory(_tick));
    }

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
