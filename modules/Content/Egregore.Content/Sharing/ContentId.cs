using System.Runtime.InteropServices;
using System.Security.Cryptography;
using Egregore.Protocol;

namespace Egregore.Content.Sharing;

/// <summary>The SHA-256 of an asset or a proposal. <c>A</c>, its first 8 bytes, is the asset's key.</summary>
public readonly record struct ContentId(ulong A, ulong B, ulong C, ulong D)
{
    /// <summary>The length of an id.</summary>
    public const int SizeBytes = 32;

    /// <summary>The id of some bytes.</summary>
    public static ContentId Of(ReadOnlySpan<byte> bytes) => Read(SHA256.HashData(bytes));

    /// <summary>Reads 32 bytes. Any other length gives an id that matches no asset.</summary>
    public static ContentId Read(ReadOnlySpan<byte> bytes) =>
        bytes.Length == SizeBytes ? MemoryMarshal.Read<ContentId>(bytes) : default;

    /// <summary>Reads 64 hexadecimal digits, as <see cref="ToString"/> writes them.</summary>
    public static bool TryParse(string? text, out ContentId id)
    {
        var isId = text is { Length: 2 * SizeBytes } && text.All(char.IsAsciiHexDigit);
        id = isId ? Read(Convert.FromHexString(text!)) : default;
        return isId;
    }

    /// <summary>The id as pages and reducers use it.</summary>
    public override string ToString() => Convert.ToHexStringLower(ToArray());

    /// <summary>Its 32 bytes.</summary>
    public byte[] ToArray() => MemoryMarshal.AsBytes((ReadOnlySpan<ulong>)[A, B, C, D]).ToArray();

    /// <summary>A player's pseudo-random number for this id.</summary>
    internal ulong HashWith(PeerId player) =>
        Of([.. ToArray(), .. BitConverter.GetBytes(player.High), .. BitConverter.GetBytes(player.Low)]).A;
}

public readonly partial record struct Member
{
    /// <summary>Converts between the two types of player id.</summary>
    public static implicit operator PeerId(Member member) => new(member.High, member.Low);

    /// <summary>Converts between the two types of player id.</summary>
    public static explicit operator Member(PeerId peer) => new(peer.High, peer.Low);
}
