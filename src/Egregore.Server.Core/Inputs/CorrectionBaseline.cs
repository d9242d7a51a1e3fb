using Egregore.World;

namespace Egregore.Server.Core.Inputs;

/// <summary>The last rows of a seat that its client has predicted correctly. Corrections build on them.</summary>
internal sealed class CorrectionBaseline
{
    /// <summary>How many ticks of newer inputs it outlasts. A client keeps the rows of 128 checksums.</summary>
    public const int AgeTicksMax = 48;

    private long _tick;

    /// <summary>The name by which the client finds the rows; 0 if there are none.</summary>
    public uint Checksum { get; private set; }

    public List<ControlledRow> Rows { get; } = [];

    /// <summary>Call it when the client's checksum of a tick has matched.</summary>
    public void Set(long tick, uint checksum, List<ControlledRow>? rows)
    {
        Clear();
        if (rows is not { Count: > 0 })
            return;
        (_tick, Checksum) = (tick, checksum);
        Rows.AddRange(rows);
    }

    /// <summary>Forgets rows that the client may have forgotten, given the newest tick of its inputs.</summary>
    public void Expire(long newestTick)
    {
        if (newestTick - _tick > AgeTicksMax)
            Clear();
    }

    private void Clear()
    {
        Checksum = 0;
        Rows.Clear();
    }
}
