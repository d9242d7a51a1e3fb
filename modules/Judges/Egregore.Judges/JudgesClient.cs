using Egregore.Modules;
using Egregore.Protocol;
using Egregore.World.Immunity;

namespace Egregore.Judges;

/// <summary>Removes cheaters from this client's mesh while no server can.</summary>
/// <remarks>
/// <para>
/// Each client tells its linked peers which players it monitors, and gossips a vote when it sees one of them cheat. A
/// player is removed when two thirds of its witnesses have voted, weighted by the server's last reputation snapshot.
/// This client's own vote is required, so colluders who surround an honest player convince only themselves. Only linked
/// peers can be witnesses, so a flood of new keys has no vote.
/// </para>
/// <para>A removal lasts an hour, or until the server is back and decides again.</para>
/// </remarks>
public sealed class JudgesClient : ClientModule
{
    private const int RemovalMs = 3_600_000;
    private const int VoteLifetimeMs = 40_000;
    private const int RepeatVoteMs = 4_000;
    private const int AnnounceMs = 20_000;
    private const int UpdateMs = 1_000;

    /// <summary>The number of witnesses that a removal needs, including this client.</summary>
    private const int WitnessesMin = 3;

    private const int WitnessesMax = 64;

    /// <summary>The number of players that one witness can monitor, and vote against.</summary>
    private const int MonitoredMax = 32;

    private readonly Queue<byte[]> _unsentVotes = [];
    private readonly Dictionary<PeerId, Witness> _witnesses = [];
    private readonly Witness _self = new();
    private readonly Dictionary<PeerId, long> _removedAtMs = [];
    private long _updatedMs;

    private enum Message : byte
    {
        /// <summary>Gossiped, with a <see cref="Vote"/>.</summary>
        Vote = 2,

        /// <summary>Sent to linked peers, with the ids of the players that the sender monitors.</summary>
        Monitored,
    }

    /// <summary>The players that this client has removed, in no order.</summary>
    public IReadOnlyCollection<PeerId> Removed => _removedAtMs.Keys;

    private IJudgeContext Mesh => (IJudgeContext)Context;

    /// <inheritdoc/>
    public override void OnViolation(ReadOnlySpan<byte> vote)
    {
        // The mesh may be in the middle of an update, so the vote is sent with the next tick.
        if (_unsentVotes.Count < WitnessesMax)
            _unsentVotes.Enqueue(vote.ToArray());
    }

    /// <inheritdoc/>
    public override bool Receive(PeerId from, ReadOnlySpan<byte> message, bool isDirect) =>
        !message.IsEmpty
        && (Message)message[0] switch
        {
            Message.Vote when !isDirect => ReceiveVote(from, message[1..]),
            Message.Monitored when isDirect => ReceiveMonitored(from, message[1..]),
            _ => false,
        };

    /// <inheritdoc/>
    public override void Tick()
    {
        var nowMs = Context.NowMs;
        while (_unsentVotes.TryDequeue(out var vote))
        {
            if (AccusedOf(vote) is { } accused && Context.Publish([(byte)Message.Vote, .. vote]))
                _self.Vote(accused, nowMs);
        }

        // The world's time may be set back.
        if (nowMs - _updatedMs is >= 0 and < UpdateMs)
            return;
        _updatedMs = nowMs;
        if (nowMs - _self.AnnouncedMs >= AnnounceMs)
            Announce(nowMs);
        foreach (var (player, atMs) in _removedAtMs)
        {
            if ((Mesh.HasServer || nowMs - atMs >= RemovalMs) && _removedAtMs.Remove(player))
                Mesh.Admit(player);
        }

        foreach (var player in _self.VotedMs.Keys)
        {
            if (!Mesh.HasServer && IsConvicted(player, nowMs) && _removedAtMs.TryAdd(player, nowMs))
                Mesh.Remove(player);
        }
    }

    /// <summary>
    /// Null unless peers can judge the offence. A bad link looks like a delay, and without the server there are no
    /// inputs to compare a stream with.
    /// </summary>
    private static PeerId? AccusedOf(ReadOnlySpan<byte> bytes) =>
        VoteView.TryRead(bytes, out var vote) == VerifyError.None
        && (Offence)vote.Offence is Offence.Pace or Offence.Withholding
            ? vote.Peer
            : null;

    private bool IsConvicted(PeerId accused, long nowMs)
    {
        if (!_self.HasVoted(accused, nowMs))
            return false;
        var own = WeightOf(Context.Self);
        var (count, weight, votedWeight) = (1, own, own);
        foreach (var (peer, witness) in _witnesses)
        {
            if (peer == accused || _removedAtMs.ContainsKey(peer) || !witness.Monitors(accused, nowMs))
                continue;
            (count, weight) = (count + 1, weight + WeightOf(peer));
            votedWeight += witness.HasVoted(accused, nowMs) ? WeightOf(peer) : 0;
        }

        return count >= WitnessesMin && 3 * votedWeight >= 2 * weight;
    }

    private int WeightOf(PeerId player) => Context.Trust?.WeightOf(player) ?? 1;

    private bool ReceiveVote(PeerId from, ReadOnlySpan<byte> vote)
    {
        if (AccusedOf(vote) is not { } accused)
            return false;
        var nowMs = Context.NowMs;
        _witnesses.GetValueOrDefault(from)?.Vote(accused, nowMs);

        // The voter still sees the player, and needs the votes of the peers that have removed it.
        if (_removedAtMs.ContainsKey(accused) && nowMs - _self.VotedMs.GetValueOrDefault(accused) >= RepeatVoteMs)
        {
            _self.Vote(accused, nowMs);
            OnViolation(vote);
        }

        return true;
    }

    private void Announce(long nowMs)
    {
        _self.AnnouncedMs = nowMs;
        PeerId[] players = [.. Context.Linked.Union(_removedAtMs.Keys).Take(MonitoredMax)];
        var message = new byte[1 + (players.Length * PeerId.SizeBytes)];
        message[0] = (byte)Message.Monitored;
        for (var i = 0; i < players.Length; i++)
            players[i].Write(message.AsSpan(1 + (i * PeerId.SizeBytes)));
        foreach (var peer in Context.Linked)
            Context.Send(peer, message);
    }

    private bool ReceiveMonitored(PeerId from, ReadOnlySpan<byte> ids)
    {
        if (ids.Length % PeerId.SizeBytes != 0 || ids.Length > MonitoredMax * PeerId.SizeBytes)
            return false;
        if (!_witnesses.TryGetValue(from, out var witness))
        {
            if (_witnesses.Count == WitnessesMax)
                _witnesses.Remove(_witnesses.MinBy(other => other.Value.AnnouncedMs).Key);
            _witnesses[from] = witness = new Witness();
        }

        (witness.Monitored, witness.AnnouncedMs) = (new PeerId[ids.Length / PeerId.SizeBytes], Context.NowMs);
        for (var i = 0; i < witness.Monitored.Length; i++)
            witness.Monitored[i] = PeerId.Read(ids[(i * PeerId.SizeBytes)..]);
        return true;
    }

    private sealed class Witness
    {
        public PeerId[] Monitored { get; set; } = [];

        public long AnnouncedMs { get; set; }

        /// <summary>The time of its last vote against each player.</summary>
        public Dictionary<PeerId, long> VotedMs { get; } = [];

        public bool Monitors(PeerId player, long nowMs) =>
            nowMs - AnnouncedMs < 3 * AnnounceMs && Array.IndexOf(Monitored, player) >= 0;

        public bool HasVoted(PeerId accused, long nowMs) =>
            VotedMs.TryGetValue(accused, out var atMs) && nowMs - atMs < VoteLifetimeMs;

        public void Vote(PeerId accused, long nowMs)
        {
            VotedMs[accused] = nowMs;
            if (VotedMs.Count > MonitoredMax)
                VotedMs.Remove(VotedMs.MinBy(vote => vote.Value).Key);
        }
    }
}
