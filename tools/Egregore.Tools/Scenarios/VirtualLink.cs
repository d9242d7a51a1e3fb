namespace Egregore.Scenarios;

/// <summary>
/// Draws the delay and the loss of each packet on one link, for benchmarks that bridge real sockets. The same settings
/// give the same sequence. Not thread-safe.
/// </summary>
public sealed class VirtualLink
{
    private readonly SimulationSettings _settings;
    private readonly int _a;
    private readonly int _b;
    private SimulationRandom _random;

    private VirtualLink(SimulationSettings settings, int a, int b)
    {
        var error = settings.Check();
        if (error.Length > 0)
            throw new ArgumentException(error, nameof(settings));
        _settings = settings;
        _a = a;
        _b = b;
        _random = new SimulationRandom(SimulationRandom.Of(settings.Seed, (ulong)a, (ulong)b + 1));
    }

    /// <summary>The link between two peers.</summary>
    /// <exception cref="ArgumentException">A setting is out of range.</exception>
    public static VirtualLink BetweenPeers(SimulationSettings settings, int a, int b) => new(settings, a, b);

    /// <summary>The link between a peer and the server.</summary>
    /// <exception cref="ArgumentException">A setting is out of range.</exception>
    public static VirtualLink ToServer(SimulationSettings settings, int peer) => new(settings, peer, -1);

    /// <summary>Whether the next message is lost. Use it for links that do not retransmit.</summary>
    public bool NextIsLost() => _random.Chance(_settings.Loss);

    /// <summary>The delay of the next message, in microseconds.</summary>
    public long NextDelayUs() =>
        (_b < 0 ? _settings.ServerLatencyMs * 1_000L : LatencyUs(_settings, _a, _b))
        + _random.Next((_settings.JitterMs * 1_000) + 1);

    /// <summary>The one-way latency between two peers without jitter, in microseconds.</summary>
    internal static long LatencyUs(SimulationSettings settings, int a, int b)
    {
        var width = (ulong)(settings.LatencyMaxMs - settings.LatencyMinMs - settings.JitterMs) * 1_000;
        var offset = SimulationRandom.Of(settings.Seed, (ulong)Math.Min(a, b), (ulong)Math.Max(a, b)) % (width + 1);
        return (settings.LatencyMinMs * 1_000L) + (long)offset;
    }
}
