using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using static Egregore.Generator.Game.Symbols;

namespace Egregore.Generator.Game;

/// <summary>Reads who sees the rows of a table: its <c>[Owner]</c> field and its <c>[Visibility]</c> method.</summary>
internal static class VisibilityReader
{
    /// <summary>Whether a parameter is a field of a table.</summary>
    public static bool IsField(ISymbol parameter) =>
        parameter.ContainingSymbol is IMethodSymbol { MethodKind: MethodKind.Constructor } constructor
        && Find(constructor.ContainingType, "Table") is not null
        && !constructor.DeclaringSyntaxReferences.Any(reference =>
            reference.GetSyntax() is ConstructorDeclarationSyntax
        );

    /// <summary>The error for an <c>[Owner]</c> that is not on a table's field, where it would hide nothing.</summary>
    public static GameError? MisplacedOwner(ISymbol parameter) =>
        IsField(parameter)
            ? null
            : new GameError(
                GameErrorKind.Owner,
                SourceLocation.Of(parameter),
                $"[Owner] hides nothing on {parameter.Name}: put it on a field of a [Table] record. To send an event "
                    + "to one player, write ctx.Emit(value, to: player)"
            );

    /// <summary>The C# expression for the owner of <c>row</c>; empty if rows have no owner.</summary>
    public static string OwnerOf(
        DeclarationContext context,
        INamedTypeSymbol record,
        ImmutableArray<IParameterSymbol> fields,
        AttributeData table
    )
    {
        var owners = fields.Where(field => Find(field, "Owner") is not null).ToArray();
        if (owners.Length == 0)
        {
            return "";
        }
        var (owner, type) = (owners[0], owners[0].Type.ToDisplayString());
        if (owners.Length > 1)
        {
            context.Fail(
                GameErrorKind.Owner,
                owners[1],
                $"a row of {record.Name} can have only one owner: remove this [Owner], and show the row to "
                    + $"{owners[1].Name} with a [Visibility] method"
            );
        }
        else if (type is not (PlayerType or PlayerType + "?"))
        {
            context.Fail(
                GameErrorKind.Owner,
                owner,
                $"{owner.Name} cannot identify a player: use PeerId instead of {type}"
            );
        }
        else if (Argument(table, "Private") is true)
        {
            context.Fail(
                GameErrorKind.Owner,
                owner,
                $"{record.Name} is private, so not even its owner would see a row: remove Private or [Owner]"
            );
        }
        else
        {
            return $"row.@{owner.Name}{(type == PlayerType ? "" : ".GetValueOrDefault()")}";
        }
        return "";
    }

    /// <summary>Assigns the visibility methods to their tables, which must have been read.</summary>
    public static void AssignMethods(DeclarationContext context, List<TableModel> tables)
    {
        foreach (var method in context.Methods)
        {
            if (Find(method, "Visibility") is not null && TryAssign(context, tables, method) is { } problem)
            {
                context.Fail(GameErrorKind.Visibility, method, problem);
            }
        }
    }

    /// <summary>Whether a visibility method decides who sees a table's rows.</summary>
    public static bool HasMethod(DeclarationContext context, INamedTypeSymbol record) =>
        context.Methods.Any(method =>
            Find(method, "Visibility") is not null && SymbolEqualityComparer.Default.Equals(RowOf(method), record)
        );

    private static ITypeSymbol? RowOf(IMethodSymbol method) =>
        (method.Parameters.Length - (TakesContext(method) ? 1 : 0), method.ReturnType) switch
        {
            (2, { SpecialType: SpecialType.System_Boolean }) => method.Parameters.Last().Type,
            (1, INamedTypeSymbol { Name: "IEnumerable" or "IReadOnlyList" or "List", Arity: 1 } rows) =>
                rows.TypeArguments[0],
            _ => null,
        };

    /// <returns>The error message, or null if the method is valid.</returns>
    private static string? TryAssign(DeclarationContext context, List<TableModel> tables, IMethodSymbol method)
    {
        var parameters = method.Parameters.Skip(TakesContext(method) ? 1 : 0).ToArray();
        var row = RowOf(method);
        var isByTeam = row is not null && parameters[0].Type.SpecialType == SpecialType.System_Int32;
        if (
            row is null
            || method.Arity > 0
            || (!isByTeam && parameters[0].Type.ToDisplayString() != PlayerType)
            || HasRefParameters(method)
        )
        {
            return $"declare it as 'bool {method.Name}(PeerId viewer, Row row)' or as 'IEnumerable<Row> {method.Name}("
                + "PeerId viewer)', with a table's record in place of Row. 'int team' may replace the viewer, and "
                + "'ReducerContext ctx' may come first";
        }
        if (Find(row, "Table") is null || !SymbolEqualityComparer.Default.Equals(row.ContainingType, context.Game))
        {
            return $"{row.Name} is not a table of {context.Game.Name}: use one of its [Table] records, or move "
                + $"{method.Name} into the class that declares the table";
        }
        var at = tables.FindIndex(table => table.Record == row.Name);
        // The table has an error of its own.
        if (at < 0)
        {
            return null;
        }
        if (tables[at].IsPrivate)
        {
            return $"{row.Name} is private, so no player would see a row: remove Private or this method";
        }
        if (tables[at].Visibility is { Length: > 0 } other)
        {
            return $"{other} already decides who sees a row of {row.Name}: combine both methods into one";
        }
        if (isByTeam && tables[at].Owner.Length > 0)
        {
            return $"a team sees the same rows of {row.Name}, regardless of owner: remove [Owner], or take a PeerId";
        }
        var arguments =
            (TakesContext(method) ? "global::Egregore.ReducerContext.Current, " : "")
            + (isByTeam ? "v.Team" : "v.Player");
        var kind = $"{(isByTeam ? "true" : "false")}, {(TakesContext(method) ? "true" : "false")}";
        var call =
            parameters.Length == 1
                ? $".VisibleRows(v => @{method.Name}({arguments}), {kind})"
                : $".VisibleTo((v, r, _) => @{method.Name}({arguments}, r), {kind}, "
                    + $"{InputsDiffer(method, parameters[1])})";
        tables[at] = tables[at] with { Visibility = method.Name, Replication = tables[at].Replication + call };
        return null;
    }

    /// <summary>
    /// Code that compares two rows in the fields that a visibility method reads, so that it need not run when others
    /// change. It is <c>null</c> unless the method uses its row for nothing but reading simple fields.
    /// </summary>
    private static string InputsDiffer(IMethodSymbol method, IParameterSymbol row)
    {
        if (
            method.IsVirtual
            || method.IsOverride
            || method.DeclaringSyntaxReferences.FirstOrDefault()?.GetSyntax() is not MethodDeclarationSyntax syntax
            || ((SyntaxNode?)syntax.Body ?? syntax.ExpressionBody) is not { } body
        )
        {
            return "null";
        }
        var fields = body.DescendantNodes()
            .OfType<IdentifierNameSyntax>()
            .Where(name => name.Identifier.ValueText == row.Name)
            .Select(name =>
                name.Parent is MemberAccessExpressionSyntax access && access.Expression == name
                    ? row
                        .Type.GetMembers(access.Name.Identifier.ValueText)
                        .OfType<IPropertySymbol>()
                        .FirstOrDefault(IsSimpleField)
                        ?.Name
                    : null
            )
            .Distinct()
            .ToArray();
        var differences = fields.Select(name => $"a.@{name} != b.@{name}").DefaultIfEmpty("false");
        return fields.Contains(null) ? "null" : $"static (a, b) => {string.Join(" || ", differences)}";

        static bool IsSimpleField(IPropertySymbol property) =>
            property.DeclaringSyntaxReferences.FirstOrDefault()?.GetSyntax() is ParameterSyntax
            && (
                property.Type.SpecialType
                    is >= SpecialType.System_Boolean
                        and <= SpecialType.System_UInt64
                        or SpecialType.System_String
                || property.Type.TypeKind == TypeKind.Enum
                || property.Type.ToDisplayString()
                    is PlayerType
                        or PlayerType + "?"
                        or "Egregore.Position"
                        or "Egregore.Cell"
            );
    }
}
