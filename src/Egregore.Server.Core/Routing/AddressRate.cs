namespace Egregore.Server.Core.Routing;

/// <summary>A rate limit for each <see cref="AddressPrefix"/>. Thread-safe.</summary>
/// <remarks>
/// This is the generic cell rate algorithm (ITU-T I.371): a network's only state is the time at which all that it has
/// used will be paid for. After that time it is like a new one, and can be forgotten.
/// </remarks>
/// <param name="perSecond">The units that one host may use each second.</param>
/// <param name="burstSeconds">How many seconds' worth it may use at once.</param>
/// <param name="time">The clock.</param>
internal sealed class AddressRate(double perSecond, double burstSeconds, TimeProvider time)
{
    private const int SweepCountMin = 1_024;

    /// <summary>
    /// Beyond this many networks, debts are forgiven, so that a full table cannot lock out new clients.
    /// </summary>
    private const int DebtorsMax = 65_536;

    private readonly Lock _lock = new();
    private readonly Dictionary<(AddressPrefix Prefix, PeerId Target), double> _paidAtSeconds = [];
    private readonly long _started = time.GetTimestamp();
    private int _sweepCount = SweepCountMin;

    /// <summary>Whether an address could take this many units without waiting. It does not consume them.</summary>
    public bool Has(string address, double cost)
    {
        lock (_lock)
            return WaitSeconds(address, target: default, cost, NowSeconds()) == 0;
    }

    /// <summary>Takes units if they are available now.</summary>
    public bool TryTake(string address, double cost = 1) => Reserve(address, cost, TimeSpan.Zero) is not null;

    /// <summary>The same, for a limit that applies to each player that an address sends to.</summary>
    public bool TryTake(string address, PeerId target, double cost) =>
        Reserve(address, cost, TimeSpan.Zero, target) is not null;

    /// <summary>Takes units, even if that puts the address in debt.</summary>
    /// <returns>How long the caller should wait before it uses them.</returns>
    public TimeSpan Charge(string address, double cost) => Reserve(address, cost, TimeSpan.MaxValue)!.Value;

    /// <summary>Takes units if they become available within a time.</summary>
    /// <returns>
    /// How long the caller has to wait before it uses them; null if the wait is too long, and nothing was taken.
    /// </returns>
    public TimeSpan? Reserve(string address, double cost, TimeSpan waitMax, PeerId target = default)
    {
        lock (_lock)
        {
            var now = NowSeconds();
            var wait = WaitSeconds(address, target, cost, now);
            if (wait > waitMax.TotalSeconds)
                return null;
            if (_paidAtSeconds.Count >= _sweepCount)
                Sweep(now);
            foreach (var prefix in AddressPrefix.Of(address))
                _paidAtSeconds[(prefix, target)] = PaidAt(prefix, target, now) + (cost / perSecond / prefix.Weight);
            return TimeSpan.FromSeconds(wait);
        }
    }

    private double NowSeconds() => time.GetElapsedTime(_started).TotalSeconds;

    private double PaidAt(AddressPrefix prefix, PeerId target, double now) =>
        Math.Max(now, _paidAtSeconds.GetValueOrDefault((prefix, target)));

    /// <summary>A cost above the burst passes when the network has no debt.</summary>
    private double WaitSeconds(string address, PeerId target, double cost, double now)
    {
        var wait = 0.0;
        foreach (var prefix in AddressPrefix.Of(address))
        {
            var allowed = Math.Max(0, burstSeconds - (cost / perSecond / prefix.Weight));
            wait = Math.Max(wait, PaidAt(prefix, target, now) - now - allowed);
        }

        // A shorter wait is a rounding error.
        return wait < 1e-6 ? 0 : wait;
    }

    private void Sweep(double now)
    {
        foreach (var (key, paidAt) in _paidAtSeconds)
        {
            if (paidAt <= now)
                _paidAtSeconds.Remove(key);
        }

        if (_paidAtSeconds.Count > DebtorsMax)
            _paidAtSeconds.Clear();
        _sweepCount = Math.Max(SweepCountMin, 2 * _paidAtSeconds.Count);
    }
}
