using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using static Egregore.Generator.Game.Symbols;

namespace Egregore.Generator.Game;

/// <summary>Reads tables whose rows are rigid bodies, and their contact methods.</summary>
internal static class BodyReader
{
    public const string BodyTables = "global::Egregore.Physics.BodyTables";
    public const string OnContact = "Physics.OnContact";

    private const string BodyType = "Egregore.Physics.RigidBody";

    public static bool IsBody(IParameterSymbol field) => field.Type.ToDisplayString() == BodyType;

    /// <summary>The name of a table's field of type <c>RigidBody</c>; empty if it has none.</summary>
    public static string BodyOf(
        DeclarationContext context,
        INamedTypeSymbol record,
        ImmutableArray<IParameterSymbol> fields,
        string scope
    )
    {
        var bodies = fields.Where(field => field.Type.ToDisplayString().Contains(BodyType)).ToArray();
        if (bodies.Length == 0)
        {
            return "";
        }
        var problem =
            bodies.Length > 1 || !IsBody(bodies[0])
                ? $"a row of {record.Name} is one body: give it one RigidBody field, which is not nullable or a list"
            : scope.Length > 0 ? $"a body belongs to one room: remove the Scope of {record.Name}"
            : null;
        if (problem is null)
        {
            return bodies[0].Name;
        }
        context.Fail(GameErrorKind.Body, bodies[bodies.Length - 1], problem);
        return "";
    }

    /// <summary>Assigns the contact methods to their tables, which must have been read.</summary>
    public static void AssignContactMethods(DeclarationContext context, List<TableModel> tables)
    {
        foreach (var method in context.Methods)
        {
            if (Find(method, OnContact) is not null && TryAssign(context, tables, method) is { } problem)
            {
                context.Fail(GameErrorKind.Body, method, problem);
            }
        }
    }

    /// <returns>What is wrong with the method, or null.</returns>
    private static string? TryAssign(DeclarationContext context, List<TableModel> tables, IMethodSymbol method)
    {
        if (
            method is not { ReturnsVoid: true, IsAsync: false, Arity: 0, Parameters.Length: 3 }
            || !TakesContext(method)
            || method.Parameters[2].Type.ToDisplayString() != "Egregore.Physics.Contact"
            || HasRefParameters(method)
        )
        {
            return $"declare it as 'void {method.Name}(ReducerContext ctx, Row row, Contact contact)', with a table's "
                + "record in place of Row";
        }
        var row = method.Parameters[1].Type;
        var at = tables.FindIndex(table => table.CSharp == GameTypes.CSharp(row));
        if (at < 0 || tables[at].Body.Length == 0)
        {
            return $"{row.Name} is not a table of {context.Game.Name} with a RigidBody field";
        }
        if (tables[at].OnContact is { Length: > 0 } other)
        {
            return $"{other} already takes the contacts of {row.Name}: combine both methods into one";
        }
        tables[at] = tables[at] with { OnContact = method.Name };
        return null;
    }
}
