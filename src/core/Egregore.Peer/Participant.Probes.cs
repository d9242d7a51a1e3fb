using Egregore.Mesh;
using Egregore.Wire;

namespace Egregore.Peer;

// Measuring: the direct way to a neighbour and, for comparison, the one through truth; and the report of links to
// truth's dashboard.
public sealed partial class Participant
{
    private const int FirstProbes = 10;
    private const int FirstProbesMs = 2_000;
    private const int SilentMs = 10_000;

    private readonly LinkStats[] _linkStats = new LinkStats[32];
    private uint _probe;
    private int _probeTurn;
    private long _probeAtMs;
    private long _reportAtMs;

    /// <summary>The open links' figures; returns how many. At most 32.</summary>
    public int CopyLinks(Span<LinkStats> destination) => _mesh.CopyLinks(destination);

    /// <summary>
    /// One direct neighbour in turn is asked over its link. It also says how far truth is from it: both ways to truth
    /// together are the way through truth.
    /// </summary>
    private void Probe(long nowMs)
    {
        if (nowMs - _probeAtMs < (_probe < FirstProbes ? FirstProbesMs : _options.ReportMs))
            return;
        _probeAtMs = nowMs;
        var count = _mesh.CopyLinks(_linkStats);
        for (var i = 0; i < count; i++)
        {
            var link = _linkStats[++_probeTurn % count];
            if (link.Kind != LinkKind.Direct || !_neighbours.TryGetValue(link.Peer, out var neighbour))
                continue;
            neighbour.ProbeId = ++_probe;
            neighbour.ProbeSentMs = nowMs;
            SendToPeer(link.Peer, Kind.Ping, _probe, Encode(new Ping { Id = _probe, Sent = (ulong)nowMs }));
            return;
        }
    }

    private void ReceivePing(PeerId from, ReadOnlySpan<byte> payload, long nowMs)
    {
        if (PingView.TryRead(payload, out var ping) != VerifyError.None)
            return;
        SendToPeer(
            from,
            Kind.Pong,
            ping.Id,
            Encode(
                new Pong
                {
                    Id = ping.Id,
                    Sent = ping.Sent,
                    Received = (ulong)nowMs,
                    RttMs = WireRttMs,
                }
            )
        );
    }

    /// <summary>The answer to the newest ping is a sample of the link's round trip.</summary>
    private void ReceivePong(PeerId from, ReadOnlySpan<byte> payload, long nowMs)
    {
        if (
            PongView.TryRead(payload, out var pong) == VerifyError.None
            && _neighbours.TryGetValue(from, out var neighbour)
            && pong.Id == neighbour.ProbeId
        )
        {
            var rttMs = (int)Math.Clamp(nowMs - neighbour.ProbeSentMs, 0, int.MaxValue);
            neighbour.Direct.Add(rttMs);
            neighbour.Watch?.Tolerance.Heartbeat(rttMs);
            if (pong.RttMs > 0 && _rttMs >= 0)
                neighbour.ViaTruthRttMs = _rttMs + pong.RttMs;
        }
    }

    private void SendToPeer(PeerId peer, Kind kind, uint sequence, ReadOnlySpan<byte> payload)
    {
        var length = EnvelopeCodec.Write(_scratch, kind, sequence, payload);
        _host.SendLink(peer, LinkChannel.Reflex, _scratch.AsSpan(0, length));
    }

    private static bool IsSilent(in LinkStats link, Neighbour? neighbour, long nowMs) =>
        nowMs - Math.Max(link.OpenedMs, neighbour?.HeardItselfMs ?? 0) > SilentMs;

    /// <summary>
    /// Tells truth which links are open, how they do, and who sends no movement by them: this participant is a witness.
    /// </summary>
    private void ReportLinks(long nowMs)
    {
        var seconds = Math.Max(1, (nowMs - _reportAtMs) / 1000.0);
        _reportAtMs = nowMs;
        var count = _mesh.CopyLinks(_linkStats);
        var links = new MeshLink[count];
        for (var i = 0; i < count; i++)
        {
            var link = _linkStats[i];
            _neighbours.TryGetValue(link.Peer, out var neighbour);
            var bytes = link.BytesIn + link.BytesOut;
            links[i] = new MeshLink(
                link.Peer,
                (uint)Math.Clamp((bytes - (neighbour?.ReportedBytes ?? 0)) / seconds, 0, uint.MaxValue),
                (ushort)Math.Clamp(link.RttMs, 0, ushort.MaxValue),
                link.Kind == LinkKind.Relay ? LinkType.Relay
                    : IsSilent(link, neighbour, nowMs) ? LinkType.Silent
                    : LinkType.Direct
            );
            if (neighbour is not null)
                neighbour.ReportedBytes = bytes;
        }

        SendToTruth(Kind.MeshReport, Encode(new MeshReport { Links = [.. links] }));
    }
}
