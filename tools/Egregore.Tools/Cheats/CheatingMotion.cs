using Egregore.Voxels;
using Egregore.Wire;
using Egregore.World;
using Egregore.World.Interest;

namespace Egregore.Tools;

/// <summary>
/// The motion of a modified client: it shows illegal steps on the mesh, and signs them like any other. The server
/// computes the legal steps from its inputs.
/// </summary>
internal sealed class CheatingMotion(IMotion rules, Cheat cheat, PeerId self) : IMotion, IStateCompression
{
    private const int JumpEvery = 40;
    private const int RiseUnits = MoveState.BlockUnits / 8;
    private const int RiseMaxUnits = 8 * MoveState.BlockUnits;

    private readonly IStateCompression _crowd = UncompressedStates.Of(rules);
    private readonly byte[] _between = new byte[rules.StateSizeBytes];
    private long _newestMs;
    private int _steps;
    private int? _ground;

    /// <summary>Whether it can do that in this game.</summary>
    public static bool Knows(IMotion rules, Cheat cheat) =>
        cheat is not (Cheat.Fly or Cheat.NoClip) || rules.StateFields.Any(field => field.Name == "VelocityY");

    public int StateSizeBytes => rules.StateSizeBytes;

    public int TickRateHz => rules.TickRateHz;

    public bool IsFlat => rules.IsFlat;

    public ushort Fingerprint => rules.Fingerprint;

    public int InputSizeBytes => rules.InputSizeBytes;

    public IReadOnlyList<MotionField> InputFields => rules.InputFields;

    public IReadOnlyList<MotionField> StateFields => rules.StateFields;

    public Type? StateType => rules.StateType;

    public int RewindMs => rules.RewindMs;

    public int LookBytes => _crowd.LookBytes;

    public void BeginTick(long worldTimeMs) => rules.BeginTick(worldTimeMs);

    public Position Position(ReadOnlySpan<byte> state) => rules.Position(state);

    public int Reach(ReadOnlySpan<byte> state) => rules.Reach(state);

    public void Release(ReadOnlySpan<byte> state, Span<byte> input) => rules.Release(state, input);

    public void Teleport(Span<byte> state, Position destination) => rules.Teleport(state, destination);

    public void Push(Span<byte> state, Position velocity) => rules.Push(state, velocity);

    public Verdict Check(ReadOnlySpan<byte> previous, ReadOnlySpan<byte> next, int ticks, Database world) =>
        rules.Check(previous, next, ticks, world);

    /// <summary>Nothing looks wrong to it.</summary>
    public Verdict CheckAnywhere(ReadOnlySpan<byte> previous, ReadOnlySpan<byte> next, int ticks) => Verdict.Ignore;

    public void Start(PeerId peer, Span<byte> state) => rules.Start(peer, state);

    public void Step(ReadOnlySpan<byte> state, ReadOnlySpan<byte> input, in StepContext step, Span<byte> next)
    {
        rules.Step(state, input, step, next);
        // Other calls extrapolate a neighbour, or repeat a tick.
        if (step.Player != self || step.TimeMs <= _newestMs)
            return;
        _newestMs = step.TimeMs;
        _steps++;
        var more =
            cheat == Cheat.Speed ? 1
            : cheat == Cheat.Teleport && _steps % JumpEvery == 0 ? JumpEvery
            : 0;
        for (; more > 0; more--)
        {
            next.CopyTo(_between);
            rules.Step(_between, input, step, next);
        }

        if (
            cheat is Cheat.Fly or Cheat.NoClip
            && MoveState.TryRead(state, out var before)
            && MoveState.TryRead(next, out var after)
        )
        {
            (cheat == Cheat.Fly ? Rise(before, after) : GoOn(before, after)).Write(next);
        }
    }

    private MoveState Rise(in MoveState before, in MoveState after) =>
        after with
        {
            Y = Math.Min(before.Y + RiseUnits, (_ground ??= before.Y) + RiseMaxUnits),
            VelocityY = 0,
            Flags = MoveFlags.None,
        };

    private static MoveState GoOn(in MoveState before, in MoveState after)
    {
        var isStopped = Math.Abs(after.X - before.X) + Math.Abs(after.Z - before.Z) < MoveState.BlockUnits / 32;
        var isGoing = Math.Abs(before.VelocityX) + Math.Abs(before.VelocityZ) > 0;
        return isStopped && isGoing
            ? before with
            {
                X = before.X + before.VelocityX,
                Z = before.Z + before.VelocityZ,
            }
            : after;
    }

    public void Pack(ReadOnlySpan<byte> state, Span<byte> look) => _crowd.Pack(state, look);

    public void Unpack(Position position, ReadOnlySpan<byte> look, Span<byte> state) =>
        _crowd.Unpack(position, look, state);

    public long Restore(PeerId peer, Database world, Span<byte> state) => rules.Restore(peer, world, state);

    public void Keep(Truth truth, PeerId peer, ReadOnlySpan<byte> state, long timeMs) =>
        rules.Keep(truth, peer, state, timeMs);
}
