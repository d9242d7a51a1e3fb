using System.ComponentModel;

namespace Egregore.World.Client;

/// <summary>A local seat: its recent inputs, and what a <see cref="Predictor"/> has made of them.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public class PredictedSeat(PeerId id, IMotionRules motion, int inputTicks)
{
    private readonly byte[] _inputs = new byte[inputTicks * motion.InputSizeBytes];

    public PeerId Id => id;

    /// <summary>Whether the server has sent its initial state.</summary>
    public bool HasBegun { get; set; }

    /// <summary>Whether it is a further seat that this connection has not welcomed yet.</summary>
    public bool IsJoining { get; set; }

    /// <summary>Whether it lacks the exact rows from which to predict. Meanwhile, deltas move its rows.</summary>
    public bool AwaitsRows { get; set; }

    /// <summary>The tick of <see cref="Now"/>.</summary>
    public long Tick { get; set; }

    /// <summary>The newest tick in which its player held something down, or it moved.</summary>
    public long ActiveTick { get; set; }

    /// <summary>The newest motion state.</summary>
    public byte[] Now { get; private set; } = new byte[motion.StateSizeBytes];

    /// <summary>The state before <see cref="Now"/>.</summary>
    public byte[] Before { get; private set; } = new byte[motion.StateSizeBytes];

    /// <summary>The number of ticks whose inputs are kept, for reconciliation and outages.</summary>
    public int InputTicks => inputTicks;

    /// <summary>The checksum of <see cref="Now"/> and of the rows that it controls.</summary>
    public uint Checksum => RowSteps.Checksum(Now, Rows);

    /// <summary>Gets the tick of each new <see cref="Now"/>, also while a correction replays ticks.</summary>
    public Action<long>? Stepped { get; set; }

    /// <summary>
    /// The last tick in which a seat rule has changed something. That tick cannot be predicted again.
    /// </summary>
    public long RuledTick { get; internal set; }

    /// <summary>Reads the server's corrections of this seat.</summary>
    public CorrectionReader Corrections => field ??= new(this);

    internal List<ControlledRow> Rows { get; } = [];

    internal List<ControlledRow> RowsBefore { get; } = [];

    /// <summary>Whether a call or a replay has changed its state or its rows since its last step.</summary>
    internal bool WasMoved { get; set; }

    /// <summary>Moves the newest state to <see cref="Before"/>, and returns the buffer for the next state.</summary>
    public byte[] NextState()
    {
        (Before, Now) = (Now, Before);
        return Now;
    }

    public Span<byte> InputAt(long tick) =>
        _inputs.AsSpan(MotionClock.IndexOf(tick, inputTicks) * motion.InputSizeBytes, motion.InputSizeBytes);
}

/// <summary>Another client's seat, whose inputs arrive over a direct link.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public abstract class LinkedSeat(PeerId id)
{
    public PeerId Id => id;

    /// <summary>Whether its inputs have changed since its rows were last predicted from the server's.</summary>
    public bool IsStale { get; set; }

    /// <summary>The last tick whose predicted step has changed its rows; null if they are the server's.</summary>
    internal long? MovedTick { get; set; }

    /// <summary>Its rows before their predicted steps.</summary>
    internal List<ControlledRow> Confirmed { get; } = [];

    /// <summary>Its input in a recent tick, or the best guess.</summary>
    public abstract ReadOnlySpan<byte> InputAt(long tick);
}
