using Egregore.Wire;

namespace Egregore.Mesh;

/// <summary>The hot path: motion states to interested peers, and the host's messages to linked peers.</summary>
public sealed partial class MeshNode
{
    private readonly byte[] _motion;
    private readonly byte[] _reflexes;
    private readonly byte[] _gathered;
    private int _gatheredBytes;
    private int _gatheredStates;
    private uint _motionSequence;

    /// <summary>Whether the newest state waits for the next one.</summary>
    public bool IsMotionWaiting => _gatheredStates > 0;

    /// <summary>
    /// Sends a motion state to interested peers: the nearest <see cref="MeshOptions.MotionFocus"/> get every one, the
    /// rest 5 to 1 a second by rank. Encoded once; does not allocate.
    /// </summary>
    /// <param name="sequence">Rising; the movement tick.</param>
    /// <param name="state">The game's bytes, at most <see cref="MeshOptions.MotionBytesMax"/>.</param>
    /// <param name="nowMs">The host's clock.</param>
    /// <param name="mayWait">
    /// The state matches the others' extrapolation: it may go out together with the next ones, up to
    /// <see cref="MeshOptions.MotionTogether"/> in one message.
    /// </param>
    /// <returns>Links it went to.</returns>
    public int SendMotion(uint sequence, ReadOnlySpan<byte> state, long nowMs, bool mayWait = false)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(state.Length, Options.MotionBytesMax, nameof(state));
        // States in one message are of consecutive ticks.
        if (sequence != _motionSequence + 1)
            _gatheredBytes = _gatheredStates = 0;
        _motionSequence = sequence;
        state.CopyTo(_gathered.AsSpan(_gatheredBytes));
        _gatheredBytes += state.Length;
        mayWait &= ++_gatheredStates < Options.MotionTogether;
        var envelope = _motion.AsSpan(0, EnvelopeCodec.Write(_motion, Kind.Motion, sequence, state));
        var whole = envelope;
        if (!mayWait)
        {
            if (_gatheredStates > 1)
            {
                var gathered = _gathered.AsSpan(0, _gatheredBytes);
                whole = _reflexes.AsSpan(0, EnvelopeCodec.Write(_reflexes, Kind.Motion, sequence, gathered));
            }

            _gatheredBytes = _gatheredStates = 0;
        }

        var sent = 0;
        foreach (var link in _context.Links.All)
        {
            var isFocus = link.MotionIntervalMs == 0;
            if (isFocus ? mayWait : nowMs < link.NextMotionMs)
                continue;
            link.NextMotionMs = nowMs + link.MotionIntervalMs;
            _context.Send(link, isFocus ? whole : envelope, Reliability.Unreliable);
            sent++;
        }

        return sent;
    }

    /// <summary>
    /// A message for one linked peer's host: checkpoint, account, signal, action, action result, subscribe, delta,
    /// content share.
    /// </summary>
    public SendResult Send(PeerId peer, Kind kind, uint sequence, ReadOnlySpan<byte> payload, Reliability reliability)
    {
        if (!IsForHosts(kind))
            return SendResult.Reserved;
        if (payload.Length + 256 > Options.EnvelopeBytesMax)
            return SendResult.TooLarge;
        if (_context.Links.Find(peer) is not { } link)
            return SendResult.NoLink;
        var length = EnvelopeCodec.Write(_context.Envelope, kind, sequence, payload);
        _context.Send(link, _context.Envelope.AsSpan(0, length), reliability);
        return SendResult.Sent;
    }

    /// <summary>
    /// The same to every link, encoded once. What may be lost is not worth truth's work: it goes over direct links
    /// only. A checkpoint skips direct links that do not get every state, where nobody could check it.
    /// </summary>
    public SendResult SendToAll(Kind kind, uint sequence, ReadOnlySpan<byte> payload, Reliability reliability)
    {
        if (!IsForHosts(kind))
            return SendResult.Reserved;
        if (payload.Length + 256 > Options.EnvelopeBytesMax)
            return SendResult.TooLarge;
        var length = EnvelopeCodec.Write(_context.Envelope, kind, sequence, payload);
        foreach (var link in _context.Links.All)
        {
            if (kind == Kind.Checkpoint && link.Direct && link.MotionIntervalMs != 0)
                continue;
            if (link.Direct || reliability == Reliability.Reliable)
                _context.Send(link, _context.Envelope.AsSpan(0, length), reliability);
        }

        return _context.Links.Count > 0 ? SendResult.Sent : SendResult.NoLink;
    }

    private static bool IsForHosts(Kind kind) =>
        kind
            is Kind.Checkpoint
                or Kind.Digest
                or Kind.AccountRequest
                or Kind.Account
                or Kind.Signal
                or Kind.Action
                or Kind.ActionResult
                or Kind.Subscribe
                or Kind.Delta
                or Kind.ContentShare;

    private ReceiveResult ReceiveMotion(Link link, in EnvelopeView envelope, long nowMs)
    {
        _ = nowMs;
        if (envelope.Payload.Length > Options.MotionBytesMax * Options.MotionTogether)
            return ReceiveResult.TooLarge;
        var sequence = envelope.Header.Sequence;
        if (link.MotionHeard && (int)(sequence - link.MotionSequence) <= 0)
            return ReceiveResult.Ignored;
        link.MotionHeard = true;
        link.MotionSequence = sequence;
        _context.Output.DeliverMotion(link.Peer, sequence, envelope.Payload);
        return ReceiveResult.Accepted;
    }

    /// <summary>Gives each link its rate: by nearness, the focus first.</summary>
    private void RankLinks()
    {
        var links = _context.Links.All;
        var relayed = 0;
        foreach (var link in links)
            relayed += link.Direct ? 0 : 1;
        foreach (var link in links)
        {
            var rank = 0;
            var distance = link.Member.DistanceTo(Position);
            foreach (var other in links)
            {
                var theirs = other.Member.DistanceTo(Position);
                if (theirs < distance || (theirs == distance && other.Slot < link.Slot))
                    rank++;
            }

            // Truth carries what is relayed: many relays together cost it no more than one.
            link.MotionIntervalMs = link.Direct
                ? IntervalOf(rank)
                : Math.Max(IntervalOf(rank), 1_000 * relayed / Options.RelayedMotionHz);
        }
    }

    private int IntervalOf(int rank)
    {
        if (rank < Options.MotionFocus)
            return 0;
        var steps = Math.Max(1, Options.LinksMax - Options.MotionFocus - 1);
        var step = Math.Min(rank - Options.MotionFocus, steps);
        var milliHz =
            (Options.MotionNearHz * 1_000) - ((Options.MotionNearHz - Options.MotionFarHz) * 1_000 * step / steps);
        return 1_000_000 / milliHz;
    }
}
