using System.Runtime.InteropServices;
using System.Text;

namespace Egregore.Interop;

/// <summary>Native memory for values that cross the boundary, valid until <see cref="Reset"/>.</summary>
internal sealed unsafe class Arena
{
    public const int SizeBytesMax = 1 << 29;
    private const int BlockBytes = 64 * 1024;

    private readonly List<nint> _blocks = new List<nint>();
    private long _totalBytes;

    // The size of the last block.
    private int _sizeBytes;
    private int _usedBytes;

    ~Arena() => FreeAllBut(0);

    /// <summary>Keeps the last block, so that similar frames need no allocation.</summary>
    public void Reset()
    {
        FreeAllBut(1);
        (_totalBytes, _usedBytes) = (0, 0);
    }

    /// <summary>Uninitialized items, aligned to 8 bytes.</summary>
    public CList Allocate<T>(int count)
        where T : unmanaged
    {
        var bytes = (((long)count * sizeof(T)) + 7) & ~7L;
        if (_totalBytes + bytes > SizeBytesMax)
            throw new EgregoreException(Status.Limit, "At most 512 MiB can be read between two updates.");
        if (_blocks.Count == 0 || bytes > _sizeBytes - _usedBytes)
        {
            var size = (int)Math.Max(BlockBytes, _totalBytes + bytes);
            _blocks.Add(Marshal.AllocHGlobal(size));
            (_sizeBytes, _usedBytes) = (size, 0);
        }

        var list = new CList { Items = _blocks[_blocks.Count - 1] + _usedBytes, Count = (nuint)count };
        _usedBytes += (int)bytes;
        _totalBytes += bytes;
        return list;
    }

    public nint Box<T>(T value)
        where T : unmanaged
    {
        var address = Allocate<T>(1).Items;
        *(T*)address = value;
        return address;
    }

    /// <summary>UTF-8, followed by a zero byte. Null is empty.</summary>
    public CList Text(string? text)
    {
        var list = Allocate<byte>(Encoding.UTF8.GetByteCount(text ?? "") + 1);
        var bytes = list.AsSpan<byte>();
        if (!string.IsNullOrEmpty(text))
            Encoding.UTF8.GetBytes(text.AsSpan(), bytes);
        bytes[(int)--list.Count] = 0;
        return list;
    }

    public CList Bytes(ReadOnlySpan<byte> bytes)
    {
        var list = Allocate<byte>(bytes.Length);
        bytes.CopyTo(list.AsSpan<byte>());
        return list;
    }

    public CList List<T, TNative>(IReadOnlyList<T>? items, Func<Arena, T, TNative> write)
        where TNative : unmanaged
    {
        var list = Allocate<TNative>(items?.Count ?? 0);
        var native = list.AsSpan<TNative>();
        for (var i = 0; i < native.Length; i++)
            native[i] = write(this, items![i]);
        return list;
    }

    private void FreeAllBut(int count)
    {
        for (; _blocks.Count > count; _blocks.RemoveAt(0))
            Marshal.FreeHGlobal(_blocks[0]);
    }
}
