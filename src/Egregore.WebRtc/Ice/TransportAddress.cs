using System.Buffers.Binary;
using System.Net;

namespace Egregore.WebRtc.Ice;

/// <summary>An IP address and port. Unlike <see cref="IPEndPoint"/>, it is a value and costs no allocation.</summary>
internal readonly record struct TransportAddress(ulong High, ulong Low, ushort Port, bool IsIPv6)
{
    public bool IsLoopback => IsIPv6 ? High == 0 && Low == 1 : (Low >> 24) == 127;

    public bool IsLinkLocal => IsIPv6 ? (High >> 54) == 0x3FA : (Low >> 16) == 0xA9FE;

    /// <summary>False for port 0, and for multicast, broadcast and unspecified addresses.</summary>
    public bool IsUnicast =>
        Port != 0 && (High | Low) != 0 && (IsIPv6 ? (High >> 56) != 0xFF : Low >> 28 != 0xE && Low != uint.MaxValue);

    /// <summary>Reads 4 or 16 bytes in network order. An IPv4-mapped IPv6 address becomes IPv4.</summary>
    public static TransportAddress FromBytes(ReadOnlySpan<byte> address, ushort port)
    {
        if (address.Length == 4)
            return new(0, BinaryPrimitives.ReadUInt32BigEndian(address), port, false);
        var high = BinaryPrimitives.ReadUInt64BigEndian(address);
        var low = BinaryPrimitives.ReadUInt64BigEndian(address[8..]);
        return high == 0 && low >> 32 == 0xFFFF ? new(0, low & uint.MaxValue, port, false) : new(high, low, port, true);
    }

    public static TransportAddress From(IPAddress address, int port) =>
        FromBytes(address.GetAddressBytes(), (ushort)port);

    /// <summary>Writes 4 or 16 bytes in network order, and returns their number.</summary>
    public int WriteAddress(Span<byte> to)
    {
        if (!IsIPv6)
        {
            BinaryPrimitives.WriteUInt32BigEndian(to, (uint)Low);
            return 4;
        }

        BinaryPrimitives.WriteUInt64BigEndian(to, High);
        BinaryPrimitives.WriteUInt64BigEndian(to[8..], Low);
        return 16;
    }

    public IPAddress ToIPAddress()
    {
        Span<byte> bytes = stackalloc byte[16];
        return new IPAddress(bytes[..WriteAddress(bytes)]);
    }

    public IPEndPoint ToEndPoint() => new(ToIPAddress(), Port);

    // Randomly seeded, unlike the compiler-generated hash, because peers choose their addresses.
    public override int GetHashCode() => HashCode.Combine(High, (uint)(Low >> 32), (uint)Low, Port);

    public override string ToString() => ToEndPoint().ToString();
}
