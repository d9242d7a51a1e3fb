using System.Text.RegularExpressions;
using Mono.Cecil;

namespace Egregore.Cli.Retargeting;

/// <summary>
/// What rules may use and .NET Standard has, but with other results under Mono, and without a substitute.
/// </summary>
internal static class KnownDifferences
{
    private const string Parse = "it accepts other texts; use int.Parse, long.Parse or double.Parse without a style";
    private const string Format = "it writes some values otherwise; use an interpolated string";
    private const string Tables = "its Unicode tables are older; use a method that takes one char, or one of string";
    private const string Rounding = "it rounds otherwise; keep the value in one type, or convert a whole number";
    private const string Edges =
        "it treats empty, null or invalid arguments otherwise; use another overload, or a loop";

    /// <summary>Patterns for the start of a <see cref="Gap.Name"/> after <c>System.</c>, and what to do.</summary>
    private static readonly (string Pattern, string Advice)[] All =
    [
        (@"Text\.RegularExpressions\.", "its classes of characters are older; use the methods of string and char"),
        (@"Text\.(Json|Encodings)\.", "it reads and writes numbers otherwise; read a file of the game with [Data]"),
        (@"(Net\.WebUtility\.Html|Uri\.Escape)", "it escapes other characters"),
        (@"Random\.Next(Int64|Single)", "it draws other numbers; call that method of ctx.Random itself"),
        (@"Numerics\.Matrix3x2\.CreateScale\(.+, Vector2\)", "it rounds otherwise; multiply with CreateTranslation"),
        (@"(Math|Decimal)\.Round\(Decimal.*MidpointRounding", "it lacks the directed modes; use Floor or Ceiling"),
        (@"Convert\.To(Single\(UInt64|Decimal\(String|SByte\(String)", "it differs for some values; cast or parse"),
        (@"(Decimal|Numerics\.BigInteger)\.op_Explicit\(\w+\) to (Single|Double)", Rounding),
        (@"Decimal\.((op_Explicit|\.ctor)\((Single|Double)\)|To(Single|Double))", Rounding),
        (@"Convert\.To(Decimal\((Single|Double|Object)|(Single|Double)\(Decimal)", Rounding),
        (@"Threading\.Interlocked\.(And|Or)\(T", Edges),
        (@"(Decimal|Numerics\.BigInteger)\.(Try)?Parse|\w+\.(Try)?Parse\(.*Byte>", Parse),
        (@"(S?Byte|U?Int\d+)\.(Try)?Parse\(.*NumberStyles|Enum\.TryParse\(Type", Parse),
        (@"(?!Single|Double)[\w.]+\.TryFormat|\w+\.TryFormat\(Span<Byte>", Format),
        (@"Numerics\.BigInteger\.ToString\(String|Enum\.(Format|ToString\(String)|Convert\.ChangeType", Format),
        (@"Text\.StringBuilder\.(AppendFormat|AppendJoin\(.*Object|Insert\(Int32, (?!String|Char|Bool|Read))", Format),
        (@"(Char|Globalization\.CharUnicodeInfo)\.(Is(?!\w*Surrogate)|Get)\w+\((String, )?Int32", Tables),
        (@"(Char|Globalization\.CharUnicodeInfo)\.Get\w+Value", Tables),
        (@"MemoryExtensions\.To(Upper|Lower)|[\w.]+\.To(Upper|Lower)Ordinal", Tables),
        (@"String\.(StartsWith|EndsWith|LastIndexOf)\(Char.*StringComparison", Edges),
        (@"String\.(Compare\(String, Int32|Replace\(.*CultureInfo|LastIndexOf\(String, Int32)", Edges),
        (
            @"MemoryExtensions\.((Last)?IndexOfAny\(|LastIndexOf\(|\w+InRange\(|(IndexOf|StartsWith|EndsWith)\(Span)",
            Edges
        ),
        (@"Buffers\.Text\.Base64(Url)?\.|Convert\.(ToBase64CharArray|FromHexString\(.*Span<Byte>)", Edges),
        (@"Text\.(UTF8)?Encoding\.(TryGet|GetEncodings)|String\.ReplaceLineEndings\(String", Edges),
        (@"IO\.(BinaryReader\.Read(7Bit|\(Span)|BinaryWriter\.Write(7Bit|\(.*(Char|String|ReadOnlySpan)))", Edges),
        (@"IO\.StreamReader\.\.ctor\(.*Int32|Array\.CreateInstance|(ReadOnly)?Memory`1\.Pin", Edges),
        (
            @"Collections\.(BitArray\.get_SyncRoot|ObjectModel\.ReadOnlyCollection`1\.IndexOf|.*TrimExcess\(Int32)",
            Edges
        ),
        (@"DateTime(Offset)?\.AddMicroseconds", Edges),
    ];

    private static readonly Regex[] Patterns = [.. All.Select(one => new Regex($@"^System\.({one.Pattern})"))];

    /// <summary>How a member differs, and what to do; null if it does not.</summary>
    public static string? Find(MemberReference member)
    {
        var name = Gap.NameOf(member);
        return Array.FindIndex(Patterns, pattern => pattern.IsMatch(name)) is >= 0 and var i ? All[i].Advice : null;
    }
}
