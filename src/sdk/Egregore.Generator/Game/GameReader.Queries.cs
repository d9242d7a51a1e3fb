using Microsoft.CodeAnalysis;

namespace Egregore.Generator.Game;

internal sealed partial class GameReader
{
    private const string Result = "Result";

    private void ReadQuery(IMethodSymbol method)
    {
        if (
            method is { IsStatic: true }
            || method is { IsGenericMethod: true }
            || method is { ReturnsVoid: true }
            || method is { IsAsync: true }
            || method is { RefKind: not RefKind.None }
            || method.Parameters.Any(parameter => parameter.RefKind != RefKind.None)
        )
        {
            Fail(
                GameErrorKind.Query,
                method,
                $"declare the query as 'int {method.Name}(...)', with the type of its answer, not static, generic or "
                    + "async, and without ref and out"
            );
            return;
        }
        // Pages have both by their names.
        if (
            !TryTake(method.Name, method, "reducer")
            || Describe(method.Name + Arguments, method, method.Parameters, out var members) is not { } schema
            || !TryAddResult(method, schema)
        )
        {
            return;
        }
        _schema.Add(schema);
        AddArguments(method, members);
        _queries.Add(
            new QueryModel(
                method.Name,
                GameNames.Snake(method.Name),
                method.Name + Arguments,
                method.Name + Result,
                GameTypes.CSharp(method.ReturnType),
                ParametersOf(method.Parameters)
            )
        );
    }

    /// <summary>Declares the table that holds a method's return value; false: there is an error.</summary>
    private bool TryAddResult(IMethodSymbol method, GameSchemaText schema, ITypeSymbol? type = null)
    {
        if (
            !_types.TryTake(method.Name + Result, method, Place.Of(method))
            || _types.Answer(method, type ?? method.ReturnType, out var answer) is not { } field
        )
        {
            return false;
        }
        schema.Line($"table {method.Name}{Result} {{", Place.Of(method));
        schema.Line("  " + field, Place.Of(method));
        schema.Line("}", Place.Of(method));
        schema.Line("", Place.Of(method));
        AddCallType(method.Name + Result, [answer]);
        return true;
    }
}
