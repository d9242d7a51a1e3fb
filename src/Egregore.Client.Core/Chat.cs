using System.Text;
using Egregore.Client.Core.Mesh;
using Egregore.Protocol;

namespace Egregore.Client.Core;

/// <summary>Chat. It goes through the server, or by gossip while the server is down. Nothing is stored.</summary>
internal sealed class Chat(
    ClientContext context,
    ServerSession server,
    PeerNetwork? network,
    Action<PeerId, string> onReceived
)
{
    /// <summary>Other players may take this much longer to reconnect after an outage, in milliseconds.</summary>
    private const int ReconnectMs = 10_000;

    private const int AllPerSecond = 50;

    // The rate limit bounds it: a message waits only until the outage is declared.
    private readonly Queue<byte[]> _waiting = new();
    private readonly GossipLimiter _limiter = new(ProtocolLimits.ChatPerSecond, ProtocolLimits.ChatBurst, AllPerSecond);
    private long _meshUntilMs;

    /// <summary>Whether the game filters chat, so that every message has to pass the server.</summary>
    public bool IsFiltered { get; set; }

    private static bool Fits(ReadOnlySpan<byte> text) => text.Length is > 0 and <= ProtocolLimits.ChatBytesMax;

    public bool Say(string text)
    {
        var body = Encoding.UTF8.GetBytes(text);
        var hasNoRoute = server.IsOutage && (IsFiltered || network?.Permissions.HasMesh != true);
        if (!Fits(body) || hasNoRoute || !_limiter.MayPublish(context.NowMs))
            return false;
        _waiting.Enqueue(body);
        SendWaiting();
        if (!IsFiltered)
            Deliver(context.Self, body);
        return true;
    }

    /// <summary>Messages wait during a zone handoff, because players with a server ignore chat on the mesh.</summary>
    public void SendWaiting()
    {
        var isOutage = server.IsOutage && !IsFiltered;
        if (isOutage)
            _meshUntilMs = context.NowMs + ReconnectMs;
        while ((isOutage || server.IsLive) && _waiting.TryDequeue(out var body))
        {
            if (isOutage)
                network?.Mesh.Publish(GossipTopic.Chat, body);
            else
                server.Send(Kind.Chat, body);
        }
    }

    public void Deliver(PeerId sender, ReadOnlySpan<byte> text) =>
        onReceived(sender, WithoutControls(Encoding.UTF8.GetString(text)));

    /// <summary>Returns whether to forward it. While the server is up, it would only bypass its limits.</summary>
    public bool ReceiveGossip(PeerId origin, ReadOnlySpan<byte> text)
    {
        var isExpected = !IsFiltered && (!server.IsLive || context.NowMs < _meshUntilMs);
        if (!isExpected || !Fits(text) || !_limiter.Admits(origin, context.NowMs))
        {
            context.Stats.ChatRefused++;
            return false;
        }

        Deliver(origin, text);
        return true;
    }

    private static string WithoutControls(string text) => string.Create(text.Length, text, (to, from) =>
        {
            for (var i = 0; i < to.Length; i++)
                to[i] = char.IsControl(from[i]) ? ' ' : from[i];
        });
}
