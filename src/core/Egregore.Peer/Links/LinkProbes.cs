using Egregore.Mesh;
using Egregore.Wire;

namespace Egregore.Peer;

/// <summary>Measures the round trip to linked peers, directly and through the server, and reports the links.</summary>
internal sealed class LinkProbes(ClientCore client)
{
    private const int FirstProbes = 10;
    private const int FirstProbesMs = 2_000;

    private readonly LinkStats[] _linkStats = new LinkStats[32];
    private uint _probe;
    private int _probeTurn;
    private long _probeAtMs;
    private long _reportAtMs;

    /// <summary>
    /// One direct neighbour in turn is asked over its link. It also says how far truth is from it: both ways to truth
    /// together are the way through truth.
    /// </summary>
    public void Probe(long nowMs)
    {
        if (nowMs - _probeAtMs < (_probe < FirstProbes ? FirstProbesMs : client.Options.ReportMs))
            return;
        _probeAtMs = nowMs;
        var count = client.Mesh.CopyLinks(_linkStats);
        for (var i = 0; i < count; i++)
        {
            var link = _linkStats[++_probeTurn % count];
            if (link.Kind != LinkKind.Direct || client.Nearby.Find(link.Peer) is not { } neighbour)
                continue;
            neighbour.ProbeId = ++_probe;
            neighbour.ProbeSentMs = nowMs;
            SendToPeer(link.Peer, Kind.Ping, _probe, new Ping { Id = _probe, Sent = (ulong)nowMs }.ToArray());
            return;
        }
    }

    public void ReceivePing(PeerId from, ReadOnlySpan<byte> payload, long nowMs)
    {
        if (PingView.TryRead(payload, out var ping) != VerifyError.None)
            return;
        SendToPeer(
            from,
            Kind.Pong,
            ping.Id,
            new Pong
            {
                Id = ping.Id,
                Sent = ping.Sent,
                Received = (ulong)nowMs,
                RttMs = client.Server.WireRttMs,
            }.ToArray()
        );
    }

    /// <summary>The answer to the newest ping is a sample of the link's round trip.</summary>
    public void ReceivePong(PeerId from, ReadOnlySpan<byte> payload, long nowMs)
    {
        if (
            PongView.TryRead(payload, out var pong) == VerifyError.None
            && client.Nearby.Find(from) is { } neighbour
            && pong.Id == neighbour.ProbeId
        )
        {
            var rttMs = (int)Math.Clamp(nowMs - neighbour.ProbeSentMs, 0, int.MaxValue);
            neighbour.Direct.Add(rttMs);
            if (pong.RttMs > 0 && client.Server.RttMs >= 0)
                neighbour.ViaTruthRttMs = client.Server.RttMs + pong.RttMs;
        }
    }

    private void SendToPeer(PeerId peer, Kind kind, uint sequence, ReadOnlySpan<byte> payload)
    {
        var length = EnvelopeCodec.Write(client.Scratch, kind, sequence, payload);
        client.Host.SendLink(peer, LinkChannel.Motion, client.Scratch.AsSpan(0, length));
    }

    /// <summary>
    /// Tells truth which links are open, how they do, and whose inputs had faults: this client core is a witness.
    /// </summary>
    public void ReportLinks(long nowMs)
    {
        if (nowMs - _reportAtMs < client.Options.ReportMs)
            return;
        var seconds = Math.Max(1, (nowMs - _reportAtMs) / 1000.0);
        _reportAtMs = nowMs;
        var count = client.Mesh.CopyLinks(_linkStats);
        var links = new MeshLink[count];
        for (var i = 0; i < count; i++)
        {
            var link = _linkStats[i];
            var neighbour = client.Nearby.Find(link.Peer);
            var bytes = link.BytesIn + link.BytesOut;
            links[i] = new MeshLink(
                link.Peer,
                (uint)Math.Clamp((bytes - (neighbour?.ReportedBytes ?? 0)) / seconds, 0, uint.MaxValue),
                (ushort)Math.Clamp(link.RttMs, 0, ushort.MaxValue),
                link.Kind == LinkKind.Relay ? LinkType.Relay
                    : client.Exchanges.Find(link.Peer) is { Points: > 0 } ? LinkType.Silent
                    : LinkType.Direct
            );
            if (neighbour is not null)
                neighbour.ReportedBytes = bytes;
        }

        client.Server.Send(Kind.MeshReport, new MeshReport { Links = [.. links] }.ToArray());
    }
}
