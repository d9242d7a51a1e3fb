using System.Globalization;
using Microsoft.CodeAnalysis;

namespace Egregore.Generator.Game;

/// <summary>Writes the statements that reject NaN, infinity and undefined enum values in a reducer call.</summary>
internal static class ArgumentChecks
{
    /// <summary>
    /// Statements over <c>args</c> that return the reason for a rejection; empty if there is nothing to check.
    /// </summary>
    /// <param name="parameters">The parameters of a reducer or a record.</param>
    /// <param name="propertyOf">Gives the name of the property of <c>args</c> that holds a parameter.</param>
    public static string Of(IEnumerable<IParameterSymbol> parameters, Func<string, string> propertyOf) =>
        string.Concat(
            parameters.Select(parameter =>
                Check(
                    parameter.Type,
                    "args." + propertyOf(parameter.Name),
                    parameter.Name,
                    Symbols.Find(parameter, "AllowNonFinite") is not null
                )
            )
        );

    private static string Check(ITypeSymbol type, string value, string path, bool allowsNonFinite)
    {
        if (type.SpecialType is SpecialType.System_Single or SpecialType.System_Double)
        {
            return allowsNonFinite ? "" : Refuse($"!double.IsFinite({value})", $"{path} must be a finite number.");
        }
        if (type is not INamedTypeSymbol { IsValueType: true, SpecialType: SpecialType.None } named)
        {
            return "";
        }
        if (named.EnumUnderlyingType is { } underlying)
        {
            var number = $"({GameTypes.CSharp(underlying)}){value}";
            return Refuse(IsUndefined(named, number), $"{path} must be a value of {named.Name}.");
        }
        if (named.Arity == 0)
        {
            return string.Concat(
                GameTypes
                    .FieldsOf(named)
                    .Select(part => Check(part.Type, $"{value}.@{part.Name}", $"{path}.{part.Name}", allowsNonFinite))
            );
        }
        var isNullable = named.OriginalDefinition.SpecialType == SpecialType.System_Nullable_T;
        var inner = Check(named.TypeArguments[0], isNullable ? value + ".Value" : "item", path, allowsNonFinite);
        return inner.Length == 0 ? ""
            : isNullable ? $"if ({value}.HasValue) {{ {inner}}} "
            : $"foreach (var item in {value}) {{ {inner}}} ";
    }

    /// <summary>
    /// A flags enum takes any combination of its members' bits; any other enum takes its members only.
    /// </summary>
    private static string IsUndefined(INamedTypeSymbol type, string number)
    {
        var values = type.GetMembers()
            .OfType<IFieldSymbol>()
            .Where(member => member.HasConstantValue)
            .Select(member => Convert.ToDecimal(member.ConstantValue, CultureInfo.InvariantCulture))
            .Distinct();
        if (type.GetAttributes().Any(attribute => attribute.AttributeClass?.Name == nameof(FlagsAttribute)))
        {
            var mask = values.Aggregate(0UL, (all, bits) => all | (bits < 0 ? (ulong)(long)bits : (ulong)bits));
            return $"(unchecked((ulong){number}) & {~mask}UL) != 0";
        }
        return string.Join(
            " && ",
            values.Select(known => $"{number} != {known.ToString(CultureInfo.InvariantCulture)}")
        );
    }

    private static string Refuse(string condition, string reason) => $"if ({condition}) return \"{reason}\"; ";
}
