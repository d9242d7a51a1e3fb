using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using static Egregore.Generator.Game.Symbols;

namespace Egregore.Generator.Game;

/// <summary>Fields that a module manages (<c>[ManagedField]</c>), and the handlers of their tables.</summary>
internal static class ManagedFields
{
    /// <summary>The class of a method's attribute that is marked <c>[RowHandler]</c>, or null.</summary>
    public static INamedTypeSymbol? HandlerAttributeOf(ISymbol method) =>
        method
            .GetAttributes()
            .Select(attribute => attribute.AttributeClass)
            .FirstOrDefault(type => type is not null && Find(type, "Modules.RowHandler") is not null);

    public static AttributeData? Managed(ITypeSymbol type) => Find(type, "Modules.ManagedField");

    public static ITypeSymbol TypeIn(AttributeData attribute, int index) =>
        (ITypeSymbol)attribute.ConstructorArguments[index].Value!;

    /// <summary>The managed type in a field's type, which may be a list or nullable; null if there is none.</summary>
    private static ITypeSymbol? ManagedIn(ITypeSymbol type) =>
        Managed(type) is not null ? type
        : type is IArrayTypeSymbol array ? ManagedIn(array.ElementType)
        : type is INamedTypeSymbol { TypeArguments.Length: 1 } generic ? ManagedIn(generic.TypeArguments[0])
        : null;

    /// <summary>The name of a table's managed field and the class of its manager; null if it has none.</summary>
    public static (string Field, string Manager)? Of(
        DeclarationContext context,
        INamedTypeSymbol record,
        ImmutableArray<IParameterSymbol> fields,
        string scope
    )
    {
        if (fields.LastOrDefault(field => ManagedIn(field.Type) is not null) is not { } last)
        {
            return null;
        }
        var (managed, name) = (Managed(last.Type), ManagedIn(last.Type)!.Name);
        var problem =
            managed is null || fields.Count(field => ManagedIn(field.Type) is not null) > 1
                ? $"give {record.Name} one {name} field, which is not nullable or a list"
            : scope.Length > 0 ? $"a {name} belongs to one room: remove the Scope of {record.Name}"
            : null;
        if (problem is null)
        {
            return (last.Name, TypeNames.CSharp(TypeIn(managed!, 0)));
        }
        context.Fail(GameErrorKind.ManagedField, last, problem);
        return null;
    }

    /// <summary>Assigns the handlers to their tables, which must have been read.</summary>
    public static void AssignHandlers(DeclarationContext context, List<TableModel> tables)
    {
        foreach (var method in context.Methods)
        {
            if (
                HandlerAttributeOf(method) is { } attribute
                && TryAssign(context, tables, method, attribute) is { } problem
            )
            {
                context.Fail(GameErrorKind.ManagedField, method, problem);
            }
        }
    }

    /// <returns>The error message, or null if the method is valid.</returns>
    private static string? TryAssign(
        DeclarationContext context,
        List<TableModel> tables,
        IMethodSymbol method,
        INamedTypeSymbol attribute
    )
    {
        var handler = Find(attribute, "Modules.RowHandler")!;
        var (field, argument) = (TypeIn(handler, 0), TypeIn(handler, 1));
        if (
            method is not { ReturnsVoid: true, IsAsync: false, Arity: 0, Parameters.Length: 3 }
            || !TakesContext(method)
            || !SymbolEqualityComparer.Default.Equals(method.Parameters[2].Type, argument)
            || HasRefParameters(method)
        )
        {
            return $"declare it as 'void {method.Name}(ReducerContext ctx, Row row, {argument.Name} "
                + $"{argument.Name.ToLowerInvariant()})', with a table's record in place of Row";
        }
        var row = method.Parameters[1].Type;
        var at = tables.FindIndex(table => table.CSharp == TypeNames.CSharp(row));
        if (
            Find(row, "Table") is not null
            && row.ContainingType is { } owner
            && !SymbolEqualityComparer.Default.Equals(owner, context.Game)
        )
        {
            return $"move {method.Name} into {owner.Name}, which declares {row.Name}. It can call other classes";
        }
        if (at < 0 || tables[at].Managed?.Manager != TypeNames.CSharp(TypeIn(Managed(field)!, 0)))
        {
            return $"{row.Name} is not a table of {context.Game.Name} with a {field.Name} field";
        }
        if (tables[at].Handler is { Length: > 0 } other)
        {
            return $"{other} already handles {row.Name}: combine both methods into one";
        }
        tables[at] = tables[at] with { Handler = method.Name };
        return null;
    }
}
