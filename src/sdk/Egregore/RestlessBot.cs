using Egregore.World;

namespace Egregore;

/// <summary>Holds down something else every second.</summary>
internal sealed class RestlessBot(ulong seed) : IBot
{
    private const int Ticks = 20;

    private readonly DeterministicRandom _random = new(seed);
    private int _tick;

    public ReducerCall? Step(Database world, ReadOnlySpan<byte> state, Span<byte> input)
    {
        if (_tick++ % Ticks == 0)
        {
            foreach (ref var part in input)
                part = (byte)_random.Next(256);
        }

        return null;
    }
}
