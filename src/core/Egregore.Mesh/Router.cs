using Egregore.Wire;

namespace Egregore.Mesh;

/// <summary>
/// Messages to a peer without a link, through neighbours: over the link to the target where there is one, else back
/// the way that its last gossip came, as a network's switch learns where machines are. Else over the link whose peer
/// introduced the target, and over the links nearest to it. Relays lower the TTL in place and never look at the
/// payload.
/// </summary>
internal sealed class Router(MeshContext context)
{
    private const int SeenMax = 256;
    private const int WaysMax = 4_096;

    private readonly (PeerId Sender, uint Sequence)[] _seen = new (PeerId, uint)[SeenMax];
    private int _next;

    private readonly Dictionary<PeerId, PeerId> _ways = [];
    private readonly Queue<PeerId> _waysFirst = new();

    /// <summary>News of a peer came over this link: there is a way back.</summary>
    public void Learn(PeerId origin, PeerId link)
    {
        if (!_ways.ContainsKey(origin))
        {
            if (_waysFirst.Count >= WaysMax)
                _ways.Remove(_waysFirst.Dequeue());
            _waysFirst.Enqueue(origin);
        }

        _ways[origin] = link;
    }

    /// <summary>A message of our own.</summary>
    public SendResult Send(
        PeerId target,
        ReadOnlySpan<byte> payload,
        ReadOnlySpan<byte> signature,
        Kind kind = Kind.Signal
    )
    {
        if (payload.Length + 256 > context.Options.EnvelopeBytesMax)
            return SendResult.TooLarge;
        var sequence = context.NextSequence();
        Remember(context.Self, sequence);
        var length = EnvelopeCodec.Write(
            context.Envelope,
            kind,
            sequence,
            payload,
            (byte)TtlOf(kind),
            sender: context.Self,
            target: target,
            signature: signature
        );
        return Forward(target, context.Envelope.AsSpan(0, length), from: null, mayGuess: true, kind)
            ? SendResult.Sent
            : SendResult.NoLink;
    }

    /// <summary>A message from a link with a sender and a target.</summary>
    public ReceiveResult Receive(Link from, in EnvelopeView envelope, ReadOnlySpan<byte> raw, long nowMs)
    {
        var sender = envelope.HasSender ? envelope.Sender : from.Peer;

        var ttlMax = TtlOf(envelope.Header.Kind);

        // The first hop vouches for its neighbour: with all hops left, the sender is the link's own peer.
        if (envelope.Header.Ttl > ttlMax)
            return ReceiveResult.Malformed;
        if (sender == context.Self || (envelope.Header.Ttl == ttlMax && sender != from.Peer))
            return sender == context.Self ? ReceiveResult.Ignored : ReceiveResult.Forged;
        if (!from.Routed.TryTake(1, nowMs))
            return ReceiveResult.RateLimited;
        if (Array.IndexOf(_seen, (sender, envelope.Header.Sequence)) >= 0)
            return ReceiveResult.Ignored;
        Remember(sender, envelope.Header.Sequence);
        if (envelope.Target == context.Self)
        {
            context.Output.DeliverRouted(sender, from.Peer, envelope.Header.Kind, envelope.Payload, raw);
            return ReceiveResult.Accepted;
        }

        raw.CopyTo(context.Envelope);
        var forward = context.Envelope.AsSpan(0, raw.Length);
        if (!EnvelopeCodec.TryDecrementTtl(forward) || envelope.Header.Ttl <= 1)
            return ReceiveResult.Ignored;
        var mayGuess = ttlMax - envelope.Header.Ttl < context.Options.RouteTtl;
        if (Forward(envelope.Target, forward, from, mayGuess, envelope.Header.Kind))
            context.Stats.Routed++;
        return ReceiveResult.Accepted;
    }

    private void Remember(PeerId sender, uint sequence)
    {
        _seen[_next] = (sender, sequence);
        _next = (_next + 1) % SeenMax;
    }

    private int TtlOf(Kind kind) => kind == Kind.Signal ? context.Options.RouteTtl : context.Options.FarRouteTtl;

    /// <param name="target">The recipient.</param>
    /// <param name="envelope">As it is sent.</param>
    /// <param name="from">Where it came from.</param>
    /// <param name="mayGuess">Whether it goes on where no way is known: only near its sender, or it spreads.</param>
    /// <param name="kind">A signal goes several ways.</param>
    private bool Forward(PeerId target, ReadOnlySpan<byte> envelope, Link? from, bool mayGuess, Kind kind)
    {
        // A relayed link is truth's work: neighbours go before it.
        var straight = context.Links.Find(target);
        if (straight is not null && (straight.Direct || context.Links.DirectCount == 0))
        {
            context.Send(straight, envelope, Reliability.Reliable);
            return true;
        }

        var sent = 0u;
        if (_ways.TryGetValue(target, out var way) && context.Links.Find(way) is { Direct: true } back && back != from)
        {
            context.Send(back, envelope, Reliability.Reliable);
            // Signals are small and few, and worth more than one try.
            if (kind != Kind.Signal)
                return true;
            sent |= back.Bit;
        }

        if (!mayGuess)
            return sent != 0;
        var member = context.Members.Find(target);
        if (
            member is not null
            && context.Links.Find(member.IntroducedBy) is { } introducer
            && introducer != from
            && (sent & introducer.Bit) == 0
        )
        {
            context.Send(introducer, envelope, Reliability.Reliable);
            sent |= introducer.Bit;
        }

        for (var copies = sent == 0 ? 0 : 1; copies < context.Options.RouteFanout; copies++)
        {
            Link? nearest = null;
            foreach (var link in context.Links.All)
            {
                if (link == from || link == straight || (sent & link.Bit) != 0)
                    continue;
                if (nearest is null || (member is not null && Distance(link, member) < Distance(nearest, member)))
                    nearest = link;
            }

            if (nearest is null)
                break;
            context.Send(nearest, envelope, Reliability.Reliable);
            sent |= nearest.Bit;
        }

        return sent != 0;
    }

    private static long Distance(Link link, Member target) => link.Member.DistanceTo(target.Position);
}
