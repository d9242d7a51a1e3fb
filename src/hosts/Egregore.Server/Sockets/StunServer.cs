using System.Net;
using System.Net.Sockets;
using Egregore.Authority.Links;
using Egregore.Authority.Telemetry;
using Egregore.Wire;
using Egregore.World;

namespace Egregore.Server.Sockets;

/// <summary>The UDP port on which players learn their public addresses, so that they can link through NATs.</summary>
/// <remarks>
/// A configured port opens at the start. The default one opens for the first player from another machine: a server for
/// local development then has no public port, and raises no firewall dialog.
/// </remarks>
internal sealed partial class StunServer : IDisposable
{
    private const int DatagramBytesMax = 1_500;

    private readonly Lock _lock = new();
    private readonly ServerOptions _options;
    private readonly TimeProvider _time;
    private readonly ILogger _log;
    private readonly bool _isAnnounced;
    private Socket? _socket;
    private ushort? _port;

    /// <exception cref="EgregoreEnvironmentException">The configured port cannot be opened.</exception>
    public StunServer(
        ServerOptions options,
        Game game,
        WorldDefinition definition,
        TimeProvider time,
        ILogger<StunServer> log
    )
    {
        (_options, _time, _log) = (options, time, log);
        _isAnnounced =
            options.Stun
            && LinkHost.PolicyOf(game, definition, options) == LinkPolicy.Direct
            && !options.IceServers.Any(url => url.StartsWith("stun", StringComparison.Ordinal));
        if (options is { Stun: true, StunPort: { } port } && TryOpen(port) is { } problem)
        {
            throw new EgregoreEnvironmentException(
                $"UDP port {port} cannot be opened for STUN: {problem}; choose another with --stun-port"
            );
        }
    }

    /// <summary>The port to tell a player of; 0: none.</summary>
    public ushort PortFor(ConnectionInfo player)
    {
        // No NAT lies between a server and a player on its own machine.
        if (!_isAnnounced || player.RemoteIpAddress is not { } address || IsLoopback(address))
            return 0;
        lock (_lock)
        {
            if (_port is null && TryOpen(player.LocalPort) is { } problem)
            {
                TryOpen(0);
                LogOtherPort(_log, player.LocalPort, problem, _port ??= 0);
            }

            return _port!.Value;
        }
    }

    public void Dispose()
    {
        lock (_lock)
        {
            _port = 0;
            _socket?.Dispose();
        }
    }

    private static bool IsLoopback(IPAddress address) =>
        IPAddress.IsLoopback(address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address);

    /// <summary>Returns null, or the reason why the port cannot be opened.</summary>
    private string? TryOpen(int port)
    {
        // A server on loopback has a reverse proxy in front, which forwards no UDP.
        var own =
            IPAddress.TryParse(new Uri(_options.Url).Host.Trim('[', ']'), out var address)
            && !IsLoopback(address)
            && !address.Equals(IPAddress.Any)
            && !address.Equals(IPAddress.IPv6Any)
                ? address
                : null;
        var socket = own is null
            ? new Socket(SocketType.Dgram, ProtocolType.Udp)
            : new Socket(own.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
        try
        {
            var any = socket.AddressFamily == AddressFamily.InterNetwork ? IPAddress.Any : IPAddress.IPv6Any;
            socket.Bind(new IPEndPoint(own ?? any, port));
        }
        catch (SocketException e)
        {
            socket.Dispose();
            return e.Message;
        }

        (_socket, _port) = (socket, (ushort)((IPEndPoint)socket.LocalEndPoint!).Port);
        LogListening(_log, _port.Value);
        _ = Task.Run(() => RunAsync(socket));
        return null;
    }

    private async Task RunAsync(Socket socket)
    {
        var responder = new StunResponder(_options.StunRequestsPerSecond);
        var sender = new SocketAddress(socket.AddressFamily);
        var (request, response) = (new byte[DatagramBytesMax], new byte[StunResponder.ResponseBytesMax]);
        while (true)
        {
            try
            {
                sender.Size = SocketAddress.GetMaximumAddressSize(socket.AddressFamily);
                var received = await socket.ReceiveFromAsync(request, SocketFlags.None, sender);
                var nowMs = _time.GetUtcNow().ToUnixTimeMilliseconds();
                if (responder.Answer(request.AsSpan(0, received), sender, response, nowMs) is > 0 and var length)
                    await socket.SendToAsync(response.AsMemory(0, length), SocketFlags.None, sender);
                else
                    ServerMeter.StunDropped.Add(1);
            }
            catch (SocketException)
            {
                // An unreachable sender, a datagram that is too long, or the end: the next receive tells which.
                ServerMeter.StunDropped.Add(1);
            }
            catch (ObjectDisposedException)
            {
                return;
            }
        }
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "answering STUN on UDP port {Port}")]
    private static partial void LogListening(ILogger log, int port);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "UDP port {Wanted} cannot be opened for STUN: {Problem}. Players are told of port {Port} instead; "
            + "if a firewall blocks it, choose one with --stun-port"
    )]
    private static partial void LogOtherPort(ILogger log, int wanted, string problem, int port);
}
