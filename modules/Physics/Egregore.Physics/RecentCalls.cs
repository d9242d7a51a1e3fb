using System.Runtime.InteropServices;

namespace Egregore.Physics;

#pragma warning disable EGGAME107 // The bytes only choose an entry of a cache.

/// <summary>
/// The results of the kernel's latest calls, each of which is a pure function of its input. A rollback repeats most of
/// them exactly, since a late input changes only one player and what it touches.
/// </summary>
internal sealed class RecentCalls
{
    /// <summary>A larger input is not kept.</summary>
    public const int InputBytesMax = 8_192;

    private const int IndexBits = 9;

    private readonly Entry?[] _entries = new Entry?[1 << IndexBits];

    /// <summary>The only entry that may have an input's result.</summary>
    public Entry EntryOf(ReadOnlySpan<byte> input)
    {
        var hash = 0UL;
        foreach (var word in MemoryMarshal.Cast<byte, ulong>(input))
            hash = (hash ^ (hash >> 32) ^ word) * 0x9E37_79B9_7F4A_7C15;
        return _entries[(int)(hash >> (64 - IndexBits))] ??= new();
    }

    public sealed class Entry
    {
        // The output, and then the input.
        private byte[] _bytes = [];
        private int _outputBytes;
        private int _inputBytes;

        public ReadOnlySpan<byte> Output => new(_bytes, 0, _outputBytes);

        public bool IsFor(ReadOnlySpan<byte> input) => input.SequenceEqual(_bytes.AsSpan(_outputBytes, _inputBytes));

        public void Set(ReadOnlySpan<byte> input, ReadOnlySpan<byte> output)
        {
            _outputBytes = output.Length;
            _inputBytes = input.Length;
            if (_bytes.Length < _outputBytes + _inputBytes)
                _bytes = new byte[_outputBytes + _inputBytes];
            output.CopyTo(_bytes);
            input.CopyTo(_bytes.AsSpan(_outputBytes));
        }
    }
}
