using Egregore.Immunity;
using Egregore.Wire;

namespace Egregore.Peer;

/// <summary>
/// The server draws witnesses for each player. The player sends them its signed steps through the mesh. They check each
/// step, and report to the server with their next ping.
/// </summary>
internal sealed class WitnessDuty(ClientCore client)
{
    private readonly List<byte> _stretches = [];
    private ulong _salt;
    private Witnesses? _witnesses;
    private int _witnessed;
    private long _accusedMs;

    /// <summary>Only truth knows the ticket. The seed would not do: neighbours see numbers made of it.</summary>
    public void SaltWith(string ticket)
    {
        _stretches.Clear();
        foreach (var letter in ticket)
            _salt = (_salt * 131) + letter;
    }

    /// <summary>Sets this player's witnesses; null until the server has drawn them.</summary>
    public void SetWitnesses(Witnesses? witnesses) => _witnesses = witnesses;

    public void OnPing()
    {
        Attest();
        _witnessed = 0;
    }

    public void TellWitnesses(Accusation? account)
    {
        if (account is null || _witnesses is null || !client.Server.IsLive)
            return;
        var payload = account.ToArray();
        foreach (var witness in _witnesses.Peers)
            client.Mesh.SendAcross(witness, payload, Kind.Account);
    }

    /// <summary>Truth has heard too little from the witnesses, and checks the steps itself.</summary>
    public void Examined(uint tick)
    {
        foreach (var account in client.Accounts.Past.Since(tick))
            client.Server.Send(Kind.Account, account.ToArray());
    }

    /// <summary>
    /// Only a proof needs its signature verified. Forging any other signed history only makes the server ask the player
    /// itself, which a relay can also cause by dropping it.
    /// </summary>
    public void Witness(PeerId player, ReadOnlySpan<byte> payload, long nowMs)
    {
        if (
            !client.Server.IsLive
            || _witnessed++ >= client.Options.WitnessedMax
            || !SignedAccounts.TryReadAccount(payload, out var account)
        )
        {
            client.Stats.CheckpointsRefused++;
            return;
        }

        var verdict = Account.Judge(
            account,
            player,
            client.Rules,
            client.Cache.Db,
            nowMs + client.TruthOffsetMs,
            null,
            out var signed
        );
        if (verdict == AccountVerdict.Malformed)
        {
            client.Stats.CheckpointsRefused++;
            return;
        }

        var isInnocent = verdict == AccountVerdict.Innocent;
        _stretches.AddRange(
            Stretch.Write(signed, isInnocent ? account.States : default, client.Rules.StateSizeBytes, _salt)
        );
        if (isInnocent || nowMs - _accusedMs < SignedAccounts.AskAgainMs)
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
        client.Accounts.Verify(signed, view, isRight =>
        {
            if (!isRight)
                return;
            client.Stats.Accusations++;
            client.Judge.Report(Kind.Accusation, proof);
        });
    }

    private void Attest()
    {
        if (_stretches.Count > 0)
        {
            client.Server.Send(
                Kind.Attestation,
                new Attestation { Salt = _salt, Stretches = _stretches.ToArray() }.ToArray()
            );
        }
        _stretches.Clear();
    }
}
