using Egregore.Protocol;

namespace Egregore.Content.Sharing;

/// <summary>A dictionary that drops its oldest key when it has more than <c>countMax</c>.</summary>
internal sealed class BoundedMap<TKey, TValue>(int countMax)
    where TKey : notnull
{
    private readonly Dictionary<TKey, TValue> _values = [];
    private readonly Queue<TKey> _keys = new();

    /// <summary>The oldest first.</summary>
    public IEnumerable<TValue> Values => _keys.Select(key => _values[key]);

    /// <summary>The default value stands for a missing key.</summary>
    public TValue? this[TKey key]
    {
        get => _values.GetValueOrDefault(key);
        set
        {
            if (!_values.ContainsKey(key))
                _keys.Enqueue(key);
            _values[key] = value!;
            if (_keys.Count > countMax)
                _values.Remove(_keys.Dequeue());
        }
    }
}

/// <summary>A token bucket for each recently seen peer.</summary>
internal sealed class PeerLimiter(int perSecond, int burst, int peersMax = 1_024)
{
    private readonly BoundedMap<PeerId, TokenBucket?> _buckets = new(peersMax);

    public bool Has(PeerId peer, int cost, long nowMs) => CopyOf(peer, nowMs).TryTake(cost, nowMs);

    public bool TryTake(PeerId peer, int cost, long nowMs)
    {
        var bucket = CopyOf(peer, nowMs);
        var isAllowed = bucket.TryTake(cost, nowMs);
        _buckets[peer] = bucket;
        return isAllowed;
    }

    /// <summary>Removes tokens, even if the balance becomes negative.</summary>
    public void Charge(PeerId peer, int cost, long nowMs)
    {
        var bucket = CopyOf(peer, nowMs);
        bucket.Charge(cost);
        _buckets[peer] = bucket;
    }

    private TokenBucket CopyOf(PeerId peer, long nowMs) => _buckets[peer] ?? new(perSecond, burst, nowMs);
}
