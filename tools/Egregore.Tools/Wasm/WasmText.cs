using System.Globalization;
using Egregore.Wasm;
using Wasmtime;
using WasmType = Egregore.Wasm.ValueType;

namespace Egregore.Tools;

/// <summary>Types and values as the text format names them.</summary>
internal static class WasmText
{
    public static string Of(WasmType type) => type.ToString().ToLowerInvariant();

    public static string Of(ExternalKind kind) => kind.ToString().ToLowerInvariant();

    public static string Of(FuncType type) => $"({List(type.Parameters)}) -> ({List(type.Results)})";

    public static string Of(TableType type) => $"{type.Minimum}..{Bound(type.Maximum)} {Of(type.Element)}";

    public static string Of(MemoryType type) => $"{type.Minimum}..{Bound(type.Maximum)} pages of 65536 bytes";

    public static string Of(GlobalType type) => type.Mutable ? $"mut {Of(type.Type)}" : Of(type.Type);

    public static string Of(ModuleImport import) =>
        import switch
        {
            { Func: { } func } => Of(func),
            { Table: { } table } => Of(table),
            { Memory: { } memory } => Of(memory),
            { Global: { } global } => Of(global),
            _ => "",
        };

    /// <summary>
    /// A result as text: numbers in decimal, a float with as many digits as tell it from its neighbours, a vector as 32
    /// hexadecimal digits, lane 0 first.
    /// </summary>
    public static string Of(object? value, WasmType type) =>
        value switch
        {
            null => "null",
            float number => float.IsNaN(number)
                ? $"nan:0x{BitConverter.SingleToUInt32Bits(number):x8}"
                : number.ToString("R", CultureInfo.InvariantCulture),
            double number => double.IsNaN(number)
                ? $"nan:0x{BitConverter.DoubleToUInt64Bits(number):x16}"
                : number.ToString("R", CultureInfo.InvariantCulture),
            V128 vector => Convert.ToHexStringLower(vector.AsSpan()),
            Function { IsNull: true } => "null",
            int or long => ((IFormattable)value).ToString(null, CultureInfo.InvariantCulture),
            _ => Of(type),
        };

    /// <summary>
    /// An argument from text: integers signed or unsigned in decimal or 0x hexadecimal, floats as C# reads them, a
    /// vector as 32 hexadecimal digits, <c>null</c>.
    /// </summary>
    public static bool TryParse(string text, WasmType type, out ValueBox value)
    {
        value = default;
        switch (type)
        {
            case WasmType.I32 when TryInteger(text, 32, out var bits):
                value = (int)bits;
                return true;
            case WasmType.I64 when TryInteger(text, 64, out var bits):
                value = bits;
                return true;
            case WasmType.F32
                when float.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var single):
                value = single;
                return true;
            case WasmType.F64
                when double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number):
                value = number;
                return true;
            case WasmType.V128 when text.Length == 32 && text.All(char.IsAsciiHexDigit):
                value = new V128(Convert.FromHexString(text));
                return true;
            case WasmType.FuncRef when text == "null":
                value = Function.Null;
                return true;
            case WasmType.ExternRef when text == "null":
                value = ValueBox.AsBox<object>(null);
                return true;
            default:
                return false;
        }
    }

    private static bool TryInteger(string text, int size, out long bits)
    {
        if (text.StartsWith("0x", StringComparison.OrdinalIgnoreCase))
        {
            return long.TryParse(text.AsSpan(2), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out bits)
                && text.Length <= 2 + size / 4;
        }

        if (!Int128.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number))
        {
            bits = 0;
            return false;
        }

        bits = unchecked((long)number);
        return number >= -(Int128.One << (size - 1)) && number < Int128.One << size;
    }

    private static string List(ReadOnlySpan<WasmType> types)
    {
        var names = new string[types.Length];
        for (var i = 0; i < types.Length; i++)
            names[i] = Of(types[i]);
        return string.Join(", ", names);
    }

    private static string Bound(uint? maximum) => maximum?.ToString(CultureInfo.InvariantCulture) ?? "";
}
