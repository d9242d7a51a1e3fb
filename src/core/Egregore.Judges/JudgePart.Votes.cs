using Egregore.Immunity;
using Egregore.Wire;

namespace Egregore.Judges;

// The peers that monitor a player vote, but votes alone convict no player here: this
// machine must have observed the offence, too. So colluders who surround a player convince only themselves.
public sealed partial class JudgePart
{
    private const int EarlyMax = 256;
    private const int EarlyMs = 30_000;
    private const int VoteAgainMs = 4_000;
    private const int WatchedMax = 32;
    private const int WatchersMax = 64;

    private readonly List<(PeerId Voter, PeerId Accused, Offence Offence, long AtMs)> _early = [];
    private readonly Dictionary<PeerId, (PeerId[] Players, long AtMs)> _watchers = [];
    private long _attestedMs;

    /// <summary>This machine is sure.</summary>
    private void Vote(PeerId accused, Offence offence, byte[] vote)
    {
        if (!IsForVote(offence) || !Host.Publish([(byte)Word.Vote, .. vote]))
            return;
        // Of somebody who is removed already, it only reminds the others.
        if (_removed.ContainsKey(accused))
            return;
        Count(Host.Self, accused, offence);
        foreach (var early in _early.Where(early => early.Accused == accused && early.Offence == offence).ToArray())
        {
            _early.Remove(early);
            Count(early.Voter, accused, offence);
        }
    }

    /// <summary>A bad link looks like delay, and without a server there are no inputs to compare with.</summary>
    private static bool IsForVote(Offence offence) => offence is Offence.Pace or Offence.Withholding;

    private bool ReceiveVote(PeerId from, ReadOnlySpan<byte> message)
    {
        if (VoteView.TryRead(message, out var vote) != VerifyError.None || !IsForVote((Offence)vote.Offence))
            return false;
        (var accused, var offence) = (vote.Peer, (Offence)vote.Offence);
        if (!_removed.ContainsKey(accused) && _court.Find(accused, offence) is not null)
        {
            Count(from, accused, offence);
            return true;
        }

        var nowMs = Host.NowMs;
        if (_removed.TryGetValue(accused, out var votedMs))
        {
            // Other peers still see the player, and need the votes of the peers that have removed it.
            if (nowMs - votedMs >= VoteAgainMs)
            {
                _removed[accused] = nowMs;
                OnViolation(message);
            }

            return true;
        }

        _early.RemoveAll(early =>
            nowMs - early.AtMs > EarlyMs || (early.Voter, early.Accused, early.Offence) == (from, accused, offence)
        );
        if (_early.Count == EarlyMax)
            _early.RemoveAt(0);
        _early.Add((from, accused, offence, nowMs));
        return true;
    }

    private void Count(PeerId voter, PeerId accused, Offence offence)
    {
        var nowMs = Host.NowMs;
        // Every peer that could see the offence is already a voter: no others are summoned.
        if (_court.Accuse(voter, accused, offence, WatchersOf(accused, nowMs), nowMs) == CourtStep.Seconded)
            _court.Summon(accused, offence, [], nowMs);
    }

    private IEnumerable<PeerId> WatchersOf(PeerId player, long nowMs) =>
        _watchers
            .Where(watcher =>
                nowMs - watcher.Value.AtMs < 3_000L * _options.AttestSeconds && watcher.Value.Players.Contains(player)
            )
            .Select(watcher => watcher.Key)
            .Append(Host.Self);

    /// <summary>Tells nearby peers which players this client monitors, and which of them break no rule.</summary>
    private void Attest(long nowMs)
    {
        if (nowMs - _attestedMs < 1_000L * _options.AttestSeconds)
            return;
        _attestedMs = nowMs;
        var linked = Host.Linked;
        var all = linked.OrderByDescending(player => Host.WeightOf(player) > 0).Concat(_removed.Keys);
        PeerId[] watched = [.. all.Distinct().Take(WatchedMax)];
        if (watched.Length == 0)
            return;
        var message = new byte[2 + (watched.Length * PeerId.SizeBytes)];
        message[0] = (byte)Word.Watched;
        message[1] = (byte)watched.Count(player => !_removed.ContainsKey(player) && Host.WeightOf(player) > 0);
        for (var i = 0; i < watched.Length; i++)
        {
            watched[i].Write(message.AsSpan(2 + (i * PeerId.SizeBytes)));
            if (i < message[1])
                _trust.Saw(watched[i], nowMs);
        }

        foreach (var player in linked)
            Host.Send(player, message);
    }

    private bool ReceiveWatched(PeerId from, ReadOnlySpan<byte> message)
    {
        if (message.IsEmpty || (message.Length - 1) % PeerId.SizeBytes != 0 || message.Length > 1 + (WatchedMax * 16))
            return false;
        var nowMs = Host.NowMs;
        var players = new PeerId[(message.Length - 1) / PeerId.SizeBytes];
        for (var i = 0; i < players.Length; i++)
        {
            players[i] = PeerId.Read(message[(1 + (i * PeerId.SizeBytes))..]);
            if (i < message[0])
                _trust.Heard(from, players[i], nowMs);
        }

        if (_watchers.Count >= WatchersMax && !_watchers.ContainsKey(from))
            _watchers.Remove(_watchers.MinBy(watcher => watcher.Value.AtMs).Key);
        _watchers[from] = (players, nowMs);
        return true;
    }
}
