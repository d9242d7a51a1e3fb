using System.Globalization;
using Egregore.Generator.Emit;
using Egregore.Generator.Game;
using Egregore.Generator.Schema;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Egregore.Generator.Data;

/// <summary>Checks JSON against a type, and turns it into C# that creates the value.</summary>
/// <param name="graph">The game's types.</param>
/// <param name="code">Receives a method for each record and collection: browsers limit a method's size.</param>
internal sealed class DataCompiler(TypeGraph graph, CodeWriter code)
{
    private const string CaseMember = "$type";

    private static readonly CultureInfo Invariant = CultureInfo.InvariantCulture;

    private readonly Dictionary<string, string> _methods = [];
    private readonly Dictionary<ITypeSymbol, RecordShape?> _shapes = new(SymbolEqualityComparer.IncludeNullability);

    /// <summary>Returns an expression. Equal values have equal expressions.</summary>
    /// <exception cref="DataException">The value does not fit the type.</exception>
    public string Compile(ITypeSymbol declared, Json json)
    {
        var (type, isNullable) = TypeGraph.Unwrap(declared);
        if (isNullable && json.Token == "null")
            return $"default({TypeNames.CSharp(declared)})";
        if (TypeNames.ScalarOf(type) is { } scalar)
            return Number(scalar, json);
        if (type.SpecialType == SpecialType.System_String)
            return Defaults.OfString(json.Text ?? throw json.Expected("a string"));
        if (type is INamedTypeSymbol { EnumUnderlyingType: not null } values)
            return Member(values, json);
        var body = CollectionShape.Of(type) is { } items ? Collection(items, json) : Record(type, json);
        if (!_methods.TryGetValue(TypeNames.CSharp(type) + body, out var call))
        {
            _methods[TypeNames.CSharp(type) + body] = call = $"Value{_methods.Count}()";
            code.Line($"private static {TypeNames.CSharp(type)} {call} => {body};");
        }
        return call;
    }

    private static string Number(Scalar type, Json json)
    {
        if (type.IsBool)
            return json.Token is "true" or "false" ? json.Token : throw json.Expected("true or false");
        if (type.IsReal)
        {
            return
                double.TryParse(json.Token, NumberStyles.Float, Invariant, out var real)
                && Math.Abs(real) <= (type.Size == 4 ? float.MaxValue : double.MaxValue)
                ? real.ToString("G17", Invariant) + (type.Size == 4 ? "f" : "d")
                : throw json.Expected($"a number that fits a {type.CSharp}");
        }
        decimal max = ulong.MaxValue >> ((type.IsSigned ? 65 : 64) - (8 * type.Size));
        var min = type.IsSigned ? -max - 1 : 0;
        // Other programs write 64 bits as a string.
        var text = (type.Size == 8 ? json.Text : null) ?? json.Token;
        return
            decimal.TryParse(text, NumberStyles.Float, Invariant, out var whole)
            && whole % 1 == 0
            && whole >= min
            && whole <= max
            ? $"({type.CSharp})({whole.ToString("0", Invariant)})"
            : throw json.Expected(FormattableString.Invariant($"a whole number from {min} to {max}"));
    }

    private static string Member(INamedTypeSymbol type, Json json)
    {
        var names = type.GetMembers()
            .OfType<IFieldSymbol>()
            .Where(one => one.IsConst)
            .Select(one => one.Name)
            .ToArray();
        var isFlags = type.GetAttributes().Any(one => one.AttributeClass?.Name == nameof(FlagsAttribute));
        var chosen = isFlags && json.Text is { } text ? text.Split(',') : [json.Text ?? ""];
        return string.Join(
            " | ",
            chosen.Select(one => $"{TypeNames.CSharp(type)}.@{names[Choose(names, one.Trim(), json)]}")
        );
    }

    /// <summary>The index of a name, whatever its case and its underscores.</summary>
    private static int Choose(string[] names, string? name, Json place) =>
        Array.FindIndex(names, one =>
            one.Replace("_", "").Equals(name?.Replace("_", ""), StringComparison.OrdinalIgnoreCase)
        )
            is >= 0
                and var index
            ? index
            : throw place.Expected(names.Length == 0 ? "no member" : $"one of \"{string.Join("\", \"", names)}\"");

    private string Collection(CollectionShape shape, Json json)
    {
        var isObject =
            shape.Value is not null
            && RecordShape.Of(shape.Item) is null
            && shape.Item.SpecialType != SpecialType.System_Boolean;
        if (json.Token != (isObject ? "{" : "["))
            throw json.Expected(isObject ? "an object" : "an array");
        var keys = new HashSet<string>();
        return shape.Create(json.Items.Select(Element));

        string Element(Json item)
        {
            var parts =
                shape.Value is null ? [Compile(shape.Item, item)]
                : isObject ? [Compile(shape.Item, KeyOf(item.Name!)), Compile(shape.Value, item)]
                : Members([new("Key", shape.Item, shape.Item), new("Value", shape.Value, shape.Value)], item);
            if (shape.HasKeys && !keys.Add(parts[0]!))
                throw new DataException((item.Name ?? item).Span, "this key appears twice: remove one");
            return parts.Length == 1 ? parts[0]! : $"new({parts[0]}, {parts[1]})";
        }

        Json KeyOf(Json name) => TypeNames.ScalarOf(shape.Item) is null ? name : name with { Token = name.Text! };
    }

    private string Record(ITypeSymbol type, Json json)
    {
        if (type.IsAbstract && graph.CasesOf(type) is { Length: > 0 } cases)
        {
            var name = json.Items.Find(member => member.Name?.Text == CaseMember)
                ?? throw json.Expected($"an object with a member such as \"{CaseMember}\": \"{cases[0].Name}\"");
            type = cases[Choose(Array.ConvertAll(cases, one => one.Name), name.Text, name)];
        }
        if (TypeNames.CSharp(type) == TypeNames.Position)
        {
            var units = type.GetMembers("At")
                .OfType<IMethodSymbol>()
                .First(one => one.Parameters.Length == 3)
                .Parameters;
            _shapes[type] = new(TypeNames.Position + ".At", [.. units.Select(Part.Of)], units.Length);
        }
        // The game's generator reports a type without a shape.
        var shape = _shapes.TryGetValue(type, out var known) ? known : _shapes[type] = RecordShape.Of(type);
        return shape?.Create(Members(shape.Parts, json)) ?? "default";
    }

    /// <summary>Code for each part; null where it keeps its default.</summary>
    private string?[] Members(Part[] parts, Json json)
    {
        var names = Array.ConvertAll(parts, part => char.ToLowerInvariant(part.Name[0]) + part.Name.Substring(1));
        if (json.Token != "{")
            throw json.Expected($"an object with {string.Join(", ", names)}");
        var values = new string?[parts.Length];
        foreach (var member in json.Items.Where(member => member.Name!.Text is not (CaseMember or "$schema")))
        {
            var at = Choose(names, member.Name!.Text, member.Name);
            values[at] = values[at] is null
                ? Compile(parts[at].Type, member)
                : throw new DataException(member.Name.Span, "this member appears twice: remove one");
        }
        foreach (var at in Enumerable.Range(0, parts.Length).Where(at => values[at] is null && !IsOptional(parts[at])))
        {
            values[at] = TypeGraph.Unwrap(parts[at].Type).IsNullable
                ? "null"
                : throw new DataException(
                    json.Span,
                    $"this object lacks \"{names[at]}\": add it, or give it a default in C#"
                );
        }
        return values;
    }

    private static bool IsOptional(Part part) =>
        part.Symbol is IParameterSymbol { HasExplicitDefaultValue: true }
        || (
            part.Symbol is IPropertySymbol { IsRequired: false, DeclaringSyntaxReferences: var declarations }
            && (
                RecordShape.IsFixed(part.Type)
                || declarations.All(one => one.GetSyntax() is not PropertyDeclarationSyntax { Initializer: null })
            )
        );
}
