using Microsoft.CodeAnalysis;

namespace Egregore.Generator.Game;

/// <summary>The types that can be the key of a table, an index, a set or a dictionary.</summary>
internal static class KeyTypes
{
    public const string Allowed =
        "an integer, an enum, bool, string, PeerId, or a tuple, struct or record of these, none of them nullable";

    private const string Codec = "global::Egregore.World.KeyCodec";
    private const int DepthMax = 8;

    /// <summary>Whether <c>KeyCodec.For</c> supports a type.</summary>
    public static bool IsBuiltIn(ITypeSymbol type) =>
        type.ToDisplayString()
            is "int"
                or "uint"
                or "long"
                or "ulong"
                or "byte"
                or "bool"
                or "string"
                or "Egregore.PeerId"
                or "Egregore.Cell";

    /// <summary>The built-in type to which a table's key converts implicitly; otherwise its own type.</summary>
    public static ITypeSymbol StoredAs(ITypeSymbol type) =>
        type.GetMembers("op_Implicit")
            .OfType<IMethodSymbol>()
            .Where(conversion => SymbolEqualityComparer.Default.Equals(conversion.Parameters[0].Type, type))
            .Select(conversion => conversion.ReturnType)
            .Prepend(type)
            .FirstOrDefault(IsBuiltIn)
        ?? type;

    /// <summary>Code for a type's <c>KeyCodec</c>; null if it cannot be a key.</summary>
    public static string? CodecOf(ITypeSymbol type, int depth = 0)
    {
        var name = TypeNames.CSharp(type);
        if (IsBuiltIn(type))
        {
            return $"{Codec}.For<{name}>()";
        }
        var number = (type as INamedTypeSymbol)?.EnumUnderlyingType ?? type;
        if (number.SpecialType is >= SpecialType.System_SByte and <= SpecialType.System_UInt64)
        {
            var stored = IsBuiltIn(number) ? TypeNames.CSharp(number) : "int";
            return $"{Codec}.Converted<{name}, {stored}>({Codec}.For<{stored}>(), "
                + $"static key => ({stored})key, static key => ({name})key)";
        }
        var hasEquality = (type.IsValueType || type.IsRecord) && !TypeGraph.Unwrap(type).IsNullable;
        return hasEquality && depth < DepthMax && RecordShape.Of(type) is { } shape
            ? CodecOf(name, shape, depth)
            : null;
    }

    /// <summary>Converts a composite key to nested pairs, as in <c>(a, (b, c))</c>.</summary>
    public static string? CodecOf(string type, RecordShape shape, int depth = 0)
    {
        var codecs = Array.ConvertAll(shape.Parts, part => CodecOf(part.Type, depth + 1));
        if (codecs.Length == 0 || codecs.Contains(null))
        {
            return null;
        }
        var values = codecs.Select(
            (_, i) => $"key{string.Concat(Enumerable.Repeat(".Item2", i))}{(i < codecs.Length - 1 ? ".Item1" : "")}"
        );
        return $"{Codec}.Converted({Nest(Codec + ".Pair", codecs)}, "
            + $"static ({type} key) => {Nest("", shape.Parts.Select(part => "key.@" + part.Member))}, "
            + $"static key => ({type}){shape.Create(values)})";

        static string? Nest(string pair, IEnumerable<string?> items) =>
            items.Reverse().Aggregate((rest, first) => $"{pair}({first}, {rest})");
    }
}
