using System.Buffers.Binary;
using System.Numerics;

namespace Egregore.WebRtc.Sctp;

// Loss: by time and reordering (RFC 8985), and by timeouts.
internal sealed partial class Outbound
{
    /// <summary>
    /// The peer had received something twice: probably a retransmission in vain, so that more reordering is borne with
    /// (RFC 8985 section 7.1).
    /// </summary>
    public void OnDuplicates()
    {
        _hasDuplicates = true;
        if (_reorderScale < ReorderScaleMax)
            _reorderScale++;
    }

    /// <summary>
    /// The timer expired: the first chunk in flight is lost, and all that were sent longer ago than an answer takes
    /// (RFC 8985 section 6.3). Younger ones may well be on their way; where they may not be sent again, they would be
    /// given up for nothing. After two timeouts in a row all are lost, and what gap blocks said is forgotten too, as a
    /// peer may take it back.
    /// </summary>
    public void LoseAll(bool forgetGaps, long now)
    {
        if (forgetGaps)
            _acked.Clear();
        var isFirst = true;
        var old = now - rtt.Latest - ReorderWindow;
        for (var tsn = CumulativeAck + 1; tsn != NextTsn; tsn++)
        {
            ref var chunk = ref ChunkOf(tsn);
            if (forgetGaps && (chunk.State & OutChunkState.Acked) != 0 && (chunk.State & OutChunkState.Abandoned) == 0)
            {
                chunk.State = OutChunkState.InFlight | OutChunkState.Forgotten;
                InFlightBytes += chunk.Length;
            }
            if ((chunk.State & OutChunkState.InFlight) == 0)
                continue;
            if (isFirst || forgetGaps || chunk.SentAt <= old)
                Lose(tsn, ref chunk);
            isFirst = false;
        }
        if (forgetGaps)
            AdvanceForward(isNew: true);
        RepeatForward();
    }

    /// <summary>
    /// Looks again at the holes, at <see cref="ReorderDeadline"/> (the reordering timer of RFC 8985 section 6.2): no
    /// SACK may follow that would show the loss.
    /// </summary>
    public SctpAckSample LoseLate(long now)
    {
        var before = InFlightBytes;
        var lost = FindLost(CumulativeAck, now);
        return new SctpAckSample
        {
            Now = now,
            LostBytes = lost,
            InFlightBefore = before,
            InFlight = InFlightBytes,
            AppLimited = AppLimited,
        };
    }

    /// <summary>The last chunk in flight is lost for the sake of a probe.</summary>
    public bool TryLoseLast(long now)
    {
        for (var tsn = NextTsn - 1; tsn != CumulativeAck; tsn--)
        {
            ref var chunk = ref ChunkOf(tsn);
            if ((chunk.State & OutChunkState.InFlight) == 0 || MayGiveUp(chunk, now))
                continue;
            Lose(tsn, ref chunk);
            return true;
        }
        return false;
    }

    private long ReorderWindow =>
        Math.Min(
            Math.Max(ReorderWindowMin, rtt.Least / 4) * _reorderScale,
            Math.Max(ReorderWindowAnyRtt, rtt.Smoothed)
        );

    /// <summary>Walks the holes below the highest TSN that was newly acknowledged.</summary>
    private long FindLost(uint highestNew, long now)
    {
        var reorderWindow = ReorderWindow;
        var patience = Math.Max(rtt.Latest, rtt.Smoothed) + reorderWindow;
        ReorderDeadline = SctpAssociation.Never;
        long lost = 0;
        var tsn = CumulativeAck + 1;
        for (var i = 0; i < _acked.Count; i++)
        {
            (var first, var last) = _acked[i];
            for (; Serial.Less(tsn, first); tsn++)
            {
                ref var chunk = ref ChunkOf(tsn);
                if ((chunk.State & OutChunkState.InFlight) == 0)
                    continue;
                var isMissed =
                    !_hasReordering
                    && chunk.Transmissions == 1
                    && Serial.Less(tsn, highestNew)
                    && ++chunk.Misses >= MissesMax;
                if (!isMissed && chunk.SentAt + reorderWindow >= _newestAckedSentAt)
                {
                    if (chunk.SentAt > _newestAckedSentAt)
                        continue;
                    if (chunk.SentAt + patience > now)
                    {
                        ReorderDeadline = Math.Min(ReorderDeadline, chunk.SentAt + patience);
                        continue;
                    }
                }
                Lose(tsn, ref chunk);
                lost += chunk.Length;
            }
            tsn = last + 1;
        }
        return lost;
    }

    private void Lose(uint tsn, ref OutChunk chunk)
    {
        InFlightBytes -= chunk.Length;
        chunk.State = OutChunkState.Lost | (chunk.State & OutChunkState.Forgotten);
        if (_lostCount++ == 0 || Serial.Less(tsn, _lostFrom))
            _lostFrom = tsn;
    }
}
