using Microsoft.CodeAnalysis;

namespace Egregore.Generator.Game;

/// <summary>What to use in place of a type that cannot be stored or sent.</summary>
internal static class TypeAdvice
{
    public static string For(ITypeSymbol type)
    {
        RecordShape.Of(type, out var advice);
        return advice
            ?? type switch
            {
                IArrayTypeSymbol => "use one ImmutableArray, with y * width + x as its index",
                { Name: "Char" or "Guid" or "BigInteger" } => "use a string",
                { Name: "Decimal" } => "use a long that counts the smallest unit, or a double",
                { Name: "DateTime" or "DateTimeOffset" or "TimeSpan" } =>
                    "use a long of milliseconds, as ctx.WorldTimeMs",
                { Name: "Random" } => "use ctx.Random, or store a seed",
                { IsAbstract: true } when !TypeNames.IsOfSystem(type) =>
                    "declare the records that derive from it, without type parameters, in this project or in its own",
                _ =>
                    "use numbers, bool, string, enums, vectors, and records, tuples and immutable collections of these",
            };
    }

    /// <summary>The immutable counterpart of a collection and of those within it, as code; otherwise null.</summary>
    /// <param name="type">Any type.</param>
    /// <param name="display">Writes the types that stay as they are.</param>
    public static string? ImmutableOf(ITypeSymbol type, Func<ITypeSymbol, string> display)
    {
        (type, var isNullable) = TypeGraph.Unwrap(type);
        var arguments = type is IArrayTypeSymbol array
            ? [array.ElementType]
            : (type as INamedTypeSymbol)?.TypeArguments ?? [];
        var name = (TypeNames.IsOfSystem(type) && arguments.Length > 0 ? type.Name : "") switch
        {
            _ when type is IArrayTypeSymbol { Rank: 1 } => "ImmutableArray",
            _ when CollectionShape.Of(type) is not null => type.Name,
            // Rules can enumerate only the sorted ones.
            var one when one.Contains("Dictionary") || one == "SortedList" => $"Immutable{Sorted("")}Dictionary",
            var one when one.Contains("Set") => $"Immutable{Sorted("Hash")}Set",
            "Memory" or "ReadOnlyMemory" or "Span" or "ReadOnlySpan" => "ImmutableArray",
            not "" when arguments.Length == 1 && type.AllInterfaces.Any(one => one.Name == "IEnumerable") =>
                "ImmutableArray",
            _ => null,
        };
        var inner = arguments.Select(argument => ImmutableOf(argument, display) ?? display(argument));
        return name is null ? null : $"{name}<{string.Join(", ", inner)}>{(isNullable ? "?" : "")}";

        string Sorted(string otherwise) => IsComparable(arguments[0]) ? "Sorted" : otherwise;
    }

    /// <summary>Whether its default order is the same everywhere. A tuple compares strings by culture.</summary>
    public static bool IsComparable(ITypeSymbol type) =>
        type is INamedTypeSymbol { IsTupleType: true } tuple
            ? tuple.TupleElements.All(element =>
                element.Type.SpecialType != SpecialType.System_String && IsComparable(element.Type)
            )
            : type.AllInterfaces.Any(one => one.Name == nameof(IComparable));
}
