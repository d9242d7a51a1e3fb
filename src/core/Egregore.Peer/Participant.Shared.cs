using System.Text;
using Egregore.Mesh;
using Egregore.Wire;

namespace Egregore.Peer;

// What pages of a game tell each other beside its rows: broadcasts, which nobody keeps, and a map that all share.
public sealed partial class Participant
{
    private const byte BroadcastTopic = 3;

    private readonly Speakers _broadcasters;

    /// <summary>Raised with what another player's page broadcasts. Anybody can send anything.</summary>
    public event Action<PeerId, string>? BroadcastHeard;

    /// <summary>
    /// Raised when a key of the shared map has changed, by this player or another one: <see cref="Shared"/> reads it.
    /// </summary>
    public event Action<string>? SharedChanged;

    /// <summary>Tells all players something at once. Nobody keeps it.</summary>
    /// <returns>
    /// False: it is empty, longer than <see cref="ParticipantOptions.SayBytesMax"/>, or too soon after the last.
    /// </returns>
    public bool Broadcast(string text, long nowMs)
    {
        _output.NowMs = nowMs;
        var body = Encoding.UTF8.GetBytes(text);
        return body.Length > 0
            && body.Length <= _options.SayBytesMax
            && _broadcasters.MaySpeak(nowMs)
            && _mesh.Publish(BroadcastTopic, body, nowMs) is SendResult.Sent or SendResult.NoLink;
    }

    /// <summary>A value of the shared map; null: there is none.</summary>
    public string? Shared(string key) => _mesh.TryGetState(key, out var value) ? Encoding.UTF8.GetString(value) : null;

    /// <summary>
    /// Sets a value of the map that all players share, or removes it with null. The last one who writes wins; anybody
    /// may write any key, also while the server is away. It is gone when the last player leaves.
    /// </summary>
    /// <returns>
    /// False: the key is empty or longer than 256 bytes, the value longer than
    /// <see cref="MeshOptions.StateValueBytesMax"/>, the map full, or it is too soon after the last.
    /// </returns>
    public bool Share(string key, string? value, long nowMs)
    {
        _output.NowMs = nowMs;
        if (!_broadcasters.MaySpeak(nowMs))
            return false;
        var result = value is null
            ? _mesh.RemoveState(key, nowMs)
            : _mesh.SetState(key, Encoding.UTF8.GetBytes(value), nowMs);
        if (result is not (SendResult.Sent or SendResult.NoLink))
            return false;
        SharedChanged?.Invoke(key);
        return true;
    }

    private GossipVerdict JudgeBroadcast(in GossipMessage message, long nowMs) =>
        message.Body.Length > 0
        && message.Body.Length <= _options.SayBytesMax
        && _broadcasters.Admits(message.Origin, nowMs)
            ? GossipVerdict.Accept
            : GossipVerdict.Ignore;
}
