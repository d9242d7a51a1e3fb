using System.Numerics;

namespace Egregore.Polyfills;

[Substitutes(typeof(BitOperations))]
public static class Bits
{
    private const uint Castagnoli = 0x82F63B78;

    private static readonly uint[] CrcTable = [.. Enumerable.Range(0, 256).Select(CrcOf)];

    public static int LeadingZeroCount(uint value) => LeadingZeroCount((ulong)value) - 32;

    public static int LeadingZeroCount(ulong value)
    {
        for (var shift = 1; shift < 64; shift *= 2)
            value |= value >> shift;
        return 64 - PopCount(value);
    }

    public static int TrailingZeroCount(int value) => TrailingZeroCount((uint)value);

    public static int TrailingZeroCount(uint value) => TrailingZeroCount(value | (1UL << 32));

    public static int TrailingZeroCount(long value) => TrailingZeroCount((ulong)value);

    public static int TrailingZeroCount(ulong value) => PopCount(~value & (value - 1));

    public static int PopCount(uint value) => PopCount((ulong)value);

    public static int PopCount(ulong value)
    {
        value -= (value >> 1) & 0x5555555555555555;
        value = (value & 0x3333333333333333) + ((value >> 2) & 0x3333333333333333);
        return (int)((((value + (value >> 4)) & 0x0F0F0F0F0F0F0F0F) * 0x0101010101010101) >> 56);
    }

    public static int Log2(uint value) => Log2((ulong)value);

    public static int Log2(ulong value) => 63 - LeadingZeroCount(value | 1);

    public static uint RoundUpToPowerOf2(uint value) => (uint)RoundUpToPowerOf2((ulong)value);

    public static ulong RoundUpToPowerOf2(ulong value) => value <= 1 ? value : 2UL << Log2(value - 1);

    public static uint RotateLeft(uint value, int bits) => (value << bits) | (value >> -bits);

    public static ulong RotateLeft(ulong value, int bits) => (value << bits) | (value >> -bits);

    public static uint RotateRight(uint value, int bits) => RotateLeft(value, -bits);

    public static ulong RotateRight(ulong value, int bits) => RotateLeft(value, -bits);

    public static uint Crc32C(uint crc, byte data) => (crc >> 8) ^ CrcTable[(byte)(crc ^ data)];

    public static uint Crc32C(uint crc, ushort data) => Crc32C(Crc32C(crc, (byte)data), (byte)(data >> 8));

    public static uint Crc32C(uint crc, uint data) => Crc32C(Crc32C(crc, (ushort)data), (ushort)(data >> 16));

    public static uint Crc32C(uint crc, ulong data) => Crc32C(Crc32C(crc, (uint)data), (uint)(data >> 32));

    private static uint CrcOf(int value)
    {
        var crc = (uint)value;
        for (var bit = 0; bit < 8; bit++)
            crc = (crc >> 1) ^ ((crc & 1) * Castagnoli);
        return crc;
    }
}

[Substitutes(typeof(int), typeof(uint), typeof(long), typeof(ulong), typeof(Math))]
public static class Integers
{
    public static int PopCount(int value) => Bits.PopCount((uint)value);

    public static uint PopCount(uint value) => (uint)Bits.PopCount(value);

    public static ulong PopCount(ulong value) => (ulong)Bits.PopCount(value);

    public static int TrailingZeroCount(int value) => Bits.TrailingZeroCount(value);

    public static uint TrailingZeroCount(uint value) => (uint)Bits.TrailingZeroCount(value);

    public static ulong TrailingZeroCount(ulong value) => (ulong)Bits.TrailingZeroCount(value);

    public static bool IsEvenInteger(int value) => (value & 1) == 0;

    public static bool IsOddInteger(int value) => (value & 1) != 0;

    public static (int, int) DivRem(int a, int b) => (a / b, a % b);

    public static (uint, uint) DivRem(uint a, uint b) => (a / b, a % b);

    public static (long, long) DivRem(long a, long b) => (a / b, a % b);

    public static (ulong, ulong) DivRem(ulong a, ulong b) => (a / b, a % b);

    /// <summary>Rules may pass only integers.</summary>
    public static int CreateSaturating<T>(T value) =>
        (int)Math.Clamp(Convert.ToDecimal(value), int.MinValue, int.MaxValue);
}
