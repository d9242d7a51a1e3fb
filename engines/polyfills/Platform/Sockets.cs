using System.Buffers;
using System.Net;
using System.Net.Sockets;

namespace Egregore.Polyfills;

[Substitutes(typeof(Socket), typeof(SocketAddress))]
public static class Sockets
{
    public static int SendTo(Socket socket, ReadOnlySpan<byte> datagram, EndPoint to)
    {
        var copy = ArrayPool<byte>.Shared.Rent(datagram.Length);
        datagram.CopyTo(copy);
        var sent = socket.SendTo(copy, datagram.Length, SocketFlags.None, to);
        ArrayPool<byte>.Shared.Return(copy);
        return sent;
    }

    public static int ReceiveFrom(Socket socket, Span<byte> datagram, SocketFlags flags, SocketAddress sender)
    {
        var copy = ArrayPool<byte>.Shared.Rent(datagram.Length);
        var any = sender.Family == AddressFamily.InterNetworkV6 ? IPAddress.IPv6Any : IPAddress.Any;
        EndPoint from = new IPEndPoint(any, 0);
        var length = socket.ReceiveFrom(copy, datagram.Length, flags, ref from);
        copy.AsSpan(0, length).CopyTo(datagram);
        ArrayPool<byte>.Shared.Return(copy);
        var address = from.Serialize();
        for (var i = 0; i < Math.Min(address.Size, sender.Size); i++)
            sender[i] = address[i];
        return length;
    }

    /// <summary>A copy, since the engine only reads it.</summary>
    public static Memory<byte> get_Buffer(SocketAddress address)
    {
        var bytes = new byte[address.Size];
        for (var i = 0; i < bytes.Length; i++)
            bytes[i] = address[i];
        return bytes;
    }
}
