using Egregore.Protocol;

namespace Egregore.World;

/// <summary>Automatic keys for the rows that predicted code spawns in a replicated world.</summary>
/// <remarks>
/// A client cannot know the table's counter, since other players advance it. So the key follows from what both sides
/// know: the seat, and the tick of its call or rule. For a touch, the two rows take the place of the tick, in which the
/// sides may differ. The row takes the first free key from there. These keys lie in the upper half of the positive
/// integers, which the counter reaches only after a billion rows.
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

    /// <summary>The first key to try; 0 if no client predicts the call.</summary>
    /// <param name="seat">The call's sender.</param>
    /// <param name="tick">The tick in which its client has predicted it; 0 if none has.</param>
    /// <param name="arguments">The call's arguments.</param>
    public static int First(PeerId seat, uint tick, object arguments)
    {
        if (tick == 0)
            return 0;
        var offset = (uint)(((seat.Low ^ seat.High) * Mixer) >> 32);
        var occasion = arguments is TouchedRows rows ? HashOf(rows) : tick;
        return Wrap(offset + (occasion * KeysPerTick));
    }

    public static int Next(int key) => Wrap((uint)key + 1);

    private static uint HashOf(TouchedRows rows) => InputRuns.Checksum([.. rows.Own.Span, .. rows.Other.Span]);

    private static int Wrap(uint number) => (int)(Lowest | (number % Lowest));
}
