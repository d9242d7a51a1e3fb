using System.Buffers.Binary;
using Egregore.Wire;

namespace Egregore.Immunity;

/// <summary>
/// What a witness tells truth about one account of a player: these steps obey the rules. The first and the last state
/// let truth join stretches to a path. The marks let it compare the path with the places that the player told it.
/// </summary>
/// <remarks>
/// <code>peer (16), first tick (4), states (2), first state, last state, one mark for each state (1)</code>
/// Little-endian. A stretch of no states accuses the player.
/// </remarks>
public readonly ref struct Stretch
{
    private const int HeadBytes = PeerId.SizeBytes + 6;

    private readonly ReadOnlySpan<byte> _bytes;
    private readonly int _stateBytes;

    private Stretch(ReadOnlySpan<byte> bytes, int stateBytes)
    {
        _bytes = bytes;
        _stateBytes = stateBytes;
    }

    /// <summary>The player who made the steps.</summary>
    public PeerId Peer => PeerId.Read(_bytes);

    /// <summary>The tick of the first state.</summary>
    public uint First => BinaryPrimitives.ReadUInt32LittleEndian(_bytes[PeerId.SizeBytes..]);

    /// <summary>The first state, and the last one behind it.</summary>
    public ReadOnlySpan<byte> Ends => _bytes.Slice(HeadBytes, 2 * _stateBytes);

    /// <summary>The <see cref="Mark"/> of each state; none: the witness accuses the player.</summary>
    public ReadOnlySpan<byte> Marks => _bytes[(HeadBytes + (2 * _stateBytes))..];

    /// <summary>Takes the next stretch off a stranger's bytes; false: they hold no whole one.</summary>
    public static bool TryRead(scoped ref ReadOnlySpan<byte> bytes, int stateBytes, out Stretch stretch)
    {
        stretch = default;
        if (bytes.Length < HeadBytes)
            return false;
        var count = BinaryPrimitives.ReadUInt16LittleEndian(bytes[(HeadBytes - 2)..]);
        var length = HeadBytes + (2 * stateBytes) + count;
        if (count > StateChain.CheckpointStatesMax + 1 || length > bytes.Length)
            return false;
        stretch = new Stretch(bytes[..length], stateBytes);
        bytes = bytes[length..];
        return true;
    }

    /// <summary>The bytes of a stretch.</summary>
    /// <param name="signed">What the player signed.</param>
    /// <param name="states">The states of its account, or none to accuse the player.</param>
    /// <param name="stateBytes">The size of a state.</param>
    /// <param name="salt">The witness's secret.</param>
    public static byte[] Write(in ChainCheckpoint signed, ReadOnlySpan<byte> states, int stateBytes, ulong salt)
    {
        var count = states.Length / stateBytes;
        var bytes = new byte[HeadBytes + (2 * stateBytes) + count];
        signed.Peer.Write(bytes);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(PeerId.SizeBytes), signed.End - (uint)count);
        BinaryPrimitives.WriteUInt16LittleEndian(bytes.AsSpan(HeadBytes - 2), (ushort)count);
        if (count == 0)
            return bytes;
        states[..stateBytes].CopyTo(bytes.AsSpan(HeadBytes));
        states[^stateBytes..].CopyTo(bytes.AsSpan(HeadBytes + stateBytes));
        for (var i = 0; i < count; i++)
            bytes[^(count - i)] = Mark(states.Slice(i * stateBytes, stateBytes), salt);
        return bytes;
    }

    /// <summary>
    /// One byte of a salted hash. A player does not know the salt, so another state passes once in 256 times.
    /// </summary>
    public static byte Mark(ReadOnlySpan<byte> state, ulong salt)
    {
        foreach (var unit in state)
            salt = (salt ^ (salt >> 29) ^ unit) * 0x9E3779B97F4A7C15;
        return (byte)(salt >> 56);
    }
}
