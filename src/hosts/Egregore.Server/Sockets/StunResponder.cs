using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using Egregore.Wire;

namespace Egregore.Server.Sockets;

/// <summary>
/// Answers STUN Binding requests (RFC 8489) with the sender's address and nothing else. A request has at least 20
/// bytes; the response has 32, or 44 for IPv6. Not thread-safe.
/// </summary>
/// <remarks>
/// Source addresses can be forged, so the rate limit keeps no state for each: addresses share a fixed number of token
/// buckets, by a hash whose seed is random.
/// </remarks>
/// <param name="perSecond">
/// The rate limit for one IPv4 address or one IPv6 /48, which could otherwise empty all buckets.
/// </param>
internal sealed class StunResponder(int perSecond)
{
    public const int ResponseBytesMax = HeaderBytes + 8 + 16;

    private const int HeaderBytes = 20;
    private const ushort BindingRequest = 0x0001;
    private const ushort BindingSuccess = 0x0101;
    private const ushort XorMappedAddress = 0x0020;
    private const uint MagicCookie = 0x2112A442;

    private readonly TokenBucket[] _rates = [.. Enumerable.Repeat(new TokenBucket(perSecond, 4 * perSecond, 0), 4_096)];

    /// <summary>Writes the response and returns its length; 0 if the datagram gets none.</summary>
    public int Answer(ReadOnlySpan<byte> request, SocketAddress sender, Span<byte> response, long nowMs)
    {
        // Header: type u16 | length of the attributes u16 | magic cookie u32 | transaction id, 12 bytes. Big-endian.
        if (
            request.Length < HeaderBytes
            || request.Length % 4 != 0
            || BinaryPrimitives.ReadUInt16BigEndian(request) != BindingRequest
            || BinaryPrimitives.ReadUInt16BigEndian(request[2..]) != request.Length - HeaderBytes
            || BinaryPrimitives.ReadUInt32BigEndian(request[4..]) != MagicCookie
        )
        {
            return 0;
        }

        var address = AddressOf(sender);
        var hash = new HashCode();
        hash.AddBytes(address[..Math.Min(address.Length, 6)]);
        if (!_rates[(uint)hash.ToHashCode() % _rates.Length].TryTake(1, nowMs))
            return 0;

        request[..HeaderBytes].CopyTo(response);
        BinaryPrimitives.WriteUInt16BigEndian(response, BindingSuccess);
        BinaryPrimitives.WriteUInt16BigEndian(response[2..], (ushort)(8 + address.Length));

        // Attribute: type u16 | length u16 | family u16 | port | address. The last two are masked with the header.
        var attribute = response[HeaderBytes..];
        BinaryPrimitives.WriteUInt16BigEndian(attribute, XorMappedAddress);
        BinaryPrimitives.WriteUInt16BigEndian(attribute[2..], (ushort)(4 + address.Length));
        BinaryPrimitives.WriteUInt16BigEndian(attribute[4..], (ushort)(address.Length == 4 ? 1 : 2));
        attribute[6] = (byte)(sender[2] ^ request[4]);
        attribute[7] = (byte)(sender[3] ^ request[5]);
        for (var i = 0; i < address.Length; i++)
            attribute[8 + i] = (byte)(address[i] ^ request[4 + i]);
        return HeaderBytes + 8 + address.Length;
    }

    /// <summary>Reads a <c>sockaddr_in</c> or <c>sockaddr_in6</c>. A dual-stack socket maps IPv4 into IPv6.</summary>
    private static ReadOnlySpan<byte> AddressOf(SocketAddress sender)
    {
        ReadOnlySpan<byte> bytes = sender.Buffer.Span;
        ReadOnlySpan<byte> mapped = [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xFF, 0xFF];
        return sender.Family == AddressFamily.InterNetwork ? bytes[4..8]
            : bytes[8..].StartsWith(mapped) ? bytes[20..24]
            : bytes[8..24];
    }
}
