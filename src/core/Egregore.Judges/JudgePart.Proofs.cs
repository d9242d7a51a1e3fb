using Egregore.Immunity;
using Egregore.Wire;

namespace Egregore.Judges;

// What a player's own signature proves. It does not matter who brings it.
public sealed partial class JudgePart
{
    private const int OwnMax = 64;
    private const int WrongMax = 4;

    private readonly Dictionary<PeerId, ProvedOffences> _proved = [];
    private readonly Dictionary<PeerId, int> _wrong = [];
    private readonly Queue<byte[]> _own = [];
    private TokenBucket _rate;
    private long _shownMs;

    /// <summary>This machine has a proof, whose signature is right.</summary>
    private void Prove(byte[] accusation)
    {
        if (
            AccusationView.TryRead(accusation, out var view) != VerifyError.None
            || MovementProof.Judge(view, Machine.Rules, out _, out var proof) != AccusationError.None
            || OffencesOf(proof!.Checkpoint.Peer) is not { } offences
            // Others have told of the same moment.
            || !offences.IsNews(proof.Checkpoint.Chain, proof.Checkpoint.End)
            || !Host.Publish([(byte)Word.Proof, .. accusation])
        )
        {
            return;
        }

        if (_own.Count == OwnMax)
            _own.Dequeue();
        _own.Enqueue(accusation);
        Convict(proof);
    }

    private bool ReceiveProof(PeerId from, ReadOnlySpan<byte> accusation)
    {
        // Honest machines bring nothing that is wrong. Those that do are not heard for long.
        if (_wrong.GetValueOrDefault(from) >= WrongMax || !_rate.TryTake(1, Host.NowMs))
            return false;
        if (
            AccusationView.TryRead(accusation, out var view) != VerifyError.None
            || MovementProof.Judge(view, Machine.Rules, out var signed, out var proof) != AccusationError.None
        )
        {
            Doubt(from, WrongMax);
            return false;
        }

        Doubt(from, 1);
        Span<byte> bytes = stackalloc byte[ChainCheckpoint.SigningBytes];
        proof!.Checkpoint.WriteSigningBytes(bytes);
        Host.Verify(signed.PublicKey, signed.Signature, bytes, isRight =>
        {
            if (!isRight)
                return;
            _wrong.Remove(from);
            Convict(proof);
        });
        return true;
    }

    private void Doubt(PeerId accuser, int count)
    {
        if (_wrong.Count >= _options.PlayersMax)
            _wrong.Clear();
        _wrong[accuser] = _wrong.GetValueOrDefault(accuser) + count;
    }

    private void Convict(MovementProof proof)
    {
        var signed = proof.Checkpoint;
        if (OffencesOf(signed.Peer) is not { } offences)
            return;
        var before = offences.Count;
        if (!offences.TryAdd(signed.Chain, signed.End) || offences.Count == before)
            return;
        var nowMs = Host.NowMs;
        _trust.Lose(signed.Peer, _courtOptions.GuiltyHours, nowMs);
        // Not by the time at which it came: it has to be the same step on all machines.
        var step = (PenaltyStep)Math.Min(offences.Count - 1, (int)PenaltyStep.Removal);
        var minutes = step < PenaltyStep.NoVote ? _penaltyOptions.CorrectionMinutes : _penaltyOptions.RemovalMinutes;
        var penalty = new Penalty(step, Offence.Movement, proof.Reason, nowMs + (minutes * 60_000L));
        _penalties.Merge(new PenaltyRecord(signed.Peer, penalty, nowMs));
    }

    /// <summary>Null: nobody here knows the player, or too many have done wrong.</summary>
    private ProvedOffences? OffencesOf(PeerId player)
    {
        if (_proved.TryGetValue(player, out var offences))
            return offences;
        // Anybody can make keys and prove what they did.
        if (_proved.Count >= _options.PlayersMax || !Host.Players.Contains(player))
            return null;
        return _proved[player] = new ProvedOffences((uint)(_penaltyOptions.PauseSeconds * Machine.Rules.TickRateHz));
    }

    /// <summary>The server hears what happened while it was away, as slowly as offences count there.</summary>
    private void ShowServer(long nowMs)
    {
        if (nowMs - _shownMs < (_penaltyOptions.PauseSeconds * 1_000L) + LookMs || !_own.TryDequeue(out var accusation))
            return;
        _shownMs = nowMs;
        Machine.Accuse(accusation);
    }
}
