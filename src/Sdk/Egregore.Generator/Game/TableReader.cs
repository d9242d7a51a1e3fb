using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using static Egregore.Generator.Game.Symbols;

namespace Egregore.Generator.Game;

/// <summary>Reads tables, with their keys, indexes and cells.</summary>
internal sealed class TableReader(DeclarationContext context)
{
    /// <summary>The members that the build adds to every game.</summary>
    public static readonly string[] GeneratedMembers = ["Calls", "Schema"];

    /// <summary>The key types that <c>KeyCodec.For</c> of Egregore.World supports.</summary>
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
        var indexes = members.Where(member => Find(member, "Index") is not null).Select(IndexOf).ToArray();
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
                GameTypes.CSharp(record),
                property,
                GameNames.Snake(property),
                key?.Name ?? "",
                key is null ? "int" : GameTypes.CSharp(KeyTypeOf(key.Type) ?? key.Type),
                cell,
                Argument(attribute, "Private") is true,
                new ValueList<IndexModel>(indexes!)
            )
            {
                Owner = VisibilityReader.OwnerOf(context, record, fields, attribute),
                WasPrivate = Argument(attribute, "WasPrivate") is true,
                IsDurable = Argument(attribute, "Durable") is not false,
                Scope = scope,
                Rankings = new ValueList<RankingModel>([.. rankings]),
                Version = MigrationReader.VersionOf(context, record, attribute),
                EarlierNames = MigrationReader.EarlierNamesOf(record),
                HasAutoKey = key is not null && IsAuto(key),
                FirstPlayer = fields.FirstOrDefault(field => field.Type.ToDisplayString() == PlayerType)?.Name,
                Smoothing = Smoothing.Of(context, fields),
                Replication = ReplicationReader.Of(context, record, members, attribute),
                Managed = ManagedFields.Of(context, record, fields, scope),
            }
        );
    }

    private static bool HasForeignKey(IParameterSymbol field) =>
        field.GetAttributes().Any(attribute => attribute.AttributeClass?.Name is "Key" or "KeyAttribute");

    private IParameterSymbol? KeyOf(INamedTypeSymbol record, ImmutableArray<IParameterSymbol> fields)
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
        if (keys.Length != 1)
        {
            context.Fail(
                GameErrorKind.Key,
                keys.Length == 0 ? record : keys[1],
                $"{(keys.Length == 0 ? "no field is" : "two fields are")} the key of {record.Name}: write [Key] "
                    + "before one of them"
            );
            return null;
        }
        if (KeyTypeOf(keys[0].Type) is null)
        {
            context.Fail(
                GameErrorKind.Key,
                keys[0],
                $"{keys[0].Type.ToDisplayString()} cannot be a key: use int, uint, long, ulong, byte, bool, string, "
                    + "PeerId or Cell"
            );
            return null;
        }
        if (IsAuto(keys[0]) && keys[0].Type.SpecialType is not (SpecialType.System_Int32 or SpecialType.System_Int64))
        {
            context.Fail(GameErrorKind.Key, keys[0], $"{keys[0].Name} cannot be an automatic key: use int or long");
            return null;
        }
        return keys[0];
    }

    private static bool IsAuto(IParameterSymbol key) => Argument(Find(key, "Key")!, "Auto") is true;

    /// <summary>
    /// The type in which a key is stored: its own, or one to which it converts. Null if it cannot be a key.
    /// </summary>
    public static ITypeSymbol? KeyTypeOf(ITypeSymbol type) =>
        KeyTypes.Contains(type.ToDisplayString())
            ? type
            : type.GetMembers("op_Implicit")
                .OfType<IMethodSymbol>()
                .Where(conversion => SymbolEqualityComparer.Default.Equals(conversion.Parameters[0].Type, type))
                .Select(conversion => conversion.ReturnType)
                .FirstOrDefault(result => KeyTypes.Contains(result.ToDisplayString()));

    /// <summary>The name of the member that holds a row's cell; empty if there is none.</summary>
    private string CellOf(INamedTypeSymbol record, ISymbol[] members)
    {
        var cells = members.Where(member => Find(member, "Cell") is not null).ToArray();
        if (cells.Length == 0)
        {
            return "";
        }
        if (cells.Length == 1 && TypeOf(cells[0]).ToDisplayString() is "Egregore.Cell" or "Egregore.Position")
        {
            return cells[0].Name;
        }
        context.Fail(
            GameErrorKind.Key,
            cells[cells.Length - 1],
            $"a row of {record.Name} must have exactly one cell: write [Cell] before one field or property of type "
                + "Position or Cell"
        );
        return "";
    }

    private IndexModel? IndexOf(ISymbol field)
    {
        var type = TypeOf(field);
        var stored = type is INamedTypeSymbol { EnumUnderlyingType: { } underlying } ? underlying : type;
        var cast = stored.SpecialType switch
        {
            SpecialType.System_SByte or SpecialType.System_Int16 or SpecialType.System_UInt16 => "int",
            _ => stored.ToDisplayString(),
        };
        if (!KeyTypes.Contains(cast))
        {
            context.Fail(
                GameErrorKind.Key,
                field,
                $"{type.ToDisplayString()} cannot have an index: use integers, enums, bool, string, " + "PeerId or Cell"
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
        if (_members.Add(name))
        {
            return true;
        }
        context.Fail(
            GameErrorKind.DuplicateName,
            symbol,
            $"{context.Game.Name} already has a member {name}: name the table's property with [Table(Name = \"...\")]"
        );
        return false;
    }
}
