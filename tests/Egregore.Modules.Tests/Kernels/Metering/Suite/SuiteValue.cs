using System.Globalization;
using System.Text.Json;
using Wasmtime;

namespace Egregore.Sandbox.Tests.Suite;

/// <summary>
/// Converts and compares the suite's values: floats by bits or NaN class, vectors by lane, references by number.
/// </summary>
internal static class SuiteValue
{
    public static ValueBox Parse(JsonElement element)
    {
        var type = element.GetProperty("type").GetString()!;
        if (type == "v128")
            return new V128(Vector(element));
        var text = element.GetProperty("value").GetString()!;
        return type switch
        {
            "i32" => unchecked((int)uint.Parse(text, CultureInfo.InvariantCulture)),
            "i64" => unchecked((long)ulong.Parse(text, CultureInfo.InvariantCulture)),
            "f32" => BitConverter.UInt32BitsToSingle(uint.Parse(text, CultureInfo.InvariantCulture)),
            "f64" => BitConverter.UInt64BitsToDouble(ulong.Parse(text, CultureInfo.InvariantCulture)),
            "funcref" => Function.Null,
            // An external reference, which wraps the suite's number.
            _ => ValueBox.AsBox<object>(text == "null" ? null : text),
        };
    }

    public static bool Matches(JsonElement expected, object? value)
    {
        var wanted = expected.GetProperty("type").GetString()!;
        if (wanted == "v128")
        {
            if (value is not V128 vector)
                return false;
            (var lane, var texts) = Lanes(expected);
            var bytes = int.Parse(lane.AsSpan(1), CultureInfo.InvariantCulture) / 8;
            for (var i = 0; i < texts.Length; i++)
            {
                ulong bits = 0;
                for (var j = bytes - 1; j >= 0; j--)
                    bits = (bits << 8) | vector.AsSpan()[(i * bytes) + j];
                if (!Scalar(lane, texts[i], bits))
                    return false;
            }

            return true;
        }

        var text = expected.TryGetProperty("value", out var element) ? element.GetString() : null;
        return (wanted, value) switch
        {
            ("i32", int number) => Scalar(wanted, text!, (uint)number),
            ("i64", long number) => Scalar(wanted, text!, (ulong)number),
            ("f32", float number) => Scalar(wanted, text!, BitConverter.SingleToUInt32Bits(number)),
            ("f64", double number) => Scalar(wanted, text!, BitConverter.DoubleToUInt64Bits(number)),
            ("funcref", _) => (text == "null") == (value is null or Function { IsNull: true }),
            ("externref", _) => text == "null" ? value is null : Equals(value, text),
            _ => false,
        };
    }

    /// <summary>
    /// A canonical NaN has only the highest payload bit set; an arithmetic NaN may have other bits set too. Either sign
    /// is allowed.
    /// </summary>
    private static bool Scalar(string type, string text, ulong bits) =>
        text switch
        {
            "nan:canonical" => type == "f32"
                ? (bits & 0x7FFFFFFF) == 0x7FC00000
                : (bits & 0x7FFFFFFFFFFFFFFF) == 0x7FF8000000000000,
            "nan:arithmetic" => type == "f32"
                ? (bits & 0x7FC00000) == 0x7FC00000
                : (bits & 0x7FF8000000000000) == 0x7FF8000000000000,
            _ => ulong.Parse(text, CultureInfo.InvariantCulture) == bits,
        };

    private static (string Type, string[] Texts) Lanes(JsonElement element) =>
        (
            element.GetProperty("lane_type").GetString()!,
            [.. element.GetProperty("value").EnumerateArray().Select(lane => lane.GetString()!)]
        );

    private static byte[] Vector(JsonElement element)
    {
        (var lane, var texts) = Lanes(element);
        var bytes = int.Parse(lane.AsSpan(1), CultureInfo.InvariantCulture) / 8;
        var vector = new byte[16];
        for (var i = 0; i < texts.Length; i++)
        {
            var bits = ulong.Parse(texts[i], CultureInfo.InvariantCulture);
            for (var j = 0; j < bytes; j++)
                vector[(i * bytes) + j] = (byte)(bits >> (8 * j));
        }

        return vector;
    }
}
