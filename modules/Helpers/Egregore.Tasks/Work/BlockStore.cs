using Egregore.Kernels.Work;

namespace Egregore.Tasks.Work;

/// <summary>A shared block, with the latest helpers that have received it.</summary>
internal sealed class Block(KernelHash hash, ReadOnlyMemory<byte> bytes)
{
    private const int HoldersMax = 8;

    public KernelHash Hash => hash;
    public ReadOnlyMemory<byte> Bytes => bytes;
    public Queue<HelperEntry> Holders { get; } = new();

    /// <summary>The number of unsettled tasks that use it.</summary>
    public int Users { get; set; }
    public long LastUse { get; set; }

    public void AddHolder(HelperEntry helper)
    {
        Remember(helper.Blocks, hash, HelperEntry.BlocksMax);
        Remember(Holders, helper, HoldersMax);

        static void Remember<T>(Queue<T> latest, T item, int max)
        {
            if (!latest.Contains(item))
                latest.Enqueue(item);
            if (latest.Count > max)
                latest.Dequeue();
        }
    }
}

/// <summary>Shared blocks by hash. To make room, it evicts the least recently used ones that no task needs.</summary>
internal sealed class BlockStore
{
    public const int BlocksMax = 1_024;
    public const long BytesMax = 64L << 20;

    private readonly Dictionary<KernelHash, Block> _blocks = [];
    private long _bytes;
    private long _uses;

    public Block? Find(KernelHash hash) => _blocks.GetValueOrDefault(hash);

    /// <returns>Null if it is new and there is no room.</returns>
    public Block? Add((KernelHash Hash, ReadOnlyMemory<byte> Bytes) shared)
    {
        if (Find(shared.Hash) is not { } block)
        {
            while (_blocks.Count >= BlocksMax || _bytes + shared.Bytes.Length > BytesMax)
            {
                if (_blocks.Values.Where(one => one.Users == 0).MinBy(one => one.LastUse) is not { } oldest)
                    return null;
                _blocks.Remove(oldest.Hash);
                _bytes -= oldest.Bytes.Length;
            }

            _blocks.Add(shared.Hash, block = new Block(shared.Hash, shared.Bytes));
            _bytes += shared.Bytes.Length;
        }

        block.LastUse = ++_uses;
        return block;
    }
}
