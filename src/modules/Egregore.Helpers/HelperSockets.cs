using System.Collections.Concurrent;
using System.Net;
using System.Security.Cryptography;
using Egregore.Authority;
using Egregore.Authority.Identity;
using Egregore.Authority.Routing;
using Egregore.Authority.Telemetry;
using Egregore.Server;
using Egregore.Server.Access;
using Egregore.Server.Security;
using Egregore.Wire;
using Egregore.Work;
using Egregore.World;

namespace Egregore.Helpers;

/// <summary>
/// Helpers' sockets: who may come in, what they may say, how often, and when they have been silent too long.
/// </summary>
internal sealed class HelperSockets : IConnectionHost, IDisposable
{
    /// <summary>All helpers of one address together may send as much as so many helpers.</summary>
    private const int HelpersAtFullRate = 16;

    private const int SweepEveryMs = 1_000,
        RefusalIntervalMs = 100;
    private const ushort ProtocolVersion = 1;

    private readonly WorkHost _work;
    private readonly Tickets _tickets;
    private readonly HelpersOptions _options;
    private readonly ApiKeyring _keys;
    private readonly AuditLog _audit;
    private readonly ConcurrentDictionary<Connection, byte> _connections = new();
    private readonly ITimer _sweep;
    private int _willSweep;

    public HelperSockets(
        ServerOptions options,
        HelpersOptions helpers,
        WorkHost work,
        Tickets tickets,
        ApiKeyring keys,
        AuditLog audit,
        TimeProvider time,
        IHostApplicationLifetime lifetime
    )
    {
        _keys = keys;
        _audit = audit;
        _work = work;
        _tickets = tickets;
        _options = helpers;
        Limits = options with
        {
            MessageBytesMax = _options.MessageBytesMax,
            MessagesPerSecond = _options.MessagesPerSecond,
            BytesPerSecond = _options.BytesPerSecond,
        };
        Places = new AddressSlots(
            _options.Enabled ? Descriptors.Left(options, _options.ConnectionsMax) : 0,
            _options.ConnectionsPerAddressMax
        );
        Messages = new AddressRate((double)HelpersAtFullRate * _options.MessagesPerSecond, burstSeconds: 2, time);
        _sweep = time.CreateTimer(_ => Sweep(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        // The web server stops before any service does, and waits for open sockets.
        lifetime.ApplicationStopping.Register(CloseAll);
    }

    public AuthorityOptions Limits { get; }

    public long NowMs => _work.NowMs;

    public AddressSlots Places { get; }

    public AddressRate Messages { get; }

    public bool IsPrompt => true;

    public void Dispose() => _sweep.Dispose();

    public void Opened(Connection connection)
    {
        _connections[connection] = 0;
        SweepSoon();
    }

    /// <summary>The clock runs only while somebody is there.</summary>
    private void SweepSoon()
    {
        if (Interlocked.Exchange(ref _willSweep, 1) == 0)
            _sweep.Change(TimeSpan.FromMilliseconds(SweepEveryMs), Timeout.InfiniteTimeSpan);
    }

    public void Closed(Connection connection)
    {
        _connections.TryRemove(connection, out _);
        if (connection.HostState is HelperSession session)
            _work.Leave(session);
    }

    public void Receive(Connection connection, ReadOnlySpan<byte> message, int frameBytes)
    {
        if (!connection.Allowance.Bytes.TryTake(frameBytes, connection.LastReceivedMs))
            Refuse(connection, RefusalCode.RateLimited, "too many bytes");
        else
            Route(connection, message, inBatch: false);
    }

    public void Taken(Connection connection) => _work.Flush();

    private void CloseAll()
    {
        foreach (var connection in _connections.Keys)
            connection.Close(RefusalCode.Overloaded, "the server is going down", CloseStatus.GoingAway);
    }

    private void Route(Connection connection, ReadOnlySpan<byte> message, bool inBatch)
    {
        if (connection.IsClosing)
            return;
        if (!connection.TryTakeMessage(Messages, message.Length))
        {
            Refuse(connection, RefusalCode.RateLimited, "too many messages");
            return;
        }

        // An output may be as long as its message: the limits of players' messages do not hold here, the socket's do.
        var error = EnvelopeCodec.TryRead(message, VerifyLimits.OfSize(_options.MessageBytesMax), out var envelope);
        if (error != VerifyError.None)
        {
            Refuse(connection, RefusalCode.Malformed, Texts.Of(error));
            return;
        }

        var kind = envelope.Header.Kind;
        if (connection.HostState is not HelperSession session)
        {
            Greet(connection, kind, envelope.Payload);
            return;
        }

        if (kind == Kind.Batch && !inBatch)
        {
            var batch = new BatchReader(envelope.Payload);
            while (batch.TryNext(out var inner))
                Route(connection, inner, inBatch: true);
            error = batch.Error;
        }
        else if (kind == Kind.Ping)
        {
            error = Answer(connection, envelope.Payload);
        }
        else
        {
            var status = _work.Receive(session, kind, envelope.Payload);
            // A helper sees only its task: a request for world data is refused, and the refusal is counted.
            if (status == ReceiveStatus.NotForHelpers)
                Refuse(connection, RefusalCode.Forbidden, $"a helper does not send {kind}");
            else if (status == ReceiveStatus.Malformed)
                Refuse(connection, RefusalCode.Malformed, $"not a {kind}");
        }

        if (error != VerifyError.None)
            Refuse(connection, RefusalCode.Malformed, Texts.Of(error));
    }

    private void Greet(Connection connection, Kind kind, ReadOnlySpan<byte> payload)
    {
        if (kind != Kind.HelperHello || connection.Greeted)
        {
            Turn(connection, RefusalCode.Unauthenticated, "the first message is a helper's hello");
            return;
        }

        connection.Greeted = true;
        if (HelperHello.TryRead(payload, out var hello) is var error and not VerifyError.None)
        {
            Turn(connection, RefusalCode.Malformed, Texts.Of(error));
            return;
        }

        _tickets.Redeem(hello!.Ticket, (result, peer) => OnRedeemed(connection, hello, result, peer));
    }

    private void OnRedeemed(Connection connection, HelperHello hello, IdentityResult result, PeerId peer)
    {
        if (result != IdentityResult.Ok)
        {
            Turn(connection, Texts.CodeOf(result), Texts.OfTicket(result));
            return;
        }

        if (hello.Protocol > ProtocolVersion)
        {
            Turn(connection, RefusalCode.VersionMismatch, $"this is protocol {ProtocolVersion}");
            return;
        }

        if (hello.Tier != HelperTier.Peer && !IsCloudWorker(connection, hello))
        {
            Turn(connection, RefusalCode.Forbidden, "a cloud worker needs an API key of this server");
            return;
        }

        var profile = new HelperProfile
        {
            Owner = peer,
            AddressRange = RangeOf(connection.Address),
            Tier = hello.Tier,
            Slots = Math.Clamp((int)hello.Slots, 1, 64),
        };
        var name = PlayerName.Clean(hello.Name);
        if (_work.Join(connection, profile, name.Length == 0 ? "helper" : name) is { } problem)
            Turn(connection, problem.Code, problem.Text);
        else if (connection.IsClosing)
            // It went while this was done; then nobody else takes it out.
            Closed(connection);
    }

    private VerifyError Answer(Connection connection, ReadOnlySpan<byte> payload)
    {
        if (PingView.TryRead(payload, out var ping) is var error and not VerifyError.None)
            return error;
        connection.Send(
            Kind.Pong,
            0,
            new Pong
            {
                Id = ping.Id,
                Sent = ping.Sent,
                Received = (ulong)NowMs,
            }.ToArray()
        );
        connection.Flush();
        return VerifyError.None;
    }

    private void Sweep()
    {
        // Cleared before the scan, so that a connection that arrives from now on schedules the next sweep.
        Volatile.Write(ref _willSweep, 0);
        var nowMs = NowMs;
        foreach (var connection in _connections.Keys)
        {
            if (connection.HostState is null && nowMs - connection.OpenedMs > Limits.HelloTimeoutMs)
                connection.Close(RefusalCode.Unauthenticated, "no hello in time", CloseStatus.Policy);
            else if (nowMs - connection.LastReceivedMs > Limits.IdleSeconds * 1000L)
                connection.Close(RefusalCode.None, "silent too long", CloseStatus.GoingAway);
        }

        if (!_connections.IsEmpty)
            SweepSoon();
    }

    private static void Turn(Connection connection, RefusalCode code, string text)
    {
        ServerMeter.Refused(code);
        connection.Close(code, text, CloseStatus.Policy);
    }

    private static void Refuse(Connection connection, RefusalCode code, string text)
    {
        ServerMeter.Refused(code);
        if (!connection.Allowance.Offences.TryTake(1, connection.LastReceivedMs))
        {
            connection.Close(code, "too many refused messages: " + text, CloseStatus.Policy);
            return;
        }

        if (connection.LastReceivedMs - connection.RefusedMs < RefusalIntervalMs)
            return;
        connection.RefusedMs = connection.LastReceivedMs;
        connection.Send(Kind.Refusal, 0, new Refusal { Code = code, Text = text }.ToArray());
        connection.Flush();
    }

    // A /24 or a /64; the operator's own machine is no range: everything that is tried there would share it.
    private bool IsCloudWorker(Connection connection, HelperHello hello)
    {
        if (hello.Tier != HelperTier.Cloud)
            return false;
        var key = _keys.Find(hello.ApiKey);
        var isAllowed = key?.Roles.HasFlag(ApiRoles.Worker) == true;
        _audit.Note(key?.Name, connection.Address, "lend a cloud worker", isAllowed);
        return isAllowed;
    }

    private static ulong RangeOf(string text)
    {
        if (!IPAddress.TryParse(text, out var address) || IPAddress.IsLoopback(address))
            return 0;
        var bytes = address.GetAddressBytes();
        Span<byte> hash = stackalloc byte[32];
        SHA256.HashData(bytes.AsSpan(0, bytes.Length == 4 ? 3 : 6), hash);
        return BitConverter.ToUInt64(hash) | 1;
    }
}
