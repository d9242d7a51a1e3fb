using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Egregore.WebRtc.Ice;

namespace Egregore.WebRtc.Host;

/// <summary>A connection, as its host sees it.</summary>
internal interface IHostClient
{
    /// <summary>Handles a datagram, on a receiving thread. Returns false if it is rejected.</summary>
    bool OnDatagram(HostSocket socket, in TransportAddress remote, ReadOnlySpan<byte> datagram);
}

/// <summary>
/// One bound UDP socket of a host. On Linux, an <see cref="EpollReceiver"/> reads it; elsewhere, a thread.
/// </summary>
internal sealed class HostSocket : IIceLink, IDisposable
{
    /// <summary>A longer datagram is cut off or dropped. No peer sends one.</summary>
    public const int DatagramBytesMax = 2048;

    private const int BufferBytes = 4 << 20;
    private const int RetryMs = 100;

    // SIO_UDP_CONNRESET: on Windows, an ICMP error from one peer would otherwise fail the next receive.
    private const int UdpConnReset = -1744830452;

    private readonly EpollReceiver? _epoll;

    /// <param name="host">Gets the datagrams.</param>
    /// <param name="endPoint">The address to bind.</param>
    /// <param name="epoll">Reads the socket; null for a thread of its own.</param>
    /// <param name="owner">Gets all datagrams, if the socket is not shared.</param>
    /// <exception cref="SocketException">The address cannot be bound.</exception>
    public HostSocket(RtcEndpoint host, IPEndPoint endPoint, EpollReceiver? epoll, IHostClient? owner)
    {
        Host = host;
        Owner = owner;
        _epoll = epoll;
        Socket = new Socket(endPoint.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
        try
        {
            Socket.ReceiveBufferSize = Socket.SendBufferSize = BufferBytes;
            if (OperatingSystem.IsWindows())
                Socket.IOControl(UdpConnReset, [0, 0, 0, 0], null);
            // Wine binds all of an interface instead of its address, so a host's sockets collide unless they share
            // their port. The first shares it only once it is bound, and so still notices another program.
            if (host.Sockets.Count > 0 && endPoint.Port != 0)
                SharePortUnderWine();
            Socket.Bind(endPoint);
            SharePortUnderWine();
        }
        catch (SocketException)
        {
            Socket.Dispose();
            throw;
        }

        Descriptor = (int)Socket.Handle;
        Local = TransportAddress.From(endPoint.Address, ((IPEndPoint)Socket.LocalEndPoint!).Port);
    }

    public RtcEndpoint Host { get; }

    public IHostClient? Owner { get; }

    public Socket Socket { get; }

    public int Descriptor { get; }

    public TransportAddress Local { get; }

    /// <summary>The clock by which the kernel dates datagrams, in milliseconds since the Unix epoch.</summary>
    public static long SystemMs => DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();

    /// <summary>When the datagram that is being handled has arrived, as <see cref="SystemMs"/>.</summary>
    public long ArrivalMs { get; private set; }

    public void StartReceiving()
    {
        if (_epoll is not null)
            _epoll.Add(this);
        else
            new Thread(ReceiveLoop) { IsBackground = true, Name = "webrtc receive" }.Start();
    }

    /// <summary>Sends a datagram. If the system call fails, the datagram is lost, which UDP allows.</summary>
    public void Send(in TransportAddress to, ReadOnlySpan<byte> datagram)
    {
        if (Host.SendHook?.Invoke(this, to, datagram) == true)
            return;
        try
        {
            if (_epoll is null)
                Socket.SendTo(datagram, to.ToEndPoint());
            else if (!RtcSendBatch.TryAdd(this, to, datagram))
                LinuxSockets.Send(Socket.SafeHandle, to, datagram);
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException) { }
    }

    /// <summary>Passes a datagram to the host. The sender is a <c>sockaddr_in</c> or <c>sockaddr_in6</c>.</summary>
    public void OnReceived(ReadOnlySpan<byte> sender, ReadOnlySpan<byte> datagram, long arrivalMs)
    {
        ArrivalMs = arrivalMs;
        var address = Local.IsIPv6 ? sender.Slice(8, 16) : sender.Slice(4, 4);
        var remote = TransportAddress.FromBytes(address, BinaryPrimitives.ReadUInt16BigEndian(sender[2..]));
        Host.Dispatch(this, remote, datagram);
    }

    public void Dispose()
    {
        _epoll?.Remove(this);
        Socket.Dispose();
    }

    private void ReceiveLoop()
    {
        var buffer = new byte[DatagramBytesMax];
        var sender = new SocketAddress(Local.IsIPv6 ? AddressFamily.InterNetworkV6 : AddressFamily.InterNetwork);
        while (true)
        {
            int length;
            try
            {
                length = Socket.ReceiveFrom(buffer, SocketFlags.None, sender);
            }
            catch (SocketException e)
                when (e.SocketErrorCode
                        is SocketError.MessageSize
                            or SocketError.ConnectionReset
                            or SocketError.NetworkReset
                )
            {
                continue;
            }
            catch (SocketException)
            {
                // The network may come back. If the socket was closed, the next call says so.
                Thread.Sleep(RetryMs);
                continue;
            }
            catch (ObjectDisposedException)
            {
                return;
            }

            OnReceived(sender.Buffer.Span, buffer.AsSpan(0, length), SystemMs);
        }
    }

    private static bool IsWine() =>
        OperatingSystem.IsWindows()
        && NativeLibrary.TryGetExport(NativeLibrary.Load("ntdll"), "wine_get_version", out _);

    private void SharePortUnderWine()
    {
        if (IsWine())
            Socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.ReuseAddress, true);
    }
}
