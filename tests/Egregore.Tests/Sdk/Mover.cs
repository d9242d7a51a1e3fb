using System.Runtime.InteropServices;
using Egregore.World;

namespace Egregore.Tests;

/// <summary>One player of a motion. Every step must stay within the motion's reach.</summary>
internal sealed class Mover<TState, TInput>
    where TState : unmanaged
    where TInput : unmanaged
{
    private readonly IMotion _motion;
    private readonly byte[] _state;

    public Mover(Motion<TState, TInput> motion)
    {
        (_motion, _state) = (motion, new byte[motion.StateSizeBytes]);
        _motion.Start(default, _state);
    }

    /// <summary>The tables that doors read; null: all are empty.</summary>
    public Database? World { get; init; }

    public TState State
    {
        get => MemoryMarshal.Read<TState>(_state);
        set => MemoryMarshal.Write(_state, value);
    }

    public Position Position => _motion.Position(_state);

    public void Teleport(Position destination) => _motion.Teleport(_state, destination);

    public void Push(int x, int y) => _motion.Push(_state, Position.FromRaw(x, y, 0));

    public void Step(TInput input, int ticks = 1)
    {
        Span<byte> before = stackalloc byte[_state.Length];
        for (; ticks > 0; ticks--)
        {
            _state.CopyTo(before);
            var step = World is null ? default : new StepContext(World, default, 0);
            _motion.Step(before, MemoryMarshal.AsBytes(new ReadOnlySpan<TInput>(in input)), step, _state);
            if (!Position.IsWithinRaw(_motion.Reach(before), _motion.Position(before)))
                Assert.Fail($"{MemoryMarshal.Read<TState>(before)} to {State} exceeds {_motion.Reach(before)}.");
        }
    }
}
