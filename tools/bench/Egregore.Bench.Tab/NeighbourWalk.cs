using Egregore.Immunity.Detectors;
using Egregore.Voxels;
using Egregore.Wire;
using Egregore.World;

namespace Egregore.Bench.Tab;

/// <summary>A neighbour who runs to and fro and jumps, and a player who watches every step.</summary>
public sealed class NeighbourWalk
{
    /// <summary>States a second.</summary>
    public const int RateHz = 20;

    private const int CallsPerSecond = 30;

    private static readonly PeerId Neighbour = new(1, 2);

    private readonly MoveState[] _states;

    /// <param name="states">How many the neighbour sends.</param>
    public NeighbourWalk(int states)
    {
        _states = new MoveState[states];
        var body = default(MoveState);
        for (var i = 0; i < states; i++)
        {
            var buttons = MoveButtons.Forward | (i % 40 == 0 ? MoveButtons.Jump : 0);
            var input = new MoveInput(buttons, (ushort)(i / 100 % 2 * 32_768), 0);
            _states[i] = body = VoxelMovement.Step(body, input, new Plain(), MovementLimits.Default);
        }
    }

    /// <summary>What the neighbour sends.</summary>
    public IReadOnlyList<MoveState> States => _states;

    /// <summary>
    /// Does with each state what a player's machine does: the rules of movement, the hash chain and all detectors.
    /// </summary>
    /// <returns>Whether the neighbour is found honest, which it is.</returns>
    public bool Watch()
    {
        var watch = new Watch(RateHz, CallsPerSecond, 0);
        var chain = new ChainVerifier(Neighbour);
        Span<byte> state = stackalloc byte[MoveState.SizeBytes];
        for (var i = 1; i < _states.Length; i++)
        {
            _states[i].Write(state);
            chain.Add((uint)i, state);
            var verdict = VoxelMovement.Check(_states[i - 1], _states[i], 1, new Plain(), MovementLimits.Default);
            if (verdict.Kind != VerdictKind.Accept || watch.State((uint)i, verdict, i * 1_000L / RateHz) is not null)
                return false;
        }

        return true;
    }

    private readonly record struct Plain : IVoxelSource
    {
        public VoxelClass At(int x, int y, int z) => y < 0 ? VoxelClass.Solid : VoxelClass.Air;
    }
}
