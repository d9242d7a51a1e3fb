using Microsoft.CodeAnalysis;

namespace Egregore.Generator.Game;

/// <param name="Method">The game's method.</param>
/// <param name="Record">The record of the table whose rows it returns.</param>
/// <param name="From">The version of the rows that it takes.</param>
/// <param name="Arguments">The name of its parameters' table.</param>
/// <param name="Parameters">All of them.</param>
internal sealed record MigrationModel(
    string Method,
    string Record,
    int From,
    string Arguments,
    ValueList<ParameterModel> Parameters
);

internal sealed partial class GameReader
{
    private readonly List<MigrationModel> _migrations = [];

    /// <summary>A table's earlier names in the world. A record's name stands for its plural too.</summary>
    private static ValueList<string> EarlierNamesOf(INamedTypeSymbol record) =>
        new(
            Names(record, "RenamedFrom")
                .SelectMany(name => new[] { name, GameNames.Plural(name) })
                .Select(GameNames.Snake)
        );

    private int VersionOf(INamedTypeSymbol record, AttributeData table)
    {
        var version = Argument(table, "Version") as int? ?? 1;
        if (version < 1)
        {
            Fail(GameErrorKind.Migration, record, $"the Version of {record.Name} is {version}; the first one is 1");
        }
        return version;
    }

    /// <summary>Reads the migration methods. The tables must have been read.</summary>
    private void ReadMigrations()
    {
        foreach (var method in _game.GetMembers().OfType<IMethodSymbol>())
        {
            if (Find(method, "Migration") is not { } attribute)
            {
                continue;
            }
            var from = Argument(attribute, "From") as int? ?? 1;
            if (ProblemOfMigration(method, from) is { } problem)
            {
                Fail(GameErrorKind.Migration, method, problem);
            }
            else if (Describe(method.Name + Arguments, method, method.Parameters, out var members) is { } schema)
            {
                _schema.Add(schema);
                AddArguments(method, members);
                var parameters = ParametersOf(method.Parameters);
                _migrations.Add(new(method.Name, method.ReturnType.Name, from, method.Name + Arguments, parameters));
            }
        }
    }

    private string? ProblemOfMigration(IMethodSymbol method, int from)
    {
        var row = method.ReturnType;
        if (
            Find(row, "Table") is not { } table
            || !SymbolEqualityComparer.Default.Equals(row.ContainingType, _game)
            || method.Arity > 0
            || Find(method, "Gone") is not null
            || method.Parameters.Any(parameter => parameter.RefKind != RefKind.None)
        )
        {
            return $"declare it as 'static Row? {method.Name}(int id, ...)': it takes the stored fields by name, and "
                + $"returns one of the [Table] records of {_game.Name}";
        }
        if (from < 1 || from >= (Argument(table, "Version") as int? ?? 1))
        {
            return from < 1
                ? $"From is {from}; the first version of a table is 1"
                : $"{method.Name} would never run: write [Table(Version = {from + 1})] on {row.Name}";
        }
        return _migrations.Find(other => other.Record == row.Name && other.From == from) is { } twin
            ? $"{twin.Method} already converts version {from} of {row.Name}: remove one, or correct its From"
            : null;
    }
}
