using System.Text;
using Egregore.Mesh;
using Egregore.Wire;

namespace Egregore.Peer;

/// <summary>
/// Chat, broadcasts between pages, and the shared map. Chat goes through the server while it is up; everything else
/// travels over the mesh. Nothing is stored.
/// </summary>
internal sealed class Chat(ClientCore client, ClientCoreOptions options)
{
    public const byte BroadcastTopic = 3;

    /// <summary>Other players may take this much longer to reconnect after an outage, in milliseconds.</summary>
    private const int ReconnectMs = 10_000;

    // The rate limit and the length of OutageMs bound it.
    private readonly Queue<byte[]> _waiting = new();
    private readonly Speakers _speakers = new(
        options,
        options.SaysPerSecond,
        options.SayBurst,
        options.HeardPerSecondMax,
        client.NowMs
    );
    private readonly Speakers _broadcasters = new(
        options,
        options.BroadcastsPerSecond,
        4 * options.BroadcastsPerSecond,
        options.HeardPerSecondMax,
        client.NowMs
    );
    private long _meshUntilMs;

    /// <summary>Whether the game filters chat, so that every message has to pass the server.</summary>
    public bool IsFiltered { get; set; }

    public bool Say(string text)
    {
        var body = Encoding.UTF8.GetBytes(text);
        if (
            !Fits(body.Length)
            || (client.Permissions.IsOutage && (IsFiltered || !client.Permissions.HasMesh))
            || !_speakers.MaySpeak(client.NowMs)
        )
        {
            return false;
        }

        _waiting.Enqueue(body);
        SendWaiting();
        if (!IsFiltered)
            client.RaiseHeard(client.Self, Plain(text));
        return true;
    }

    /// <summary>Messages wait during a zone handoff, because players with a server ignore chat on the mesh.</summary>
    public void SendWaiting()
    {
        var isOutage = client.Permissions.IsOutage && !IsFiltered;
        if (isOutage)
            _meshUntilMs = client.NowMs + ReconnectMs;
        while ((isOutage || client.Server.IsLive) && _waiting.TryDequeue(out var body))
        {
            if (isOutage)
                client.Mesh.Publish(ClientCore.SayTopic, body, client.NowMs);
            else
                client.Server.Send(Kind.Chat, body);
        }
    }

    public void Hear(PeerId sender, ReadOnlySpan<byte> text) =>
        client.RaiseHeard(sender, Plain(Encoding.UTF8.GetString(text)));

    public bool Broadcast(string text)
    {
        var body = Encoding.UTF8.GetBytes(text);
        return Fits(body.Length)
            && client.Permissions.HasMesh
            && _broadcasters.MaySpeak(client.NowMs)
            && client.Mesh.Publish(BroadcastTopic, body, client.NowMs) is SendResult.Sent or SendResult.NoLink;
    }

    public bool Share(string key, string? value)
    {
        if (!client.Permissions.HasMesh || !_broadcasters.MaySpeak(client.NowMs))
            return false;
        var result = value is null
            ? client.Mesh.RemoveState(key, client.NowMs)
            : client.Mesh.SetState(key, Encoding.UTF8.GetBytes(value), client.NowMs);
        if (result is not (SendResult.Sent or SendResult.NoLink))
            return false;
        client.RaiseSharedChanged(key);
        return true;
    }

    /// <summary>While the server is up, chat on the mesh would only be a way around its limits.</summary>
    public bool AdmitsSaid(in GossipMessage message)
    {
        if (!IsFiltered && (!client.Server.IsLive || client.NowMs < _meshUntilMs) && Admits(_speakers, message))
            return true;
        client.Stats.SaysRefused++;
        return false;
    }

    public bool AdmitsBroadcast(in GossipMessage message) => Admits(_broadcasters, message);

    public void Deliver(in GossipMessage message)
    {
        if (message.Topic == ClientCore.SayTopic)
            Hear(message.Origin, message.Body);
        else if (message.Topic == BroadcastTopic)
            client.RaiseBroadcastHeard(message.Origin, Encoding.UTF8.GetString(message.Body));
    }

    private bool Admits(Speakers speakers, in GossipMessage message) =>
        Fits(message.Body.Length) && speakers.Admits(message.Origin, client.NowMs);

    private bool Fits(int bytes) => bytes > 0 && bytes <= options.SayBytesMax;

    private static string Plain(string text) => string.Create(text.Length, text, (to, from) =>
        {
            for (var i = 0; i < to.Length; i++)
                to[i] = char.IsControl(from[i]) ? ' ' : from[i];
        });
}
