using System.Buffers.Binary;
using System.ComponentModel;
using System.Text;
using Egregore.Protocol;

namespace Egregore.World;

/// <summary>
/// How a key is written as bytes: in deletes of a delta, in subscriptions by index, in the journal
/// (docs/reference/journal.md, "Keys").
/// </summary>
/// <typeparam name="TKey">A key: immutable, compared and hashed by value.</typeparam>
[EditorBrowsable(EditorBrowsableState.Never)]
public abstract class KeyCodec<TKey> : IComparer<TKey>
{
    /// <summary>The key's type, as the journal names it.</summary>
    internal virtual string Name => typeof(TKey).Name;

    /// <summary>The order of rows, which is the same on every machine.</summary>
    public abstract int Compare(TKey? x, TKey? y);

    /// <summary>Whether reading a key's bytes gives the same key.</summary>
    internal virtual bool IsValid(TKey key) => true;

    /// <summary>The maximum number of bytes that <see cref="Write"/> writes for this key.</summary>
    public abstract int SizeBytes(TKey key);

    /// <summary>Writes the key, and returns its length.</summary>
    public abstract int Write(TKey key, Span<byte> destination);

    /// <summary>
    /// Reads a key that occupies all of <paramref name="bytes"/>, or returns false. The bytes are untrusted.
    /// </summary>
    public abstract bool TryRead(ReadOnlySpan<byte> bytes, out TKey key);

    internal byte[] ToArray(TKey key)
    {
        var bytes = new byte[SizeBytes(key)];
        Array.Resize(ref bytes, Write(key, bytes));
        return bytes;
    }
}

/// <summary>The codecs that come with the engine.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class KeyCodec
{
    /// <summary>
    /// The codec of a built-in key type: ulong, long, uint, int, byte, bool, string, <see cref="PeerId"/>,
    /// <see cref="Cell"/>.
    /// </summary>
    /// <exception cref="NotSupportedException">The type is not built in. Give the table a codec of its own.</exception>
    public static KeyCodec<TKey> For<TKey>()
    {
        // Flipping the sign bit gives signed numbers the order of their bytes.
        object? codec = typeof(TKey) switch
        {
            Type t when t == typeof(ulong) => new NumberCodec<ulong>(8, key => key, bits => bits),
            Type t when t == typeof(long) => new NumberCodec<long>(
                8,
                key => (ulong)(key ^ long.MinValue),
                bits => (long)bits ^ long.MinValue
            ),
            Type t when t == typeof(uint) => new NumberCodec<uint>(4, key => key, bits => (uint)bits),
            Type t when t == typeof(int) => new NumberCodec<int>(4, BitsOf, IntOf),
            Type t when t == typeof(byte) => new NumberCodec<byte>(1, key => key, bits => (byte)bits),
            Type t when t == typeof(bool) => new NumberCodec<bool>(1, key => key ? 1u : 0, bits => bits == 1),
            Type t when t == typeof(Cell) => new NumberCodec<Cell>(
                8,
                key => (BitsOf(key.X) << 32) | BitsOf(key.Z),
                bits => new Cell(IntOf(bits >> 32), IntOf(bits))
            ),
            Type t when t == typeof(string) => new StringCodec(),
            Type t when t == typeof(PeerId) => new PeerIdCodec(),
            _ => null,
        };
        return codec as KeyCodec<TKey>
            ?? throw new NotSupportedException($"No key codec for {typeof(TKey)}: pass one to Table or Index.");
    }

    /// <summary>The codec of a key that is stored and ordered as another type.</summary>
    public static KeyCodec<TKey> Converted<TKey, TStored>(
        KeyCodec<TStored> stored,
        Func<TKey, TStored> store,
        Func<TStored, TKey> restore
    ) => new ConvertedCodec<TKey, TStored>(stored, store, restore);

    /// <summary>The codec of a key with two parts, which is ordered by the first and then by the second.</summary>
    public static KeyCodec<(TFirst, TSecond)> Pair<TFirst, TSecond>(KeyCodec<TFirst> first, KeyCodec<TSecond> second) =>
        new PairCodec<TFirst, TSecond>(first, second);

    private static ulong BitsOf(int key) => (uint)(key ^ int.MinValue);

    private static int IntOf(ulong bits) => (int)bits ^ int.MinValue;

    /// <summary>A key that maps to an unsigned number of up to eight bytes, which are written big-endian.</summary>
    private sealed class NumberCodec<TKey>(int sizeBytes, Func<TKey, ulong> bitsOf, Func<ulong, TKey> keyOf)
        : KeyCodec<TKey>
        where TKey : struct, IComparable<TKey>
    {
        public override int Compare(TKey x, TKey y) => x.CompareTo(y);

        public override int SizeBytes(TKey key) => sizeBytes;

        public override int Write(TKey key, Span<byte> destination)
        {
            var bits = bitsOf(key);
            for (var i = sizeBytes - 1; i >= 0; i--, bits >>= 8)
                destination[i] = (byte)bits;
            return sizeBytes;
        }

        public override bool TryRead(ReadOnlySpan<byte> bytes, out TKey key)
        {
            var bits = 0UL;
            foreach (var next in bytes)
                bits = (bits << 8) | next;
            key = keyOf(bits);
            return bytes.Length == sizeBytes && bitsOf(key) == bits;
        }
    }

    private sealed class ConvertedCodec<TKey, TStored>(
        KeyCodec<TStored> stored,
        Func<TKey, TStored> store,
        Func<TStored, TKey> restore
    ) : KeyCodec<TKey>
    {
        // A game may rename its own types.
        internal override string Name => typeof(TKey).Namespace == nameof(System) ? base.Name : "Value";

        public override int Compare(TKey? x, TKey? y) => stored.Compare(store(x!), store(y!));

        internal override bool IsValid(TKey key) => stored.IsValid(store(key));

        public override int SizeBytes(TKey key) => stored.SizeBytes(store(key));

        public override int Write(TKey key, Span<byte> destination) => stored.Write(store(key), destination);

        public override bool TryRead(ReadOnlySpan<byte> bytes, out TKey key)
        {
            var isRead = stored.TryRead(bytes, out var value);
            key = isRead ? restore(value) : default!;
            return isRead;
        }
    }

    /// <summary>Writes both parts, and then the length of the first.</summary>
    private sealed class PairCodec<TFirst, TSecond>(KeyCodec<TFirst> first, KeyCodec<TSecond> second)
        : KeyCodec<(TFirst, TSecond)>
    {
        public override int Compare((TFirst, TSecond) x, (TFirst, TSecond) y) =>
            first.Compare(x.Item1, y.Item1) is not 0 and var order ? order : second.Compare(x.Item2, y.Item2);

        internal override bool IsValid((TFirst, TSecond) key) => first.IsValid(key.Item1) && second.IsValid(key.Item2);

        public override int SizeBytes((TFirst, TSecond) key) =>
            first.SizeBytes(key.Item1) + second.SizeBytes(key.Item2) + sizeof(int);

        public override int Write((TFirst, TSecond) key, Span<byte> destination)
        {
            var split = first.Write(key.Item1, destination);
            var end = split + second.Write(key.Item2, destination[split..]);
            BinaryPrimitives.WriteInt32BigEndian(destination[end..], split);
            return end + sizeof(int);
        }

        public override bool TryRead(ReadOnlySpan<byte> bytes, out (TFirst, TSecond) key)
        {
            key = default;
            var end = bytes.Length - sizeof(int);
            return end >= 0
                && BinaryPrimitives.ReadInt32BigEndian(bytes[end..]) is >= 0 and var split
                && split <= end
                && first.TryRead(bytes[..split], out key.Item1)
                && second.TryRead(bytes[split..end], out key.Item2);
        }
    }

    private sealed class StringCodec : KeyCodec<string>
    {
        private static readonly UTF8Encoding Strict = new(false, true);

        public override int Compare(string? x, string? y) => string.CompareOrdinal(x, y);

        /// <summary>UTF-8 stores every lone surrogate as U+FFFD, so two such keys would become one.</summary>
        internal override bool IsValid(string key)
        {
            for (var i = 0; i < key.Length; i++)
            {
                if (char.IsSurrogate(key[i]) && !char.IsSurrogatePair(key, i++))
                    return false;
            }
            return true;
        }

        public override int SizeBytes(string key) => Encoding.UTF8.GetByteCount(key);

        public override int Write(string key, Span<byte> destination) => Encoding.UTF8.GetBytes(key, destination);

        public override bool TryRead(ReadOnlySpan<byte> bytes, out string key)
        {
            if (System.Text.Unicode.Utf8.IsValid(bytes))
            {
                key = Strict.GetString(bytes);
                return true;
            }
            key = "";
            return false;
        }
    }

    private sealed class PeerIdCodec : KeyCodec<PeerId>
    {
        public override int Compare(PeerId x, PeerId y) => x.CompareTo(y);

        public override int SizeBytes(PeerId key) => 16;

        public override int Write(PeerId key, Span<byte> destination)
        {
            BinaryPrimitives.WriteUInt64BigEndian(destination, key.High);
            BinaryPrimitives.WriteUInt64BigEndian(destination[8..], key.Low);
            return 16;
        }

        public override bool TryRead(ReadOnlySpan<byte> bytes, out PeerId key)
        {
            key =
                bytes.Length == 16
                    ? new PeerId(
                        BinaryPrimitives.ReadUInt64BigEndian(bytes),
                        BinaryPrimitives.ReadUInt64BigEndian(bytes[8..])
                    )
                    : default;
            return bytes.Length == 16;
        }
    }
}
