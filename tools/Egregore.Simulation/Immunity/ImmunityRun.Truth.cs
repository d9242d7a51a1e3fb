using Egregore.Immunity;
using Egregore.Judges;
using Egregore.Wire;

namespace Egregore.Simulation.Immunity;

// Truth: judges proofs, counts votes, draws witnesses and jurors. And those who work together against it.
public sealed partial class ImmunityRun
{
    private const int Jurors = 24;
    private const int SlanderUs = 5_000_000;
    private const int LookUs = 30_000_000;

    private AccountVerdict Judge(VirtualPlayer player, Viewer? viewer, byte[] account) =>
        AccusationView.TryRead(account, out var view) == VerifyError.None && IsSigned(player, view, out _)
            ? Account.Judge(view, player.Peer, _rules, _world, NowMs, viewer?.Sent, out _)
            : AccountVerdict.Malformed;

    private static bool IsSigned(VirtualPlayer player, in AccusationView account, out ChainCheckpoint signed)
    {
        signed = default;
        return CheckpointView.TryRead(account.Checkpoint, out var checkpoint) == VerifyError.None
            && ChainCheckpoint.TryFrom(checkpoint, player.Peer, out signed)
            && player.Key.Verify(signed, checkpoint.Signature);
    }

    /// <summary>Truth receives states that break the rules.</summary>
    private void Prove(VirtualPlayer player, byte[] account)
    {
        if (
            AccusationView.TryRead(account, out var view) == VerifyError.None
            && MovementProof.Judge(view, _rules, out _, out var proof) == AccusationError.None
            && IsSigned(player, view, out _)
        )
        {
            Convict(player, Offence.Movement, proof!.Reason);
        }
    }

    /// <summary>Truth receives what a player signed for one of two neighbours who contradict each other.</summary>
    private void ProveTwofold(VirtualPlayer player, byte[] account)
    {
        if (
            AccusationView.TryRead(account, out var view) != VerifyError.None
            || !IsSigned(player, view, out var signed)
        )
        {
            return;
        }

        foreach (var other in player.Signed)
        {
            if (Equivocation.Find(signed, other) is not null)
            {
                Convict(player, Offence.Equivocation, "signed two accounts of one time");
                return;
            }
        }

        if (player.Signed.Count == 8)
            player.Signed.RemoveAt(0);
        player.Signed.Add(signed);
    }

    /// <summary>One accuser is enough for truth to look: it gets the player's movement for a while.</summary>
    private void Look(VirtualPlayer player)
    {
        if (player.Viewers.Exists(viewer => viewer.Who is null))
            return;
        Watch(player, null);
        In(LookUs, () => player.Viewers.RemoveAll(viewer => viewer.Who is null));
    }

    private void Convict(VirtualPlayer player, Offence offence, string reason)
    {
        if (!player.IsGone)
            Caught(player, _court.Convict(player.Peer, offence, reason, NowMs));
    }

    private void Caught(VirtualPlayer player, Penalty? penalty)
    {
        player.IsPenalised = true;
        player.IsRemoved |= penalty is { Step: PenaltyStep.Removal };
        EndWatch(player);
        if (!player.IsCheating)
            return;
        // One conviction is enough to be counted; what follows is the ladder's business.
        player.CaughtUs = _nowUs;
        player.IsGone = true;
    }

    /// <summary>A watcher has become sure of something, or not.</summary>
    private void Tell(VirtualPlayer player, Viewer viewer, Offence? offence)
    {
        if (offence is not { } sure || player.IsGone)
            return;
        if (!HasTruth)
        {
            Notice(viewer.Who!, player, sure);
        }
        else if (viewer.Who is { } accuser)
        {
            SendReliably(accuser, null, () => Accuse(accuser.Peer, player, sure));
        }
        else if (sure != Offence.Aim)
        {
            player.IsAccused = true;
            Convict(player, sure, "truth saw it");
        }
    }

    private static void Notice(VirtualPlayer accuser, VirtualPlayer player, Offence offence) =>
        accuser.Machine!.Part.OnViolation(
            Kind.Vote,
            new Vote { Peer = player.Peer, Offence = (byte)offence }.ToArray()
        );

    private void Accuse(PeerId accuser, VirtualPlayer player, Offence offence)
    {
        if (player.IsGone)
            return;
        var couldSee = player
            .Viewers.Where(viewer => viewer.Who is { IsGone: false })
            .Select(viewer => viewer.Who!.Peer)
            .Concat(_sybils.Select(sybil => sybil.Peer));
        var step = _court.Accuse(accuser, player.Peer, offence, couldSee, NowMs);
        if (step != CourtStep.Refused && offence != Offence.Aim && _settings.Truth != 0)
            Look(player);
        React(step, player, offence);
    }

    private void React(CourtStep step, VirtualPlayer player, Offence offence)
    {
        if (step == CourtStep.Seconded)
        {
            Call(player, offence);
        }
        else if (step == CourtStep.Convicted)
        {
            player.IsAccused = true;
            Caught(player, _penalties.Find(player.Peer, NowMs));
        }
        else if (step == CourtStep.Closed)
        {
            EndWatch(player);
        }
    }

    private static void EndWatch(VirtualPlayer player) => player.Viewers.RemoveAll(viewer => viewer.IsJuror);

    private void Call(VirtualPlayer player, Offence offence)
    {
        var endUs = _courtOptions.VoteSeconds * 1_000_000L;
        In(endUs, () => EndWatch(player));
        var jurors = Draw(player, Jurors);
        if (_court.Summon(player.Peer, offence, jurors.Select(juror => juror.Peer), NowMs).Count == 0)
            return;
        player.IsTried = true;
        foreach (var juror in jurors)
            Watch(player, juror, isJuror: true);
        foreach (var viewer in player.Viewers.ToArray())
        {
            if (viewer.Who is not { } voter)
                continue;
            if (voter.IsColluder)
                Vote(voter, player, offence, guilty: !player.IsColluder);
            else if (viewer.Watch.IsGuilty(offence))
                Vote(voter, player, offence, guilty: true);
            In(endUs - 2_000_000, () => Vote(voter, player, offence, viewer.Watch.IsGuilty(offence)));
        }

        foreach (var sybil in _sybils)
            React(_court.Vote(sybil.Peer, player.Peer, offence, !player.IsColluder, NowMs), player, offence);
    }

    /// <summary>There and back: the voter is asked and answers.</summary>
    private void Vote(VirtualPlayer voter, VirtualPlayer player, Offence offence, bool guilty) =>
        SendReliably(null, voter, () =>
            SendReliably(voter, null, () =>
                React(_court.Vote(voter.Peer, player.Peer, offence, guilty, NowMs), player, offence)
            )
        );

    /// <summary>Others than those who watch the player already, each as likely as it weighs.</summary>
    private List<VirtualPlayer> Draw(VirtualPlayer player, int count)
    {
        var left = _players
            .Where(other => other is { IsGone: false } && other != player)
            .Where(other => player.Viewers.TrueForAll(viewer => viewer.Who != other))
            .Select(other => (Player: other, Weight: _trust.WeightOf(other.Peer, NowMs)))
            .ToList();
        var drawn = new List<VirtualPlayer>();
        while (drawn.Count < count && left.Count > 0)
        {
            var at = (long)(_random.Next() % (ulong)Math.Max(1, left.Sum(other => (long)other.Weight)));
            var index = left.FindIndex(other => (at -= other.Weight) < 0);
            index = Math.Max(index, 0);
            drawn.Add(left[index].Player);
            left.RemoveAt(index);
        }

        return drawn;
    }

    /// <summary>All who work together accuse one honest player at a time, and praise each other.</summary>
    private void Slander()
    {
        In(SlanderUs, Slander);
        var colluders = _players.Where(player => player is { IsColluder: true, IsGone: false }).ToArray();
        var friends = colluders.Select(player => player.Peer).Concat(_sybils.Select(sybil => sybil.Peer)).ToArray();
        for (var i = 0; i < friends.Length; i++)
            _trust.Heard(friends[i], friends[(i + 1) % friends.Length], NowMs);
        var victim = _players[_random.Next(_players.Length)];
        if (!victim.IsHonest)
            return;
        foreach (var friend in HasTruth ? friends : [])
            Accuse(friend, victim, Offence.Aim);
        foreach (var colluder in HasTruth ? [] : colluders)
            Notice(colluder, victim, Offence.Withholding);
    }

    private ImmunityResult Finish()
    {
        var all = _players.Concat(_gone).ToArray();
        foreach (var player in all)
        {
            if (player.OffendedUs >= 0)
            {
                double? caughtMs = player.CaughtUs < 0 ? null : (player.CaughtUs - player.OffendedUs) / 1_000.0;
                _result.Cheats.Add((player.Cheat, caughtMs));
            }

            if (!player.IsHonest)
                continue;
            _result.Honest++;
            _result.HonestAccused += player.IsAccused ? 1 : 0;
            _result.HonestPenalised += player.IsPenalised ? 1 : 0;
            _result.HonestTried += player.IsTried ? 1 : 0;
            _result.HonestRemoved += player.IsRemoved ? 1 : 0;
            _result.HonestHours += player.Tick / 72_000.0;
        }

        _result.ColluderWeightAfter = ColluderWeight();
        return _result;
    }

    /// <summary>Of those who only lie; cheats lose theirs anyway.</summary>
    private double ColluderWeight()
    {
        var players = _players.Where(player => player.Cheat == Cheat.None).ToLookup(player => player.IsColluder);
        double lying = players[true].Sum(player => (long)_trust.WeightOf(player.Peer, NowMs)),
            honest = players[false].Sum(player => (long)_trust.WeightOf(player.Peer, NowMs));
        return lying / (lying + honest);
    }
}
