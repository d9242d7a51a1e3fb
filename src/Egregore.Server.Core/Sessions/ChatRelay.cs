using System.Text;
using Egregore.Language;
using Egregore.Protocol;
using Egregore.Server.Core.Routing;
using Egregore.Server.Core.Shared;
using Egregore.Server.Core.Telemetry;
using Egregore.Server.Core.Zones;
using Egregore.World;

namespace Egregore.Server.Core.Sessions;

/// <summary>Passes chat messages on to all other players of a world, and to neighbouring zones.</summary>
/// <remarks>Belongs to the world's loop.</remarks>
internal sealed class ChatRelay(
    AuthorityOptions options,
    SessionTable sessions,
    Transactor transactor,
    OperatorSanctions sanctions,
    WaitingCalls waiting,
    ZoneGhosts? ghosts,
    bool isFiltered,
    TimeProvider time
)
{
    /// <summary>With more players, messages wait for the next tick, which sends several in one system call.</summary>
    private const int FlushedMax = 64;

    /// <summary>Below one half, so that an IPv6 network with twice the share leaves some to others.</summary>
    private const double AddressShare = 0.4;

    private readonly AddressRate _addressBytes = new(AddressShare * options.ChatBytesPerSecond, burstSeconds: 2, time);
    private TokenBucket _bytes = new(options.ChatBytesPerSecond, 2 * options.ChatBytesPerSecond, 0);

    /// <summary>
    /// The language filter, or null if it is disabled. Its lists load with the world, so that no player waits for them.
    /// </summary>
    public LanguageFilter? Language { get; } = options.FiltersLanguage ? LanguageFilter.Default : null;

    /// <summary>
    /// Queues a message from this world or a neighbouring zone for every player but its sender. A player with a full
    /// queue misses it.
    /// </summary>
    /// <param name="message">A valid envelope.</param>
    /// <param name="address">The sender's address, which pays for all copies.</param>
    /// <param name="nowMs">The server's clock.</param>
    /// <returns>False if the world's budget for chat, or the address's share of it, is used up.</returns>
    public bool TryDeliver(ReadOnlySpan<byte> message, string address, long nowMs)
    {
        var all = sessions.All;
        var cost = message.Length * all.Length;
        if (!_addressBytes.TryTake(address, cost) || !_bytes.TryTake(cost, nowMs))
        {
            ServerMeter.Refused(RefusalCode.RateLimited);
            return false;
        }

        EnvelopeCodec.TryRead(message, out var envelope);
        foreach (var session in all)
        {
            if (session.Peer == envelope.Sender)
                continue;
            session.Connection?.Relay(envelope, envelope.Sender);
            if (all.Length <= FlushedMax)
                session.Flush();
        }

        return true;
    }

    /// <summary>The message for a player that an operator or the game has muted; null if it is not muted.</summary>
    public string? FindMute(PeerId player, long nowMs) =>
        sanctions.FindMute(player, nowMs) ?? Sanctions.FindMute(transactor, player);

    public void OnChat(Session sender, ReadOnlySpan<byte> text)
    {
        if (FindMute(sender.Peer, time.NowMs()) is { } mute)
        {
            Refuse(sender, mute);
            return;
        }

        if (isFiltered)
            Filter(sender, new ChatText { Text = Encoding.UTF8.GetString(text) });
        else
            Publish(sender, text, time.NowMs());
    }

    private void Publish(Session sender, ReadOnlySpan<byte> text, long nowMs)
    {
        if (text.IsEmpty)
            return;
        if (Language?.Check(Encoding.UTF8.GetString(text)) is not null)
        {
            Refuse(sender, "Your message was not sent, because it has a word that is not allowed.");
            return;
        }

        Span<byte> buffer = stackalloc byte[EnvelopeCodec.SizeMax(ProtocolLimits.ChatBytesMax)];
        var bytes = buffer[..EnvelopeCodec.Write(buffer, Kind.Chat, 0, text, sender: sender.Peer)];
        if (!TryDeliver(bytes, sender.Address, nowMs))
        {
            Refuse(sender, "The chat is too busy, so your message was not sent. Try again in a moment.");
            return;
        }

        ghosts?.RelayToZones(bytes, sender.Address);
        // The game may have changed the text, so its sender gets the result too.
        if (!isFiltered)
            return;
        EnvelopeCodec.TryRead(bytes, out var envelope);
        sender.Connection?.Relay(envelope, sender.Peer);
        sender.Flush();
    }

    private static void Refuse(Session sender, string text) =>
        sender.Send(Kind.Refusal, new Refusal { Code = RefusalCode.Rejected, Text = text }.ToArray());

    /// <summary>Publishes the text that the game lets through.</summary>
    private void Filter(Session sender, ChatText chat) =>
        waiting.Run(
            sender,
            () => transactor.Calls.RunFor(sender.Id, new ReducerCall(Game.ChatName, chat.ToArray()), time.NowMs()),
            outcome =>
            {
                if (outcome.Code == RefusalCode.None)
                {
                    Publish(sender, outcome.Value.Span, time.NowMs());
                }
                else
                {
                    Refuse(
                        sender,
                        outcome.Code == RefusalCode.Rejected ? outcome.Text : "Your message could not be sent."
                    );
                }
            }
        );
}
