using Egregore.Immunity;
using Egregore.Wire;

namespace Egregore.Peer;

// Truth draws witnesses for each player. The player sends them its signed steps through the mesh. They run the rules
// over each step, and tell truth with their next ping.
public sealed partial class Participant
{
    private readonly List<byte> _stretches = [];
    private ulong _salt;
    private Witnesses? _witnesses;
    private int _witnessed;
    private long _accusedMs;

    /// <summary>Only truth knows the ticket. The seed would not do: neighbours see numbers made of it.</summary>
    private void SaltWith(string ticket)
    {
        _stretches.Clear();
        foreach (var letter in ticket)
            _salt = (_salt * 131) + letter;
    }

    private VerifyError Drawn(Witnesses witnesses)
    {
        _witnesses = witnesses;
        return VerifyError.None;
    }

    private void TellWitnesses(Accusation? account)
    {
        if (account is null || _witnesses is null || !TruthLive)
            return;
        var payload = Encode(account);
        foreach (var witness in _witnesses.Peers)
            _mesh.SendAcross(witness, payload, Kind.Account);
    }

    /// <summary>Truth has heard too little from the witnesses, and checks the steps itself.</summary>
    private VerifyError Examined(uint tick)
    {
        foreach (var account in _past.Since(tick))
            SendToTruth(Kind.Account, Encode(account));
        return VerifyError.None;
    }

    /// <summary>
    /// Only a proof needs its signature verified. Whoever forges another account makes truth ask the player itself, and
    /// a relay can do that by dropping it, too.
    /// </summary>
    private void Witness(PeerId player, ReadOnlySpan<byte> payload, long nowMs)
    {
        if (!TruthLive || _witnessed++ >= _options.WitnessedMax || !TryReadAccount(payload, out var account))
        {
            Stats.CheckpointsRefused++;
            return;
        }

        var verdict = Account.Judge(account, player, _rules, Cache.Db, nowMs + TruthOffsetMs, null, out var signed);
        if (verdict == AccountVerdict.Malformed)
        {
            Stats.CheckpointsRefused++;
            return;
        }

        var isInnocent = verdict == AccountVerdict.Innocent;
        _stretches.AddRange(Stretch.Write(signed, isInnocent ? account.States : default, _rules.StateSizeBytes, _salt));
        if (isInnocent || nowMs - _accusedMs < AskAgainMs)
            return;
        // Truth asks the player at once. The player may not answer, so a proof goes along.
        _accusedMs = nowMs;
        Attest();
        if (
            verdict != AccountVerdict.Proof
            || CheckpointView.TryRead(account.Checkpoint, out var view) != VerifyError.None
        )
        {
            return;
        }
        var proof = payload.ToArray();
        Verify(signed, view, isRight =>
        {
            if (!isRight)
                return;
            Stats.Accusations++;
            Report(Kind.Accusation, proof);
        });
    }

    private void Attest()
    {
        if (_stretches.Count > 0)
            SendToTruth(Kind.Attestation, Encode(new Attestation { Salt = _salt, Stretches = _stretches.ToArray() }));
        _stretches.Clear();
    }
}
