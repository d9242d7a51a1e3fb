using Egregore.World.Immunity;

namespace Egregore.Server.Core.Immunity;

/// <summary>The penalties for cheating, in rising order. The numbers are stored.</summary>
internal enum PenaltyStep : byte
{
    /// <summary>Others draw the player from the server's snapshots, and exchange no inputs with it.</summary>
    SoftCorrection = 0,

    /// <summary>Like <see cref="SoftCorrection"/>, but recorded as a second warning.</summary>
    SecondWarning,

    /// <summary>The player's votes do not count.</summary>
    NoVote,

    /// <summary>The player is removed from the game.</summary>
    Removal,
}

/// <summary>One player's penalty. <c>Reason</c> describes the offence to the player.</summary>
internal sealed record Penalty(PenaltyStep Step, Offence Offence, string Reason, long SinceMs, long UntilMs)
{
    public bool IsAppealed { get; init; }
}

/// <summary>
/// Each player's last penalty. Every further offence escalates it by one step, and every penalty expires.
/// </summary>
/// <param name="removalMinutes">The duration of the last two steps.</param>
internal sealed class PenaltyTable(int removalMinutes)
{
    /// <summary>
    /// The duration of the first two steps. An expired penalty also counts as a prior offence for this long.
    /// </summary>
    private const int WarningMs = 600_000;

    /// <summary>Convictions within this time are for the same offence.</summary>
    private const int SameOffenceMs = 2_000;

    /// <summary>Above this number of players, the penalty that ends first is evicted.</summary>
    private const int PlayersMax = 10_000;

    /// <summary>The stored <see cref="Penalty.UntilMs"/> of a penalty that the operator has lifted.</summary>
    private const long Pardoned = long.MinValue;

    private readonly Dictionary<PeerId, Penalty> _penalties = [];

    public IReadOnlyDictionary<PeerId, Penalty> All => _penalties;

    /// <summary>A player's current penalty, or null.</summary>
    public Penalty? Find(PeerId player, long nowMs) =>
        _penalties.TryGetValue(player, out var penalty) && nowMs < penalty.UntilMs ? penalty : null;

    /// <summary>Records a conviction, and returns the player's penalty.</summary>
    public Penalty Punish(PeerId player, Offence offence, string reason, long nowMs)
    {
        var step = PenaltyStep.SoftCorrection;
        if (_penalties.TryGetValue(player, out var last) && nowMs < last.UntilMs + WarningMs)
        {
            if (nowMs - last.SinceMs < SameOffenceMs)
                return last;
            step = last.Step < PenaltyStep.Removal ? last.Step + 1 : PenaltyStep.Removal;
        }

        var lengthMs = step < PenaltyStep.NoVote ? WarningMs : removalMinutes * 60_000L;
        return Put(player, new Penalty(step, offence, reason, nowMs, nowMs + lengthMs));
    }

    public void MarkAppealed(PeerId player) => _penalties[player] = _penalties[player] with { IsAppealed = true };

    /// <summary>Lifts a penalty. The record stays, so that a merge also ends the penalty on other nodes.</summary>
    public void Pardon(PeerId player, long nowMs)
    {
        var penalty = _penalties[player];
        _penalties[player] = penalty with { UntilMs = Pardoned, SinceMs = Math.Max(nowMs, penalty.SinceMs + 1) };
    }

    /// <summary>Adds a stored penalty, or another node's. If two overlap in time, the more severe one wins.</summary>
    public void Merge(PeerId player, Penalty penalty)
    {
        if (!_penalties.TryGetValue(player, out var known) || Outranks(penalty, known))
            Put(player, penalty);
    }

    private static bool Outranks(Penalty penalty, Penalty known)
    {
        if (penalty.UntilMs == Pardoned || known.UntilMs == Pardoned)
            return penalty.SinceMs > known.SinceMs;
        if (penalty == known with { IsAppealed = true })
            return true;
        var overlap = penalty.SinceMs < known.UntilMs && known.SinceMs < penalty.UntilMs;
        return overlap && penalty.Step != known.Step ? penalty.Step > known.Step : penalty.UntilMs > known.UntilMs;
    }

    private Penalty Put(PeerId player, Penalty penalty)
    {
        if (_penalties.Count >= PlayersMax && !_penalties.ContainsKey(player))
            _penalties.Remove(_penalties.MinBy(entry => (entry.Value.UntilMs, entry.Key)).Key);
        return _penalties[player] = penalty;
    }
}
