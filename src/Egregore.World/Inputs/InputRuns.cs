using System.Buffers.Binary;
using System.ComponentModel;
using Egregore.Protocol;

namespace Egregore.World;

/// <summary>
/// The payload of <see cref="Kind.Inputs"/>: the inputs of consecutive ticks, run-length encoded. Its layout is
/// <c>u32 header | (u8 ticks | input)+</c>. To the server, the header is the checksum of the state that the client
/// predicts after the last tick. To a peer, it is 0.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class InputRuns
{
    /// <summary>The bytes before the first run.</summary>
    public const int HeaderBytes = sizeof(uint);

    /// <summary>The size of the longest payload, in bytes.</summary>
    public static int SizeMax(int inputBytes) => HeaderBytes + (ProtocolLimits.InputTicksMax * (1 + inputBytes));

    /// <summary>The FNV-1a hash of a state. It is never 0, because 0 marks a message without a checksum.</summary>
    public static uint Checksum(ReadOnlySpan<byte> state)
    {
        var hash = 2166136261;
        foreach (var one in state)
            hash = (hash ^ one) * 16777619;
        return hash | 1;
    }

    /// <summary>Writes the header, and returns the payload's length.</summary>
    public static int Begin(Span<byte> payload, uint header)
    {
        BinaryPrimitives.WriteUInt32LittleEndian(payload, header);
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

/// <summary>Reads a payload of <see cref="InputRuns"/> tick by tick. A malformed one has no ticks.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public ref struct InputReader
{
    private readonly int _inputBytes;
    private readonly long _lastTick;
    private ReadOnlySpan<byte> _runs;
    private int _ticksLeftInRun;

    /// <param name="payload">Untrusted bytes.</param>
    /// <param name="inputBytes">The size of one input.</param>
    /// <param name="lastTick">The tick of the payload's last input.</param>
    public InputReader(ReadOnlySpan<byte> payload, int inputBytes, long lastTick)
    {
        _inputBytes = inputBytes;
        _lastTick = lastTick;
        Tick = lastTick - InputRuns.CountTicks(payload, inputBytes);
        if (Tick == lastTick)
            return;
        Header = BinaryPrimitives.ReadUInt32LittleEndian(payload);
        _runs = payload[InputRuns.HeaderBytes..];
    }

    /// <summary>See <see cref="InputRuns"/>.</summary>
    public uint Header { get; }

    /// <summary>The tick of <see cref="Input"/>.</summary>
    public long Tick { get; private set; }

    /// <summary>The current input.</summary>
    public ReadOnlySpan<byte> Input { get; private set; }

    /// <summary>Moves to the next tick. Returns false after the last one.</summary>
    public bool MoveNext()
    {
        if (Tick == _lastTick)
            return false;
        if (_ticksLeftInRun == 0)
        {
            _ticksLeftInRun = _runs[0];
            Input = _runs.Slice(1, _inputBytes);
            _runs = _runs[(1 + _inputBytes)..];
        }

        _ticksLeftInRun--;
        Tick++;
        return true;
    }
}
