using Egregore.Protocol;
using Egregore.Simulator.Devices;

namespace Egregore.Simulator.Checkers;

/// <summary>
/// Checks <see cref="Property.Limits"/>. It meters what the attackers' address causes, as clients see it, against the
/// limits that the documentation gives.
/// </summary>
/// <param name="machine">The server.</param>
/// <param name="devices">How many devices the run has, which is the most copies of one chat message.</param>
/// <param name="log">Receives failures.</param>
internal sealed class LimitChecker(Machine machine, int devices, RunLog log)
{
    /// <summary>A bad line delivers at once what the server has sent over this long.</summary>
    private const double BunchingSeconds = 3;

    private const int RelayedBytesPerSecond = 2 * 1024;
    private const int RelayedBurstBytes = 64 * 1024;
    private const double ChatShareOfAddress = 0.4;
    private const int OverrunsPerSecond = 1;
    private const int OverrunBurst = 3;

    private readonly Dictionary<
        (int Start, bool IsNewConnection, string Limit, string Account),
        double
    > _paidAtSeconds = [];
    private readonly Dictionary<Device, int> _welcomedInStart = [];

    /// <summary>The keys of the address that is metered.</summary>
    public HashSet<PeerId> Attackers { get; } = [];

    private Egregore.Server.AuthorityOptions Options => machine.World.Options.Server;

    /// <summary>A welcome that was on its way during a restart belongs to the start before.</summary>
    public void OnWelcome(Device device, long sentMs) =>
        _welcomedInStart[device] = sentMs > machine.StartedMs ? machine.Starts : machine.Starts - 1;

    /// <summary>The server has passed on a player's message.</summary>
    public void OnForwarded(Device receiver, in EnvelopeView envelope)
    {
        if (!Attackers.Contains(envelope.Sender))
            return;
        var bytes = envelope.Payload.Length;
        if (envelope.Header.Kind != Kind.Chat)
        {
            Charge(
                receiver,
                "bytes relayed to a player",
                $"{receiver.Id}",
                bytes,
                RelayedBytesPerSecond,
                RelayedBurstBytes
            );
            return;
        }

        // Each zone delivers a message once. A receiver that crosses while a relay is late gets it from both.
        var pair = $"{envelope.Sender} to {receiver.Name} in '{receiver.WorldName}'";
        Charge(receiver, "chat messages of a key", pair, 1, ProtocolLimits.ChatPerSecond, ProtocolLimits.ChatBurst);
        // One message to everybody may exceed the burst.
        var rate = ChatShareOfAddress * Options.ChatBytesPerSecond;
        Charge(receiver, "bytes of chat in a world", receiver.WorldName, bytes, rate, (2 * rate) + (devices * bytes));
    }

    /// <summary>The server has answered a call that has run.</summary>
    /// <remarks>A recovered match holds the calls that it has admitted until its players are back.</remarks>
    public void OnCallRun(HostileDevice caller, CallResult result, long sentMs)
    {
        var account = $"{caller.Name} in '{caller.Room}'";
        Charge(caller, "calls of a key", account, 1, Options.CallsPerSecond, 2 * Options.CallsPerSecond, sentMs);
        if (result.Text.Contains("step budget", StringComparison.Ordinal))
            Charge(caller, "calls that exceed the step budget", account, 1, OverrunsPerSecond, OverrunBurst);
    }

    private void Charge(
        Device receiver,
        string limit,
        string account,
        double cost,
        double perSecond,
        double burst,
        long? atMs = null
    )
    {
        log.Count(limit);
        // An older connection may still deliver what was sent before the start that has refilled the limits.
        var isNewConnection = _welcomedInStart.GetValueOrDefault(receiver) == machine.Starts;
        var key = (machine.Starts, isNewConnection, limit, account);
        var nowSeconds = (atMs ?? machine.World.NowMs) / 1e3;
        var paidAt = _paidAtSeconds[key] =
            Math.Max(nowSeconds, _paidAtSeconds.GetValueOrDefault(key)) + (cost / perSecond);
        if (paidAt - nowSeconds > (burst / perSecond) + BunchingSeconds)
            log.Fail(new(Property.Limits, $"too many {limit}", $"{account}: the limit is {perSecond} a second"));
    }
}
