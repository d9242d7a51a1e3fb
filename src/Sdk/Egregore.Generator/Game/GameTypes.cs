using System.Collections.Immutable;
using System.Globalization;
using Egregore.Generator.Schema;
using Microsoft.CodeAnalysis;
using TypeKind = Microsoft.CodeAnalysis.TypeKind;

namespace Egregore.Generator.Game;

/// <summary>Maps C# types to schema types, and declares each enum and struct once.</summary>
internal sealed class GameTypes(List<GameError> errors)
{
    public const string Allowed =
        "bool, integers, float, double, string, enums, PeerId, readonly record structs of these numbers, "
        + "ReadOnlyMemory<byte> and ImmutableArray<T>";

    /// <summary>It is stored as its raw coordinates, under the names x, y and z.</summary>
    public const string Position = "global::Egregore.Position";

    private readonly Dictionary<ISymbol, string?> _names = new(SymbolEqualityComparer.Default);
    private readonly Dictionary<string, ISymbol> _reserved = [];

    /// <summary>The enums and structs, each after those that it uses.</summary>
    public GameSchemaText Schema { get; } = new();

    public List<TypeModel> Types { get; } = [];

    /// <summary>Returns a type's full name for generated code.</summary>
    public static string CSharp(ITypeSymbol type) => type.ToDisplayString(SymbolDisplayFormat.FullyQualifiedFormat);

    /// <summary>Reserves a name in the schema. Returns false after reporting a duplicate.</summary>
    public bool TryReserve(string name, ISymbol symbol, SourceLocation location)
    {
        if (!_reserved.TryGetValue(name, out var other))
        {
            _reserved.Add(name, symbol);
            return true;
        }
        errors.Add(
            new GameError(
                GameErrorKind.DuplicateName,
                location,
                $"row and argument types need unique names: {symbol.ToDisplayString()} and {other.ToDisplayString()} "
                    + $"are both {name}"
            )
        );
        return false;
    }

    /// <summary>Returns the schema's line for a field or parameter; null after an error.</summary>
    public string? Field(IParameterSymbol parameter, out MemberModel member)
    {
        var location = SourceLocation.Of(parameter);
        (var type, var isNullable) = Unwrap(parameter.Type);
        member = new MemberModel(parameter.Name, isNullable)
        {
            DefaultString = parameter is { HasExplicitDefaultValue: true, ExplicitDefaultValue: string text }
                ? text
                : "",
        };
        if (GameNames.Refusal(parameter.Name) is { } refusal)
        {
            errors.Add(new GameError(GameErrorKind.Name, location, refusal));
            return null;
        }
        if (NameOf(parameter.Type, type, isNullable, location) is not { } name)
        {
            return null;
        }
        if (!TryDefault(parameter, type, isNullable, out var value))
        {
            errors.Add(
                new GameError(
                    GameErrorKind.Default,
                    location,
                    $"{parameter.Name} cannot have this default. "
                        + (
                            isNullable
                                ? "A nullable type can only default to null: remove the ? or the default"
                                : "A string is never null: write \"\""
                        )
                )
            );
            return null;
        }
        return $"{GameNames.Snake(parameter.Name)}: {name}{value};";
    }

    /// <summary>Returns the schema's line for a return value; null after an error.</summary>
    public string? ResultField(IMethodSymbol query, ITypeSymbol written, out MemberModel member)
    {
        (var type, var isNullable) = Unwrap(written);
        member = new MemberModel("Value", isNullable);
        return NameOf(written, type, isNullable, SourceLocation.Of(query)) is { } name
            ? $"value: {name}{(isNullable && IsNumber(type) ? " = null" : "")};"
            : null;
    }

    private static bool IsNumber(ITypeSymbol type) => ScalarOf(type) is not null || type.TypeKind == TypeKind.Enum;

    /// <summary>Returns a type's name in the schema; null after an error.</summary>
    private string? NameOf(ITypeSymbol written, ITypeSymbol type, bool isNullable, SourceLocation location)
    {
        if (NameOf(type, location) is { } name && !(isNullable && (name == "string" || name[0] == '[')))
        {
            return name;
        }
        if (!_names.ContainsKey(type))
        {
            var message = $"{written.ToDisplayString()} cannot be stored or sent: use {Allowed}";
            errors.Add(new GameError(GameErrorKind.Type, location, message));
        }
        return null;
    }

    /// <summary>The underlying type of a nullable type.</summary>
    private static (ITypeSymbol Type, bool IsNullable) Unwrap(ITypeSymbol type) =>
        type is INamedTypeSymbol { OriginalDefinition.SpecialType: SpecialType.System_Nullable_T } nullable
            ? (nullable.TypeArguments[0], true)
            : (type, type.IsReferenceType && type.NullableAnnotation == NullableAnnotation.Annotated);

    private string? NameOf(ITypeSymbol type, SourceLocation location)
    {
        if (ScalarOf(type) is { } scalar)
        {
            return scalar.Name;
        }
        if (type.SpecialType == SpecialType.System_String)
        {
            return "string";
        }
        if (type is not INamedTypeSymbol { IsValueType: true } named)
        {
            return null;
        }
        if (named.Arity > 0)
        {
            var element = named.TypeArguments[0];
            var isBytes = element.SpecialType == SpecialType.System_Byte;
            return named.OriginalDefinition.ToDisplayString() switch
            {
                "System.ReadOnlyMemory<T>" when isBytes => "[ubyte]",
                "System.Collections.Immutable.ImmutableArray<T>"
                    when !isBytes
                        && element is not INamedTypeSymbol { Arity: > 0 }
                        && NameOf(element, location) is { } name => $"[{name}]",
                _ => null,
            };
        }
        if (_names.TryGetValue(type, out var known))
        {
            return known;
        }
        return named.TypeKind == TypeKind.Enum ? DeclareEnum(named, location) : DeclareStruct(named, location);
    }

    private static Scalar? ScalarOf(ITypeSymbol type) =>
        type.SpecialType == SpecialType.None
            ? null
            : Array.Find(Scalar.All, scalar => scalar.CSharp == type.ToDisplayString());

    private string? DeclareEnum(INamedTypeSymbol type, SourceLocation location)
    {
        _names[type] = null;
        if (!TryReserve(type.Name, type, location))
        {
            return null;
        }
        // FlatBuffers requires distinct values in ascending order.
        var values = type.GetMembers()
            .OfType<IFieldSymbol>()
            .Where(value => value.HasConstantValue)
            .GroupBy(value => Convert.ToDecimal(value.ConstantValue, CultureInfo.InvariantCulture))
            .OrderBy(same => same.Key);
        Schema.Line($"enum {type.Name} : {ScalarOf(type.EnumUnderlyingType!)!.Name} {{", location);
        foreach (var value in values)
        {
            Schema.Line($"  {value.First().Name} = {value.Key.ToString(CultureInfo.InvariantCulture)},", location);
        }
        Schema.Line("}", location);
        Schema.Line("", location);
        // A stored value is identified by the first name with its number. Changing that name counts as a rename, even
        // if the old name remains as a later alias.
        var members = values.Select(same => new MemberModel(same.First().Name, false)
        {
            RenamedFrom = string.Join(",", same.Select(Symbols.RenamedFrom).Where(names => names.Length > 0)),
        });
        Types.Add(
            new TypeModel(type.Name, CSharp(type), new ValueList<MemberModel>(members))
            {
                IsFlags = type.GetAttributes().Any(mark => mark.AttributeClass?.Name == nameof(FlagsAttribute)),
            }
        );
        return _names[type] = type.Name;
    }

    private string? DeclareStruct(INamedTypeSymbol type, SourceLocation location)
    {
        var isPosition = CSharp(type) == Position;
        var fields = isPosition
            ? type.GetMembers("FromRaw").OfType<IMethodSymbol>().First().Parameters
            : FieldsOf(type);
        if (fields.IsEmpty)
        {
            return null;
        }
        var names = fields
            .Select(field => ScalarOf(field.Type)?.Name ?? NestedStructName(field.Type, location))
            .ToArray();
        if (names.Contains(null))
        {
            return null;
        }
        _names[type] = null;
        if (!TryReserve(type.Name, type, location))
        {
            return null;
        }
        Schema.Line($"struct {type.Name} {{", location);
        for (var i = 0; i < names.Length; i++)
        {
            Schema.Line($"  {GameNames.Snake(fields[i].Name)}: {names[i]};", location);
        }
        Schema.Line("}", location);
        Schema.Line("", location);
        var members = fields.Select(field => new MemberModel(
            isPosition ? "Raw" + field.Name.ToUpperInvariant() : field.Name,
            false
        )
        {
            RenamedFrom = Symbols.RenamedFrom(field),
        });
        Types.Add(new TypeModel(type.Name, CSharp(type), new ValueList<MemberModel>(members)));
        return _names[type] = type.Name;
    }

    private string? NestedStructName(ITypeSymbol type, SourceLocation location) =>
        type is INamedTypeSymbol { IsValueType: true, Arity: 0 } ? NameOf(type, location) : null;

    /// <summary>Returns the positional parameters of a readonly record struct; empty for any other type.</summary>
    public static ImmutableArray<IParameterSymbol> FieldsOf(INamedTypeSymbol type)
    {
        // Metadata does not say whether a struct is a record; a type with == by value and such a constructor will do.
        if (!type.IsReadOnly || type.GetMembers("op_Equality").IsEmpty)
        {
            return [];
        }
        var fields = type
            .InstanceConstructors.Where(constructor =>
                constructor.DeclaredAccessibility == Accessibility.Public
                && constructor.Parameters.All(parameter =>
                    type.GetMembers(parameter.Name)
                        .OfType<IPropertySymbol>()
                        .Any(property => SymbolEqualityComparer.Default.Equals(property.Type, parameter.Type))
                )
            )
            .OrderByDescending(constructor => constructor.Parameters.Length)
            .First()
            .Parameters;
        var coversAllFields =
            type.DeclaringSyntaxReferences.IsEmpty
            || type.GetMembers().OfType<IFieldSymbol>().Count(field => !field.IsStatic) == fields.Length;
        return coversAllFields ? fields : [];
    }

    /// <summary>A parameter's default as the schema writes it, from the equals sign on.</summary>
    private static bool TryDefault(IParameterSymbol parameter, ITypeSymbol type, bool isNullable, out string text)
    {
        var value = parameter.HasExplicitDefaultValue ? parameter.ExplicitDefaultValue : null;
        var isNumber = IsNumber(type);
        text = isNullable && isNumber ? " = null" : "";
        if (value is null)
        {
            return type.SpecialType != SpecialType.System_String || !parameter.HasExplicitDefaultValue;
        }
        if (isNullable)
        {
            return false;
        }
        if (!isNumber)
        {
            // A string's default is not in the schema's text, because flatc rejects it for most languages.
            return value is string;
        }
        var written = value switch
        {
            bool flag => flag ? "true" : "false",
            float number => Real(number, number.ToString("R", CultureInfo.InvariantCulture)),
            double number => Real(number, number.ToString("R", CultureInfo.InvariantCulture)),
            _ => type.GetMembers()
                .OfType<IFieldSymbol>()
                .FirstOrDefault(name => type.TypeKind == TypeKind.Enum && value.Equals(name.ConstantValue))
                ?.Name
                ?? Convert.ToString(value, CultureInfo.InvariantCulture)!,
        };
        text = written is "0" or "false" ? "" : " = " + written;
        return true;
    }

    private static string Real(double value, string digits) =>
        double.IsNaN(value) ? "nan"
        : double.IsInfinity(value) ? (value > 0 ? "inf" : "-inf")
        : digits;
}
