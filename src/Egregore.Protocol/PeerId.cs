using System.Buffers.Binary;
using System.ComponentModel;
using System.Globalization;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text.Json.Serialization;

namespace Egregore;

/// <summary>
/// A peer's globally unique id: the first 16 bytes of the SHA-256 of its raw public key (65 bytes, 0x04 || X || Y),
/// read big-endian. All devices of an account share one id. The default value means no peer.
/// </summary>
/// <remarks>In JSON, it is the string of <see cref="ToString"/>, or null for no peer.</remarks>
[JsonConverter(typeof(Protocol.PeerIdJsonConverter))]
public readonly partial record struct PeerId : IComparable<PeerId>
{
    /// <summary>The length of <see cref="ToString"/>.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public const int TextLength = 32;

    /// <summary>Whether this is the default value, which identifies no peer.</summary>
    public bool IsNone => (High | Low) == 0;

    /// <summary>Derives a peer's id from its public key.</summary>
    /// <param name="rawPoint">
    /// The uncompressed P-256 point, 65 bytes. For a point with a certificate (<see cref="Protocol.PlayerKeys"/>), the
    /// result is the player that the certificate names; it is not verified here.
    /// </param>
    /// <exception cref="ArgumentException">It has another length.</exception>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public static PeerId FromPublicKey(ReadOnlySpan<byte> rawPoint)
    {
        if (rawPoint.Length == Protocol.PlayerKeys.CertifiedBytes)
        {
            return Read(rawPoint[Protocol.PlayerKeys.PointBytes..]);
        }
        if (rawPoint.Length != 65)
        {
            throw new ArgumentException("A raw P-256 point has 65 bytes", nameof(rawPoint));
        }
        Span<byte> hash = stackalloc byte[32];
        SHA256.HashData(rawPoint, hash);
        return new PeerId(BinaryPrimitives.ReadUInt64BigEndian(hash), BinaryPrimitives.ReadUInt64BigEndian(hash[8..]));
    }

    /// <summary>Parses the format of <see cref="ToString"/>. Upper case is accepted.</summary>
    public static bool TryParse(ReadOnlySpan<char> text, out PeerId id)
    {
        id = default;
        if (
            text.Length != TextLength
            || !ulong.TryParse(text[..16], NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var high)
            || !ulong.TryParse(text[16..], NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var low)
        )
        {
            return false;
        }
        id = new PeerId(high, low);
        return true;
    }

    /// <summary>The id of a seat on this player's device. Seat 0 is the player itself.</summary>
    /// <remarks>To claim it, another player would need a key with that hash.</remarks>
    public PeerId LocalSeat(int number)
    {
        // It changes all digits, since games derive colours and spawn points from a few of them.
        var offset = unchecked((ulong)number * 0x9E3779B97F4A7C15);
        return new PeerId(unchecked(High + offset), unchecked(Low + (2 * offset)));
    }

    /// <summary>Compares the 16 bytes, most significant first.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public int CompareTo(PeerId other) => High != other.High ? High.CompareTo(other.High) : Low.CompareTo(other.Low);

    /// <summary>Differs between processes, so that players cannot choose ids that collide.</summary>
    /// <remarks>Pair-multiply-shift (Thorup, 2015). <see cref="HashCode"/> costs a browser eight calls.</remarks>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public override int GetHashCode()
    {
        var high = (HashSeeds.A + (High >> 32)) * (HashSeeds.B + (uint)High);
        var low = (HashSeeds.C + (Low >> 32)) * (HashSeeds.D + (uint)Low);
        return (int)((high + low) >> 32);
    }

    /// <summary>32 lower-case hexadecimal digits.</summary>
    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{High:x16}{Low:x16}");

    public static bool operator <(PeerId left, PeerId right) => left.CompareTo(right) < 0;

    public static bool operator >(PeerId left, PeerId right) => left.CompareTo(right) > 0;

    public static bool operator <=(PeerId left, PeerId right) => left.CompareTo(right) <= 0;

    public static bool operator >=(PeerId left, PeerId right) => left.CompareTo(right) >= 0;

    private static class HashSeeds
    {
        public static readonly ulong A = Draw(0);
        public static readonly ulong B = Draw(1);
        public static readonly ulong C = Draw(2);
        public static readonly ulong D = Draw(3);

        private static ulong Draw(int index) =>
            ((ulong)HashCode.Combine(index, 0) << 32) | (uint)HashCode.Combine(index, 1);
    }
}
