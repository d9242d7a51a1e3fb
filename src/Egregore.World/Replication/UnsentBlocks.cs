using System.Collections;

namespace Egregore.World.Replication;

/// <summary>
/// The rows of a large table that a joining viewer has not been sent yet, in blocks of consecutive handles. Their
/// changes do not matter to the viewer, since it gets each block as it is then. Blocks may be sent in any order.
/// </summary>
/// <param name="handles">How many handles the table had at the join. Later rows are sent as ordinary changes.</param>
internal sealed class UnsentBlocks(int handles)
{
    /// <summary>A smaller table is sent at once, which takes a few milliseconds.</summary>
    public const int TableRowsMin = 4_096;

    private const int BlockRows = 128;

    private readonly BitArray _sent = new((handles + BlockRows - 1) / BlockRows);
    private int _first;

    /// <summary>The lowest unsent block; null if all have been sent.</summary>
    public int? First
    {
        get
        {
            while (_first < _sent.Length && _sent[_first])
                _first++;
            return _first < _sent.Length ? _first : null;
        }
    }

    public static IEnumerable<int> HandlesOf(int block) => Enumerable.Range(block * BlockRows, BlockRows);

    public bool Contains(int handle) => handle / BlockRows < _sent.Length && !_sent[handle / BlockRows];

    /// <summary>Marks a block as sent. Returns false if the viewer does not need it.</summary>
    public bool TryTake(int block)
    {
        if (!Contains(block * BlockRows))
            return false;
        _sent[block] = true;
        return true;
    }
}
