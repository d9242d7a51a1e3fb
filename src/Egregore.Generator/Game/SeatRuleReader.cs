using System.Globalization;
using Microsoft.CodeAnalysis;
using static Egregore.Generator.Game.Symbols;

namespace Egregore.Generator.Game;

/// <summary>Reads the <c>[Touch]</c> and <c>[AfterStep]</c> methods of a class.</summary>
internal static class SeatRuleReader
{
    public static bool IsSeatRule(ISymbol symbol) => (Find(symbol, "Touch") ?? Find(symbol, "AfterStep")) is not null;

    /// <summary>The statement that registers such a method; null after an error.</summary>
    public static string? Read(DeclarationContext context, IMethodSymbol method)
    {
        var touch = Find(method, "Touch");
        var types = method.Parameters.Skip(1).Select(parameter => parameter.Type).ToArray();
        var radius = touch is null ? 0 : Argument(touch, "Radius") as double? ?? 0;
        var problem = CheckAttributes(method, touch is null ? "AfterStep" : "Touch")
            ?? (touch is null ? CheckAfterStep(method, types) : CheckTouch(method, types, radius));
        if (problem is not null)
        {
            context.Fail(GameErrorKind.SeatRule, method, problem);
            return null;
        }

        var generics = string.Join(", ", types.Select(TypeNames.CSharp));
        var name = $"\"{context.Game.Name}.{method.Name}\"";
        var arguments = types.Length == 1 ? "ctx, a" : "ctx, a, b";
        var body = $"({arguments}) => @{method.Name}({arguments})";
        return touch is null
            ? $"world.AfterStep<{generics}>({name}, {body});"
            : $"world.Touch<{generics}>({name}, {radius.ToString("R", CultureInfo.InvariantCulture)}, {body});";
    }

    private static bool IsRule(IMethodSymbol method) =>
        method is { ReturnsVoid: true, IsAsync: false, Arity: 0 } && TakesContext(method) && !HasRefParameters(method);

    private static string? CheckAttributes(IMethodSymbol method, string own) =>
        DeclaringAttributes.FirstOrDefault(name => name != own && Find(method, name) is not null) is { } other
            ? $"{method.Name} has [{own}], so the engine calls it: remove [{other}]"
            : null;

    private static string? CheckAfterStep(IMethodSymbol method, ITypeSymbol[] types) =>
        IsRule(method) && types.Length == 1 && types[0].IsUnmanagedType
            ? null
            : $"declare it as '[AfterStep] void {method.Name}(ReducerContext ctx, Pad pad)', with the motion's input";

    private static string? CheckTouch(IMethodSymbol method, ITypeSymbol[] types, double radius)
    {
        if (!IsRule(method) || types.Length is not (1 or 2) || types.Any(type => Find(type, "Table") is null))
        {
            return $"declare it as '[Touch] void {method.Name}(ReducerContext ctx, Hero hero, Coin coin)', with the "
                + "records of two tables. Without the first, the seat's own position touches";
        }

        return radius is >= 0 and < double.PositiveInfinity
            ? null
            : $"the Radius of {method.Name} must be a finite number, 0 or more";
    }
}
