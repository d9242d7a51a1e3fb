using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Egregore.Generator.Game;

internal sealed partial class GameReader
{
    private void ReadReducer(IMethodSymbol method, AttributeData attribute)
    {
        if (
            method is { IsStatic: true }
            || method is { IsGenericMethod: true }
            || method is { RefKind: not RefKind.None }
            || method is { IsAsync: true }
            || method.Parameters.Any(parameter => parameter.RefKind != RefKind.None)
        )
        {
            Fail(
                GameErrorKind.Reducer,
                method,
                $"declare the reducer as 'void {method.Name}(ReducerContext ctx, ...)' or with a return type, not "
                    + "static, generic or async, and without ref and out"
            );
            return;
        }
        if (method.Parameters.FirstOrDefault()?.Type.ToDisplayString() != "Egregore.ReducerContext")
        {
            Fail(
                GameErrorKind.Context,
                method,
                $"the first parameter of a reducer is its context: {method.Name}(ReducerContext ctx, ...)"
            );
            return;
        }
        if (method.Parameters.Any(parameter => TaskResultOf(parameter) is not null))
        {
            ReadTaskReducer(method, attribute);
            return;
        }
        var parameters = method.Parameters.Skip(1).ToArray();
        if (
            !TryTake(method.Name, method, "reducer")
            || Describe(method.Name + Arguments, method, parameters, out var members) is not { } schema
            || (!method.ReturnsVoid && !TryAddResult(method, schema))
        )
        {
            return;
        }
        _schema.Add(schema);
        AddArguments(method, members);
        _reducers.Add(
            new ReducerModel(
                method.Name,
                GameNames.Snake(method.Name),
                method.Name + Arguments,
                Argument(attribute, "Predicted") is true,
                Argument(attribute, "Internal") is true,
                parameters.All(parameter => IsPublic(parameter.Type)) && IsPublic(method.ReturnType),
                ParametersOf(parameters),
                ArgumentChecks.Of(parameters, GameNames.Pascal)
            )
            {
                EveryMs = PeriodOf(method, attribute),
                IsForSpectators = Argument(attribute, "Spectators") is true,
                IsWebhook = Argument(attribute, "Webhook") is true,
                Role = RoleOf(method, attribute),
                Result = method.ReturnsVoid ? null : method.Name + Result,
                ResultType = GameTypes.CSharp(method.ReturnType),
            }
        );
    }

    private string? RoleOf(IMethodSymbol method, AttributeData attribute)
    {
        if (Argument(attribute, "Role") is not string role)
        {
            return null;
        }
        if (!System.Text.RegularExpressions.Regex.IsMatch(role, @"\A[A-Za-z0-9_.:-]{1,64}\z"))
        {
            Fail(GameErrorKind.Name, method, "Role names one role, in 1 to 64 letters, digits and the signs _ . : -");
        }
        return role;
    }

    /// <summary>Declares the class that the build makes of a method's parameters.</summary>
    private void AddArguments(IMethodSymbol method, IEnumerable<MemberModel> members) =>
        AddCallType(
            method.Name + Arguments,
            members.Select(member => member with { Name = GameNames.Pascal(member.Name) })
        );

    private void AddCallType(string name, IEnumerable<MemberModel> members) =>
        _types.Types.Add(
            new TypeModel(name, $"{GameTypes.CSharp(_game)}.Calls.{name}", new ValueList<MemberModel>(members))
        );

    private static ValueList<ParameterModel> ParametersOf(IEnumerable<IParameterSymbol> parameters) =>
        new(
            parameters.Select(parameter => new ParameterModel(
                "@" + parameter.Name,
                GameTypes.CSharp(parameter.Type),
                parameter.HasExplicitDefaultValue
            ))
        );

    private static bool IsPublic(ITypeSymbol type)
    {
        if (type is INamedTypeSymbol { IsGenericType: true } generic && !generic.TypeArguments.All(IsPublic))
        {
            return false;
        }
        for (var outer = type; outer is not null; outer = outer.ContainingType)
        {
            if (outer.DeclaredAccessibility != Accessibility.Public)
            {
                return false;
            }
        }
        return true;
    }
}
