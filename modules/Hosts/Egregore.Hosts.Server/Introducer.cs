using Egregore.Protocol;
using Egregore.Server;
using Egregore.Server.Core.Routing;
using Egregore.Server.Sockets;

namespace Egregore.Hosts.Server;

/// <summary>
/// Passes encrypted signals among the devices of each meeting, which connect to <c>/meet</c>. It stores nothing, and
/// touches no world. Thread-safe.
/// </summary>
internal sealed class Introducer(TimeProvider time)
{
    public const int SignalBytesMax = 8_192;

    /// <summary>Twice a meeting's devices, since a broken connection stays until its timeout.</summary>
    public const int SocketsPerMeetingMax = 32;

    /// <summary>The mailbox that every device of a meeting reads.</summary>
    public const string Everybody = "0000000000000000";

    private const int SocketsMax = 10_000;
    private const int MessageBytesMax = SignalBytesMax + 64;

    // The last of 16 devices sends about 80 signals and 60 kB at once.
    private const int MessagesPerSecond = 100;
    private const int BytesPerSecond = 32_768;

    // What one address can make the server send: four full meetings at once, but no lasting stream.
    private const int DeliveredBytesPerSecond = 8_192;
    private const int DeliveredBurstSeconds = 512;
    private const int PacketHeaderBytes = 100;

    private readonly AddressRate _delivered = new(DeliveredBytesPerSecond, DeliveredBurstSeconds, time);
    private readonly Lock _lock = new();

    // By topic. An array is replaced, and never changed.
    private readonly Dictionary<string, MeetingSession[]> _meetings = [];

    public static void Map(IEndpointRouteBuilder routes)
    {
        var options = routes.ServiceProvider.GetRequiredService<ServerOptions>();
        var time = routes.ServiceProvider.GetRequiredService<TimeProvider>();
        var introducer = new Introducer(time);
        var bounds = new SocketBounds(
            SocketsMax,
            options.ConnectionsPerAddressMax,
            MessageBytesMax,
            MessagesPerSecond,
            BytesPerSecond
        );
        routes
            .MapSocket("/meet", bounds, socket => new MeetingSession(socket, introducer, options, time))
            .WithMetadata(new NeedsStun());
    }

    /// <summary>False if the meeting is full, or the socket has closed while its ticket was checked.</summary>
    public bool TryAdd(MeetingSession session)
    {
        lock (_lock)
        {
            var members = MembersOf(session.Topic);
            if (members.Length >= SocketsPerMeetingMax || session.Socket.IsClosing)
                return false;
            _meetings[session.Topic] = [.. members, session];
            return true;
        }
    }

    public void Remove(MeetingSession session)
    {
        lock (_lock)
        {
            if (Array.FindAll(MembersOf(session.Topic), member => member != session) is [_, ..] others)
                _meetings[session.Topic] = others;
            else
                _meetings.Remove(session.Topic);
        }
    }

    /// <summary>Every socket that names a mailbox gets its signals, so no device can take another's away.</summary>
    /// <returns>False if the sender's address has used its budget.</returns>
    public bool TryForward(MeetingSession sender, string mailbox, ReadOnlySpan<byte> signal)
    {
        foreach (var member in MembersOf(sender.Topic))
        {
            if (member == sender || (mailbox != Everybody && mailbox != member.Mailbox))
                continue;
            if (!_delivered.TryTake(sender.Socket.Address, PacketHeaderBytes + signal.Length))
                return false;
            member.Socket.Send(Kind.Signal, signal);
            member.Socket.Flush();
        }

        return true;
    }

    private MeetingSession[] MembersOf(string topic)
    {
        lock (_lock)
            return _meetings.GetValueOrDefault(topic, []);
    }
}
