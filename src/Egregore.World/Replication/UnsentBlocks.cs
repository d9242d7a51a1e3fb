using System.Collections;

namespace Egregore.World.Replication;

/// <summary>
/// The rows of a large table that a joining viewer has not been sent yet, in blocks of consecutive handles. Their
/// changes do not matter to the viewer, since it gets each block as it is then. Blocks may be sent in any order.
/// </summary>
internal sealed class UnsentBlocks
{
    /// <summary>Fewer rows are sent at once, which takes a few milliseconds.</summary>
    public const int RowsMin = 4_096;

    private const int BlockRows = 128;

    private BitArray? _sent;
    private int _first;

    /// <summary>Until then, it contains every handle.</summary>
    public bool HasBegun => _sent is not null;

    /// <summary>The lowest unsent block; null if all have been sent. Call <see cref="Begin"/> first.</summary>
    public int? First
    {
        get
        {
            while (_first < _sent!.Length && _sent[_first])
                _first++;
            return _first < _sent.Length ? _first : null;
        }
    }

    public static IEnumerable<int> HandlesOf(int block) => Enumerable.Range(block * BlockRows, BlockRows);

    /// <summary>Fixes the number of handles, the first time. Later rows are sent as ordinary changes.</summary>
    public void Begin(int handles) => _sent ??= new((handles + BlockRows - 1) / BlockRows);

    public bool Contains(int handle) =>
        _sent is null || (handle / BlockRows < _sent.Length && !_sent[handle / BlockRows]);

    /// <summary>Marks a block as sent. Returns false if the viewer does not need it.</summary>
    public bool TryTake(int block)
    {
        if (!Contains(block * BlockRows))
            return false;
        _sent![block] = true;
        return true;
    }
}
