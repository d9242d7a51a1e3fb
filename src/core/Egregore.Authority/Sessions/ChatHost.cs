using Egregore.Authority.Telemetry;
using Egregore.Authority.Zones;
using Egregore.Wire;

namespace Egregore.Authority.Sessions;

/// <summary>Passes chat messages on to all other players of a world, and to neighbouring zones.</summary>
/// <remarks>Belongs to the world's loop.</remarks>
internal sealed class ChatHost(AuthorityOptions options, SessionTable sessions)
{
    /// <summary>With more players, messages wait for the next tick, which sends several in one system call.</summary>
    private const int FlushedMax = 64;

    private static readonly byte[] Busy = new Refusal
    {
        Code = RefusalCode.Rejected,
        Text = "The chat is too busy, so your message was not sent. Try again in a moment.",
    }.ToArray();

    private readonly byte[] _envelope = new byte[EnvelopeCodec.SizeMax(ProtocolLimits.ChatBytesMax)];
    private TokenBucket _bytes = new(options.ChatBytesPerSecond, 2 * options.ChatBytesPerSecond, 0);

    /// <summary>Queues a message for every player but its sender. A player with a full queue misses it.</summary>
    public static void Deliver(SessionTable sessions, in EnvelopeView envelope)
    {
        var all = sessions.All;
        foreach (var session in all)
        {
            if (session.Peer == envelope.Sender)
                continue;
            session.Connection?.Relay(envelope, envelope.Sender);
            if (all.Length <= FlushedMax)
                session.Flush();
        }
    }

    public void Say(Session sender, ReadOnlySpan<byte> text, ZoneGhosts? ghosts, long nowMs)
    {
        var bytes = _envelope.AsSpan(0, EnvelopeCodec.Write(_envelope, Kind.Chat, 0, text, sender: sender.Peer));
        if (!_bytes.TryTake(bytes.Length * sessions.All.Length, nowMs))
        {
            ServerMeter.Refused(RefusalCode.RateLimited);
            sender.Send(Kind.Refusal, Busy);
            return;
        }

        EnvelopeCodec.TryRead(bytes, out var envelope);
        Deliver(sessions, envelope);
        ghosts?.RelayToZones(bytes);
    }
}
