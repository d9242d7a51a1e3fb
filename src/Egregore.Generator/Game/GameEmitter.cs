using Egregore.Generator.Emit;
using Egregore.Generator.Resolution;
using Egregore.Generator.Schema;

namespace Egregore.Generator.Game;

/// <summary>Writes the generated part of a game's class: its tables, its calls, and their registration.</summary>
internal static partial class GameEmitter
{
    private const string Sdk = "global::Egregore.";
    private const string World = "global::Egregore.World.";

    public static string Emit(GameModel game, (ulong Replicated, ulong Rollback) hashes)
    {
        var tables = Resolve(game);
        var code = CodeWriter.ForFile(game.Namespace);
        code.Line("#nullable disable warnings");
        code.Line("#pragma warning disable CS0219 // the placeholder of an invalid field");
        foreach (var head in game.Heads)
        {
            code.Open(head);
        }
        code.Line("/// <summary>The rows and the reducer and query arguments, as a FlatBuffers schema.</summary>");
        code.Line($"public const string Schema = {CodeWriter.QuoteLines(game.Schema)};");
        foreach (var table in game.Tables)
        {
            EmitProperties(code, table);
        }
        // In a class of their own, they are read without running the game's static initializers.
        code.Line();
        code.Open("private static class TableOrdinals");
        foreach (var table in game.Tables)
        {
            code.Line($"public static int {table.Property};");
        }
        code.Close();
        EmitRegister(code, game, tables);
        if (!game.IsSystem)
        {
            code.Line();
            code.Line("/// <inheritdoc/>");
            code.Line(
                "protected override ulong HashPredictedCode(bool isRollback) => "
                    + $"isRollback ? 0x{hashes.Rollback:x16}ul : 0x{hashes.Replicated:x16}ul;"
            );
        }
        if (game.Effects.Count > 0)
        {
            EmitRegisterEffects(code, game, tables);
        }
        code.Line();
        code.Line("/// <summary>Calls of the reducers, to send or to schedule.</summary>");
        code.Open("public static class Calls");
        EmitEffectCalls(code, game, tables);
        foreach (var reducer in game.Reducers.Where(reducer => tables.ContainsKey(reducer.Arguments)))
        {
            EmitCall(code, reducer, tables[reducer.Arguments]);
            if (reducer.Result is { } result)
            {
                EmitResult(code, tables[result], reducer.ResultType);
            }
        }
        foreach (var query in game.Queries.Where(query => tables.ContainsKey(query.Arguments)))
        {
            EmitArguments(code, tables[query.Arguments], query.Parameters);
            code.Line();
            EmitResult(code, tables[query.Result], query.ResultType);
        }
        foreach (var data in game.Data.Where(data => tables.ContainsKey(data.Result)))
        {
            EmitResult(code, tables[data.Result], data.ResultType);
        }
        foreach (var migration in game.Migrations.Where(migration => tables.ContainsKey(migration.Arguments)))
        {
            EmitArguments(code, tables[migration.Arguments], migration.Parameters);
        }
        code.Close();
        DeclaredTableEmitter.EmitCodecs(code, [.. tables.Values.Where(table => table.Form is not null)]);
        var records = game
            .Tables.Select(table => (table.Record, table.CSharp))
            .Concat(game.Records.Select(one => (one.Record, one.CSharp)));
        foreach (var (record, type) in records.Concat(game.Events.Select(one => (one.Record, one.CSharp))))
        {
            code.Line();
            if (tables.TryGetValue(record, out var sound))
            {
                EmitRecord(code, sound);
            }
            else
            {
                EmitStub(code, record, type);
            }
        }
        foreach (var _ in game.Heads)
        {
            code.Close();
        }
        return code.ToString();
    }

    /// <summary>The schema's tables by name, with the names that their parts have in C#.</summary>
    private static Dictionary<string, TableDeclaration> Resolve(GameModel game)
    {
        var schema = SchemaParser.Parse(game.Schema);
        var types = game.Types.ToDictionary(type => type.Name);
        foreach (var declaration in schema.Declarations)
        {
            var type = types[declaration.Name];
            declaration.Declared = type.CSharp;
            declaration.Form = type.Form;
            var fields = declaration switch
            {
                TableDeclaration table => table.LiveFields,
                StructDeclaration value => value.Fields,
                _ => [],
            };
            for (var i = 0; i < fields.Count; i++)
            {
                fields[i].Property = type.Members[i].Name;
                fields[i].IsKey = type.Members[i].IsKey;
                fields[i].Initial = type.Members[i].Initial;
                fields[i].RenamedFrom = type.Members[i].RenamedFrom;
            }
            if (declaration is EnumDeclaration values)
            {
                values.HasFlagsAttribute = type.IsFlags;
                for (var i = 0; i < values.Values.Count; i++)
                {
                    values.Values[i].RenamedFrom = type.Members[i].RenamedFrom;
                }
            }
        }
        SchemaResolver.ResolveNamed(schema);
        var tables = schema.Declarations.OfType<TableDeclaration>().ToDictionary(table => table.Name);
        foreach (var table in tables.Values)
        {
            var fields = table.LiveFields;
            for (var i = 0; i < fields.Count; i++)
            {
                var member = types[table.Name].Members[i];
                fields[i].IsValue = fields[i].Type.Kind == TypeKind.Struct && !member.IsNullable;
                fields[i].Member = member;
                if (member.IsNullable && fields[i].Type.IsReference)
                {
                    (fields[i].IsOptional, fields[i].DefaultText) = (true, "null");
                }
                else if (fields[i].Type.Kind == TypeKind.Table)
                {
                    fields[i].Attributes["required"] = new(null, fields[i].Position);
                }
                else if (member.DefaultString.Length > 0)
                {
                    fields[i].DefaultText = fields[i].DefaultCSharp = Defaults.OfString(member.DefaultString);
                }
            }
        }
        return tables;
    }

    private static void EmitProperties(CodeWriter code, TableModel table)
    {
        var types = $"<{table.CSharp}, {table.KeyType}>";
        code.Line();
        code.Line(
            $"/// <summary>Rows of <see cref=\"{table.Record}\"/>; open while a reducer or query runs.</summary>"
        );
        code.Line($"{table.Access} static {Sdk}Table{types} {table.Property} =>");
        code.Line($"    {Sdk}ReducerContext.Current.Db.Table{types}(ref TableOrdinals.{table.Property});");
        foreach (var index in table.Indexes)
        {
            code.Line();
            code.Line($"/// <summary>Rows with this <c>{index.Member}</c>, in ascending key order.</summary>");
            code.Line(
                $"{table.Access} static {Sdk}OrderedMap<{table.KeyType}, {table.CSharp}> "
                    + $"{table.Property}By{index.Member}({index.Type} value) =>"
            );
            code.Line($"    {table.Property}.Where({CodeWriter.Quote(index.Name)}, value);");
        }
        foreach (var ranking in table.Rankings)
        {
            var (parameter, group) = ranking.Per.Length == 0 ? ("", "\"\"") : ($"({ranking.PerType} per)", Text("per"));
            code.Line();
            code.Line($"/// <summary>Rows ranked by <c>{ranking.Member}</c>, best first.</summary>");
            code.Line($"{table.Access} static {Sdk}Ranking{types} {table.Property}By{ranking.Member}{parameter} =>");
            code.Line($"    {table.Property}.RankedBy({CodeWriter.Quote(ranking.Name)}, {group});");
        }
    }

    private static string Text(string value) => $"global::System.FormattableString.Invariant($\"{{{value}}}\")";

    private static string Sharing(TableModel table) =>
        (table.Scope.Length > 0 ? $".Scoped({Sdk}Scope.{table.Scope})" : "")
        + string.Concat(
            table.Rankings.Select(ranking =>
                $".Ranked({CodeWriter.Quote(ranking.Name)}, static row => row.@{ranking.Member}, "
                + $"{(ranking.IsAscending ? "true" : "false")}, "
                + $"{(ranking.Per.Length > 0 ? "static row => " + Text("row.@" + ranking.Per) : "null")}, "
                + $"{(ranking.IsPublic ? "true" : "false")})"
            )
        );

    private static void EmitRegister(CodeWriter code, GameModel game, Dictionary<string, TableDeclaration> tables)
    {
        code.Line();
        code.Line("/// <inheritdoc/>");
        code.Open($"protected override void Register({World}WorldBuilder world)");
        if (game.IsSystem)
        {
            code.Line("base.Register(world);");
        }
        foreach (var table in game.Tables.Where(table => tables.ContainsKey(table.Record)))
        {
            var indexes = string.Concat(
                table.Indexes.Select(index =>
                    $".Index({CodeWriter.Quote(index.Name)}, static row => row.{index.Member}, {index.Codec})"
                )
            );
            var autoKey = table.KeyType == "int" ? "(int)((n - 1) % int.MaxValue) + 1" : "n";
            var spawner = table.FirstPlayer is null ? "" : $", static row => row.@{table.FirstPlayer}";
            var owner =
                table.Owner.Length == 0 ? ""
                : table.Owner == $"row.@{table.Key}" ? ".OwnedByKey()"
                : $".OwnedBy(static row => {table.Owner})";
            code.Line(
                $"var _tableOf{table.Property} = world.Table<{table.CSharp}, {table.KeyType}>("
                    + $"{CodeWriter.Quote(table.Name)}, {table.KeyCode})"
                    + (table.HasCustomCode ? ".WithCustomCode()" : "")
                    + indexes
                    + $"{(table.Cell.Length > 0 ? $".Cell(static row => row.{table.Cell})" : "")}"
                    + (
                        table.HasAutoKey
                            ? $".AutoKey(static (row, n) => row with {{ {table.Key} = {autoKey} }}{spawner})"
                            : ""
                    )
                    + MigrationsOf(table, game, tables)
                    + (table.IsDurable ? "" : ".NotDurable()")
                    + Sharing(table)
                    + (table.Smoothing.Length > 0 ? $".Smooth({table.Smoothing})" : "")
                    + owner
                    + table.Replication
                    + $"{(table.IsPrivate ? ".Hidden()" : "")}{(table.WasPrivate ? ".WasPrivate()" : "")};"
            );
            if (table.Managed is var (field, manager))
            {
                var handler = table.Handler.Length > 0 ? $"(ctx, r, c) => @{table.Handler}(ctx, r, c)" : "null";
                code.Line(
                    $"{manager}.Add(_tableOf{table.Property}, \"{Smoothing.SchemaPath(field)}\", "
                        + $"static row => row.{field}, static (row, value) => row with {{ {field} = value }}, "
                        + $"{handler});"
                );
            }
        }
        foreach (var declared in game.Events.Where(declared => tables.ContainsKey(declared.Record)))
        {
            var heldBack = declared.IsHeldBack ? ", isHeldBack: true" : "";
            code.Line($"world.Event<{declared.CSharp}>({CodeWriter.Quote(declared.Name)}{heldBack});");
        }
        foreach (var data in game.Data.Where(data => tables.ContainsKey(data.Result)))
        {
            code.Line(
                $"world.Data({CodeWriter.Quote(data.Name)}, {Data.DataFiles.HolderOf(data.Method)}.Hash, "
                    + $"static () => new Calls.{data.Result}(@{data.Method}));"
            );
        }
        foreach (var statement in game.Room)
        {
            code.Line(statement);
        }
        if (game.Effects.Count > 0)
        {
            code.Line($"{RegisterEffects}(world);");
        }
        foreach (var name in game.Scheduled)
        {
            code.Line($"world.Schedules({CodeWriter.Quote(name)});");
        }
        foreach (var name in game.RemovedTables)
        {
            code.Line($"world.RemovedTable({CodeWriter.Quote(name)});");
        }
        foreach (var reducer in game.Reducers.Where(reducer => tables.ContainsKey(reducer.Arguments)))
        {
            var arguments = string.Concat(
                tables[reducer.Arguments].LiveFields.Select(field => $", args.{field.Property}")
            );
            var checks = reducer.Checks.Length == 0 ? "" : $", static args => {{ {reducer.Checks}return null; }}";
            var run = $"{reducer.Method}(ctx{arguments})";
            var (register, body) = reducer.Result is { } result
                ? ($"ReducerWithResult<Calls.{reducer.Arguments}, Calls.{result}>", $"new Calls.{result}({run})")
                : ($"Reducer<Calls.{reducer.Arguments}>", run);
            code.Line(
                $"world.{register}({CodeWriter.Quote(reducer.Name)}, (ctx, args) => {body}{checks})"
                    + (reducer.Role is { } role ? $".ForRole({CodeWriter.Quote(role)})" : "")
                    + (reducer.EveryMs > 0 ? $".Every({reducer.EveryMs})" : "")
                    + reducer.Size
                    + (reducer.IsForSpectators ? ".ForSpectators()" : "")
                    + (reducer.IsWebhook ? ".Webhook()" : "")
                    + $"{(reducer.IsPredicted ? ".Predicted()" : "")}{(reducer.IsInternal ? ".Internal()" : "")};"
            );
        }
        foreach (var query in game.Queries.Where(query => tables.ContainsKey(query.Arguments)))
        {
            var arguments = tables[query.Arguments].LiveFields.Select(field => $"args.{field.Property}");
            code.Line(
                $"world.Query<Calls.{query.Arguments}, Calls.{query.Result}>({CodeWriter.Quote(query.Name)}, "
                    + $"args => new Calls.{query.Result}({query.Method}({string.Join(", ", arguments)})));"
            );
        }
        code.Close();
    }

    /// <summary>The calls on a table's definition that say how to migrate its stored rows.</summary>
    private static string MigrationsOf(TableModel table, GameModel game, Dictionary<string, TableDeclaration> tables)
    {
        var names = string.Join(", ", table.EarlierNames.Select(CodeWriter.Quote));
        var calls = names.Length > 0 ? $".RenamedFrom({names})" : "";
        calls += table.Version > 1 ? $".AtVersion({table.Version})" : "";
        foreach (var migration in game.Migrations.Where(migration => migration.Record == table.Record))
        {
            var arguments = tables[migration.Arguments].LiveFields.Select(field => $"args.{field.Property}");
            var optional = migration.Parameters.Select((parameter, id) => parameter.HasDefault ? $", {id}" : "");
            calls +=
                $".Migration<Calls.{migration.Arguments}>({migration.From}, {CodeWriter.Quote(migration.Method)}, "
                + $"args => @{migration.Method}({string.Join(", ", arguments)}){string.Concat(optional)})";
        }
        return calls;
    }

    private static void EmitCall(CodeWriter code, ReducerModel reducer, TableDeclaration table)
    {
        var fields = table.LiveFields;
        var parameters = reducer.Parameters.Select(
            (parameter, i) =>
                $"{parameter.Type} {parameter.Name}{(parameter.HasDefault ? " = " + Default(fields[i]) : "")}"
        );
        var values = string.Join(", ", reducer.Parameters.Select(parameter => parameter.Name));
        var (type, returning) = reducer.Result is { } result
            ? ($"<{reducer.ResultType}>", $".Returning<{result}, {reducer.ResultType}>(static result => result.Value)")
            : ("", "");
        var player = reducer.Parameters.FirstOrDefault(parameter => parameter.Type.TrimEnd('?') == Sdk + "PeerId");
        var home = player is null
            ? ""
            : $" {{ Player = {player.Name}{(player.Type.EndsWith("?") ? " ?? default" : "")} }}";
        code.Line($"/// <summary>A call of <c>{reducer.Name}</c>.</summary>");
        code.Line(
            $"{(reducer.IsPublic ? "public" : "internal")} static {Sdk}ReducerCall{type} {reducer.Method}("
                + $"{string.Join(", ", parameters)}) =>"
        );
        code.Line(
            $"    new {Sdk}ReducerCall({CodeWriter.Quote(reducer.Name)}, "
                + $"global::Egregore.Protocol.FlatTable.ToArray(new {reducer.Arguments}({values}))){home}{returning};"
        );
        code.Line();
        EmitArguments(code, table, reducer.Parameters);
        code.Line();
    }

    private static void EmitResult(CodeWriter code, TableDeclaration table, string type)
    {
        var value = new ParameterModel("value", type, HasDefault: false);
        EmitArguments(code, table, new ValueList<ParameterModel>([value]));
        code.Line();
    }

    /// <summary>The class that holds a call's arguments or its return value.</summary>
    private static void EmitArguments(CodeWriter code, TableDeclaration table, ValueList<ParameterModel> parameters)
    {
        var own = string.Join(", ", parameters.Select((parameter, i) => $"{parameter.Type} arg{i}"));
        DeclaredTableEmitter.Emit(code, table, $"internal sealed class {table.Name}({own})", () =>
        {
            for (var i = 0; i < parameters.Count; i++)
            {
                code.Line($"public {parameters[i].Type} {table.LiveFields[i].Property} {{ get; }} = arg{i};");
            }
        });
    }

    /// <summary>
    /// Writes a stub for an invalid table, so that its error causes no further ones.
    /// </summary>
    private static void EmitStub(CodeWriter code, string record, string type)
    {
        const string Wire = "global::Egregore.Protocol.";
        const string Bytes = "global::System.ReadOnlySpan<byte> buffer";
        var owner = $"{Wire}IFlatTable<{type}>";
        var read = $"static {Wire}VerifyError {owner}.TryRead({Bytes}";
        code.Open($"sealed partial record {record} : {owner}");
        code.Line($"static {Wire}TableSchema {owner}.Schema => throw null!;");
        code.Line($"int {owner}.SizeMax => throw null!;");
        code.Line($"{read}, out {type}? value) => throw null!;");
        code.Line($"{read}, {Wire}VerifyLimits limits, out {type}? value) => throw null!;");
        code.Line($"int {owner}.Write(global::System.Span<byte> destination) => throw null!;");
        code.Close();
    }

    private static void EmitRecord(CodeWriter code, TableDeclaration table)
    {
        DeclaredTableEmitter.Emit(code, table, $"sealed partial record {table.Name}", () =>
        {
            DeclaredTableEmitter.EmitIsCopyOf(code, table);
            // C# itself would compare vectors by reference.
            if (table.Fields.Exists(field => field.Type.Kind is TypeKind.Vector or TypeKind.Table))
            {
                RecordEmitter.EmitEquality(code, table, table.LiveFields);
            }
        });
    }

    private static string Default(Field field) =>
        field switch
        {
            { IsOptional: true } => "null",
            { Type.Kind: TypeKind.Scalar or TypeKind.Enum } or { HasDefaultString: true } => field.DefaultCSharp,
            { Type.Kind: TypeKind.Text } => "\"\"",
            _ => "default",
        };
}
