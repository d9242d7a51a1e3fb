using Microsoft.CodeAnalysis;
using static Egregore.Generator.Game.Symbols;

namespace Egregore.Generator.Game;

/// <summary>Reads effects, their callbacks, and the reducers that receive the results of tasks.</summary>
internal sealed class EffectReader(DeclarationContext context)
{
    private const int AttemptsMax = 1_000;
    private const int TimeoutSecondsMax = 3_600;

    public List<EffectModel> Effects { get; } = [];

    public void ReadEffect(IMethodSymbol method, AttributeData attribute)
    {
        var task = method.ReturnType as INamedTypeSymbol;
        if (
            method is { IsGenericMethod: true }
            || task is not { Name: "Task" }
            || HasRefParameters(method)
            || method.Parameters.FirstOrDefault()?.Type.Name != "EffectContext"
            || Find(method, "Reducer") is not null
        )
        {
            context.Fail(
                GameErrorKind.Effect,
                method,
                $"declare the effect as 'async Task {method.Name}(EffectContext ctx, ...)' or with Task<T>, not "
                    + "generic, not as a reducer, and without ref and out"
            );
            return;
        }
        var parameters = method.Parameters.Skip(1).ToArray();
        var result = task.TypeArguments.FirstOrDefault();
        if (!context.TryReserve(method.Name, method, "reducer") || !context.TryAddCall(method, parameters, result))
        {
            return;
        }
        var arguments = parameters.Select(parameter => (TypeNames.CSharp(parameter.Type), parameter.Name)).ToArray();
        var resultType = result is null ? "" : TypeNames.CSharp(result);
        Effects.Add(
            new EffectModel(
                InternalCall(method, parameters),
                result is null ? null : method.Name + GameNames.ResultSuffix,
                resultType,
                Callback(
                    method,
                    attribute,
                    "OnSuccess",
                    result is null ? arguments : [.. arguments, (resultType, "result")]
                ),
                Callback(method, attribute, "OnFailure", [.. arguments, ("string", "error")]),
                Bounded(method, attribute, "Attempts", AttemptsMax),
                Bounded(method, attribute, "TimeoutSeconds", TimeoutSecondsMax)
            )
        );
        if (result is not null && Argument(attribute, "OnSuccess") is null)
        {
            context.Fail(
                GameErrorKind.EffectCallback,
                method,
                $"nothing receives the result of {method.Name}: name a method with [Effect(OnSuccess = nameof(...))], "
                    + "or return Task"
            );
        }
    }

    /// <summary>The <c>T</c> of a parameter of the type <c>TaskResult&lt;T&gt;</c>; null for other types.</summary>
    public static ITypeSymbol? TaskResultOf(IParameterSymbol parameter) =>
        parameter.Type is INamedTypeSymbol { Name: "TaskResult", Arity: 1 } type
        && type.ContainingNamespace.ToDisplayString() == "Egregore.Tasks"
            ? type.TypeArguments[0]
            : null;

    /// <summary>A reducer that takes the result of <c>ctx.Compute</c>. It is registered as an effect is.</summary>
    public void ReadTaskReducer(IMethodSymbol method, AttributeData attribute)
    {
        if (
            TaskResultOf(method.Parameters[method.Parameters.Length - 1]) is not { } result
            || !method.ReturnsVoid
            || attribute.NamedArguments.Any(argument => argument is not { Key: "Internal", Value.Value: true })
        )
        {
            context.Fail(
                GameErrorKind.EffectCallback,
                method,
                $"declare it as '[Reducer] void {method.Name}(ReducerContext ctx, ..., TaskResult<T> result)': only "
                    + "ctx.Compute runs it, so it has no options and no return value"
            );
            return;
        }
        if (result.DeclaredAccessibility is Accessibility.Private or Accessibility.Protected)
        {
            context.Fail(
                GameErrorKind.EffectCallback,
                method,
                $"Calls.{method.Name} uses {result.Name}: make that internal"
            );
            return;
        }
        var parameters = method.Parameters.Skip(1).Take(method.Parameters.Length - 2).ToArray();
        if (
            !context.TryReserve(method.Name, method, "reducer") || !context.TryAddCall(method, parameters, result: null)
        )
        {
            return;
        }

        Effects.Add(
            new EffectModel(InternalCall(method, parameters), null, TypeNames.CSharp(result), null, null, 0, 0)
            {
                IsTask = true,
            }
        );
    }

    private static ReducerModel InternalCall(IMethodSymbol method, IParameterSymbol[] parameters) =>
        new(
            method.Name,
            GameNames.Snake(method.Name),
            method.Name + GameNames.ArgumentsSuffix,
            IsPredicted: false,
            IsInternal: true,
            parameters.All(parameter => IsPublic(parameter.Type)),
            ParameterModel.ListOf(parameters),
            Checks: ""
        );

    /// <summary>Returns the name of an effect's callback; null if it has none, or an invalid one.</summary>
    private string? Callback(
        IMethodSymbol effect,
        AttributeData attribute,
        string property,
        (string Type, string Name)[] parameters
    )
    {
        if (Argument(attribute, property) is not string name)
        {
            return null;
        }
        string[] types = ["global::Egregore.ReducerContext", .. parameters.Select(parameter => parameter.Type)];
        var method = context
            .Game.GetMembers(name)
            .OfType<IMethodSymbol>()
            .FirstOrDefault(candidate =>
                candidate is { ReturnsVoid: true, IsAsync: false, IsGenericMethod: false }
                && !HasRefParameters(candidate)
                && candidate.Parameters.Select(parameter => TypeNames.CSharp(parameter.Type)).SequenceEqual(types)
            );
        if (method is null)
        {
            var list = string.Concat(parameters.Select(one => $", {one.Type.Replace("global::", "")} {one.Name}"));
            context.Fail(
                GameErrorKind.EffectCallback,
                effect,
                $"declare the {property} method of {effect.Name} as 'void {name}(ReducerContext ctx{list})'"
            );
            return null;
        }
        if (Find(method, "Reducer") is { } reducer && Argument(reducer, "Internal") is not true)
        {
            context.Fail(
                GameErrorKind.EffectCallback,
                method,
                $"players could forge the outcome of {effect.Name} by calling {name}: remove [Reducer] from it"
            );
        }
        return name;
    }

    private int Bounded(IMethodSymbol effect, AttributeData attribute, string property, int max)
    {
        var value = Argument(attribute, property) as int?;
        if (value < 1 || value > max)
        {
            context.Fail(GameErrorKind.Effect, effect, $"{property} is {value}; it must be 1 to {max}");
        }
        return value ?? 0;
    }
}
