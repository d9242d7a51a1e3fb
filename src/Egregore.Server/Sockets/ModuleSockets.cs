using Egregore.Protocol;
using Egregore.Server.Core;
using Egregore.Server.Core.Routing;
using Egregore.Server.Nodes;
using Egregore.Server.Security;

namespace Egregore.Server.Sockets;

/// <summary>The limits of one endpoint's sockets, which take no connection slot from players.</summary>
/// <param name="Connections">Concurrent connections. The process's limit of open files can lower it.</param>
/// <param name="ConnectionsPerAddress">Concurrent connections from one IP address.</param>
/// <param name="MessageBytes">The size of an incoming message.</param>
/// <param name="MessagesPerSecond">The rate of one socket's messages. One address may send 16 times as many.</param>
/// <param name="BytesPerSecond">The rate of one socket's incoming bytes.</param>
public sealed record SocketBounds(
    int Connections,
    int ConnectionsPerAddress,
    int MessageBytes,
    int MessagesPerSecond,
    int BytesPerSecond
);

/// <summary>Marks an endpoint whose clients link to each other, even in a game without a mesh.</summary>
internal sealed record NeedsStun;

/// <summary>For <see cref="ServerModule.Map"/>.</summary>
public static class ModuleSockets
{
    /// <summary>Maps a WebSocket for the engine's envelopes, with the same protections as a player's.</summary>
    /// <param name="routes">The module's routes.</param>
    /// <param name="pattern">The path, such as <c>/work</c>.</param>
    /// <param name="bounds">The limits of its sockets.</param>
    /// <param name="accept">Creates the handler of a new socket.</param>
    public static IEndpointConventionBuilder MapSocket(
        this IEndpointRouteBuilder routes,
        string pattern,
        SocketBounds bounds,
        Func<ModuleSocket, ISocketHandler> accept
    )
    {
        var endpoint = routes.ServiceProvider.GetRequiredService<SocketEndpoint>();
        var host = new Host(routes.ServiceProvider, bounds, accept);
        return routes
            .Map(pattern, context => endpoint.HandleAsync(context, host))
            .WithCost(SocketEndpoint.Cost)
            .ExcludeFromDescription();
    }

    private sealed record Client(
        ModuleSocket Socket,
        ISocketHandler Handler,
        ITimer Watchdog,
        CancellationTokenRegistration OnStopping
    );

    private sealed class Host : IConnectionTransport
    {
        private const double SocketsAtFullRate = 16;

        private readonly IServiceProvider _services;
        private readonly Func<ModuleSocket, ISocketHandler> _accept;
        private readonly TimeProvider _time;
        private readonly CancellationToken _stopping;

        public Host(IServiceProvider services, SocketBounds bounds, Func<ModuleSocket, ISocketHandler> accept)
        {
            (_services, _accept, _time) = (services, accept, services.GetRequiredService<TimeProvider>());
            _stopping = services.GetRequiredService<NodeDrain>().StartedOrStopping;
            var options = services.GetRequiredService<ServerOptions>();
            Limits = options with
            {
                MessageBytesMax = bounds.MessageBytes,
                MessagesPerSecond = bounds.MessagesPerSecond,
                BytesPerSecond = bounds.BytesPerSecond,
            };
            Slots = new AddressSlots(Descriptors.Left(options, bounds.Connections), bounds.ConnectionsPerAddress);
            Messages = new AddressRate(SocketsAtFullRate * bounds.MessagesPerSecond, burstSeconds: 2, _time);
        }

        public AuthorityOptions Limits { get; }
        public AddressSlots Slots { get; }
        public AddressRate Messages { get; }
        public long NowMs => _time.GetUtcNow().ToUnixTimeMilliseconds();
        public bool NeedsImmediateReads => true;

        public void OnOpened(Connection connection)
        {
            var socket = new ModuleSocket(connection, _services);
            var helloTime = TimeSpan.FromMilliseconds(Limits.HelloTimeoutMs);
            var watchdog = _time.CreateTimer(Watch, null, helloTime, TimeSpan.FromSeconds(Limits.IdleSeconds / 4.0));
            // The web server stops before any service does, and waits for open sockets.
            var onStopping = _stopping.Register(() =>
                connection.Close(RefusalCode.Overloaded, "the server is going down", CloseStatus.GoingAway)
            );
            connection.HostState = new Client(socket, _accept(socket), watchdog, onStopping);

            void Watch(object? _)
            {
                if (!socket.IsAuthenticated)
                    connection.Close(RefusalCode.Unauthenticated, "timed out waiting for a hello", CloseStatus.Policy);
                else if (NowMs - connection.LastReceivedMs > Limits.IdleSeconds * 1_000L)
                    connection.Close(RefusalCode.None, "idle timeout", CloseStatus.GoingAway);
            }
        }

        public void Receive(Connection connection, ReadOnlySpan<byte> message, int frameBytes)
        {
            if (connection.Allowance.Bytes.TryTake(frameBytes, connection.LastReceivedMs))
                Route(connection, message, isInBatch: false);
            else
                ClientOf(connection).Socket.Refuse(RefusalCode.RateLimited, "too many bytes");
        }

        public void OnReadCompleted(Connection connection) => ClientOf(connection).Handler.OnMessagesRead();

        public void OnClosed(Connection connection)
        {
            var client = ClientOf(connection);
            client.Watchdog.Dispose();
            client.OnStopping.Dispose();
            client.Handler.OnClosed();
        }

        private static Client ClientOf(Connection connection) => (Client)connection.HostState!;

        private void Route(Connection connection, ReadOnlySpan<byte> message, bool isInBatch)
        {
            var (socket, handler, _, _) = ClientOf(connection);
            if (connection.IsClosing)
                return;
            if (!connection.TryTakeMessage(Messages, message.Length))
            {
                socket.Refuse(RefusalCode.RateLimited, "too many messages");
                return;
            }

            var error = EnvelopeCodec.TryRead(message, VerifyLimits.OfSize(Limits.MessageBytesMax), out var envelope);
            if (error == VerifyError.None)
            {
                if (socket.IsAuthenticated && envelope.Header.Kind == Kind.Ping)
                    error = AnswerPing(socket, envelope.Payload);
                else if (socket.IsAuthenticated && envelope.Header.Kind == Kind.Batch && !isInBatch)
                    error = RouteBatch(connection, envelope.Payload);
                else
                    handler.OnMessage(envelope.Header.Kind, envelope.Payload);
            }

            if (error != VerifyError.None)
                socket.Refuse(RefusalCode.Malformed, Texts.Of(error));
        }

        private VerifyError RouteBatch(Connection connection, ReadOnlySpan<byte> payload)
        {
            var batch = new BatchReader(payload);
            while (batch.TryNext(out var inner))
                Route(connection, inner, isInBatch: true);
            return batch.Error;
        }

        private VerifyError AnswerPing(ModuleSocket socket, ReadOnlySpan<byte> payload)
        {
            if (PingView.TryRead(payload, out var ping) is not VerifyError.None and var error)
                return error;
            var pong = new Pong
            {
                Id = ping.Id,
                Sent = ping.Sent,
                Received = (ulong)NowMs,
            };
            socket.Send(Kind.Pong, pong.ToArray());
            return VerifyError.None;
        }
    }
}
