using Egregore.Generator.Emit;
using Egregore.Generator.Schema;

namespace Egregore.Generator.Game;

/// <content>The calls and the registration of effects.</content>
internal static partial class GameEmitter
{
    /// <summary>The server empties the method of this name in the assembly that it sends to browsers.</summary>
    public const string RegisterEffects = "RegisterEffects";

    private const string Definition = Sdk + "Effects.EffectDefinition";

    private static void EmitEffectCalls(CodeWriter code, GameModel game, Dictionary<string, TableDeclaration> tables)
    {
        foreach (var effect in game.Effects.Where(effect => tables.ContainsKey(effect.Call.Arguments)))
        {
            if (effect.IsTask)
            {
                EmitTaskCallback(code, effect, tables[effect.Call.Arguments]);
                continue;
            }
            EmitCall(code, effect.Call, tables[effect.Call.Arguments]);
            if (effect.Result is { } result)
            {
                EmitResult(code, tables[result], effect.ResultType);
            }
        }
    }

    private static void EmitTaskCallback(CodeWriter code, EffectModel effect, TableDeclaration table)
    {
        var call = effect.Call;
        var parameters = string.Join(", ", call.Parameters.Select(parameter => $"{parameter.Type} {parameter.Name}"));
        var values = string.Join(", ", call.Parameters.Select(parameter => parameter.Name));
        code.Line($"/// <summary>For <c>ctx.Compute</c>: passes the task's result to <c>{call.Name}</c>.</summary>");
        code.Line($"[{Sdk}ServerOnly(VisibleToHosts = true)]");
        code.Line($"internal static {Sdk}Tasks.TaskCallback<{effect.ResultType}> {call.Method}({parameters}) =>");
        code.Line(
            $"    new({CodeWriter.Quote(call.Name)}, {Sdk}Protocol.FlatTable.ToArray(new {call.Arguments}({values})));"
        );
        code.Line();
        EmitArguments(code, table, call.Parameters);
        code.Line();
    }

    private static void EmitRegisterEffects(
        CodeWriter code,
        GameModel game,
        Dictionary<string, TableDeclaration> tables
    )
    {
        code.Line();
        code.Line($"[{Sdk}ServerOnly(VisibleToHosts = true)]");
        code.Open($"private void {RegisterEffects}({World}WorldBuilder world)");
        foreach (var effect in game.Effects.Where(effect => tables.ContainsKey(effect.Call.Arguments)))
        {
            var arguments = string.Concat(
                tables[effect.Call.Arguments].LiveFields.Select(field => $", args.{field.Property}")
            );
            if (effect.IsTask)
            {
                code.Line(
                    $"{Sdk}Tasks.TaskRules.Register<Calls.{effect.Call.Arguments}, {effect.ResultType}>(world, "
                        + $"{CodeWriter.Quote(effect.Call.Name)}, "
                        + $"(ctx, args, result) => @{effect.Call.Method}(ctx{arguments}, result));"
                );
                continue;
            }
            var run = $"await @{effect.Call.Method}(ctx{arguments})";
            var (body, result) = effect.Result is { } table
                ? (
                    $"{Sdk}Protocol.FlatTable.ToArray(new Calls.{table}({run}))",
                    $", {Definition}.Read<Calls.{table}>(result).Value"
                )
                : ($"{{ {run}; return null; }}", "");
            var onSuccess = effect.OnSuccess is { } success
                ? $"(ctx, args, result) => @{success}(ctx{arguments}{result})"
                : "null";
            var onFailure = effect.OnFailure is { } failure
                ? $"(ctx, args, error) => @{failure}(ctx{arguments}, error)"
                : "null";
            code.Line(
                $"{Definition}.Register<Calls.{effect.Call.Arguments}>(world, {CodeWriter.Quote(effect.Call.Name)}, "
                    + $"async (ctx, args) => {body}, {onSuccess}, {onFailure}, {effect.Attempts}, "
                    + $"{effect.TimeoutSeconds});"
            );
        }
        code.Close();
    }
}
