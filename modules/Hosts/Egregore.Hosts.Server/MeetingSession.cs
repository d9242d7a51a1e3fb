using System.Text;
using Egregore.Protocol;
using Egregore.Server;
using Egregore.Server.Core.Identity;
using Egregore.Server.Sockets;

namespace Egregore.Hosts.Server;

/// <summary>One device at the <see cref="Introducer"/>. Its other end is modules/Hosts/web/relays.ts.</summary>
/// <remarks>
/// <code>
/// Hello        topic 32 | mailbox 16 | ticket, all as text; answered with IceServers
/// IceServers   empty; answered with a new TURN login
/// Signal       the receiver's mailbox 16 | signal; the receiver gets the signal alone
/// </code>
/// </remarks>
internal sealed class MeetingSession(
    ModuleSocket socket,
    Introducer introducer,
    ServerOptions options,
    TimeProvider time
) : ISocketHandler
{
    private const int TopicBytes = 32;
    private const int MailboxBytes = 16;

    private PeerId _player;
    private volatile bool _isMember;

    public ModuleSocket Socket => socket;

    /// <summary>The meeting's name; empty before the hello.</summary>
    public string Topic { get; private set; } = "";

    public string Mailbox { get; private set; } = "";

    public void OnMessage(Kind kind, ReadOnlySpan<byte> payload)
    {
        switch (kind)
        {
            case Kind.Hello when Topic.Length == 0 && payload.Length > TopicBytes + MailboxBytes:
                Topic = Text(payload[..TopicBytes]);
                Mailbox = Text(payload.Slice(TopicBytes, MailboxBytes));
                socket.Authenticate(Text(payload[(TopicBytes + MailboxBytes)..]), Join);
                break;
            case Kind.IceServers when _isMember:
                SendIceServers();
                break;
            case Kind.Signal when _isMember && payload.Length > MailboxBytes:
                if (!introducer.TryForward(this, Text(payload[..MailboxBytes]), payload[MailboxBytes..]))
                    socket.Close(RefusalCode.RateLimited, "too many signals from this address");
                break;
            default:
                socket.Close(RefusalCode.Malformed, "a meeting takes one hello, and then signals");
                break;
        }
    }

    public void OnMessagesRead() { }

    public void OnClosed() => introducer.Remove(this);

    private static string Text(ReadOnlySpan<byte> bytes) => Encoding.Latin1.GetString(bytes);

    private void Join(PeerId player)
    {
        _player = player;
        _isMember = introducer.TryAdd(this);
        if (_isMember)
            SendIceServers();
        else
            socket.Close(RefusalCode.Overloaded, "the room is full");
    }

    private void SendIceServers()
    {
        var turn = TurnLogin.Of(_player, options, time.GetUtcNow().ToUnixTimeMilliseconds());
        var servers = new IceServers
        {
            Urls = [.. options.IceServers],
            StunPort = socket.StunPort,
            TurnUsername = turn.Username,
            TurnPassword = turn.Password,
        };
        socket.Send(Kind.IceServers, servers.ToArray());
        socket.Flush();
    }
}
