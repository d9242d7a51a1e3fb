using Egregore.Protocol;

namespace Egregore.Server.Core.Immunity;

/// <summary>A player's hours of fair play and the hours that offences have cost it, as of a time.</summary>
internal readonly record struct Reputation(double GoodHours, double WrongHours, long AtMs);

/// <summary>
/// The weight of each player's vote. It grows with hours of fair play, and a conviction removes it immediately.
/// </summary>
/// <remarks>
/// With g good hours and w wrong ones, the weight is ((g - w) / (2 + g + w))³: 0.04 after one hour, 0.6 after ten, and
/// never above 1. The base follows from a Beta distribution (<see cref="TrustPosterior"/>), and the cube keeps the
/// total weight of many new keys low. Hours decay with a half-life of 30 days.
/// </remarks>
internal sealed class ReputationTable
{
    /// <summary>Weights are in millionths.</summary>
    public const int WeightMax = 1_000_000;

    public const int NewcomerWeight = 200;

    /// <summary>Above this number of players, those with the least weight are evicted.</summary>
    public const int PlayersMax = 20_000;

    /// <summary>A period of fair play is credited once, however many witnesses report it.</summary>
    private const int PeriodMs = 60_000;

    private const long HalfLifeUs = 30 * 86_400_000_000L;

    private readonly Dictionary<PeerId, Entry> _entries = [];

    public IEnumerable<KeyValuePair<PeerId, Reputation>> All =>
        _entries.Select(entry =>
        {
            var (good, bad, atUs) = entry.Value.Trust.Evidence;
            return KeyValuePair.Create(entry.Key, new Reputation(good, bad, atUs / 1_000));
        });

    /// <summary>The players with the most weight, in multiples of a newcomer's, for the server to sign.</summary>
    public TrustSnapshot Snapshot(long nowMs)
    {
        var listed = _entries
            .Keys.Select(peer => (peer.High, Weight: WeightOf(peer, nowMs) / NewcomerWeight))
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
            Weights = [.. listed.Select(player => (ushort)player.Weight)],
        };
    }

    /// <summary>A player's hours. Their mean, (1 + g) / (2 + g + w), is the trust that the console shows.</summary>
    public TrustPosterior TrustOf(PeerId player, long nowMs)
    {
        if (!_entries.TryGetValue(player, out var entry))
            return default;
        entry.Trust.Age(nowMs * 1_000, HalfLifeUs);
        return entry.Trust;
    }

    public int WeightOf(PeerId player, long nowMs)
    {
        var lead = (2 * TrustOf(player, nowMs).Mean) - 1;
        return lead < 0 ? 0 : Math.Max(NewcomerWeight, (int)(lead * lead * lead * WeightMax));
    }

    /// <summary>Credits the current period: the server has seen the player play fairly.</summary>
    public void Credit(PeerId player, long nowMs) => Credit(player, 1, nowMs);

    /// <summary>Credits a part of the current period, in proportion to the weight of a witness.</summary>
    public void Attest(PeerId witness, PeerId player, long nowMs)
    {
        if (witness != player)
            Credit(player, WeightOf(witness, nowMs) / (double)WeightMax, nowMs);
    }

    /// <summary>Charges a player for an offence that outweighs the given number of hours of fair play.</summary>
    public void Charge(PeerId player, double hours, long nowMs) =>
        EntryOf(player, nowMs).Trust.Add(0, hours, nowMs * 1_000, HalfLifeUs);

    /// <summary>
    /// Adds a stored reputation, or another node's. It takes the maximum of the good hours and of the wrong hours, so
    /// the order of merges does not matter, and nothing counts twice.
    /// </summary>
    public void Merge(PeerId player, Reputation reputation)
    {
        var entry = EntryOf(player, reputation.AtMs);
        var other = TrustPosterior.Of(reputation.GoodHours, reputation.WrongHours, reputation.AtMs * 1_000);
        other.Age(entry.Trust.Evidence.AtUs, HalfLifeUs);
        entry.Trust.Age(other.Evidence.AtUs, HalfLifeUs);
        var (own, added) = (entry.Trust.Evidence, other.Evidence);
        entry.Trust = TrustPosterior.Of(
            Math.Max(own.Right, added.Right),
            Math.Max(own.Wrong, added.Wrong),
            Math.Min(own.AtUs, added.AtUs)
        );
    }

    private void Credit(PeerId player, double share, long nowMs)
    {
        var entry = EntryOf(player, nowMs);
        if (entry.Period != nowMs / PeriodMs)
            (entry.Period, entry.Credited) = (nowMs / PeriodMs, 0);
        share = Math.Min(share, 1 - entry.Credited);
        entry.Credited += share;
        entry.Trust.Add(share * PeriodMs / 3_600_000, 0, nowMs * 1_000, HalfLifeUs);
    }

    private Entry EntryOf(PeerId player, long nowMs)
    {
        if (_entries.TryGetValue(player, out var entry))
            return entry;

        // Evicts an eighth of the entries at a time, so that a flood of new keys does not sort the table for each of
        // them.
        if (_entries.Count >= PlayersMax)
        {
            foreach (var peer in _entries.Keys.OrderBy(peer => (WeightOf(peer, nowMs), peer)).Take(PlayersMax / 8))
                _entries.Remove(peer);
        }

        return _entries[player] = new Entry();
    }

    private sealed class Entry
    {
        public TrustPosterior Trust;
        public long Period;
        public double Credited;
    }
}
