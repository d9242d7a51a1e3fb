using Egregore.Protocol;

namespace Egregore.Client.Core.Mesh;

/// <summary>Keeps links alive, measures their round trips, and introduces a node's neighbours to each other.</summary>
/// <remarks>
/// Introductions are how members and routes are found without the server (Voulgaris and van Steen: Epidemic-style
/// Management of Semantic Overlays, 2005). A neighbour is introduced when it is new or has moved, so a mesh that stands
/// still sends little but heartbeats.
/// </remarks>
internal sealed class Heartbeats(
    IMeshPlatform platform,
    LinkTable links,
    LinkChooser chooser,
    DeterministicRandom random
)
{
    private const int IntervalMs = 5_000;
    private const int IntroductionsEach = 3;

    // Members that nobody mentions for five minutes are forgotten.
    private const int ReintroduceMs = 120_000;
    private const byte LongFlag = 2;

    private uint _lastId;

    public static byte[] Introduction(PeerId peer, string name, MeshPosition position) =>
        new PeerJoin
        {
            Peer = peer,
            Name = name,
            X = position.X,
            Y = position.Y,
            Z = position.Z,
        }.ToArray();

    public void Tick()
    {
        var nowMs = platform.NowMs;
        for (var i = 0; i < links.Count; i++)
        {
            var link = links.All[i];
            if (nowMs < link.HeartbeatDueMs)
                continue;
            Request(link);
            Introduce(link);
        }
    }

    /// <summary>A link has opened, or has become direct.</summary>
    public void OnOpened(PeerLink link)
    {
        link.PendingIntroductions.Clear();
        link.PendingIntroductions.AddRange(links.All.FindAll(other => other != link));
        Request(link);
    }

    private void Request(PeerLink link)
    {
        link.Heartbeat = (++_lastId, platform.NowMs);
        // The jitter keeps links from beating together.
        link.HeartbeatDueMs = platform.NowMs + IntervalMs - random.Next(IntervalMs / 10);
        Send(link, _lastId, replyTo: 0);
    }

    /// <summary>Asks each direct link for an answer that this class ignores.</summary>
    public void Probe(uint id)
    {
        foreach (var link in links.All)
        {
            if (link.IsDirect)
                Send(link, id, replyTo: 0);
        }
    }

    public ReceiveResult Receive(PeerLink link, ReadOnlySpan<byte> payload)
    {
        if (HeartbeatView.TryRead(payload, out var view) != VerifyError.None)
            return ReceiveResult.Malformed;
        link.Member.MoveTo(new MeshPosition(view.X, view.Y, view.Z));
        if (platform.NowMs >= link.AnnouncementDueMs || link.Member.Position != link.AnnouncedPosition)
            Announce(link);
        link.Member.DirectLinks = view.Links;
        (link.IsLongForPeer, link.PeerServerRttMs) = ((view.Flags & LongFlag) != 0, view.ServerRttMs);
        if (view.ReplyTo == 0)
        {
            if (view.Id != 0)
                Send(link, id: 0, replyTo: view.Id);
        }
        else if (view.ReplyTo == link.Heartbeat.Id)
        {
            // Slow frames only add to a sample, so the estimate falls at once and rises slowly.
            var rttMs = (int)Math.Min(platform.NowMs - link.Heartbeat.SentMs, IntervalMs);
            link.RttMs = link.RttMs < 0 || rttMs < link.RttMs ? rttMs : link.RttMs + ((rttMs - link.RttMs) / 8);
            link.Heartbeat = default;
        }

        return ReceiveResult.Accepted;
    }

    private void Send(PeerLink link, uint id, uint replyTo)
    {
        var heartbeat = new Heartbeat
        {
            Id = id,
            ReplyTo = replyTo,
            X = chooser.Position.X,
            Y = chooser.Position.Y,
            Z = chooser.Position.Z,
            Links = (byte)links.DirectCount,
            Flags = link.IsDialledAsLong ? LongFlag : (byte)0,
            ServerRttMs = platform.ServerRttMs,
        };
        links.Send(link, Kind.Heartbeat, heartbeat.ToArray(), Reliability.Unreliable);
    }

    /// <summary>Schedules the introduction of a link's peer to all other neighbours.</summary>
    private void Announce(PeerLink link)
    {
        (link.AnnouncementDueMs, link.AnnouncedPosition) = (platform.NowMs + ReintroduceMs, link.Member.Position);
        foreach (var other in links.All)
        {
            if (other != link && !other.PendingIntroductions.Contains(link))
                other.PendingIntroductions.Add(link);
        }
    }

    /// <summary>Sends a peer the introductions that are pending for it, a few at a time.</summary>
    private void Introduce(PeerLink to)
    {
        var pending = to.PendingIntroductions;
        pending.RemoveAll(static link => link.Member.Link != link || !link.Member.HasPosition);
        for (var i = 0; i < IntroductionsEach && pending.Count > 0; i++)
        {
            var member = pending[0].Member;
            pending.RemoveAt(0);
            links.Send(to, Kind.PeerJoin, Introduction(member.Id, member.Name, member.Position), Reliability.Reliable);
        }
    }
}
