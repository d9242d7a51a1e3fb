namespace Egregore.Server.Core.Routing;

/// <summary>
/// The combined resource limits for the players at one address, across all worlds of a server. Per-player limits are
/// not enough, because keys are free. Thread-safe.
/// </summary>
internal sealed class AddressBudgets(AuthorityOptions options, AddressSlots sockets, TimeProvider time)
{
    /// <summary>The maximum charge for one command, so that a runtime pause does not throttle a player.</summary>
    public const double CommandMsMax = 100;

    /// <summary>A quarter of one thread.</summary>
    private const double LoopMsPerSecond = 250;

    private const int PlayersAtFullRateMin = 128;

    /// <summary>About a tenth of a core.</summary>
    private const int SignaturesPerSecond = 200;

    /// <summary>Also about a tenth of a core.</summary>
    private const int HandshakesPerSecond = 10;

    // What one address may have relayed to one player. Without modules on the mesh, only signals and heartbeats.
    private const int RelayedBytesPerSecond = 2 * 1024;
    private const int RelayedModuleBytesPerSecond = 32 * 1024;
    private const double RelayedBurstBytes = 64 * 1024;
    private const int RelayedHeaderBytes = 64;

    private readonly AddressRate _relayed = RelayRate(RelayedBytesPerSecond, time);
    private readonly AddressRate _relayedForModules = RelayRate(RelayedModuleBytesPerSecond, time);
    private readonly AddressRate _handshakes = new(HandshakesPerSecond, burstSeconds: 6, time);
    private readonly AddressRate _loopMs = new(LoopMsPerSecond, 1.5 * CommandMsMax / LoopMsPerSecond, time);

    /// <summary>The message rate limit, equal to what an eighth of the server's players may send.</summary>
    public AddressRate Messages { get; } =
        new(
            (double)options.MessagesPerSecond
                * Math.Max(PlayersAtFullRateMin, Math.Max(options.SessionsMax / 8, options.ConnectionsPerAddressMax)),
            burstSeconds: 2,
            time
        );

    /// <summary>Signatures that the server verifies, each of which costs as much as fifty plain messages.</summary>
    public AddressRate Signatures { get; } = new(SignaturesPerSecond, burstSeconds: 2, time);

    /// <summary>Whether an address may begin another DTLS handshake.</summary>
    public bool TryTakeHandshake(string address) => sockets.HoldsAll(address) || _handshakes.TryTake(address);

    /// <summary>Charges an address for a message to a player, in whichever world or zone that player is.</summary>
    public bool TryRelay(string address, PeerId target, int bytes, bool hasMeshModules) =>
        sockets.HoldsAll(address)
        || (hasMeshModules ? _relayedForModules : _relayed).TryTake(address, target, RelayedHeaderBytes + bytes);

    /// <summary>Whether an address's commands have to wait, because it has used its share of the loops' time.</summary>
    public bool HasUsedLoopTime(string address) => !_loopMs.Has(address, cost: 0) && !sockets.HoldsAll(address);

    /// <summary>
    /// Charges the measured time of a command: only the game knows what its reducers cost. An address that is alone on
    /// the server, such as a load test's, is not charged, since it delays nobody else.
    /// </summary>
    public void ChargeLoopTime(string address, double ms)
    {
        if (ms > 0 && !sockets.HoldsAll(address))
            _loopMs.Charge(address, ms);
    }

    private static AddressRate RelayRate(int bytesPerSecond, TimeProvider time) =>
        new(bytesPerSecond, RelayedBurstBytes / bytesPerSecond, time);
}
