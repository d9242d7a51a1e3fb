using System.Text;
using Egregore.Mesh;
using Egregore.Wire;

namespace Egregore.Peer;

// What players say to each other: gossip, signed by the speaker and kept nowhere. Where there is no direct link, the
// mesh's links lead through truth.
public sealed partial class Participant
{
    /// <summary>The gossip topic of what players say: the body is the text in UTF-8.</summary>
    public const byte SayTopic = 1;

    private readonly Speakers _speakers;

    /// <summary>
    /// Raised with what a player says, this one included: the speaker's id, and the text without control characters.
    /// People write it, so a page shows it as text and never as markup.
    /// </summary>
    public event Action<PeerId, string>? Heard;

    /// <summary>
    /// Says something to everybody in the world. Nobody keeps it: those who come later do not hear it.
    /// </summary>
    /// <returns>
    /// False: it is empty, longer than <see cref="ParticipantOptions.SayBytesMax"/>, or too soon after the last.
    /// </returns>
    public bool Say(string text, long nowMs)
    {
        _output.NowMs = nowMs;
        var body = Encoding.UTF8.GetBytes(text);
        if (body.Length == 0 || body.Length > _options.SayBytesMax || !_speakers.MaySpeak(nowMs))
            return false;
        if (_mesh.Publish(SayTopic, body, nowMs) is not (SendResult.Sent or SendResult.NoLink))
            return false;
        Heard?.Invoke(Self, Plain(text));
        return true;
    }

    private GossipVerdict JudgeSaid(in GossipMessage message, long nowMs)
    {
        if (
            message.Body.Length > 0
            && message.Body.Length <= _options.SayBytesMax
            && _speakers.Admits(message.Origin, nowMs)
        )
        {
            return GossipVerdict.Accept;
        }

        // Held against nobody: whoever passed it on may have heard less of the speaker.
        Stats.SaysRefused++;
        return GossipVerdict.Ignore;
    }

    private static string Plain(string text) => string.Create(text.Length, text, (to, from) =>
        {
            for (var i = 0; i < to.Length; i++)
                to[i] = char.IsControl(from[i]) ? ' ' : from[i];
        });
}
