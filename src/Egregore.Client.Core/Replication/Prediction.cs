using Egregore.Protocol;
using Egregore.World;
using Egregore.World.Client;

namespace Egregore.Client.Core;

/// <summary>A local seat, and which of its inputs are final. The parts that send inputs read it.</summary>
internal sealed class Prediction(PeerId id, IMotion motion)
    : PredictedSeat(id, motion, ProtocolLimits.OutageSecondsMax * motion.TickRateHz)
{
    /// <summary>The clock that determines when ticks are due.</summary>
    public Lead Lead { get; init; } = new();

    /// <summary>Its number on this device; 0 for the connection's own player.</summary>
    public byte Number { get; init; }

    /// <summary>See <see cref="SeatHeader.Attempt"/>.</summary>
    public byte Attempt { get; init; }

    /// <summary>Its states from the replica or from the server; null while the predictor steps it.</summary>
    public MotionTrack? Track { get; set; }

    /// <summary>The newest tick whose input differs from the one before, or that the server waits for.</summary>
    public long ChangedTick { get; set; }

    /// <summary>The inputs up to this tick are sent. It advances with each change and each heartbeat.</summary>
    public long FinalTick { get; set; }

    /// <summary>What it has sent; null unless the game has rollback.</summary>
    public SentInputs? Sent { get; set; }

    /// <summary>The payload of a <see cref="Kind.Seat"/> that carries one of its messages.</summary>
    public byte[] WithHeader(Kind kind, ReadOnlySpan<byte> payload) => [Number, Attempt, (byte)kind, .. payload];

    /// <summary>Writes the inputs of at most 255 ticks as <see cref="InputRuns"/>, and returns them.</summary>
    public Span<byte> WriteInputs(long first, long last, uint header, Span<byte> payload)
    {
        var length = InputRuns.Begin(payload, header);
        for (var tick = first; tick <= last; tick++)
            length = InputRuns.Append(payload, length, InputAt(tick));
        return payload[..length];
    }
}
