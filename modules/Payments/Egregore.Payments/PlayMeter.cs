using Egregore.Modules;
using Egregore.Protocol;

namespace Egregore.Payments;

/// <summary>Charges a world's connected players for each minute as it begins.</summary>
internal sealed class PlayMeter(IWorldModuleContext world) : WorldModule
{
    private const int CheckEveryMs = 1_000;

    private readonly Dictionary<PeerId, long> _paidUntilMs = [];
    private readonly HashSet<PeerId> _leftUnpaid = [];
    private long _checkAtMs;

    public override void Poll(long nowMs)
    {
        if (nowMs < _checkAtMs)
            return;
        _checkAtMs = nowMs + CheckEveryMs;
        foreach (var player in _leftUnpaid.Order())
            world.Call(PaymentsModule.Calls.UsePlayTime(player));
        _leftUnpaid.Clear();
        foreach (var player in world.Players.ToArray())
        {
            if (nowMs < _paidUntilMs.GetValueOrDefault(player))
                continue;
            // While the rows cannot be stored, the player plays for free.
            var call = PaymentsModule.Calls.UsePlayTime(player);
            world.Call(call, outcome =>
            {
                if (outcome.Code == RefusalCode.None && world.Players.Contains(player))
                    _paidUntilMs[player] = call.Read(outcome.Value);
            });
        }
    }

    // Resuming a session runs no OnJoin, so a client could otherwise play for free between two checks.
    public override void PlayerLeft(PeerId player)
    {
        if (!_paidUntilMs.Remove(player))
            _leftUnpaid.Add(player);
    }
}
