using System.Collections.Immutable;
using System.ComponentModel;
using Egregore.Protocol;

namespace Egregore.World.Journal;

/// <summary>What a step of a <see cref="SchemaPlan"/> does.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum SchemaStepKind
{
    /// <summary>A new table, which begins empty.</summary>
    AddTable,

    /// <summary>
    /// A table that this version lacks; its rows are set aside in the journal, and are restored by a version that has
    /// the table.
    /// </summary>
    KeepTable,

    /// <summary>A table that this version lacks; its rows are dropped.</summary>
    DropTable,

    /// <summary>A field that old rows do not have; they read its default.</summary>
    AddField,

    /// <summary>The same field under another name, as the game declares.</summary>
    RenameField,

    /// <summary>A field that is no longer read; its bytes are dropped the next time its row is written.</summary>
    DeprecateField,

    /// <summary>A change that cannot be applied; the text says why, and what to do instead.</summary>
    Refuse,

    /// <summary>The same table under another name, as the game declares.</summary>
    RenameTable,

    /// <summary>A field whose new type holds all values of the old one; its rows are re-encoded.</summary>
    WidenField,

    /// <summary>Rows of a table's earlier version, which a method of the game converts.</summary>
    ConvertRows,
}

/// <summary>One step, with a human-readable description.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record SchemaStep(SchemaStepKind Kind, string Table, string Text)
{
    /// <summary>One converted row, before and after; otherwise empty. It is players' data, so do not log it.</summary>
    public string Example { get; init; } = "";
}

/// <summary>
/// The steps that migrate the stored rows to this version of the game. They can be previewed, and never erase a world.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record SchemaPlan(ImmutableArray<SchemaStep> Steps)
{
    /// <summary>Whether there is nothing to do.</summary>
    public bool IsEmpty => Steps.IsEmpty;

    /// <summary>
    /// Whether a step cannot be applied. If so, the world does not start, and its journal is unchanged.
    /// </summary>
    public bool IsRefused => Steps.Any(step => step.Kind == SchemaStepKind.Refuse);

    /// <summary>The steps as human-readable lines.</summary>
    public IReadOnlyList<string> Preview() => [.. Steps.Select(step => $"{step.Kind}: {step.Table}: {step.Text}")];

    /// <summary>The exception that lists the refused steps.</summary>
    /// <param name="world">What could not be opened, such as <c>its world</c>.</param>
    public SchemaRefusedException ToException(string world) =>
        new(
            $"This version of the game cannot take over {world}. Nothing was changed.\n"
                + string.Concat(
                    Steps
                        .Where(step => step.Kind == SchemaStepKind.Refuse)
                        .Select(step => $"  {step.Table}: {step.Text}\n")
                )
                + "Any other change to a table needs a higher [Table(Version = ...)] and a [Migration] method. "
                + "If the stored data is not needed, move it elsewhere to start over."
        );
}

/// <summary>A table as a snapshot describes it.</summary>
/// <param name="Name">The table's registered name.</param>
/// <param name="Id">The table's id in the journal.</param>
/// <param name="KeyType">The name of the key's type.</param>
/// <param name="Schema">The schema of its rows.</param>
/// <param name="IsKept">Whether the version that wrote the snapshot did not have the table.</param>
/// <param name="Privacy">0: public, 1: players see some rows, 2: they see none.</param>
internal sealed record StoredTable(string Name, uint Id, string KeyType, TableSchema Schema, bool IsKept, int Privacy)
{
    /// <summary>The version of its rows.</summary>
    public int Version { get; init; } = 1;

    /// <summary>The names of the fields that players do not get.</summary>
    public IReadOnlyList<string> PrivateFields { get; init; } = [];

    public static StoredTable Of(TableDefinition table) =>
        new(table.Name, table.Id, table.KeyType, table.Schema, false, PrivacyOf(table))
        {
            Version = table.Version,
            PrivateFields = table.PrivateFieldNames,
        };

    public static int PrivacyOf(TableDefinition table) =>
        table.IsHidden ? 2
        : table.IsPrivate ? 1
        : 0;
}

/// <summary>A reducer as a snapshot describes it: its name, and the schema of its arguments.</summary>
internal sealed record StoredReducer(string Name, TableSchema Schema);

/// <summary>Rows of tables that this version of the game lacks, as bytes by key.</summary>
internal sealed class RetainedTables
{
    private readonly Dictionary<uint, RetainedTable> _byId = [];
    private readonly List<RetainedTable> _tables = [];

    public IReadOnlyList<RetainedTable> Tables => _tables;

    public RetainedTable? Find(uint id) => _byId.GetValueOrDefault(id);

    public void Add(StoredTable table)
    {
        var retained = new RetainedTable(table with { IsKept = true });
        _byId.Add(table.Id, retained);
        _tables.Add(retained);
    }
}

internal sealed class RetainedTable(StoredTable table)
{
    public StoredTable Table { get; } = table;

    /// <summary>The rows, indexed by their key's bytes in hexadecimal, which sorts them in byte order.</summary>
    public SortedDictionary<string, byte[]> Rows { get; } = new(StringComparer.Ordinal);

    public void Apply(ReadOnlySpan<byte> key, ReadOnlySpan<byte> row, bool delete)
    {
        var name = Convert.ToHexString(key);
        if (delete)
        {
            Rows.Remove(name);
        }
        else
        {
            Rows[name] = row.ToArray();
        }
    }
}
