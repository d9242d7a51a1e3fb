using Microsoft.CodeAnalysis;
using static Egregore.Generator.Game.Symbols;

namespace Egregore.Generator.Game;

/// <summary>Reads reducers, including game loops, and queries.</summary>
internal sealed class ReducerReader(DeclarationContext context, EffectReader effects)
{
    private const int EveryMsMin = 10;
    private const int EveryMsMax = 86_400_000;

    public List<ReducerModel> Reducers { get; } = [];

    public List<QueryModel> Queries { get; } = [];

    public void ReadReducer(IMethodSymbol method, AttributeData attribute)
    {
        if (!IsPlain(method))
        {
            context.Fail(
                GameErrorKind.Reducer,
                method,
                $"declare the reducer as 'void {method.Name}(ReducerContext ctx, ...)' or with a return type, not "
                    + "generic or async, and without ref and out"
            );
            return;
        }
        if (!TakesContext(method))
        {
            context.Fail(
                GameErrorKind.Context,
                method,
                $"the first parameter of a reducer is its context: {method.Name}(ReducerContext ctx, ...)"
            );
            return;
        }
        if (method.Parameters.Any(parameter => EffectReader.TaskResultOf(parameter) is not null))
        {
            effects.ReadTaskReducer(method, attribute);
            return;
        }
        var parameters = method.Parameters.Skip(1).ToArray();
        if (
            !context.TryReserve(method.Name, method, "reducer")
            || !context.TryAddCall(method, parameters, method.ReturnsVoid ? null : method.ReturnType)
        )
        {
            return;
        }
        Reducers.Add(
            new ReducerModel(
                method.Name,
                GameNames.Snake(method.Name),
                method.Name + GameNames.ArgumentsSuffix,
                Argument(attribute, "Predicted") is true,
                Argument(attribute, "Internal") is true,
                parameters.All(parameter => IsPublic(parameter.Type)) && IsPublic(method.ReturnType),
                ParameterModel.ListOf(parameters),
                ArgumentChecks.Of(context.Graph, parameters, GameNames.Pascal)
            )
            {
                EveryMs = PeriodOf(method, attribute),
                Size = SizeReader.Of(context, method, attribute),
                IsForSpectators = Argument(attribute, "Spectators") is true,
                IsWebhook = Argument(attribute, "Webhook") is true,
                Role = RoleOf(method, attribute),
                Result = method.ReturnsVoid ? null : method.Name + GameNames.ResultSuffix,
                ResultType = TypeNames.Annotated(method.ReturnType),
            }
        );
    }

    public void ReadQuery(IMethodSymbol method)
    {
        if (!IsPlain(method) || method.ReturnsVoid)
        {
            context.Fail(
                GameErrorKind.Query,
                method,
                $"declare the query as 'int {method.Name}(...)', with its result type, not generic or "
                    + "async, and without ref and out"
            );
            return;
        }
        // Reducers and queries share one namespace in the browser.
        if (
            !context.TryReserve(method.Name, method, "reducer")
            || !context.TryAddCall(method, method.Parameters, method.ReturnType)
        )
        {
            return;
        }
        Queries.Add(
            new QueryModel(
                method.Name,
                GameNames.Snake(method.Name),
                method.Name + GameNames.ArgumentsSuffix,
                method.Name + GameNames.ResultSuffix,
                TypeNames.CSharp(method.ReturnType),
                ParameterModel.ListOf(method.Parameters)
            )
        );
    }

    private static bool IsPlain(IMethodSymbol method) =>
        method is { IsGenericMethod: false, IsAsync: false, RefKind: RefKind.None } && !HasRefParameters(method);

    /// <summary>A loop's period in milliseconds; 0 if the reducer is not a loop, or has an error.</summary>
    private int PeriodOf(IMethodSymbol method, AttributeData attribute)
    {
        if (Argument(attribute, "EveryMs") is not int period)
        {
            return 0;
        }
        var problem =
            period is < EveryMsMin or > EveryMsMax ? $"EveryMs is {period}; it must be {EveryMsMin} to {EveryMsMax}"
            : method.Parameters.Length > 1 ? $"a loop has no caller: declare it as {method.Name}(ReducerContext ctx)"
            : !method.ReturnsVoid ? "a loop has no caller to return a value to: declare it as void"
            : Argument(attribute, "Predicted") is true ? "a loop runs on the server only: remove Predicted"
            : null;
        if (problem is null)
        {
            return period;
        }
        context.Fail(GameErrorKind.Loop, method, problem);
        return 0;
    }

    private string? RoleOf(IMethodSymbol method, AttributeData attribute)
    {
        if (Argument(attribute, "Role") is not string role)
        {
            return null;
        }
        if (!System.Text.RegularExpressions.Regex.IsMatch(role, @"\A[A-Za-z0-9_.:-]{1,64}\z"))
        {
            context.Fail(
                GameErrorKind.Name,
                method,
                "Role must be one name of 1 to 64 letters, digits and the characters _ . : -"
            );
        }
        return role;
    }
}
