using Egregore.Wire;

namespace Egregore.Judges;

/// <summary>What a <see cref="TrustBook"/> knows of one player, to be kept or signed by its holder.</summary>
/// <param name="Peer">The player.</param>
/// <param name="GoodHours">Hours of good conduct that count at that time.</param>
/// <param name="WrongHours">What is held against them, in the same unit.</param>
/// <param name="AtMs">When that was.</param>
public readonly record struct TrustRecord(PeerId Peer, double GoodHours, double WrongHours, long AtMs);

/// <summary>
/// How much each player's word weighs. Weight grows with hours of good conduct that others attest, and is lost at once.
/// Truth holds the book of a world; without a server, every peer holds its own.
/// </summary>
/// <remarks>
/// With g good hours and w wrong ones, the weight is ((g - w) / (2 + g + w))³: 0.04 after one hour, 0.6 after ten, and
/// never above 1. The cube is what keeps crowds of newcomers light. One thread.
/// </remarks>
public sealed class TrustBook(TrustOptions options)
{
    /// <summary>The weight that nobody quite reaches.</summary>
    public const int WeightMax = 1_000_000;

    private readonly long _halfLifeUs = options.HalfLifeDays * 86_400_000_000L;
    private readonly Dictionary<PeerId, Entry> _entries = [];

    /// <summary>Players in the book.</summary>
    public int Count => _entries.Count;

    /// <summary>What is known, in the order of the players' ids.</summary>
    public IEnumerable<TrustRecord> Records =>
        _entries
            .OrderBy(entry => entry.Key)
            .Select(entry =>
            {
                (var right, var wrong, var atUs) = entry.Value.Trust.Evidence;
                return new TrustRecord(entry.Key, right, wrong, atUs / 1_000);
            });

    /// <summary>What truth last said, in a peer's book. It holds until the peer sees a player do wrong.</summary>
    public TrustSnapshot? Vouched { get; set; }

    /// <summary>The weightiest players, for truth to sign.</summary>
    public TrustSnapshot Snapshot(long nowMs)
    {
        var listed = _entries
            .Keys.Select(peer => (peer.High, Weight: WeightOf(peer, nowMs) / Math.Max(1, options.NewcomerWeight)))
            .Where(player => player.Weight > 1)
            .OrderByDescending(player => player.Weight)
            .ThenBy(player => player.High)
            .Take(TrustSnapshot.PlayersMax)
            .OrderBy(player => player.High)
            .ToArray();
        return new TrustSnapshot
        {
            Time = nowMs,
            Players = [.. listed.Select(player => player.High)],
            Weights = [.. listed.Select(player => (ushort)Math.Min(player.Weight, ushort.MaxValue))],
        };
    }

    /// <summary>What a player's word weighs, millionths.</summary>
    public int WeightOf(PeerId peer, long nowMs)
    {
        var vouched = Math.Min(WeightMax, options.NewcomerWeight * (Vouched?.WeightOf(peer) ?? 1));
        if (!_entries.TryGetValue(peer, out var entry))
            return vouched;
        entry.Trust.Age(nowMs * 1_000, _halfLifeUs);
        return entry.Trust.Evidence.Wrong > 0 ? Weight(entry) : Math.Max(vouched, Weight(entry));
    }

    /// <summary>The book's holder watched the player, who broke no rule.</summary>
    public void Saw(PeerId peer, long nowMs) => Credit(peer, 1, nowMs);

    /// <summary>Somebody else says so. It counts as much as they weigh; praise of oneself does not count.</summary>
    public void Heard(PeerId from, PeerId peer, long nowMs)
    {
        if (from != peer)
            Credit(peer, WeightOf(from, nowMs) / (double)WeightMax, nowMs);
    }

    /// <summary>The player did wrong.</summary>
    /// <param name="peer">The player.</param>
    /// <param name="hours">How many hours of good conduct it outweighs.</param>
    /// <param name="nowMs">The host's clock.</param>
    public void Lose(PeerId peer, double hours, long nowMs) =>
        Meet(peer, nowMs).Trust.Add(0, hours, nowMs * 1_000, _halfLifeUs);

    /// <summary>
    /// Takes over what was kept, or what another book knows. The larger number of hours stays, for good and for wrong
    /// ones: so nothing counts twice, however often it is told.
    /// </summary>
    public void Merge(TrustRecord record)
    {
        var entry = Meet(record.Peer, record.AtMs);
        var other = TrustPosterior.Of(record.GoodHours, record.WrongHours, record.AtMs * 1_000);
        other.Age(entry.Trust.Evidence.AtUs, _halfLifeUs);
        entry.Trust.Age(other.Evidence.AtUs, _halfLifeUs);
        var (right, wrong, atUs) = entry.Trust.Evidence;
        var (otherRight, otherWrong, otherAtUs) = other.Evidence;
        entry.Trust = TrustPosterior.Of(
            Math.Max(right, otherRight),
            Math.Max(wrong, otherWrong),
            Math.Min(atUs, otherAtUs)
        );
    }

    private void Credit(PeerId peer, double share, long nowMs)
    {
        var entry = Meet(peer, nowMs);
        var period = nowMs / (options.PeriodSeconds * 1_000L);
        if (entry.Period != period)
            (entry.Period, entry.Credited) = (period, 0);
        share = Math.Min(share, 1 - entry.Credited);
        entry.Credited += share;
        entry.Trust.Add(share * options.PeriodSeconds / 3_600, 0, nowMs * 1_000, _halfLifeUs);
    }

    private Entry Meet(PeerId peer, long nowMs)
    {
        if (_entries.TryGetValue(peer, out var entry))
            return entry;
        if (_entries.Count >= options.PeersMax)
            Forget(nowMs);
        return _entries[peer] = new Entry();
    }

    /// <summary>Many at a time, so that a flood of new keys does not sort the book for each of them.</summary>
    private void Forget(long nowMs)
    {
        var least = _entries
            .Select(entry => (entry.Key, Weight: WeightOf(entry.Key, nowMs)))
            .OrderBy(entry => entry.Weight)
            .ThenBy(entry => entry.Key)
            .Take((options.PeersMax / 8) + 1)
            .ToArray();
        foreach ((var peer, _) in least)
            _entries.Remove(peer);
    }

    private int Weight(Entry entry)
    {
        // The mean of the distribution is (1 + g) / (2 + g + w).
        var lead = (2 * entry.Trust.Mean) - 1;
        return lead < 0 ? 0 : Math.Max(options.NewcomerWeight, (int)(lead * lead * lead * WeightMax));
    }

    private sealed class Entry
    {
        public TrustPosterior Trust;
        public long Period;
        public double Credited;
    }
}
