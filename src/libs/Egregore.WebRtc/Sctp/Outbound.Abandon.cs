using System.Buffers.Binary;
using System.Numerics;

namespace Egregore.WebRtc.Sctp;

// Partial reliability (RFC 3758): messages that are given up, and what the peer may forget.
internal sealed partial class Outbound
{
    /// <summary>The FORWARD-TSN is due again, since its answer has not come.</summary>
    /// <returns>False if there is none.</returns>
    public bool RepeatForward()
    {
        if (HasForward)
            Forward.Repeat();
        return HasForward;
    }

    private bool MayGiveUp(in OutChunk chunk, long now) =>
        ForwardsTsn
        && (
            (chunk.RetransmitsMax != Unlimited && chunk.Transmissions > chunk.RetransmitsMax) || now >= chunk.ExpiresAt
        );

    /// <summary>
    /// Gives up the message that a chunk belongs to: all its fragments, sent, acknowledged or still queued.
    /// </summary>
    private void Abandon(uint tsn)
    {
        var first = tsn;
        while ((ChunkOf(first).Flags & DataFlags.Begin) == 0 && first != CumulativeAck + 1)
            first--;
        var last = tsn;
        while ((ChunkOf(last).Flags & DataFlags.End) == 0 && last != NextTsn - 1)
            last++;
        if ((ChunkOf(last).Flags & DataFlags.End) == 0)
            last = EndUnsent(StreamOf(ChunkOf(last).Stream));
        for (var each = first; each != last + 1; each++)
        {
            ref var chunk = ref ChunkOf(each);
            if ((chunk.State & OutChunkState.InFlight) != 0)
                InFlightBytes -= chunk.Length;
            if ((chunk.State & OutChunkState.Lost) != 0)
                _lostCount--;
            chunk.State = (chunk.State & OutChunkState.Acked) | OutChunkState.Abandoned;
        }
        statistics.MessagesAbandoned++;
        AdvanceForward(isNew: false);
    }

    /// <summary>
    /// Drops the unsent rest of a message whose other fragments are given up. A TSN that is never sent stands for its
    /// end, so that the FORWARD-TSN has something to skip even if all that was sent has arrived.
    /// </summary>
    private uint EndUnsent(OutboundStream stream)
    {
        var unordered = stream.First.Unordered;
        var tsn = NextTsn;
        ref var end = ref Append(stream);
        end.Flags = (byte)(DataFlags.End | (unordered ? DataFlags.Unordered : 0));
        end.Sequence = unordered ? (ushort)0 : stream.NextSequence++;
        BufferedCrossing crossing = new(stream);
        QueuedBytes -= stream.DropFirst();
        end.Position = stream.SentPosition;
        QueuedMessages--;
        Scheduler.MessageDone();
        crossing.Tell(sink);
        return tsn;
    }

    /// <summary>
    /// Moves the point up to which the peer may forget (RFC 3758 section 3.5, C2) over what is given up, and over what
    /// has arrived between that, so that several losses in a round trip do not take a round trip each. What is reliable
    /// is not passed: the peer may take back what it has not acknowledged cumulatively.
    /// </summary>
    private void AdvanceForward(bool isNew)
    {
        if (isNew)
            Forward.Restart(CumulativeAck);
        for (var tsn = Forward.Tsn + 1; tsn != NextTsn; tsn++)
        {
            ref var chunk = ref ChunkOf(tsn);
            var isOrdered = (chunk.Flags & DataFlags.Unordered) == 0;
            if ((chunk.State & OutChunkState.Abandoned) != 0)
            {
                if (!Forward.TryAdd(tsn, chunk.Stream, chunk.Sequence, isOrdered))
                    return;
            }
            else if (
                (chunk.State & OutChunkState.Acked) != 0
                && (chunk.RetransmitsMax != Unlimited || chunk.ExpiresAt != SctpAssociation.Never)
            )
            {
                if (isOrdered)
                    Forward.PassOrdered();
            }
            else
            {
                return;
            }
        }
    }
}
