using System.ComponentModel;
using System.Runtime.InteropServices;
using Egregore.Protocol;

namespace Egregore.World.Rollback;

/// <summary>
/// What a rollback client knows, sent at the start of each input message. A <see cref="HeardChange"/> follows for each
/// change of input that it has beyond the confirmed tick, and then its own <see cref="InputRuns"/>.
/// </summary>
/// <param name="ConfirmedTick">The low bits of the newest tick that the server has confirmed to it.</param>
/// <param name="Count">The number of listed changes.</param>
/// <param name="State">Whether it can use confirmations.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
[StructLayout(LayoutKind.Sequential, Pack = 1)]
public readonly record struct InputDigest(uint ConfirmedTick, byte Count, ReplicaState State)
{
    /// <summary>The size of the longest digest with its changes, in bytes.</summary>
    public const int SizeMax = HeadBytes + (SlotsMax * ChangesPerSlotMax * ChangeBytes);

    /// <summary>The client itself, and those from which it hears directly.</summary>
    private const int SlotsMax = 1 + ProtocolLimits.RollbackLinksMax;

    /// <summary>The server forwards a player's further changes.</summary>
    internal const int ChangesPerSlotMax = 12;
    internal const int HeadBytes = 6;
    internal const int ChangeBytes = 4;

    /// <summary>The size of the digest at the start of an untrusted payload; 0 if it is malformed.</summary>
    public static int SizeOf(ReadOnlySpan<byte> payload) =>
        MemoryMarshal.TryRead(payload, out InputDigest digest)
        && HeadBytes + (digest.Count * ChangeBytes) is var size
        && size <= Math.Min(payload.Length, SizeMax)
            ? size
            : 0;

    /// <summary>The changes of a digest whose size has been checked.</summary>
    internal static ReadOnlySpan<HeardChange> ChangesOf(ReadOnlySpan<byte> payload) =>
        MemoryMarshal.Cast<byte, HeardChange>(payload[HeadBytes..SizeOf(payload)]);
}

/// <summary>One entry of an <see cref="InputDigest"/>.</summary>
/// <param name="Slot">The player's slot.</param>
/// <param name="Ticks">The tick of the change, counted from the confirmed one.</param>
/// <param name="Hash">The hash of the new input.</param>
[StructLayout(LayoutKind.Sequential, Pack = 1)]
internal readonly record struct HeardChange(byte Slot, byte Ticks, ushort Hash)
{
    /// <summary>The entry that says that a slot's link is ahead of the server.</summary>
    public static HeardChange Ahead(int slot) => new((byte)slot, 0, 0);
}

/// <summary>How a client's copy of a rollback room relates to the server's.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum ReplicaState : byte
{
    /// <summary>It waits for the first keyframe of its connection.</summary>
    Loading,

    /// <summary>Its confirmed ticks had the server's checksums.</summary>
    Synchronized,

    /// <summary>A checksum did not match, so the client asks for a keyframe.</summary>
    Desynchronized,

    /// <summary>Its device cannot run the confirmed ticks in time, so the client asks for a keyframe.</summary>
    Behind,
}
