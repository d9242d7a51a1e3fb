namespace Egregore.World.Journal;

/// <summary>Stored data cannot be converted; the message says why, and what to do.</summary>
#pragma warning disable CA1032, CA1064 // It never escapes from recovery, which turns it into a step of the plan.
internal sealed class MigrationException(string table, string message) : Exception(message)
#pragma warning restore CA1032, CA1064
{
    public string Table => table;
}

/// <summary>Migrates the stored rows of one table to the corresponding table in this version of the game.</summary>
internal sealed class TableMigration
{
    private readonly MigrationHook? _hook;
    private readonly TypeLayout _layout;

    /// <summary>Writes a stored row as a row of the table, or as the arguments of the game's method.</summary>
    private readonly Func<StoredRecord, byte[]>? _converter;

    /// <summary>Why no row can be converted. It matters only if the table has rows.</summary>
    private readonly string? _problem;

    public TableMigration(StoredTable stored, TableDefinition table)
    {
        (Stored, Table, _layout) = (stored, table, TypeLayout.Of(stored.Schema));
        if (stored.Version == table.Version)
        {
            Steps = LayoutComparison.OfRows(_layout, table);
            _converter = LayoutComparison.Widens(Steps) ? row => row.Write(table.Layout()) : null;
            return;
        }
        _hook = table.Migrations.Find(hook => hook.From == stored.Version);
        if (stored.Version > table.Version)
        {
            // This applies even without rows, because a node that runs the newer game may share the journal.
            _problem =
                $"its rows have version {stored.Version}, and the game has version {table.Version}. Run the newer "
                + "game, or restore a backup";
            Steps = [new SchemaStep(SchemaStepKind.Refuse, table.Name, _problem)];
        }
        else if (_hook is null)
        {
            _problem =
                $"its rows have version {stored.Version}, and no method converts them. Write [Migration(From = "
                + $"{stored.Version})] private static {table.Schema.Name}? FromVersion{stored.Version}("
                + $"{SchemaWording.Parameters(_layout)}) => new(...);";
        }
        else
        {
            var parameters = TypeLayout.Of(_hook.Parameters);
            var sources = parameters.Members.ConvertAll(parameter =>
                _layout.Named(parameter.Name)
                ?? _layout.Members.Find(field => !field.IsGone && parameter.WasNamed(field.Name))
            );
            _problem = ProblemOfHook(parameters, sources);
            _converter = row => row.ToArguments(parameters, sources).Write(parameters);
        }
    }

    public StoredTable Stored { get; }

    public TableDefinition Table { get; }

    /// <summary>The changes of its fields; none if a method converts the rows.</summary>
    public List<SchemaStep> Steps { get; } = [];

    public bool IsRenamed => Stored.Id != Table.Id;

    /// <summary>Whether rows are re-encoded and their keys recomputed.</summary>
    public bool Converts => _converter is not null || _problem is not null;

    /// <summary>Whether its rows cannot be loaded as they are.</summary>
    public bool IsNeeded => IsRenamed || Converts;

    public int Converted { get; private set; }

    public int Deleted { get; private set; }

    /// <summary>The first row that the game's method has converted, before and after.</summary>
    public string Example { get; private set; } = "";

    /// <summary>What the game's method has done; null if there is none, or it had no rows.</summary>
    public SchemaStep? Summary =>
        Converted + Deleted == 0 || _hook is null
            ? null
            : new SchemaStep(
                SchemaStepKind.ConvertRows,
                Table.Name,
                $"{_hook.Method} converts {SchemaWording.Count(Converted, "row")} from version {Stored.Version} to "
                    + $"{Table.Version}, and deletes {Deleted}"
            )
            {
                Example = Example,
            };

    /// <summary>Returns a stored row as a row of the table, or null if the game's method deletes it.</summary>
    /// <exception cref="MigrationException">It cannot be converted.</exception>
    public object? Convert(ReadOnlySpan<byte> bytes, Table table)
    {
        if (_problem is not null)
        {
            throw new MigrationException(Table.Name, _problem);
        }
        var row = _hook is not null
            ? RunHook(bytes, table.Database)
            : table.ReadRow(_converter is null ? bytes : _converter(Read(bytes)))
                ?? throw new MigrationException(Table.Name, "a stored row does not fit the types of its fields");
        if (row is not null && Converts && table.CountedSize(row) is var size && size > table.Definition.BytesMax)
        {
            throw Failure(bytes, $"would take {size} bytes; the limit is {table.Definition.BytesMax}");
        }
        (Converted, Deleted) = row is null ? (Converted, Deleted + 1) : (Converted + 1, Deleted);
        return row;
    }

    public MigrationException Failure(ReadOnlySpan<byte> row, string detail) =>
        new(Table.Name, $"{(_converter is null ? "a row" : $"the row {Read(row)}")} {detail}");

    private StoredRecord Read(ReadOnlySpan<byte> row) => StoredRecord.Read(_layout, row);

    private object? RunHook(ReadOnlySpan<byte> bytes, Database db)
    {
        try
        {
            object? row;
            using (db.Meter.Begin())
            {
                row = _hook!.Run(_converter!(Read(bytes)));
            }
            if (row is not null && Example.Length == 0)
            {
                var table = db.Find(Table.Id)!;
                var encoded = new byte[table.RowSizeMax(row)];
                table.WriteRow(row, encoded);
                Example = $"{Read(bytes)} becomes {StoredRecord.Read(Table.Layout(), encoded)}";
            }
            return row;
        }
        catch (Exception exception) when (exception is not OutOfMemoryException)
        {
            throw Failure(bytes, $"makes {_hook!.Method} throw {exception.GetType().Name}: {exception.Message}");
        }
    }

    private string? ProblemOfHook(TypeLayout parameters, List<MemberLayout?> sources)
    {
        for (var id = 0; id < sources.Count; id++)
        {
            var parameter = parameters.Members[id];
            var problem =
                sources[id] is { } field ? LayoutComparison.FindReadProblem(_layout, field, parameters, parameter)
                : _hook!.Optional.Contains(id) ? null
                : "names no stored field. If only some worlds have the field, give the parameter a default";
            if (problem is not null)
            {
                return $"the parameter {SchemaWording.Camel(parameter.Name)} of {_hook!.Method} {problem}. Version "
                    + $"{Stored.Version} has the fields ({SchemaWording.Parameters(_layout)})";
            }
        }
        return null;
    }
}
