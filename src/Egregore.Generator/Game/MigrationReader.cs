using Microsoft.CodeAnalysis;
using static Egregore.Generator.Game.Symbols;

namespace Egregore.Generator.Game;

/// <summary>Reads the versions and earlier names of tables, and the methods that convert stored rows.</summary>
internal static class MigrationReader
{
    /// <summary>A table's previous registered names. A record's name also covers its plural.</summary>
    public static ValueList<string> EarlierNamesOf(INamedTypeSymbol record) =>
        new(
            Names(record, "RenamedFrom")
                .SelectMany(name => new[] { name, GameNames.Plural(name) })
                .Select(GameNames.Snake)
        );

    public static int VersionOf(DeclarationContext context, INamedTypeSymbol record, AttributeData table)
    {
        var version = Argument(table, "Version") as int? ?? 1;
        if (version < 1)
        {
            context.Fail(
                GameErrorKind.Migration,
                record,
                $"the Version of {record.Name} is {version}; versions start at 1"
            );
        }
        return version;
    }

    public static ValueList<MigrationModel> Read(DeclarationContext context)
    {
        List<MigrationModel> migrations = [];
        foreach (var method in context.Methods)
        {
            if (Find(method, "Migration") is not { } attribute)
            {
                continue;
            }
            var from = Argument(attribute, "From") as int? ?? 1;
            if (ProblemOf(context, migrations, method, from) is { } problem)
            {
                context.Fail(GameErrorKind.Migration, method, problem);
            }
            else if (context.TryAddCall(method, method.Parameters, result: null))
            {
                var parameters = ParameterModel.ListOf(method.Parameters);
                migrations.Add(
                    new(method.Name, method.ReturnType.Name, from, method.Name + GameNames.ArgumentsSuffix, parameters)
                );
            }
        }

        return new(migrations);
    }

    private static string? ProblemOf(
        DeclarationContext context,
        List<MigrationModel> migrations,
        IMethodSymbol method,
        int from
    )
    {
        var row = method.ReturnType;
        if (
            Find(row, "Table") is not { } table
            || !SymbolEqualityComparer.Default.Equals(row.ContainingType, context.Game)
            || method.Arity > 0
            || Find(method, "Gone") is not null
            || HasRefParameters(method)
        )
        {
            return $"declare it as 'static Row? {method.Name}(int id, ...)': it takes the stored fields by name, and "
                + $"returns one of the [Table] records of {context.Game.Name}";
        }
        if (from < 1 || from >= (Argument(table, "Version") as int? ?? 1))
        {
            return from < 1
                ? $"From is {from}; the first version of a table is 1"
                : $"{method.Name} would never run: write [Table(Version = {from + 1})] on {row.Name}";
        }
        return migrations.Find(other => other.Record == row.Name && other.From == from) is { } twin
            ? $"{twin.Method} already converts version {from} of {row.Name}: remove one, or correct its From"
            : null;
    }
}
