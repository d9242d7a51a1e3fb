using System.Buffers.Binary;
using System.ComponentModel;
using Egregore.Wire;

namespace Egregore.World;

/// <summary>
/// The payload of <see cref="Kind.Inputs"/>: the inputs of consecutive ticks, run-length encoded. Its layout is
/// <c>u32 checksum | (u8 ticks | input)+</c>. The checksum is of the state that the client predicts after the last
/// tick.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class InputRuns
{
    /// <summary>The bytes before the first run.</summary>
    public const int HeaderBytes = sizeof(uint);

    /// <summary>The size of the longest payload, in bytes.</summary>
    public static int SizeMax(int inputBytes) => HeaderBytes + (ProtocolLimits.InputTicksMax * (1 + inputBytes));

    /// <summary>The FNV-1a hash of a state. It is never 0, which means that a message has no checksum.</summary>
    public static uint Checksum(ReadOnlySpan<byte> state)
    {
        var hash = 2166136261;
        foreach (var one in state)
            hash = (hash ^ one) * 16777619;
        return hash | 1;
    }

    /// <summary>
    /// The hash of a state in a <see cref="MotionReceipt"/>. Without the salt, collisions are hard to aim for.
    /// </summary>
    public static ushort SaltedHash(ReadOnlySpan<byte> state, uint salt)
    {
        foreach (var one in state)
        {
            salt = (salt ^ one) * 0x9E3779B1;
            salt ^= salt >> 15;
        }

        return (ushort)salt;
    }

    /// <summary>Writes the header, and returns the payload's length.</summary>
    public static int Begin(Span<byte> payload, uint checksum)
    {
        BinaryPrimitives.WriteUInt32LittleEndian(payload, checksum);
        return HeaderBytes;
    }

    /// <summary>Appends one tick to a payload of that length, and returns the new length.</summary>
    public static int Append(Span<byte> payload, int length, ReadOnlySpan<byte> input)
    {
        if (length > HeaderBytes && payload[(length - input.Length)..length].SequenceEqual(input))
        {
            payload[length - input.Length - 1]++;
            return length;
        }

        payload[length] = 1;
        input.CopyTo(payload[(length + 1)..]);
        return length + 1 + input.Length;
    }

    /// <summary>The number of ticks in an untrusted payload; 0 if it is malformed or has too many.</summary>
    public static int CountTicks(ReadOnlySpan<byte> payload, int inputBytes)
    {
        if (payload.Length < HeaderBytes || (payload.Length - HeaderBytes) % (1 + inputBytes) != 0)
            return 0;
        var ticks = 0;
        for (var at = HeaderBytes; at < payload.Length; at += 1 + inputBytes)
        {
            ticks += payload[at];
            if (payload[at] == 0 || ticks > ProtocolLimits.InputTicksMax)
                return 0;
        }

        return ticks;
    }
}
