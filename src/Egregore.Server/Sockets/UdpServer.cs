using System.Net;
using Egregore.Protocol;
using Egregore.Server.Core;
using Egregore.Server.Core.Effects;
using Egregore.Server.Core.Links;
using Egregore.Server.Core.Routing;
using Egregore.Server.Core.Telemetry;
using Egregore.Server.Takeovers;
using Egregore.WebRtc;
using Egregore.World;

namespace Egregore.Server.Sockets;

/// <summary>
/// The server's one UDP port. It carries the players' datagram channels, and answers STUN, so that players can link
/// through NATs.
/// </summary>
/// <remarks>
/// A configured port opens at the start. The default one opens for the first player from another machine: a server for
/// local development then has no public port, and raises no firewall dialog. The port follows the server's address, so
/// no request can open it on another interface.
/// </remarks>
internal sealed partial class UdpServer : IDisposable
{
    /// <summary>How many versions can have a predictable port at the same time.</summary>
    private const int PortsMax = 4;

    /// <summary>How long datagrams may wait while the port is busy. This delays pongs, but no inputs.</summary>
    private const int ReadDelayMsMax = 4;

    private readonly Lock _lock = new();
    private readonly ServerOptions _options;
    private readonly ILogger _log;
    private readonly Succession? _succession;
    private readonly bool _lacksStun;
    private readonly bool _announcesStun;
    private readonly bool _hasTicks;
    private readonly IPAddress[]? _addresses;
    private readonly NameCache _names;
    private readonly AddressRate _failureLines;
    private RtcCertificate? _certificate;
    private RtcEndpoint? _host;
    private bool _hasTried;
    private int _hasWarned;

    /// <exception cref="EgregoreEnvironmentException">The configured port cannot be opened.</exception>
    public UdpServer(
        ServerOptions options,
        Game game,
        WorldDefinition definition,
        AuthorityServices services,
        ILogger<UdpServer> log,
        Succession? succession = null
    )
    {
        _options = options;
        _log = log;
        _succession = succession;
        _names = new(services.Time, Dns.GetHostAddressesAsync);
        _hasTicks = definition.Motion is not (null or Still);
        _addresses = AddressesOf(options);
        _failureLines = new AddressRate(perSecond: 0.1, burstSeconds: 30, services.Time);
        services.Datagrams.Draining += age => _host?.Drain(age);
        _lacksStun = !options.IceServers.Any(url => url.StartsWith("stun", StringComparison.Ordinal));
        _announcesStun = _lacksStun && LinkControl.PolicyOf(game, definition, options) == LinkPolicy.Direct;
        if (options is { Udp: true, UdpPort: { } port } && TryOpenNear(port) is { } problem)
        {
            throw new EgregoreEnvironmentException(
                $"UDP port {port} cannot be opened: {problem}; choose another with --udp-port"
            );
        }
    }

    /// <summary>Tells a player's new connection what it can use the port for.</summary>
    public void Attach(Connection connection, IConnectionTransport host, HttpContext context)
    {
        var isRemote = IsRemote(context);
        if (_options.Udp && isRemote && (_announcesStun || _hasTicks))
            OpenDefault(DefaultPortOf(context));
        if (_host is not { } udp || !(isRemote || _options.UdpPort is not null))
            return;
        connection.StunPort = (ushort)(isRemote && _announcesStun ? udp.Port : 0);
        if (!_hasTicks)
            return;
        var name = (_options.UdpHost.Length > 0 ? _options.UdpHost : context.Request.Host.Host).ToLowerInvariant();
        connection.Datagrams = new Path(this, name, connection, host);
        // The lookup has usually ended when the offer arrives.
        _names.Resolve(name, connection.Address);
    }

    /// <summary>Tells a connection of an endpoint that <see cref="NeedsStun"/> about the port.</summary>
    public void AnnounceStun(Connection connection, HttpContext context)
    {
        if (!_options.Udp || !_lacksStun || !IsRemote(context))
            return;
        OpenDefault(DefaultPortOf(context));
        connection.StunPort = (ushort)(_host?.Port ?? 0);
    }

    public void Dispose()
    {
        lock (_lock)
            _hasTried = true;
        _host?.Dispose();
    }

    /// <summary>Neither a NAT nor loss lies between a server and a player on its own machine.</summary>
    private static bool IsRemote(HttpContext context) =>
        context.Connection.RemoteIpAddress is { } address && !IsLoopback(address);

    private static bool IsLoopback(IPAddress address) =>
        IPAddress.IsLoopback(address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address);

    /// <summary>The addresses to listen on; null for all.</summary>
    private static IPAddress[]? AddressesOf(ServerOptions options)
    {
        var url = new Uri(options.Url);
        var isHostLocal =
            options.UdpHost is "" or "localhost"
            || (IPAddress.TryParse(options.UdpHost, out var named) && IsLoopback(named));
        // A reverse proxy forwards no UDP, so the operator has to name the port's public address.
        if (url.IsLoopback && (options.LanPort is not null || !isHostLocal))
            return null;
        if (!IPAddress.TryParse(url.Host, out var own))
            return [IPAddress.Loopback, IPAddress.IPv6Loopback];
        return own.Equals(IPAddress.Any) || own.Equals(IPAddress.IPv6Any) ? null : [own];
    }

    /// <summary>A connection that a successor has forwarded arrives at the private port.</summary>
    private int DefaultPortOf(HttpContext context) =>
        _succession?.Port == context.Connection.LocalPort ? new Uri(_options.Url).Port : context.Connection.LocalPort;

    /// <summary>Call it for a player from another machine.</summary>
    private void OpenDefault(int port)
    {
        if (_addresses is [var first, ..] && IsLoopback(first) && Interlocked.Exchange(ref _hasWarned, 1) == 0)
            LogOnLoopback(_log);
        lock (_lock)
        {
            if (_hasTried || TryOpenNear(port) is not { } problem)
                return;
            TryOpen(0);
            LogOtherPort(_log, port, problem, _host?.Port ?? 0);
        }
    }

    /// <summary>A draining version keeps its port, so its successor takes one of the following ones.</summary>
    private string? TryOpenNear(int port)
    {
        var problem = TryOpen(port);
        for (var next = port + 1; problem is not null && _options.TakeOver && next < port + PortsMax; next++)
            problem = next > ushort.MaxValue ? problem : TryOpen(next);
        return problem;
    }

    /// <summary>Returns null, or the reason why the port cannot be opened.</summary>
    private string? TryOpen(int port)
    {
        _hasTried = true;
        // Not at the first offer, whose thread receives inputs: this loads BouncyCastle.
        _certificate ??= _hasTicks ? RtcCertificate.Generate() : null;
        try
        {
            _host = new RtcEndpoint(
                new RtcEndpointOptions
                {
                    Port = port,
                    Addresses = _addresses,
                    IncludeLoopback = true,
                    // Each WebSocket has one channel at most.
                    ConnectionsMax = int.MaxValue,
                    AnswersStun = true,
                    ReadDelayMsMax = ReadDelayMsMax,
                    OnUnknownDatagram = static () => ServerMeter.UdpDropped.Add(1),
                }
            );
        }
        catch (RtcException e)
        {
            return e.InnerException?.Message ?? e.Message;
        }

        LogListening(_log, _host.Port);
        return null;
    }

    private RtcDatagramChannel? TryAccept(string offer, IPAddress[] addresses, RtcDatagramHandler onMessage)
    {
        try
        {
            return addresses.Length > 0
                ? new RtcDatagramChannel(_host!, _certificate!, offer, addresses, onMessage)
                {
                    HandshakeFailed = OnFailed,
                }
                : throw new RtcException(
                    RtcErrorKind.InvalidDescription,
                    "the server's name has no address; set UdpHost"
                );
        }
        catch (Exception e) when (e is RtcException or ObjectDisposedException)
        {
            OnFailed(e.Message);
            return null;
        }
    }

    private void OnFailed(string reason)
    {
        // The reason may quote the client.
        if (_failureLines.TryTake(""))
            LogNoChannel(_log, GameLogWriter.Clean(reason, lengthMax: 200));
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "a player gets no datagrams, and uses its WebSocket: {Reason}")]
    private static partial void LogNoChannel(ILogger log, string reason);

    [LoggerMessage(Level = LogLevel.Information, Message = "listening on UDP port {Port} for datagrams and STUN")]
    private static partial void LogListening(ILogger log, int port);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "UDP port {Wanted} cannot be opened: {Problem}. Using port {Port} instead; "
            + "if a firewall blocks it, choose one with --udp-port"
    )]
    private static partial void LogOtherPort(ILogger log, int wanted, string problem, int port);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "players on other machines cannot reach the UDP port, because the server listens on loopback. "
            + "Behind a reverse proxy, pass the server's public name with --udp-host, or else pass --no-udp"
    )]
    private static partial void LogOnLoopback(ILogger log);

    [LoggerMessage(Level = LogLevel.Error, Message = "an exception occurred while handling a datagram")]
    private static partial void LogFault(ILogger log, Exception exception);

    private sealed class Path(UdpServer server, string name, Connection connection, IConnectionTransport host)
        : DatagramPath(connection, host)
    {
        private readonly Connection _connection = connection;
        private RtcDatagramChannel? _channel;

        protected override string? Accept(string offer) =>
            (_channel = server.TryAccept(offer, server._names.Resolve(name, _connection.Address), OnMessage))?.Answer;

        protected override void Send(ReadOnlySpan<byte> datagram) => _channel?.Send(datagram);

        protected override void CloseChannel() => Interlocked.Exchange(ref _channel, null)?.Dispose();

        private void OnMessage(ReadOnlySpan<byte> datagram)
        {
            try
            {
                Receive(datagram, _channel?.MessageAgeMs ?? 0);
            }
            catch (Exception e) when (e is not OutOfMemoryException)
            {
                // A bug triggered by one client's message must not end the thread that serves all clients.
                LogFault(server._log, e);
                _connection.Close(RefusalCode.Malformed, "internal error", CloseStatus.InternalError);
            }
        }
    }
}
