using System.ComponentModel;
using System.Runtime.InteropServices;

namespace Egregore.World.Rollback;

/// <summary>
/// A summary of the inputs that a rollback client knows, sent at the start of each input message. A
/// <see cref="HeardInputs"/>
/// follows for each slot whose inputs it has beyond the confirmed tick, and then its own <see cref="InputRuns"/>.
/// </summary>
/// <param name="ConfirmedTick">The low bits of the newest tick that the server has confirmed to it.</param>
/// <param name="Hash">The hash of the listed slots' inputs, in order.</param>
/// <param name="Slots">The number of listed slots.</param>
/// <param name="State">Whether it can use confirmations.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
[StructLayout(LayoutKind.Sequential, Pack = 1)]
public readonly record struct InputDigest(uint ConfirmedTick, uint Hash, byte Slots, ReplicaState State)
{
    /// <summary>The maximum number of slots in one digest: all players of a room.</summary>
    public const int SlotsMax = 16;

    /// <summary>The size of the longest digest with its slots, in bytes.</summary>
    public const int SizeMax = HeadBytes + (SlotsMax * SlotBytes);

    internal const int HeadBytes = 10;
    internal const int SlotBytes = 3;

    /// <summary>The size of the digest at the start of an untrusted payload; 0 if it is malformed.</summary>
    public static int SizeOf(ReadOnlySpan<byte> payload) =>
        MemoryMarshal.TryRead(payload, out InputDigest digest)
        && digest.Slots <= SlotsMax
        && HeadBytes + (digest.Slots * SlotBytes) is var size
        && size <= payload.Length
            ? size
            : 0;

    /// <summary>The slots of a digest whose size has been checked.</summary>
    internal static ReadOnlySpan<HeardInputs> SlotsOf(ReadOnlySpan<byte> payload) =>
        MemoryMarshal.Cast<byte, HeardInputs>(payload[HeadBytes..SizeOf(payload)]);
}

/// <summary>One slot of an <see cref="InputDigest"/>.</summary>
/// <param name="Slot">The slot.</param>
/// <param name="Ticks">For how many ticks after the confirmed one the client has its inputs.</param>
/// <param name="IsOnTime">1 if they come in time without the server.</param>
[StructLayout(LayoutKind.Sequential, Pack = 1)]
internal readonly record struct HeardInputs(byte Slot, byte Ticks, byte IsOnTime);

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
}
