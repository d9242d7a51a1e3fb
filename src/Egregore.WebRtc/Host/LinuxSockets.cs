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

    public static bool IsSupported => OperatingSystem.IsLinux() && sizeof(nint) == 8 && BitConverter.IsLittleEndian;

    /// <summary>Sends a datagram. Unlike <see cref="Socket"/>, it neither blocks nor throws on a full buffer.</summary>
    public static void Send(SafeSocketHandle socket, in TransportAddress to, ReadOnlySpan<byte> datagram)
    {
        Span<byte> address = stackalloc byte[AddressBytes];
        address[0] = (byte)(to.IsIPv6 ? 10 : 2);
        BinaryPrimitives.WriteUInt16BigEndian(address[2..], to.Port);
        to.WriteAddress(address[(to.IsIPv6 ? 8 : 4)..]);
        _ = sendto(socket, datagram, datagram.Length, DontWait, address, AddressBytes);
    }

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

    /// <summary><c>struct iovec</c>.</summary>
    [StructLayout(LayoutKind.Sequential)]
    public struct IoVector
    {
        public byte* Base;
        public nuint Length;
    }
}
