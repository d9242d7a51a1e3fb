using Egregore.Immunity;
using Egregore.World;

namespace Egregore.Simulation.Immunity;

// Witnesses get a player's signed steps through the mesh. Of their attestations, only the outcome is simulated: truth
// looks when one accuses, or when none has come in time. It also checks the places that it is told, and steps by lot.
public sealed partial class ImmunityRun
{
    private const int AttestationUs = 9_000_000;
    private const int PlaceTicks = 100;

    /// <summary>Of all steps: a spot check covers ten seconds in 300.</summary>
    private const double SpotChecked = 1 / 30.0;

    /// <summary>Every five seconds. Truth looks at whoever cannot have come there.</summary>
    private void TellPlace(VirtualPlayer player)
    {
        if (!HasTruth || _settings.Truth == 0 || player.Tick % PlaceTicks != 0)
            return;
        if (player.Told is { } last && _rules.Check(last, player.State, PlaceTicks, _world).Kind == VerdictKind.Reject)
            SendReliably(player, null, () => Look(player));
        player.Told = player.State;
    }

    private void DrawWitnesses(VirtualPlayer player)
    {
        if (player.IsGone)
            return;
        player.Witnesses = Draw(player, _settings.Witnesses);
        In(10_000_000 + _random.Next(20_000_000), () => DrawWitnesses(player));
    }

    private void TellWitnesses(VirtualPlayer player)
    {
        while (player.NewAccounts.TryDequeue(out var tick))
        {
            var account = player.Account(tick, null);
            if (HasTruth && _settings.Truth != 0 && account is not null && _spotChecks.Chance(SpotChecked))
                In(AttestationUs, () => Witness(player, null, account));
            // Friends attest whatever they get, or do not get.
            foreach (var witness in player.Witnesses.Where(witness => witness is { IsColluder: false, IsGone: false }))
            {
                var relay = _players[_random.Next(_players.Length)];
                if (account is not null)
                {
                    SendReliably(player, relay, () =>
                        SendReliably(relay, witness, () => Witness(player, witness, account))
                    );
                }
                else if (_settings.Truth != 0)
                {
                    In(AttestationUs, () => Look(player));
                }
            }
        }
    }

    private void Witness(VirtualPlayer player, VirtualPlayer? witness, byte[] account)
    {
        var verdict = Judge(player, null, account);
        if (verdict == AccountVerdict.Proof)
        {
            SendReliably(witness, null, () => Prove(player, account));
        }
        else if (verdict != AccountVerdict.Innocent && _settings.Truth != 0)
        {
            // Truth asks the player first.
            SendReliably(witness, null, () =>
                SendReliably(null, player, () => SendReliably(player, null, () => Look(player)))
            );
        }
    }
}
