using System.Text;
using Egregore.Immunity;
using Egregore.Wire;

namespace Egregore.Peer;

// A person reports a player, and truth asks those whose machines have watched it.
public sealed partial class Participant
{
    /// <summary>Tells truth that a player breaks the rules. Truth asks others who see the player.</summary>
    /// <param name="peer">The player.</param>
    /// <param name="reason">What it does, in the person's words: 1 to 200 bytes in UTF-8.</param>
    /// <returns>False: truth is not there, the player is not near, or the reason is empty or too long.</returns>
    public bool Report(PeerId peer, string reason)
    {
        if (
            !TruthLive
            || FindNeighbour(peer) is null
            || string.IsNullOrWhiteSpace(reason)
            || Encoding.UTF8.GetByteCount(reason) > ProtocolLimits.ReasonBytesMax
        )
        {
            return false;
        }

        Testify(peer, reason, isInnocent: false);
        return true;
    }

    /// <summary>
    /// Truth asks about a player. Without a direct link, this machine has seen nothing and says nothing.
    /// </summary>
    private VerifyError Asked(in VoteView question)
    {
        if (FindNeighbour(question.Peer)?.Watch is { } watch)
            Testify(question.Peer, "", !watch.IsGuiltyOfAny);
        return VerifyError.None;
    }

    private void Testify(PeerId peer, string reason, bool isInnocent) =>
        SendToTruth(
            Kind.Vote,
            Encode(
                new Vote
                {
                    Peer = peer,
                    Offence = (byte)Offence.Reported,
                    Reason = reason,
                    IsInnocent = isInnocent,
                }
            )
        );
}
