using System.Globalization;
using Microsoft.CodeAnalysis;

namespace Egregore.Generator.Game;

/// <summary>Writes the statements that reject NaN, infinity and undefined enum values in a reducer call.</summary>
internal sealed class ArgumentChecks(TypeGraph graph)
{
    /// <summary>Records may hold themselves, so each has a local function.</summary>
    private readonly Dictionary<string, string> _functions = [];
    private string _declarations = "";
    private int _variables;

    /// <summary>
    /// Statements over <c>args</c> that return the reason for a rejection; empty if there is nothing to check.
    /// </summary>
    /// <param name="graph">The game's types.</param>
    /// <param name="parameters">The parameters of a reducer or a record.</param>
    /// <param name="propertyOf">Gives the name of the property of <c>args</c> that holds a parameter.</param>
    public static string Of(TypeGraph graph, IEnumerable<IParameterSymbol> parameters, Func<string, string> propertyOf)
    {
        var checks = new ArgumentChecks(graph);
        var statements = string.Concat(
            parameters.Select(one =>
                checks.Check(one.Type, "args." + propertyOf(one.Name), one.Name, AllowsNonFinite(one))
            )
        );
        return statements + checks._declarations;
    }

    private static bool AllowsNonFinite(ISymbol parameter) => Symbols.Find(parameter, "AllowNonFinite") is not null;

    private static bool IsReal(ITypeSymbol type) => TypeNames.ScalarOf(type) is { IsReal: true };

    private string Check(ITypeSymbol type, string value, string path, bool allowsNonFinite)
    {
        if (!graph.Within(type).Any(one => one.TypeKind == TypeKind.Enum || (IsReal(one) && !allowsNonFinite)))
        {
            return "";
        }
        if (IsReal(type))
        {
            return Refuse($"!double.IsFinite({value})", $"{path} must be a finite number.");
        }
        if (type is INamedTypeSymbol { EnumUnderlyingType: { } underlying } named)
        {
            var number = $"({TypeNames.CSharp(underlying)}){value}";
            return Refuse(IsUndefined(named, number), $"{path} must be a value of {named.Name}.");
        }
        var item = $"item{_variables++}";
        if (TypeGraph.Unwrap(type) is (var present, IsNullable: true))
        {
            return $"if ({value} is {{ }} {item}) {{ {Inner(present, item)}}} ";
        }
        if (CollectionShape.Of(type) is { } items)
        {
            var each = items.Value is null
                ? Inner(items.Item, item)
                : Inner(items.Item, item + ".Key") + Inner(items.Value, item + ".Value");
            return $"foreach (var {item} in {value}) {{ {each}}} ";
        }
        return $"if ({FunctionOf(type, allowsNonFinite)}({value}) is {{ }} {item}) return \"{path}\" + {item}; ";

        string Inner(ITypeSymbol inner, string code) => Check(inner, code, path, allowsNonFinite);
    }

    /// <summary>The name of the function that checks a record or a union, and returns the end of the reason.</summary>
    private string FunctionOf(ITypeSymbol type, bool allowsNonFinite)
    {
        var identity = TypeNames.Annotated(type) + allowsNonFinite;
        if (!_functions.TryGetValue(identity, out var name))
        {
            _functions[identity] = name = $"Check{_functions.Count}";
            var body = string.Concat(RecordShape.Of(type)?.Parts.Select(OfPart) ?? graph.CasesOf(type).Select(OfCase));
            _declarations += $"static string? {name}({TypeNames.CSharp(type)} value) {{ {body}return null; }} ";
        }
        return name;

        string OfPart(Part part) =>
            Check(part.Type, "value.@" + part.Member, "." + part.Name, allowsNonFinite || AllowsNonFinite(part.Symbol));

        string OfCase(ITypeSymbol one, int i) =>
            $"if (value is {TypeNames.CSharp(one)} case{i}) {{ {Check(one, $"case{i}", "", allowsNonFinite)}}} ";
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
