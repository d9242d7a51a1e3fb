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
                !IsStep(method) || Find(row, "Table") is null
                    ? $"declare it as 'Row {method.Name}(Row row, Pad pad)', with a table's record and the struct of "
                        + "the game's input, if it needs that. 'ReducerContext ctx' may come first"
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
        if (problem is not null || !IsStep(steps[0]))
            return "";
        var index = key == seat.Name ? "null" : $"\"{GameNames.Snake(seat.Name)}\"";
        var (input, parameters) = ParametersOf(steps[0]).ElementAtOrDefault(1) is { } pad
            ? ($"<{TypeNames.CSharp(pad.Type)}>", "r, i")
            : ("", "r");
        return $".Controlled{input}(static row => row.@{seat.Name}, {index}, "
            + $"(ctx, {parameters}) => @{steps[0].Name}({(TakesContext(steps[0]) ? "ctx, " : "")}{parameters}))";
    }

    /// <summary>Whether a method takes the row that it returns, and at most an input after it.</summary>
    private static bool IsStep(IMethodSymbol method) =>
        method.Arity == 0
        && !HasRefParameters(method)
        && ParametersOf(method) is { Length: 1 or 2 } parameters
        && SymbolEqualityComparer.Default.Equals(parameters[0].Type, method.ReturnType)
        && parameters.Skip(1).All(IsInput);

    private static bool IsInput(IParameterSymbol parameter) =>
        parameter.Type is { IsUnmanagedType: true, NullableAnnotation: not NullableAnnotation.Annotated };

    private static IParameterSymbol[] ParametersOf(IMethodSymbol step) =>
        [.. step.Parameters.Skip(TakesContext(step) ? 1 : 0)];
}
