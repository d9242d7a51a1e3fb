using System.Text;
using Egregore.Mesh;

namespace Egregore.Peer;

/// <summary>Chat, broadcasts between pages, and the shared map. They travel over the mesh and are not stored.</summary>
internal sealed class Chat(ClientCore client, ClientCoreOptions options)
{
    public const byte BroadcastTopic = 3;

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

    public bool Say(string text)
    {
        if (!Publish(ClientCore.SayTopic, _speakers, text))
            return false;
        client.RaiseHeard(client.Self, Plain(text));
        return true;
    }

    public bool Broadcast(string text) => Publish(BroadcastTopic, _broadcasters, text);

    public bool Share(string key, string? value)
    {
        if (!_broadcasters.MaySpeak(client.NowMs))
            return false;
        var result = value is null
            ? client.Mesh.RemoveState(key, client.NowMs)
            : client.Mesh.SetState(key, Encoding.UTF8.GetBytes(value), client.NowMs);
        if (result is not (SendResult.Sent or SendResult.NoLink))
            return false;
        client.RaiseSharedChanged(key);
        return true;
    }

    public bool AdmitsSaid(in GossipMessage message)
    {
        if (Admits(_speakers, message))
            return true;
        client.Stats.SaysRefused++;
        return false;
    }

    public bool AdmitsBroadcast(in GossipMessage message) => Admits(_broadcasters, message);

    public void Deliver(in GossipMessage message)
    {
        if (message.Topic == ClientCore.SayTopic)
            client.RaiseHeard(message.Origin, Plain(Encoding.UTF8.GetString(message.Body)));
        else if (message.Topic == BroadcastTopic)
            client.RaiseBroadcastHeard(message.Origin, Encoding.UTF8.GetString(message.Body));
    }

    private bool Publish(byte topic, Speakers speakers, string text)
    {
        var body = Encoding.UTF8.GetBytes(text);
        return Fits(body.Length)
            && speakers.MaySpeak(client.NowMs)
            && client.Mesh.Publish(topic, body, client.NowMs) is SendResult.Sent or SendResult.NoLink;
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
