using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using static Egregore.Generator.Game.Symbols;

namespace Egregore.Generator.Game;

/// <summary>Reads who sees the rows of a table: its <c>[Owner]</c> field and its <c>[Visibility]</c> method.</summary>
internal static class VisibilityReader
{
    /// <summary>The error for an <c>[Owner]</c> that is not on a table's field, where it would hide nothing.</summary>
    public static GameError? MisplacedOwner(ISymbol parameter) =>
        parameter.ContainingSymbol is IMethodSymbol { MethodKind: MethodKind.Constructor } constructor
        && Find(constructor.ContainingType, "Table") is not null
        && !constructor.DeclaringSyntaxReferences.Any(reference =>
            reference.GetSyntax() is ConstructorDeclarationSyntax
        )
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

    /// <returns>The error message, or null if the method is valid.</returns>
    private static string? TryAssign(DeclarationContext context, List<TableModel> tables, IMethodSymbol method)
    {
        if (
            method is not { ReturnType.SpecialType: SpecialType.System_Boolean, Arity: 0, Parameters.Length: 2 }
            || method.Parameters[0].Type.ToDisplayString() != PlayerType
            || HasRefParameters(method)
        )
        {
            return $"declare it as 'bool {method.Name}(PeerId viewer, Row row)', with a table's record in place of Row";
        }
        var row = method.Parameters[1].Type;
        if (Find(row, "Table") is null || !SymbolEqualityComparer.Default.Equals(row.ContainingType, context.Game))
        {
            return $"{row.Name} is not a table of {context.Game.Name}: make the second parameter one of its "
                + "[Table] records";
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
        tables[at] = tables[at] with { Visibility = method.Name };
        return null;
    }
}
