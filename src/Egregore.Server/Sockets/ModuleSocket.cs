using Egregore.Protocol;
using Egregore.Server.Access;
using Egregore.Server.Core.Identity;
using Egregore.Server.Core.Routing;
using Egregore.Server.Core.Telemetry;

namespace Egregore.Server.Sockets;

/// <summary>A module's end of one <see cref="ModuleSocket"/>. It runs on a reading thread: do not block.</summary>
public interface ISocketHandler
{
    /// <summary>Handles a message within the limits. The payload is untrusted, and valid during the call.</summary>
    void OnMessage(Kind kind, ReadOnlySpan<byte> payload);

    /// <summary>Called after a batch of messages has been handled. Flush other sockets here.</summary>
    void OnMessagesRead();

    /// <summary>The last call for this socket.</summary>
    void OnClosed();
}

/// <summary>A WebSocket of <see cref="ModuleSockets.MapSocket"/>, whose client is not a player. Thread-safe.</summary>
/// <remarks>
/// It is closed unless the client presents a ticket within the server's time for a hello. After that, the server
/// answers its pings and unpacks its batches. It is also closed if the client is idle, or does not read.
/// </remarks>
public sealed class ModuleSocket
{
    private const int RefusalIntervalMs = 100;

    private readonly Connection _connection;
    private readonly IServiceProvider _services;

    internal ModuleSocket(Connection connection, IServiceProvider services) =>
        (_connection, _services) = (connection, services);

    /// <summary>The client's IP address.</summary>
    public string Address => _connection.Address;

    /// <summary>Whether it has ended or is ending.</summary>
    public bool IsClosing => _connection.IsClosing;

    internal bool IsAuthenticated { get; private set; }

    /// <summary>See <see cref="NeedsStun"/>; 0 for none.</summary>
    internal ushort StunPort => _connection.StunPort;

    /// <summary>Queues a message. It is sent at <see cref="Flush"/>, or after the socket's own next messages.</summary>
    public void Send(Kind kind, ReadOnlySpan<byte> payload) => _connection.Send(kind, 0, payload);

    /// <summary>Sends the queued messages, without blocking.</summary>
    public void Flush() => _connection.Flush();

    /// <summary>Sends a refusal, and closes the socket.</summary>
    public void Close(RefusalCode code, string text) => _connection.Refuse(code, text);

    /// <summary>Refuses one message, from within its handler. Too many refusals close the socket.</summary>
    public void Refuse(RefusalCode code, string text)
    {
        ServerMeter.Refused(code);
        var nowMs = _connection.LastReceivedMs;
        if (!_connection.Allowance.Offences.TryTake(1, nowMs))
        {
            _connection.Close(code, "too many refused messages: " + text, CloseStatus.Policy);
        }
        else if (nowMs - _connection.ReadState.RefusedMs >= RefusalIntervalMs)
        {
            _connection.ReadState.RefusedMs = nowMs;
            Send(Kind.Refusal, new Refusal { Code = code, Text = text }.ToArray());
        }
    }

    /// <summary>Redeems a ticket of <c>/api/session/ticket</c>. An invalid one closes the socket.</summary>
    /// <param name="ticket">The client's text.</param>
    /// <param name="onAccepted">Gets the id of the client's key, at once or later on any thread.</param>
    public void Authenticate(string ticket, Action<PeerId> onAccepted)
    {
        _services.GetRequiredService<Tickets>().Redeem(ticket, OnRedeemed);

        void OnRedeemed(IdentityResult result, PeerId peer)
        {
            IsAuthenticated = result == IdentityResult.Ok;
            if (IsAuthenticated)
                onAccepted(peer);
            else
                Close(Texts.CodeOf(result), Texts.OfTicket(result));
        }
    }

    /// <summary>Whether an API key has a role. The attempt and its purpose are written to the audit log.</summary>
    public bool HasRole(string apiKey, ApiRoles role, string purpose)
    {
        var key = _services.GetRequiredService<ApiKeyring>().Find(apiKey);
        var isAllowed = key?.Roles.HasFlag(role) == true;
        _services
            .GetRequiredService<AuditLog>()
            .Record(key?.Name, Address, purpose, isAllowed ? StatusCodes.Status200OK : ApiKeyed.RefusalStatus(key));
        return isAllowed;
    }
}
