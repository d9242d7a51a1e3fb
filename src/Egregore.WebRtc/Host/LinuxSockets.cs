using System.Buffers.Binary;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Egregore.WebRtc.Ice;

namespace Egregore.WebRtc.Host;

/// <summary>The system calls of 64-bit Linux with which a host receives and sends.</summary>
internal static unsafe partial class LinuxSockets
{
    public const int DontWait = 0x40;
    public const int EpollAdd = 1;
    public const int EpollIn = 1;

    /// <summary>The size of <c>sockaddr_in6</c>.</summary>
    public const int AddressBytes = 28;

    // SOL_SOCKET and SO_TIMESTAMP.
    private const int SocketLevel = 1;
    private const int TimestampOption = 29;

    public static bool IsSupported => OperatingSystem.IsLinux() && sizeof(nint) == 8 && BitConverter.IsLittleEndian;

    /// <summary>Sends a datagram. Unlike <see cref="Socket"/>, it neither blocks nor throws on a full buffer.</summary>
    public static void Send(SafeSocketHandle socket, in TransportAddress to, ReadOnlySpan<byte> datagram)
    {
        Span<byte> address = stackalloc byte[AddressBytes];
        WriteAddress(to, address);
        _ = sendto(socket, datagram, datagram.Length, DontWait, address, AddressBytes);
    }

    /// <summary>Writes a <c>sockaddr_in</c> or <c>sockaddr_in6</c>.</summary>
    public static void WriteAddress(in TransportAddress to, Span<byte> address)
    {
        address.Clear();
        address[0] = (byte)(to.IsIPv6 ? 10 : 2);
        BinaryPrimitives.WriteUInt16BigEndian(address[2..], to.Port);
        to.WriteAddress(address[(to.IsIPv6 ? 8 : 4)..]);
    }

    /// <summary>Makes the kernel add a <see cref="Timestamp"/> to each datagram that the socket receives.</summary>
    public static void EnableTimestamps(Socket socket) =>
        socket.SetRawSocketOption(SocketLevel, TimestampOption, BitConverter.GetBytes(1));

    [LibraryImport("libc")]
    public static partial int sendmmsg(SafeSocketHandle socket, Message* messages, uint count, int flags);

    [LibraryImport("libc")]
    public static partial int recvmmsg(int socket, Message* messages, uint count, int flags, nint timeout);

    [LibraryImport("libc")]
    public static partial int epoll_create1(int flags);

    [LibraryImport("libc", SetLastError = true)]
    public static partial int epoll_ctl(int epoll, int operation, int descriptor, byte* @event);

    [LibraryImport("libc")]
    public static partial int epoll_wait(int epoll, byte* events, int count, int timeoutMs);

    [LibraryImport("libc")]
    public static partial int eventfd(uint value, int flags);

    [LibraryImport("libc")]
    public static partial int eventfd_write(int descriptor, ulong value);

    [LibraryImport("libc")]
    public static partial int close(int descriptor);

    [LibraryImport("libc")]
    private static partial nint sendto(
        SafeSocketHandle socket,
        ReadOnlySpan<byte> data,
        nint length,
        int flags,
        ReadOnlySpan<byte> address,
        int addressLength
    );

    /// <summary><c>struct mmsghdr</c>.</summary>
    [StructLayout(LayoutKind.Sequential)]
    public struct Message
    {
        public byte* Name;
        public uint NameLength;
        public IoVector* Vectors;
        public nuint VectorCount;
        public byte* Control;
        public nuint ControlLength;

        /// <summary>Includes the padding after the field.</summary>
        public long Flags;
        public uint Length;
    }

    /// <summary>A <c>struct cmsghdr</c> with a <c>struct timeval</c>.</summary>
    [StructLayout(LayoutKind.Sequential)]
    public struct Timestamp
    {
        public nuint Length;
        public int Level;
        public int Type;
        public long Seconds;
        public long Microseconds;

        public readonly long UnixMs => (Seconds * 1_000) + (Microseconds / 1_000);
    }

    /// <summary><c>struct iovec</c>.</summary>
    [StructLayout(LayoutKind.Sequential)]
    public struct IoVector
    {
        public byte* Base;
        public nuint Length;
    }
}
