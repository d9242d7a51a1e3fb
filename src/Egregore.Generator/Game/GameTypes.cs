using System.Globalization;
using Egregore.Generator.Schema;
using Microsoft.CodeAnalysis;
using static Egregore.Generator.Game.TypeNames;
using TypeKind = Microsoft.CodeAnalysis.TypeKind;

namespace Egregore.Generator.Game;

/// <summary>
/// Maps C# types to schema types, and declares each of them once. A value of a fixed size is a struct, and a collection
/// is a vector. Everything else is a nested table (docs/reference/journal.md).
/// </summary>
internal sealed class GameTypes(INamedTypeSymbol game, List<GameError> errors)
{
    private readonly Dictionary<string, string> _names = [];
    private readonly Dictionary<string, ISymbol> _reserved = [];

    public TypeGraph Graph { get; } = new(game.ContainingAssembly);

    /// <summary>The enums, structs and nested tables, each after those that it uses.</summary>
    public GameSchemaText Schema { get; } = new();

    public List<TypeModel> Types { get; } = [];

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

    /// <summary>
    /// Writes the fields of a table. An invalid one is reported, and gets a placeholder so that the rest compiles.
    /// </summary>
    /// <param name="text">Receives the table.</param>
    /// <param name="table">Its name.</param>
    /// <param name="owner">The record or method, which may have <c>[Gone]</c>.</param>
    /// <param name="parts">Its fields.</param>
    /// <param name="place">Where to report the errors of a library's type.</param>
    /// <param name="isUnion">Whether the parts are cases, so that each may be absent.</param>
    public List<MemberModel> WriteTable(
        GameSchemaText text,
        string table,
        ISymbol? owner,
        IEnumerable<Part> parts,
        SourceLocation place,
        bool isUnion = false
    )
    {
        // The fields come first, because they declare their own types.
        var fields = parts.Select(part => Field(part, PlaceOf(part, place), isUnion)).ToList();
        var lines = fields.ConvertAll(field => (field.Line, field.Place));
        var retired = owner is null ? null : Symbols.Find(owner, "Gone")?.ConstructorArguments[0].Values;
        foreach (var number in (retired ?? []).Select(one => (int)one.Value!).OrderBy(number => number))
        {
            if (number >= 0 && number <= lines.Count)
                lines.Insert(number, ($"gone_{number}: ubyte (deprecated)", place));
            else
                Fail(GameErrorKind.Schema, place, $"[Gone({number})]: {table} never had a field with this number");
        }
        text.Line($"table {table} {{", place);
        lines.ForEach(field => text.Line($"  {field.Line};", field.Place));
        text.Line("}", place);
        text.Line("", place);
        return fields.ConvertAll(field => field.Member);
    }

    private (string Line, SourceLocation Place, MemberModel Member) Field(Part part, SourceLocation place, bool isCase)
    {
        var (type, isNullable) = isCase ? (part.Type, true) : TypeGraph.Unwrap(part.Type);
        var member = new MemberModel(part.Member, isNullable)
        {
            RenamedFrom = Symbols.RenamedFrom(part.Symbol),
            DefaultString = DefaultOf(part) as string ?? "",
            Initial = InitialValue.Of(part, isInStruct: false),
        };
        var refusal = GameNames.Refusal(part.Name);
        var name = refusal is null ? NameOf(type, place) : Fail(GameErrorKind.Name, place, refusal);
        if (!TryDefault(part, type, isNullable, out var value))
        {
            var advice =
                isNullable ? "A nullable type can only default to null: remove the ? or the default"
                : name == "string" ? "A string is never null: write \"\""
                : "Add a ? to its type, or remove the default";
            name = Fail(GameErrorKind.Default, place, $"{part.Name} cannot have this default. {advice}");
        }
        if (name is null)
        {
            return ($"invalid_{errors.Count}: ubyte", place, member with { Getter = "(byte)0", FromFlat = "default" });
        }
        if (CollectionShape.Of(type) is { } collection)
        {
            var keys = $"{DeclaredForm.Codecs}.{name.Trim('[', ']')}_.Keys";
            member = member with { ToFlat = collection.ToVector("$0", keys), FromFlat = collection.FromVector("$0") };
        }
        var nullable = CSharp(type) + (type.IsValueType ? "?" : "");
        member = member with { Null = $"default({nullable})", Getter = isCase ? $"(value as {nullable})" : null };
        return ($"{GameNames.Snake(part.Name)}: {name}{value}", place, member);
    }

    /// <summary>Returns the schema's name for a type that is not nullable; null after an error.</summary>
    private string? NameOf(ITypeSymbol type, SourceLocation place)
    {
        if (ScalarOf(type) is { } scalar)
            return scalar.Name;
        if (type.SpecialType == SpecialType.System_String)
            return "string";
        if (_names.TryGetValue(Annotated(type), out var known))
            return known;
        if (_names.Count >= TypeGraph.TypesMax)
        {
            var problem = $"{game.Name} uses over {TypeGraph.TypesMax} types: split it into systems";
            return Fail(GameErrorKind.Type, place, problem);
        }
        if (CollectionShape.Of(type) is { } collection)
            return ElementOf(type, collection, place) is { } element ? $"[{element}]" : null;
        if (type is INamedTypeSymbol { TypeKind: TypeKind.Enum } values)
            return Declare(Annotated(type), type, "", name => DeclareEnum(name, values, place));
        if (Graph.CasesOf(type) is { Length: > 0 } cases)
        {
            return type.IsAbstract
                ? Declare(Annotated(type), type, "", name => DeclareUnion(name, type, cases, place))
                : Refuse(type, place, $"a {cases[0].Name} would lose its own fields. Make {type.Name} abstract");
        }
        if (RecordShape.Of(type) is { } shape)
            return Declare(Annotated(type), type, "", name => DeclareRecord(name, type, shape, place));
        if (TypeAdvice.ImmutableOf(type, CheckItem) is not { } immutable)
            return Refuse(type, place, TypeAdvice.For(type));
        var advice = $"use {immutable} from System.Collections.Immutable";
        return Fail(GameErrorKind.Collection, place, $"{Short(type)} cannot be stored or sent: {advice}");

        // So that one build reports all collections, and one fix mends them.
        string CheckItem(ITypeSymbol item)
        {
            NameOf(TypeGraph.Unwrap(item).Type, place);
            return Short(item);
        }
    }

    /// <summary>The type of a vector's elements. It wraps keys, and what a vector cannot hold.</summary>
    private string? ElementOf(ITypeSymbol type, CollectionShape collection, SourceLocation place)
    {
        var (item, isNullable) = TypeGraph.Unwrap(collection.Item);
        if (!collection.HasKeys && !isNullable && CollectionShape.Of(item) is null)
            return NameOf(item, place);
        var keys = collection.HasKeys ? KeyTypes.CodecOf(collection.Item) : "";
        if (keys is null)
            return Refuse(type, place, $"a key must be {KeyTypes.Allowed}");
        if (type.Name.Contains("Sorted") && !TypeAdvice.IsComparable(item))
        {
            var unsorted = collection.Value is null ? "ImmutableHashSet" : "ImmutableDictionary";
            var advice = $"Use {unsorted}, or a key of your own that implements IComparable<T>";
            return Refuse(type, place, $"{Short(item)} has no order that all machines share. {advice}");
        }
        var note =
            collection.Value is not null ? "entry"
            : collection.HasKeys ? "item"
            : "box";
        Part[] parts = collection.Value is null
            ? [new("Value", collection.Item, type)]
            : [new("Key", item, type), new("Value", collection.Value, type)];
        return Declare(note + Annotated(type), item, GameNames.Pascal(note), name =>
        {
            var members = WriteTable(Schema, name, owner: null, parts, place);
            if (parts.Length == 1)
                members[0] = members[0] with { Getter = members[0].Getter ?? "value" };
            var factory = parts.Length == 1 ? "$0" : "new($0, $1)";
            var field = collection.HasKeys ? $"global::Egregore.World.KeyCodec<{CSharp(item)}> Keys = {keys}" : "";
            Types.Add(new(name, collection.Element, new(members)) { Form = new(factory, note, Keys: field) });
        });
    }

    /// <summary>Names a type before it declares it, so that the type can hold itself.</summary>
    private string Declare(string identity, ITypeSymbol type, string suffix, Action<string> declare)
    {
        if (_names.TryGetValue(identity, out var name))
        {
            return name;
        }
        name = type.Name + suffix;
        for (var number = 2; _reserved.ContainsKey(name) || MayBeRoot(name, type); number++)
        {
            name = $"{type.Name}{suffix}_{number}";
        }
        _reserved.Add(_names[identity] = name, type);
        declare(name);
        return name;
    }

    /// <summary>Whether a row, an event or a call may need a name later.</summary>
    private bool MayBeRoot(string name, ITypeSymbol type) =>
        game.GetMembers()
            .Append(type)
            .Any(member =>
                member is INamedTypeSymbol record
                    ? record.Name == name && Symbols.FieldsOf(record) is not null
                    : name == member.Name + GameNames.ArgumentsSuffix || name == member.Name + GameNames.ResultSuffix
            );

    private void DeclareEnum(string name, INamedTypeSymbol type, SourceLocation location)
    {
        // FlatBuffers requires distinct values in ascending order.
        var values = type.GetMembers()
            .OfType<IFieldSymbol>()
            .Where(value => value.HasConstantValue)
            .GroupBy(value => Convert.ToDecimal(value.ConstantValue, CultureInfo.InvariantCulture))
            .OrderBy(same => same.Key);
        Schema.Line($"enum {name} : {ScalarOf(type.EnumUnderlyingType!)!.Name} {{", location);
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
            new TypeModel(name, CSharp(type), new ValueList<MemberModel>(members))
            {
                IsFlags = type.GetAttributes().Any(mark => mark.AttributeClass?.Name == nameof(FlagsAttribute)),
            }
        );
    }

    private void DeclareRecord(string name, ITypeSymbol type, RecordShape shape, SourceLocation place)
    {
        var members = RecordShape.IsFixed(type)
            ? WriteStruct(name, shape.Parts, place)
            : WriteTable(Schema, name, type, shape.Parts, place);
        var guard = type.IsValueType ? "" : $"value?.GetType() == typeof({CSharp(type)})";
        var factory = shape.Create(shape.Parts.Select((_, i) => $"${i}"));
        Types.Add(new(name, CSharp(type), new(members)) { Form = new(factory, Guard: guard) });
    }

    private List<MemberModel> WriteStruct(string name, Part[] parts, SourceLocation place)
    {
        var lines = parts.Select(part => $"  {GameNames.Snake(part.Name)}: {NameOf(part.Type, place)};");
        foreach (var line in (string[])[$"struct {name} {{", .. lines, "}", ""])
        {
            Schema.Line(line, place);
        }
        return
        [
            .. parts.Select(part => new MemberModel(part.Member, false)
            {
                RenamedFrom = Symbols.RenamedFrom(part.Symbol),
                Initial = InitialValue.Of(part, isInStruct: true),
            }),
        ];
    }

    private void DeclareUnion(string name, ITypeSymbol type, INamedTypeSymbol[] cases, SourceLocation place)
    {
        var parts = cases.Select(one => new Part(one.Name, one, one));
        var members = WriteTable(Schema, name, owner: null, parts, place, isUnion: true);
        var values = string.Join(", ", cases.Select((_, i) => $"${i}"));
        var factory = $"global::Egregore.World.FlatValues.OnlyCase(new {CSharp(type)}[] {{ {values} }})";
        var guard = "value is " + string.Join(" or ", cases.Select(CSharp));
        Types.Add(new(name, CSharp(type), new(members)) { Form = new(factory, "union", guard) });
    }

    private string? Refuse(ITypeSymbol type, SourceLocation place, string advice) =>
        Fail(GameErrorKind.Type, place, $"{Short(type)} cannot be stored or sent: {advice}");

    private string? Fail(GameErrorKind kind, SourceLocation place, string message)
    {
        errors.Add(new GameError(kind, place, message));
        return null;
    }

    private static string Short(ITypeSymbol type) => type.ToDisplayString(SymbolDisplayFormat.MinimallyQualifiedFormat);

    private static SourceLocation PlaceOf(Part part, SourceLocation otherwise) =>
        part.Symbol.Locations.FirstOrDefault() is { IsInSource: true } own ? SourceLocation.Of(own) : otherwise;

    /// <summary>FlatBuffers needs a member as an enum's default, so an enum without 0 has its first one.</summary>
    private static object? DefaultOf(Part part)
    {
        if (part.Symbol is IParameterSymbol { HasExplicitDefaultValue: true } parameter)
        {
            return parameter.ExplicitDefaultValue;
        }
        var members = part.Type.TypeKind == TypeKind.Enum ? part.Type.GetMembers() : [];
        var values = members.OfType<IFieldSymbol>().Select(member => member.ConstantValue).OfType<object>().ToArray();
        return values.Any(value => Convert.ToDecimal(value, CultureInfo.InvariantCulture) == 0)
            ? null
            : values.FirstOrDefault();
    }

    /// <summary>A parameter's default as the schema writes it, from the equals sign on.</summary>
    private static bool TryDefault(Part part, ITypeSymbol type, bool isNullable, out string text)
    {
        var value = DefaultOf(part);
        var isNumber = IsNumber(type);
        text = isNullable && isNumber ? " = null" : "";
        if (value is null)
        {
            return isNullable
                || type.IsValueType
                || part.Symbol is not IParameterSymbol { HasExplicitDefaultValue: true };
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
