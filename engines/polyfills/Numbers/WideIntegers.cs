// The arithmetic of 128-bit integers, by BigInteger. It is slow, and the engine seldom needs it.
using System.Globalization;
using System.Numerics;

namespace Egregore.Polyfills;

[Replaces("System.Int128")]
public readonly record struct Int128
{
    private readonly ulong _low;
    private readonly long _high;

    private Int128(BigInteger value)
    {
        _low = (ulong)(value & ulong.MaxValue);
        _high = (long)(ulong)((value >> 64) & ulong.MaxValue);
    }

    public static Int128 Zero => default;

    private BigInteger Value => ((BigInteger)_high << 64) + _low;

    public static implicit operator Int128(int value) => new(value);

    public static implicit operator Int128(long value) => new(value);

    public static implicit operator Int128(uint value) => new(value);

    public static implicit operator Int128(ulong value) => new(value);

    public static explicit operator int(Int128 a) => (int)a._low;

    public static explicit operator uint(Int128 a) => (uint)a._low;

    public static explicit operator long(Int128 a) => (long)a._low;

    public static explicit operator ulong(Int128 a) => (ulong)a._low;

    public static Int128 operator +(Int128 a, Int128 b) => new(a.Value + b.Value);

    public static Int128 operator -(Int128 a, Int128 b) => new(a.Value - b.Value);

    public static Int128 operator *(Int128 a, Int128 b) => new(a.Value * b.Value);

    public static Int128 operator /(Int128 a, Int128 b) => new(a.Value / b.Value);

    public static Int128 operator %(Int128 a, Int128 b) => new(a.Value % b.Value);

    public static Int128 operator &(Int128 a, Int128 b) => new(a.Value & b.Value);

    public static Int128 operator |(Int128 a, Int128 b) => new(a.Value | b.Value);

    public static Int128 operator ^(Int128 a, Int128 b) => new(a.Value ^ b.Value);

    public static bool operator <(Int128 a, Int128 b) => a.Value < b.Value;

    public static bool operator >(Int128 a, Int128 b) => a.Value > b.Value;

    public static bool operator <=(Int128 a, Int128 b) => a.Value <= b.Value;

    public static bool operator >=(Int128 a, Int128 b) => a.Value >= b.Value;

    public static Int128 operator ~(Int128 a) => new(~a.Value);

    public static Int128 operator <<(Int128 a, int bits) => new(a.Value << (bits & 127));

    public static Int128 operator >>(Int128 a, int bits) => new(a.Value >> (bits & 127));

    public static bool TryParse(string? text, IFormatProvider? culture, out Int128 value)
    {
        var isNumber = BigInteger.TryParse(text, NumberStyles.Integer, culture, out var number);
        var fits = isNumber && new Int128(number).Value == number;
        value = fits ? new(number) : default;
        return fits;
    }

    public string ToString(IFormatProvider? culture) => ToString();

    public override string ToString() => Value.ToString(CultureInfo.InvariantCulture);
}

[Replaces("System.UInt128")]
public readonly record struct UInt128
{
    private readonly ulong _low;
    private readonly ulong _high;

    private UInt128(BigInteger value)
    {
        _low = (ulong)(value & ulong.MaxValue);
        _high = (ulong)((value >> 64) & ulong.MaxValue);
    }

    public static UInt128 Zero => default;

    private BigInteger Value => ((BigInteger)_high << 64) + _low;

    public static implicit operator UInt128(uint value) => new(value);

    public static implicit operator UInt128(ulong value) => new(value);

    public static explicit operator int(UInt128 a) => (int)a._low;

    public static explicit operator uint(UInt128 a) => (uint)a._low;

    public static explicit operator long(UInt128 a) => (long)a._low;

    public static explicit operator ulong(UInt128 a) => (ulong)a._low;

    public static UInt128 operator +(UInt128 a, UInt128 b) => new(a.Value + b.Value);

    public static UInt128 operator -(UInt128 a, UInt128 b) => new(a.Value - b.Value);

    public static UInt128 operator *(UInt128 a, UInt128 b) => new(a.Value * b.Value);

    public static UInt128 operator /(UInt128 a, UInt128 b) => new(a.Value / b.Value);

    public static UInt128 operator %(UInt128 a, UInt128 b) => new(a.Value % b.Value);

    public static UInt128 operator &(UInt128 a, UInt128 b) => new(a.Value & b.Value);

    public static UInt128 operator |(UInt128 a, UInt128 b) => new(a.Value | b.Value);

    public static UInt128 operator ^(UInt128 a, UInt128 b) => new(a.Value ^ b.Value);

    public static bool operator <(UInt128 a, UInt128 b) => a.Value < b.Value;

    public static bool operator >(UInt128 a, UInt128 b) => a.Value > b.Value;

    public static bool operator <=(UInt128 a, UInt128 b) => a.Value <= b.Value;

    public static bool operator >=(UInt128 a, UInt128 b) => a.Value >= b.Value;

    public static UInt128 operator ~(UInt128 a) => new(~a.Value);

    public static UInt128 operator <<(UInt128 a, int bits) => new(a.Value << (bits & 127));

    public static UInt128 operator >>(UInt128 a, int bits) => new(a.Value >> (bits & 127));

    public string ToString(IFormatProvider? culture) => ToString();

    public override string ToString() => Value.ToString(CultureInfo.InvariantCulture);
}
