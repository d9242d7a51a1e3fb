using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using static Egregore.Generator.Game.Symbols;

namespace Egregore.Generator.Game;

/// <summary>Reads tables, with their keys, indexes and cells.</summary>
internal sealed class TableReader(DeclarationContext context)
{
    /// <summary>The members that the build adds to every game.</summary>
    public static readonly string[] GeneratedMembers = ["Calls", "Schema", "TableOrdinals"];

    private readonly HashSet<string> _members = [.. GeneratedMembers];

    public List<TableModel> Tables { get; } = [];

    public void Read(INamedTypeSymbol record, AttributeData attribute)
    {
        if (FieldsOf(record) is not { } fields)
        {
            context.Fail(
                GameErrorKind.NoRecord,
                record,
                $"declare the table as 'partial record {record.Name}([Key] int Id, ...);'"
            );
            return;
        }
        context.CheckMembers(record, fields, "stored");
        var property = Argument(attribute, "Name") as string ?? GameNames.Plural(record.Name);
        var isNamed = TryReserveMember(property, record) && context.TryReserve(property, record, "table");
        var key = KeyOf(record, fields);
        // Fields and computed properties.
        var members = fields.Cast<ISymbol>().Concat(record.GetMembers().OfType<IPropertySymbol>()).ToArray();
        // A row belongs to the player in its key, for zones and accounts. They find it by an index.
        var player = key is { Name: "" } ? fields.FirstOrDefault(IsPlayerKey) : null;
        var seat = fields.FirstOrDefault(field =>
            StepReader.IsSeat(field) && field.Type.ToDisplayString() == PlayerType && field.Name != key?.Name
        );
        var indexes = members
            .Where(member =>
                Find(member, "Index") is not null || ReferenceEquals(member, player) || ReferenceEquals(member, seat)
            )
            .OrderBy(member => !ReferenceEquals(member, player))
            .Select(IndexOf)
            .ToArray();
        var cell = CellOf(record, members);
        foreach (var index in indexes)
        {
            isNamed &= index is not null && TryReserveMember($"{property}By{index.Member}", record);
        }
        var scope = SharedTableReader.ScopeOf(context, record, members, attribute);
        var rankings = SharedTableReader.RankingsOf(context, record, members, scope);
        foreach (var ranking in rankings)
        {
            isNamed &= TryReserveMember($"{property}By{ranking.Member}", record);
        }
        context.AddRecord(record, fields, isValid: isNamed && key is not null);
        if (!isNamed)
        {
            return;
        }
        Tables.Add(
            new TableModel(
                record.Name,
                TypeNames.CSharp(record),
                property,
                GameNames.Snake(property),
                key?.Name ?? "",
                key?.Type ?? "int",
                cell,
                Argument(attribute, "Private") is true,
                new ValueList<IndexModel>(indexes!)
            )
            {
                Access = SyntaxFacts.GetText(record.DeclaredAccessibility),
                Owner = VisibilityReader.OwnerOf(context, record, fields, attribute),
                WasPrivate = Argument(attribute, "WasPrivate") is true,
                IsDurable = Argument(attribute, "Durable") is not false,
                Scope = scope,
                Rankings = new ValueList<RankingModel>([.. rankings]),
                Version = MigrationReader.VersionOf(context, record, attribute),
                EarlierNames = MigrationReader.EarlierNamesOf(record),
                KeyCode = key?.Code ?? "",
                HasCustomCode =
                    members.Any(IsCustomKey)
                    || context.Graph.Within(record).Any(HasCustomValue)
                    || ConstructsWithoutPrivateFields(record, members),
                HasAutoKey = fields.Any(IsAuto),
                FirstPlayer = fields.FirstOrDefault(field => field.Type.ToDisplayString() == PlayerType)?.Name,
                Smoothing = Smoothing.Of(context, fields),
                Replication =
                    ReplicationReader.Of(context, record, members, attribute)
                    + StepReader.Of(context, record, members, key?.Name),
                Managed = ManagedFields.Of(context, record, fields, scope),
            }
        );
    }

    /// <summary>Whether the table is ordered by a computed property, or by a type with its own equality.</summary>
    private static bool IsCustomKey(ISymbol member)
    {
        var isHashed = (Find(member, "Key") ?? Find(member, "Index")) is not null;
        if (member is IPropertySymbol)
            return isHashed || (Find(member, "Cell") ?? Find(member, "Radius") ?? Find(member, "Ranked")) is not null;
        return isHashed
            && TypeOf(member) is { SpecialType: SpecialType.None, TypeKind: not TypeKind.Enum } type
            && !KeyTypes.IsBuiltIn(type);
    }

    /// <summary>Whether a type has a hand-written <c>Equals</c>, or a hand-written getter for a stored value.</summary>
    private static bool HasCustomValue(ITypeSymbol type) =>
        type is INamedTypeSymbol { DeclaringSyntaxReferences.IsEmpty: false } own
        && (
            own.GetMembers(nameof(Equals)).Any(method => !method.IsImplicitlyDeclared)
            || RecordShape
                .StateOf(own)
                .OfType<IPropertySymbol>()
                .SelectMany(property => property.GetMethod?.DeclaringSyntaxReferences ?? [])
                .Select(getter => getter.GetSyntax())
                .Any(getter =>
                    getter is not (ParameterSyntax or AccessorDeclarationSyntax { Body: null, ExpressionBody: null })
                )
        );

    /// <summary>Whether clients run a hand-written constructor or initializer with an empty field.</summary>
    private static bool ConstructsWithoutPrivateFields(INamedTypeSymbol record, IEnumerable<ISymbol> members) =>
        members.Any(member => Find(member, "Private") is not null)
        && record
            .GetMembers()
            .Where(member => !member.IsStatic)
            .SelectMany(member => member.DeclaringSyntaxReferences)
            .Any(reference =>
                reference.GetSyntax()
                    is ConstructorDeclarationSyntax
                        or PropertyDeclarationSyntax { Initializer: not null }
                        or VariableDeclaratorSyntax { Initializer: not null }
            );

    private static bool HasForeignKey(IParameterSymbol field) =>
        field.GetAttributes().Any(attribute => attribute.AttributeClass?.Name is "Key" or "KeyAttribute");

    private static bool IsPlayerKey(IParameterSymbol field) =>
        Find(field, "Key") is not null && field.Type.ToDisplayString() == PlayerType;

    private (string Name, string Type, string Code)? KeyOf(
        INamedTypeSymbol record,
        ImmutableArray<IParameterSymbol> fields
    )
    {
        var keys = fields.Where(field => Find(field, "Key") is not null).ToArray();
        if (keys.Length == 0 && fields.FirstOrDefault(HasForeignKey) is { } foreign)
        {
            context.Fail(
                GameErrorKind.Key,
                foreign,
                "[Key] is ambiguous here, or that of System.ComponentModel.DataAnnotations: write [Egregore.Key]"
            );
            return null;
        }
        if (keys.Length == 0)
        {
            context.Fail(
                GameErrorKind.Key,
                record,
                $"no field is the key of {record.Name}: write [Key] before one of them"
            );
            return null;
        }
        var types = keys.Length == 1 ? [KeyTypes.StoredAs(keys[0].Type)] : Array.ConvertAll(keys, key => key.Type);
        if (keys.Where((_, i) => KeyTypes.CodecOf(types[i]) is null).FirstOrDefault() is { } wrong)
        {
            context.Fail(
                GameErrorKind.Key,
                wrong,
                $"{wrong.Type.ToDisplayString()} cannot be a key: use {KeyTypes.Allowed}"
            );
            return null;
        }
        if (
            Array.Find(keys, IsAuto) is { } auto
            && (keys.Length > 1 || auto.Type.ToDisplayString() is not ("int" or "long"))
        )
        {
            context.Fail(
                GameErrorKind.Key,
                auto,
                $"{auto.Name} cannot be an automatic key: use int or long, and no other [Key]"
            );
            return null;
        }
        var selector = $"static row => ({string.Join(", ", keys.Select(key => "row." + key.Name))})";
        if (keys.Length == 1)
        {
            return (keys[0].Name, TypeNames.CSharp(types[0]), $"{selector}, {KeyTypes.CodecOf(types[0])}");
        }
        var tuple = $"({string.Join(", ", keys.Select(key => $"{TypeNames.CSharp(key.Type)} {key.Name}"))})";
        var shape = new RecordShape("", Array.ConvertAll(keys, Part.Of), keys.Length);
        return ("", tuple, $"{selector}, {KeyTypes.CodecOf(tuple, shape)}");
    }

    private static bool IsAuto(IParameterSymbol field) =>
        Find(field, "Key") is { } key && Argument(key, "Auto") is true;

    /// <summary>The name of the member that holds a row's cell; empty if there is none.</summary>
    private string CellOf(INamedTypeSymbol record, ISymbol[] members)
    {
        var cells = members.Where(member => Find(member, "Cell") is not null).ToArray();
        if (cells.Length == 0)
        {
            return "";
        }
        if (
            cells.Length == 1
            && TypeOf(cells[0]).ToDisplayString()
                is "Egregore.Cell"
                    or "Egregore.Body"
                    or "Egregore.Position"
                    or "System.Numerics.Vector2"
                    or "System.Numerics.Vector3"
        )
        {
            return TypeNames.MarkedPath(cells[0]);
        }
        context.Fail(
            GameErrorKind.Key,
            cells[cells.Length - 1],
            $"a row of {record.Name} must have exactly one cell: write [Cell] before one field or property of type "
                + "Body, Vector2, Vector3, Position or Cell"
        );
        return "";
    }

    private IndexModel? IndexOf(ISymbol field)
    {
        var type = TypeOf(field);
        if (KeyTypes.CodecOf(type) is { } codec)
        {
            return new IndexModel(GameNames.Snake(field.Name), field.Name, TypeNames.CSharp(type), codec);
        }
        context.Fail(
            GameErrorKind.Key,
            field,
            $"{type.ToDisplayString()} cannot have an index: use {KeyTypes.Allowed}"
        );
        return null;
    }

    /// <summary>Reserves the name of a generated member. Returns false after an error.</summary>
    private bool TryReserveMember(string name, ISymbol symbol)
    {
        for (var type = context.Game; type is not null; type = type.BaseType)
        {
            if (!type.GetMembers(name).IsEmpty)
            {
                _members.Add(name);
            }
        }
        if (name != context.Game.Name && _members.Add(name))
        {
            return true;
        }
        var clash = name == context.Game.Name ? "cannot have" : "already has";
        context.Fail(
            GameErrorKind.DuplicateName,
            symbol,
            $"{context.Game.Name} {clash} a member {name}: name the table's property with [Table(Name = \"...\")]"
        );
        return false;
    }
}
