using Egregore.Wire;
using Egregore.World;

namespace Egregore.Peer;

/// <summary>
/// The player's recent inputs and its newest predicted states. <see cref="OwnMotion"/> advances them, and the parts
/// that send inputs read them.
/// </summary>
internal sealed class Prediction(IMotion motion)
{
    private readonly byte[] _inputs = new byte[
        ProtocolLimits.OutageSecondsMax * motion.TickRateHz * motion.InputSizeBytes
    ];

    /// <summary>The clock that determines when ticks are due.</summary>
    public Lead Lead { get; } = new();

    /// <summary>Whether the server has sent the player's initial state.</summary>
    public bool HasBegun { get; set; }

    /// <summary>The tick of <see cref="Now"/>.</summary>
    public long Tick { get; set; }

    /// <summary>The newest tick in which the player held something down or moved.</summary>
    public long ActiveTick { get; set; }

    /// <summary>The newest tick whose input differs from the one before, or that the server waits for.</summary>
    public long ChangedTick { get; set; }

    /// <summary>The inputs up to this tick are sent. It advances with each change and each heartbeat.</summary>
    public long FinalTick { get; set; }

    public byte[] Now { get; private set; } = new byte[motion.StateSizeBytes];

    /// <summary>The state before <see cref="Now"/>.</summary>
    public byte[] Before { get; private set; } = new byte[motion.StateSizeBytes];

    /// <summary>The number of ticks whose inputs are kept, for reconciliation and outages.</summary>
    public int InputTicks { get; } = ProtocolLimits.OutageSecondsMax * motion.TickRateHz;

    /// <summary>Moves the newest state to <see cref="Before"/>, and returns the buffer for the next state.</summary>
    public byte[] NextState()
    {
        (Before, Now) = (Now, Before);
        return Now;
    }

    public Span<byte> InputAt(long tick) =>
        _inputs.AsSpan((int)(tick % InputTicks) * motion.InputSizeBytes, motion.InputSizeBytes);

    /// <summary>Writes the inputs of at most 255 ticks as <see cref="InputRuns"/>, and returns them.</summary>
    public Span<byte> WriteInputs(long first, long last, uint header, Span<byte> payload)
    {
        var length = InputRuns.Begin(payload, header);
        for (var tick = first; tick <= last; tick++)
            length = InputRuns.Append(payload, length, InputAt(tick));
        return payload[..length];
    }
}
