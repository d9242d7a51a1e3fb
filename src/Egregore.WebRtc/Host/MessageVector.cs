using System.Net.Sockets;
using System.Runtime.InteropServices;
using Egregore.WebRtc.Ice;
using static Egregore.WebRtc.Host.LinuxSockets;

namespace Egregore.WebRtc.Host;

/// <summary>The memory with which Linux receives or sends many datagrams in one system call. Not thread-safe.</summary>
internal sealed unsafe class MessageVector
{
    // All are pinned, since the messages point into them.
    private readonly Message[] _messages;
    private readonly Slot[] _slots;
    private readonly byte[] _data;
    private readonly int _datagramBytesMax;

    public MessageVector(int capacity, int datagramBytesMax)
    {
        _datagramBytesMax = datagramBytesMax;
        _messages = GC.AllocateArray<Message>(capacity, pinned: true);
        _slots = GC.AllocateArray<Slot>(capacity, pinned: true);
        _data = GC.AllocateUninitializedArray<byte>(capacity * datagramBytesMax, pinned: true);
        for (var i = 0; i < capacity; i++)
        {
            var slot = (Slot*)Marshal.UnsafeAddrOfPinnedArrayElement(_slots, i);
            slot->Vector.Base = (byte*)Marshal.UnsafeAddrOfPinnedArrayElement(_data, i * datagramBytesMax);
            slot->Vector.Length = (nuint)datagramBytesMax;
            _messages[i] = new()
            {
                Name = slot->Address,
                NameLength = AddressBytes,
                Vectors = &slot->Vector,
                VectorCount = 1,
                Control = (byte*)&slot->Timestamp,
            };
        }
    }

    /// <summary>Reads without blocking, and returns the number of datagrams.</summary>
    public int Receive(int socket)
    {
        foreach (ref var message in _messages.AsSpan())
        {
            message.NameLength = AddressBytes;
            message.ControlLength = (nuint)sizeof(Timestamp);
        }

        fixed (Message* messages = _messages)
            return Math.Max(0, recvmmsg(socket, messages, (uint)_messages.Length, DontWait, 0));
    }

    /// <summary>A <c>sockaddr_in</c> or <c>sockaddr_in6</c>.</summary>
    public Span<byte> AddressAt(int index) => new(_messages[index].Name, AddressBytes);

    public ReadOnlySpan<byte> DatagramAt(int index) =>
        _data.AsSpan(index * _datagramBytesMax, (int)_messages[index].Length);

    /// <summary>When a datagram reached the socket, in milliseconds since the Unix epoch.</summary>
    public long ArrivalMsAt(int index) =>
        _messages[index].ControlLength == 0 ? HostSocket.SystemMs : _slots[index].Timestamp.UnixMs;

    /// <summary>Prepares a datagram for <see cref="Send"/>.</summary>
    public void Put(int index, in TransportAddress to, ReadOnlySpan<byte> datagram)
    {
        WriteAddress(to, AddressAt(index));
        datagram.CopyTo(_data.AsSpan(index * _datagramBytesMax, _datagramBytesMax));
        _slots[index].Vector.Length = (nuint)datagram.Length;
    }

    /// <summary>Sends the first datagrams without blocking. One that fails is lost alone.</summary>
    /// <exception cref="ObjectDisposedException">The socket is closed.</exception>
    public void Send(SafeSocketHandle socket, int count)
    {
        fixed (Message* messages = _messages)
        {
            for (var next = 0; next < count; )
                next += Math.Max(1, sendmmsg(socket, messages + next, (uint)(count - next), DontWait));
        }
    }

    private struct Slot
    {
        public IoVector Vector;
        public Timestamp Timestamp;
        public fixed byte Address[AddressBytes];
    }
}
