using System.Collections.Concurrent;
using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using System.Text;
using Egregore.WebRtc.Host;
using Egregore.WebRtc.Ice;
using Egregore.WebRtc.Stun;

namespace Egregore.WebRtc;

/// <summary>One UDP port for any number of connections, with a thread that receives and one for timers.</summary>
/// <remarks>
/// A STUN request is routed by its user name, and a response by the end of its transaction id. Any other datagram is
/// routed by its source address, which a connection claims when that address has proved that it knows the password.
/// </remarks>
public sealed class RtcEndpoint : IDisposable
{
    /// <summary>
    /// After this many requests with a wrong password in one second, those from unknown addresses are dropped
    /// unchecked. A check costs 2 µs.
    /// </summary>
    internal const int FailedChecksPerSecondMax = 2_000;

    // The limit for one IPv4 address or one IPv6 /48. A connection attempt needs about one binding request.
    private const int BindingsPerWindowMax = 200;
    private const long BindingWindowUs = 4_000_000;

    private readonly RtcEndpointOptions _options;
    private readonly EpollReceiver? _epoll;
    private readonly bool _ownsThreads;
    private readonly ConcurrentDictionary<ulong, IHostClient> _byUfrag = new();
    private readonly ConcurrentDictionary<uint, IHostClient> _byTransactionTag = new();
    private readonly ConcurrentDictionary<(HostSocket, TransportAddress), IHostClient> _byAddress = new();
    private (long Second, int Count) _failedChecks;
    private (long Window, int Count)[]? _bindings;
    private int _connections;
    private int _isDisposed;

    /// <exception cref="RtcException">The port cannot be bound.</exception>
    public RtcEndpoint(RtcEndpointOptions? options = null)
        : this(options ?? new RtcEndpointOptions(), null) { }

    private RtcEndpoint(RtcEndpointOptions options, RtcEndpoint? parent)
    {
        (_options, _ownsThreads) = (options, parent is null);
        Timers = parent?.Timers ?? new HostTimers(options.Time);
        if (LinuxSockets.IsSupported && !options.Portable)
            _epoll = parent?._epoll ?? new EpollReceiver(options.ReadDelayMsMax);
        try
        {
            Bind(options.Addresses ?? SystemAddresses(options.IncludeLoopback));
            Sockets.ForEach(socket => socket.StartReceiving());
        }
        catch (RtcException)
        {
            Dispose();
            throw;
        }
    }

    /// <summary>Intercepts a datagram before it is sent. Returns true to suppress it.</summary>
    internal delegate bool DatagramHook(HostSocket socket, TransportAddress to, ReadOnlySpan<byte> datagram);

    /// <summary>The UDP port.</summary>
    public int Port => Sockets[0].Local.Port;

    /// <summary>The number of open connections.</summary>
    internal int ConnectionCount => Volatile.Read(ref _connections);

    /// <summary>The number of routes and timers, which is 0 without connections.</summary>
    internal int EntryCount => _byUfrag.Count + _byTransactionTag.Count + _byAddress.Count + Timers.Count;

    internal HostTimers Timers { get; }

    /// <summary>The port's socket on each address.</summary>
    internal List<HostSocket> Sockets { get; } = [];

    internal long NowUs => Timers.NowUs;

    /// <summary>Lets a test drop or reorder outgoing datagrams.</summary>
    internal DatagramHook? SendHook { get; set; }

    /// <summary>Lets a test drop an incoming datagram, by returning true.</summary>
    internal Func<bool>? ReceiveHook { get; set; }

    /// <summary>
    /// Creates a host with a port of its own that uses this host's threads. Give one to each of many peers in one
    /// process, because two ports can have only one connection between them. Dispose it before this host.
    /// </summary>
    /// <exception cref="RtcException">No port can be bound.</exception>
    public RtcEndpoint OpenPort()
    {
        ObjectDisposedException.ThrowIf(_isDisposed != 0, this);
        return new RtcEndpoint(
            _options with
            {
                Port = 0,
                Addresses = Sockets.ConvertAll(s => s.Local.ToIPAddress()),
            },
            this
        );
    }

    /// <summary>
    /// Handles the datagrams that are waiting, on the calling thread. Under a flood, it gives up after 2 ms. A handler
    /// must not call it.
    /// </summary>
    /// <param name="age">Younger datagrams may go on waiting.</param>
    public void Drain(TimeSpan age) => _epoll?.Drain(age);

    /// <summary>
    /// Ends the threads and closes the port. Close the connections first, so that their peers are told.
    /// </summary>
    public void Dispose()
    {
        if (Interlocked.Exchange(ref _isDisposed, 1) != 0)
            return;
        if (_ownsThreads)
        {
            _epoll?.Dispose();
            Timers.Dispose();
        }

        Sockets.ForEach(socket => socket.Dispose());
    }

    /// <summary>
    /// Routes a connection's checks to it, and, if it has a transaction tag, the responses to its own checks.
    /// </summary>
    internal void Register(IHostClient client, IceCredentials credentials, uint? transactionTag)
    {
        ObjectDisposedException.ThrowIf(_isDisposed != 0, this);
        if (Interlocked.Increment(ref _connections) > _options.ConnectionsMax)
        {
            Interlocked.Decrement(ref _connections);
            throw new RtcException(RtcErrorKind.LimitReached, $"the limit is {_options.ConnectionsMax} connections");
        }

        _byUfrag[UfragKey(credentials)] = client;
        if (transactionTag is { } tag)
            _byTransactionTag[tag] = client;
    }

    internal void Unregister(IceCredentials credentials, uint? transactionTag)
    {
        _byUfrag.TryRemove(UfragKey(credentials), out _);
        if (transactionTag is { } tag)
            _byTransactionTag.TryRemove(tag, out _);
        Interlocked.Decrement(ref _connections);
    }

    /// <summary>
    /// Routes an address's datagrams to a connection. Returns false if another has claimed them. Only an address that
    /// has answered a check may <paramref name="replace"/> that claim, because the source of a request can be forged.
    /// </summary>
    internal bool TryClaim(HostSocket socket, in TransportAddress remote, IHostClient client, bool replace)
    {
        if (replace)
            _byAddress[(socket, remote)] = client;
        return _byAddress.GetOrAdd((socket, remote), client) == client;
    }

    internal void Release(HostSocket socket, in TransportAddress remote, IHostClient client) =>
        _byAddress.TryRemove(KeyValuePair.Create((socket, remote), client));

    /// <summary>Opens a socket that can reach a TURN server, for one allocation. The caller disposes it.</summary>
    internal HostSocket? TryOpenSocket(TransportAddress server, IHostClient owner)
    {
        if (_isDisposed != 0)
            return null;
        try
        {
            var any = new IPEndPoint(server.IsIPv6 ? IPAddress.IPv6Any : IPAddress.Any, 0);
            var socket = new HostSocket(this, any, _epoll, owner);
            socket.StartReceiving();
            return socket;
        }
        catch (SocketException)
        {
            return null;
        }
    }

    /// <summary>Passes a received datagram to its connection.</summary>
    internal void Dispatch(HostSocket socket, in TransportAddress remote, ReadOnlySpan<byte> datagram)
    {
        if (ReceiveHook?.Invoke() != true && !TryDeliver(socket, remote, datagram))
            _options.OnUnknownDatagram?.Invoke();
    }

    private static ulong UfragKey(IceCredentials credentials) =>
        BitConverter.ToUInt64(Encoding.ASCII.GetBytes(credentials.Ufrag));

    private static List<IPAddress> SystemAddresses(bool includeLoopback)
    {
        var all = NetworkInterface
            .GetAllNetworkInterfaces()
            .Where(adapter => adapter.OperationalStatus is OperationalStatus.Up or OperationalStatus.Unknown)
            .SelectMany(adapter => adapter.GetIPProperties().UnicastAddresses.Select(unicast => unicast.Address))
            .Where(address => !TransportAddress.From(address, 1).IsLinkLocal)
            .OrderBy(IPAddress.IsLoopback)
            .ToList();
        if (!includeLoopback && !all.TrueForAll(IPAddress.IsLoopback))
            all.RemoveAll(IPAddress.IsLoopback);
        return all;
    }

    private bool TryDeliver(HostSocket socket, in TransportAddress remote, ReadOnlySpan<byte> datagram)
    {
        var client = socket.Owner;
        if (client is null && StunMessage.TryParse(datagram, out var stun))
        {
            if (stun.Class == StunClass.Request)
                return TryDeliverRequest(socket, remote, stun, datagram);
            _byTransactionTag.TryGetValue(stun.TransactionId.Low, out client);
        }

        return (client is not null || _byAddress.TryGetValue((socket, remote), out client))
            && client.OnDatagram(socket, remote, datagram);
    }

    private bool TryDeliverRequest(
        HostSocket socket,
        in TransportAddress remote,
        in StunMessage request,
        ReadOnlySpan<byte> datagram
    )
    {
        if (!request.TryGet(StunAttribute.Username, out var username))
            return _options.AnswersStun && request.Method == StunMethod.Binding && TryAnswer(socket, remote, request);
        if (
            username.IndexOf((byte)':') != IceCredentials.UfragLength
            || !_byUfrag.TryGetValue(BitConverter.ToUInt64(username), out var client)
        )
        {
            return false;
        }

        var second = NowUs / 1_000_000;
        if (second != _failedChecks.Second)
            _failedChecks = (second, 0);
        if (_failedChecks.Count >= FailedChecksPerSecondMax && !_byAddress.ContainsKey((socket, remote)))
            return false;
        if (client.OnDatagram(socket, remote, datagram))
            return true;
        _failedChecks.Count++;
        return false;
    }

    /// <summary>
    /// Answers as a STUN server. Source addresses can be forged, so the rate limit keeps no state per address.
    /// Addresses share a fixed number of counters, by a hash whose seed is random.
    /// </summary>
    private bool TryAnswer(HostSocket socket, in TransportAddress remote, in StunMessage request)
    {
        Span<byte> address = stackalloc byte[16];
        var hash = new HashCode();
        hash.AddBytes(address[..Math.Min(remote.WriteAddress(address), 6)]);
        _bindings ??= new (long, int)[4_096];
        ref var counter = ref _bindings[(uint)hash.ToHashCode() % _bindings.Length];
        var window = NowUs / BindingWindowUs;
        counter = (window, window == counter.Window ? counter.Count + 1 : 1);
        if (counter.Count > BindingsPerWindowMax)
            return false;
        IceAgent.Respond(socket, remote, request, key: null);
        return true;
    }

    /// <summary>Binds every address that can be bound, with the same port number if possible.</summary>
    private void Bind(IReadOnlyList<IPAddress> addresses)
    {
        SocketException? error = null;
        foreach (var address in addresses)
        {
            var failure = TryBind(address, Sockets.Count > 0 ? Port : _options.Port);
            if (failure is not null && _options.Port == 0)
                failure = TryBind(address, 0);
            error = failure ?? error;
            // A port that another program has bound on one address would work for some peers only.
            if (error?.SocketErrorCode == SocketError.AddressAlreadyInUse)
                break;
        }

        if (Sockets.Count == 0 || error?.SocketErrorCode == SocketError.AddressAlreadyInUse)
        {
            throw new RtcException(
                RtcErrorKind.System,
                $"no UDP socket could be bound to port {_options.Port} of {string.Join(", ", addresses)}: "
                    + $"{error?.Message ?? "no address"}",
                error
            );
        }
    }

    private SocketException? TryBind(IPAddress address, int port)
    {
        try
        {
            Sockets.Add(new HostSocket(this, new IPEndPoint(address, port), _epoll, owner: null));
            return null;
        }
        catch (SocketException e)
        {
            return e;
        }
    }
}
