using Egregore.Immunity;
using Egregore.Wire;

namespace Egregore.Judges;

/// <summary>What happens to a player who broke the rules, in this order.</summary>
public enum PenaltyStep : byte
{
    /// <summary>Others draw the player from the server's snapshots, and exchange no inputs with it.</summary>
    SoftCorrection = 0,

    /// <summary>The same, as a second warning.</summary>
    TruthCorrection,

    /// <summary>The player's votes and accusations do not count.</summary>
    NoVote,

    /// <summary>The player has to leave.</summary>
    Removal,
}

/// <summary>One player's penalty.</summary>
/// <param name="Step">What it is.</param>
/// <param name="Offence">What it is for.</param>
/// <param name="Reason">The same in words, for the player.</param>
/// <param name="UntilMs">When it ends.</param>
/// <param name="IsAppealed">Whether the player has objected to it.</param>
public sealed record Penalty(PenaltyStep Step, Offence Offence, string Reason, long UntilMs, bool IsAppealed = false);

/// <summary>What a <see cref="PenaltyBook"/> knows of one player, to be kept by its holder.</summary>
/// <param name="Peer">The player.</param>
/// <param name="Penalty">The last penalty.</param>
/// <param name="SinceMs">When it began.</param>
public readonly record struct PenaltyRecord(PeerId Peer, Penalty Penalty, long SinceMs);

/// <summary>Times and bounds of a <see cref="PenaltyBook"/>.</summary>
public sealed record PenaltyOptions
{
    /// <summary>How long the first two penalties last, and for how long each is remembered after it, minutes. Default
    /// 10.</summary>
    public int CorrectionMinutes { get; init; } = 10;

    /// <summary>How long a player has no vote or is removed, minutes. Default 60.</summary>
    public int RemovalMinutes { get; init; } = 60;

    /// <summary>What follows sooner than this is the same offence, seconds. Default 2.</summary>
    public int PauseSeconds { get; init; } = 2;

    /// <summary>Players with a penalty; beyond it, the one that ends first is forgotten. Default 10,000.</summary>
    public int PeersMax { get; init; } = 10_000;
}

/// <summary>
/// Who has to bear what, and until when. Each further offence takes a player one step up; each penalty ends by itself
/// and can be appealed once.
/// </summary>
public sealed class PenaltyBook(PenaltyOptions options)
{
    private const long Pardoned = long.MinValue;

    private readonly Dictionary<PeerId, (Penalty Penalty, long SinceMs)> _penalties = [];

    /// <summary>What is known, in the order of the players' ids.</summary>
    public IEnumerable<PenaltyRecord> Records =>
        _penalties
            .OrderBy(entry => entry.Key)
            .Select(entry => new PenaltyRecord(entry.Key, entry.Value.Penalty, entry.Value.SinceMs));

    /// <summary>
    /// Takes over what was kept, or what another book knows. Of two penalties for the same time, the harder one stays.
    /// </summary>
    public void Merge(PenaltyRecord record)
    {
        if (!_penalties.TryGetValue(record.Peer, out var known))
            MakeRoom();
        else if (!Outranks(record, known.Penalty, known.SinceMs))
            return;
        _penalties[record.Peer] = (record.Penalty, record.SinceMs);
    }

    /// <summary>A player was convicted.</summary>
    /// <returns>What it has to bear now.</returns>
    public Penalty Punish(PeerId peer, Offence offence, string reason, long nowMs)
    {
        var step = PenaltyStep.SoftCorrection;
        if (_penalties.TryGetValue(peer, out var last) && nowMs < last.Penalty.UntilMs + MemoryMs)
        {
            if (nowMs - last.SinceMs < options.PauseSeconds * 1_000L)
                return last.Penalty;
            step = last.Penalty.Step < PenaltyStep.Removal ? last.Penalty.Step + 1 : PenaltyStep.Removal;
        }
        else
        {
            MakeRoom();
        }

        var minutes = step < PenaltyStep.NoVote ? options.CorrectionMinutes : options.RemovalMinutes;
        var penalty = new Penalty(step, offence, reason, nowMs + (minutes * 60_000L));
        _penalties[peer] = (penalty, nowMs);
        return penalty;
    }

    /// <summary>What a player has to bear now; null: nothing.</summary>
    public Penalty? Find(PeerId peer, long nowMs) =>
        _penalties.TryGetValue(peer, out var entry) && nowMs < entry.Penalty.UntilMs ? entry.Penalty : null;

    /// <summary>The player objects. True once for each penalty; the host decides what follows.</summary>
    public bool TryAppeal(PeerId peer, long nowMs)
    {
        if (Find(peer, nowMs) is not { IsAppealed: false } penalty)
            return false;
        _penalties[peer] = (penalty with { IsAppealed = true }, _penalties[peer].SinceMs);
        return true;
    }

    /// <summary>The penalty was a mistake: it ends, and is not remembered.</summary>
    public void Lift(PeerId peer) => _penalties.Remove(peer);

    /// <summary>
    /// As <see cref="Lift"/>, for a book that is merged with others: a record stays that ends every earlier penalty.
    /// </summary>
    public void Pardon(PeerId peer, long nowMs)
    {
        if (_penalties.TryGetValue(peer, out var entry))
            _penalties[peer] = (entry.Penalty with { UntilMs = Pardoned }, Math.Max(nowMs, entry.SinceMs + 1));
    }

    private long MemoryMs => options.CorrectionMinutes * 60_000L;

    private static bool Outranks(PenaltyRecord record, Penalty known, long knownSinceMs)
    {
        var penalty = record.Penalty;
        if (penalty.UntilMs == Pardoned || known.UntilMs == Pardoned)
            return record.SinceMs > knownSinceMs;
        if (penalty == known with { IsAppealed = true })
            return true;
        var isForSameTime = record.SinceMs < known.UntilMs && knownSinceMs < penalty.UntilMs;
        return isForSameTime && penalty.Step != known.Step
            ? penalty.Step > known.Step
            : penalty.UntilMs > known.UntilMs;
    }

    private void MakeRoom()
    {
        if (_penalties.Count >= options.PeersMax)
            _penalties.Remove(_penalties.MinBy(entry => (entry.Value.Penalty.UntilMs, entry.Key)).Key);
    }
}
