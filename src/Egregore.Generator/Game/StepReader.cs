using Microsoft.CodeAnalysis;
using static Egregore.Generator.Game.Symbols;

namespace Egregore.Generator.Game;

/// <summary>Reads the <c>[Controlled]</c> field of a table, and its <c>[Step]</c> method.</summary>
internal static class StepReader
{
    /// <summary>Reports the steps that belong to no controlled table of the class.</summary>
    public static void CheckMethods(DeclarationContext context)
    {
        foreach (var method in context.Methods.Where(method => Find(method, "Step") is not null))
        {
            var row = method.ReturnType;
            var problem =
                InputOf(method) is null || Find(row, "Table") is null
                    ? $"declare it as 'Row {method.Name}(Row row, Pad pad)', with a table's record and the struct of "
                        + "the game's input. 'ReducerContext ctx' may come first"
                : !SymbolEqualityComparer.Default.Equals(row.ContainingType, context.Game)
                    ? $"move {method.Name} into the class that declares the table {row.Name}"
                : FieldsOf((INamedTypeSymbol)row)?.Any(IsSeat) == false
                    ? $"no seat controls a {row.Name}: write [Controlled] before one of its PeerId fields"
                : null;
            if (problem is not null)
                context.Fail(GameErrorKind.Step, method, problem);
        }
    }

    public static bool IsSeat(ISymbol field) => Find(field, "Controlled") is not null;

    /// <summary>The call on the table's definition, as code; empty if it is not controlled.</summary>
    public static string Of(DeclarationContext context, INamedTypeSymbol record, ISymbol[] members, string? key)
    {
        if (members.FirstOrDefault(IsSeat) is not { } seat)
            return "";
        var table = Find(record, "Table")!;
        var steps = context
            .Methods.Where(method =>
                Find(method, "Step") is not null && SymbolEqualityComparer.Default.Equals(method.ReturnType, record)
            )
            .ToArray();
        var problem =
            members.Count(IsSeat) > 1 ? $"one seat controls a {record.Name}: give the other seat a row of its own"
            : TypeOf(seat).ToDisplayString() != PlayerType
                ? $"{seat.Name} must be a PeerId to be [Controlled]; 'default' stands for no seat"
            : Argument(table, "Private") is true || members.Any(member => Find(member, "Private") is not null)
                ? $"its seat's client predicts a {record.Name}: move what is private into another table"
            : Argument(table, "Scope") is int and not 0 ? $"a {record.Name} moves in one room: remove its Scope"
            : steps.Length != 1
                ? $"{context.Game.Name} needs exactly one '[Step] {record.Name} Move({record.Name} row, Pad pad)'"
            : null;
        if (problem is not null)
            context.Fail(GameErrorKind.Step, seat, problem);
        if (problem is not null || InputOf(steps[0]) is not { } input)
            return "";
        var index = key == seat.Name ? "null" : $"\"{GameNames.Snake(seat.Name)}\"";
        return $".Controlled<{TypeNames.CSharp(input)}>(static row => row.@{seat.Name}, {index}, "
            + $"(ctx, r, i) => @{steps[0].Name}({(TakesContext(steps[0]) ? "ctx, " : "")}r, i))";
    }

    /// <summary>Null if the method does not have the shape of a step.</summary>
    private static ITypeSymbol? InputOf(IMethodSymbol method)
    {
        var parameters = method.Parameters.Skip(TakesContext(method) ? 1 : 0).ToArray();
        return
            method.Arity == 0
            && !HasRefParameters(method)
            && parameters.Length == 2
            && SymbolEqualityComparer.Default.Equals(parameters[0].Type, method.ReturnType)
            && parameters[1].Type is { IsUnmanagedType: true, NullableAnnotation: not NullableAnnotation.Annotated }
            ? parameters[1].Type
            : null;
    }
}
