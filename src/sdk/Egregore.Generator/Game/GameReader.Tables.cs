using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Egregore.Generator.Game;

internal sealed partial class GameReader
{
    /// <summary>Types of keys, as <c>KeyCodec.For</c> of Egregore.World knows them.</summary>
    private static readonly string[] KeyTypes =
    [
        "int",
        "uint",
        "long",
        "ulong",
        "byte",
        "bool",
        "string",
        "Egregore.PeerId",
        "Egregore.Cell",
    ];

    private void ReadTable(INamedTypeSymbol record, AttributeData attribute)
    {
        if (FieldsOf(record) is not { } fields)
        {
            Fail(
                GameErrorKind.NoRecord,
                record,
                $"declare the table as 'partial record {record.Name}([Key] int Id, ...);'"
            );
            return;
        }
        CheckMembers(record, fields, "stored");
        var property = Argument(attribute, "Name") as string ?? GameNames.Plural(record.Name);
        var isNamed = TryTakeMember(property, record) && TryTake(property, record, "table");
        var key = KeyOf(record, fields);
        var schema = Describe(record.Name, record, fields, out var described);
        // Fields, and what the record calculates from them.
        var members = fields.Cast<ISymbol>().Concat(record.GetMembers().OfType<IPropertySymbol>()).ToArray();
        var indexes = members.Where(member => Find(member, "Index") is not null).Select(IndexOf).ToArray();
        var cell = CellOf(record, members);
        foreach (var index in indexes)
        {
            isNamed &= index is not null && TryTakeMember($"{property}By{index.Member}", record);
        }
        var scope = ScopeOf(record, members, attribute);
        var rankings = RankingsOf(record, members, scope);
        foreach (var ranking in rankings)
        {
            isNamed &= TryTakeMember($"{property}By{ranking.Member}", record);
        }
        if (!isNamed)
        {
            return;
        }
        if (key is not null && schema is not null)
        {
            _schema.Add(schema);
            _types.Types.Add(
                new TypeModel(record.Name, GameTypes.CSharp(record), new ValueList<MemberModel>(described))
            );
        }
        _tables.Add(
            new TableModel(
                record.Name,
                GameTypes.CSharp(record),
                property,
                GameNames.Snake(property),
                key?.Name ?? "",
                key is null ? "int" : GameTypes.CSharp(KeptAs(key.Type) ?? key.Type),
                cell,
                Argument(attribute, "Private") is true,
                new ValueList<IndexModel>(indexes!)
            )
            {
                Owner = OwnerOf(record, fields, attribute),
                WasPrivate = Argument(attribute, "WasPrivate") is true,
                IsDurable = Argument(attribute, "Durable") is not false,
                Scope = scope,
                Rankings = new ValueList<RankingModel>([.. rankings]),
                Version = VersionOf(record, attribute),
                EarlierNames = EarlierNamesOf(record),
                HasAutoKey = key is not null && IsAuto(key),
                Smoothing = SmoothingOf(fields),
                Managed = ManagedFieldOf(record, fields, scope),
            }
        );
    }

    /// <summary>Reports the members that hold data but are not parameters of the record.</summary>
    private void CheckMembers(INamedTypeSymbol record, ImmutableArray<IParameterSymbol> fields, string verb)
    {
        foreach (var member in record.GetMembers().Where(member => !member.IsStatic && !member.IsImplicitlyDeclared))
        {
            var isKept = member is IPropertySymbol && fields.Any(field => field.Name == member.Name);
            if (!isKept && (member is IFieldSymbol || (member is IPropertySymbol other && IsAutomatic(other))))
            {
                Fail(
                    GameErrorKind.NoRecord,
                    member,
                    $"{member.Name} would not be {verb}: make it a parameter of {record.Name}"
                );
            }
        }
    }

    /// <summary>The parameters of a record that can be a table; null: it cannot.</summary>
    private static ImmutableArray<IParameterSymbol>? FieldsOf(INamedTypeSymbol record) =>
        record is { IsRecord: true, IsValueType: false, Arity: 0, IsAbstract: false }
        && record.BaseType?.SpecialType == SpecialType.System_Object
        && IsPartial(record)
            ? record
                .InstanceConstructors.FirstOrDefault(constructor =>
                    constructor.DeclaringSyntaxReferences.Any(reference =>
                        reference.GetSyntax() is RecordDeclarationSyntax { ParameterList: not null }
                    )
                )
                ?.Parameters
            : null;

    public static bool IsAutomatic(IPropertySymbol property) =>
        property
            .ContainingType.GetMembers()
            .OfType<IFieldSymbol>()
            .Any(field => SymbolEqualityComparer.Default.Equals(field.AssociatedSymbol, property));

    private static bool HasForeignKey(IParameterSymbol field) =>
        field.GetAttributes().Any(attribute => attribute.AttributeClass?.Name is "Key" or "KeyAttribute");

    private IParameterSymbol? KeyOf(INamedTypeSymbol record, ImmutableArray<IParameterSymbol> fields)
    {
        var keys = fields.Where(field => Find(field, "Key") is not null).ToArray();
        if (keys.Length == 0 && fields.FirstOrDefault(HasForeignKey) is { } foreign)
        {
            Fail(
                GameErrorKind.Key,
                foreign,
                "[Key] is ambiguous here, or that of System.ComponentModel.DataAnnotations: write [Egregore.Key]"
            );
            return null;
        }
        if (keys.Length != 1)
        {
            Fail(
                GameErrorKind.Key,
                keys.Length == 0 ? record : keys[1],
                $"{(keys.Length == 0 ? "no field names" : "two fields name")} a row of {record.Name}: write [Key] "
                    + "before one of them"
            );
            return null;
        }
        if (KeptAs(keys[0].Type) is null)
        {
            Fail(
                GameErrorKind.Key,
                keys[0],
                $"{keys[0].Type.ToDisplayString()} cannot be a key: use int, uint, long, ulong, byte, bool, string, "
                    + "PeerId or Cell"
            );
            return null;
        }
        if (IsAuto(keys[0]) && keys[0].Type.SpecialType is not (SpecialType.System_Int32 or SpecialType.System_Int64))
        {
            Fail(GameErrorKind.Key, keys[0], $"{keys[0].Name} cannot be an automatic key: use int or long");
            return null;
        }
        return keys[0];
    }

    private static bool IsAuto(IParameterSymbol key) => Argument(Find(key, "Key")!, "Auto") is true;

    /// <summary>
    /// The type that a key of this type is kept as, which it is or converts to; null: it cannot be a key.
    /// </summary>
    private static ITypeSymbol? KeptAs(ITypeSymbol type) =>
        KeyTypes.Contains(type.ToDisplayString())
            ? type
            : type.GetMembers("op_Implicit")
                .OfType<IMethodSymbol>()
                .Where(conversion => SymbolEqualityComparer.Default.Equals(conversion.Parameters[0].Type, type))
                .Select(conversion => conversion.ReturnType)
                .FirstOrDefault(result => KeyTypes.Contains(result.ToDisplayString()));

    /// <summary>The name of the member that says in which cell a row is; empty: none.</summary>
    private string CellOf(INamedTypeSymbol record, ISymbol[] members)
    {
        var cells = members.Where(member => Find(member, "Cell") is not null).ToArray();
        if (cells.Length == 0)
        {
            return "";
        }
        if (cells.Length == 1 && TypeOf(cells[0]).ToDisplayString() == "Egregore.Cell")
        {
            return cells[0].Name;
        }
        Fail(
            GameErrorKind.Key,
            cells[cells.Length - 1],
            $"a row of {record.Name} is in one cell: write [Cell] before one field or property of type Cell"
        );
        return "";
    }

    private static ITypeSymbol TypeOf(ISymbol member) =>
        member is IPropertySymbol property ? property.Type : ((IParameterSymbol)member).Type;

    private IndexModel? IndexOf(ISymbol field)
    {
        var type = TypeOf(field);
        var kept = type is INamedTypeSymbol { EnumUnderlyingType: { } underlying } ? underlying : type;
        var cast = kept.SpecialType switch
        {
            SpecialType.System_SByte or SpecialType.System_Int16 or SpecialType.System_UInt16 => "int",
            _ => kept.ToDisplayString(),
        };
        if (!KeyTypes.Contains(cast))
        {
            Fail(
                GameErrorKind.Key,
                field,
                $"{type.ToDisplayString()} cannot have an index: use whole numbers, enums, bool, string, "
                    + "PeerId or Cell"
            );
            return null;
        }
        return new IndexModel(
            GameNames.Snake(field.Name),
            field.Name,
            GameTypes.CSharp(type),
            cast == type.ToDisplayString() ? "" : $"({cast})"
        );
    }

    /// <summary>Takes the name of what the build adds to the class.</summary>
    private bool TryTakeMember(string name, ISymbol place)
    {
        for (var type = _game; type is not null; type = type.BaseType)
        {
            if (!type.GetMembers(name).IsEmpty)
            {
                _members.Add(name);
            }
        }
        if (_members.Add(name))
        {
            return true;
        }
        Fail(
            GameErrorKind.Taken,
            place,
            $"{_game.Name} has a member {name} already: name the table's property with [Table(Name = \"...\")]"
        );
        return false;
    }
}
