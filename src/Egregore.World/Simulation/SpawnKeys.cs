using Egregore.Protocol;

namespace Egregore.World;

/// <summary>Automatic keys for the rows that predicted code spawns in a replicated world.</summary>
/// <remarks>
/// A client cannot know the table's counter, since other players advance it. So the key follows from what both sides
/// know: the seat, and the tick of its call or rule. The row takes the first free key from there. These keys lie in the
/// upper half of the positive integers, which the counter reaches only after a billion rows.
/// </remarks>
internal static class SpawnKeys
{
    /// <summary>After so many taken keys, the row gets one from the counter.</summary>
    public const int AttemptsMax = 256;

    /// <summary>A call that claims a tick farther from the server's gets its keys from the counter.</summary>
    public const int TickErrorMsMax = 2_000;

    private const uint KeysPerTick = 16;
    private const uint Lowest = 1 << 30;

    // The ids of one device's seats differ only in their lowest bits.
    private const ulong Mixer = 0x9E37_79B9_7F4A_7C15;

    /// <summary>The first key to try. It is never 0.</summary>
    public static int First(PeerId seat, uint tick)
    {
        var offset = (uint)(((seat.Low ^ seat.High) * Mixer) >> 32);
        return Wrap(offset + (tick * KeysPerTick));
    }

    public static int Next(int key) => Wrap((uint)key + 1);

    private static int Wrap(uint number) => (int)(Lowest | (number % Lowest));
}
