using System.Globalization;
using System.Text;
using Egregore.Protocol;
using Egregore.Server.Core.Telemetry;
using Egregore.World;
using Egregore.World.Journal;

namespace Egregore.Server.Core;

/// <summary>
/// Carries a world's non-durable tables over a planned stop, such as a deploy, a move or an edit during development.
/// They wait in its journal, with their layouts, since the next version of the game may have other types for them.
/// </summary>
/// <remarks>
/// The parts together hold, for each table: <c>name | u32 version | u32 length | layout | u32 count |
/// (u32 length | row)*</c>. The layout ends with a type <c>$privacy</c>, whose note is the table's
/// <see cref="StoredTable.Privacy"/>, and whose members are its private fields.
/// </remarks>
internal sealed class CarriedRows(Game game, Transactor transactor, WorldLog log)
{
    /// <summary>Half of what may wait for the journal. A table that would exceed it is left out.</summary>
    private const int BytesMax = 8 << 20;

    private const int PartBytes = 15_000;
    private const string PrivacyType = "$privacy";

    private readonly Table<CarriedPart, int> _parts = transactor.Db.Table<CarriedPart, int>();

    /// <summary>Whether the world has opened with such rows, and has not forgotten them yet.</summary>
    public bool AreStored => _parts.Count > 0;

    /// <summary>Whether all its tables are as they were before the stop, so that no hook has to rebuild them.</summary>
    public bool AreRestored { get; private set; }

    /// <summary>Call it last before the world stops.</summary>
    /// <param name="isAsleep">Whether it stops because it is empty. It then keeps only a rollback match.</param>
    public void Store(bool isAsleep)
    {
        var all = new PartWriter();
        foreach (var table in Tables().Where(table => !isAsleep || table.Definition.IsSimulated))
        {
            var bytes = Encode(table, BytesMax - all.Length);
            if (bytes is null)
                log.LogNotCarried(table.Definition.Name, table.Count, "it is too large");
            all.Raw(bytes);
        }

        Forget();
        transactor.Write(() =>
        {
            foreach (var (index, bytes) in all.Written.ToArray().Chunk(PartBytes).Index())
                ((Table)_parts).Put(new CarriedPart { Index = index, Bytes = bytes });
        });
    }

    /// <summary>Replaces the rows of each table that can be migrated as a durable one would be.</summary>
    /// <param name="hasMatch">Whether a rollback match has been recovered, with the same public rows.</param>
    public void Restore(bool hasMatch)
    {
        var tables = Tables().Where(table => !hasMatch || !table.Definition.IsSimulated).ToList();
        var reader = new PartReader([.. _parts.Rows.SelectMany(part => part.Bytes.ToArray())]);
        while (!reader.IsEnd && !reader.Failed)
        {
            var name = reader.Text();
            var version = (int)reader.UInt32();
            var schema = new TableSchema(name, [], 0) { Layout = Encoding.UTF8.GetString(reader.Raw(reader.UInt32())) };
            List<byte[]> rows = [];
            for (var left = reader.UInt32(); left > 0 && !reader.Failed; left--)
                rows.Add(reader.Raw(reader.UInt32()).ToArray());
            if (reader.Failed || tables.Find(one => IsNamed(one.Definition, name)) is not { } table)
                continue;
            try
            {
                var privacy = TypeLayout.Of(schema).Types.GetValueOrDefault(PrivacyType);
                var stored = StoredTable.Of(table.Definition) with
                {
                    Schema = schema,
                    Version = version,
                    Privacy = int.Parse(privacy?.Note ?? "0", CultureInfo.InvariantCulture),
                    PrivateFields = privacy?.Members.ConvertAll(field => field.Name) ?? [],
                };
                Replace(table, Convert(new TableMigration(stored, table.Definition), rows, table));
                tables.Remove(table);
            }
            catch (MigrationException exception)
            {
                log.LogNotCarried(name, rows.Count, exception.Message);
            }
        }

        AreRestored = AreStored && tables.Count == 0;
        Forget();
    }

    /// <summary>
    /// Call it before anything else may be stored, since a failed write brings the parts back. A crash must not restore
    /// rows that are older than the durable ones.
    /// </summary>
    public void Forget()
    {
        if (AreStored)
            transactor.Write(_parts.DeleteAll);
    }

    private static bool IsNamed(TableDefinition table, string name) =>
        table.Name == name || table.EarlierNames.Any(earlier => SchemaWording.IsSameName(earlier, name));

    /// <exception cref="MigrationException">The rows would change their meaning, or show a secret.</exception>
    private static object[] Convert(TableMigration migration, List<byte[]> rows, Table table)
    {
        var refusals = migration
            .Steps.Where(step => step.Kind == SchemaStepKind.Refuse)
            .Select(step => step.Text)
            .Concat(PrivacyComparison.FindRevelations(migration.Stored, migration.Table, () => "rows"));
        return rows.Count > 0 && refusals.FirstOrDefault() is { } refusal
            ? throw new MigrationException(migration.Table.Name, refusal)
            : [.. rows.Select(row => migration.Convert(row, table)).OfType<object>()];
    }

    private static string LayoutOf(TableDefinition table)
    {
        string[] entries =
        [
            .. TypeLayout.EntriesOf(table.Schema),
            $"table|{PrivacyType}|{StoredTable.PrivacyOf(table)}",
            .. table.PrivateFieldNames.Select((name, i) => $"{i}|{name}||||"),
        ];
        return $"{string.Join(';', entries)};";
    }

    /// <summary>Null if it needs more than the given bytes.</summary>
    private static byte[]? Encode(Table table, int bytesMax)
    {
        var to = new PartWriter();
        to.Text(table.Definition.Name);
        to.UInt32((uint)table.Definition.Version);
        Add(Encoding.UTF8.GetBytes(LayoutOf(table.Definition)));
        to.UInt32((uint)table.Count);
        foreach (var row in table.Objects.TakeWhile(_ => to.Length <= bytesMax))
        {
            var bytes = new byte[table.RowSizeMax(row)];
            Add(bytes.AsSpan(0, table.WriteRow(row, bytes)));
        }

        return to.Length <= bytesMax ? to.Written.ToArray() : null;

        void Add(ReadOnlySpan<byte> bytes)
        {
            to.UInt32((uint)bytes.Length);
            to.Raw(bytes);
        }
    }

    private void Replace(Table table, object[] rows) =>
        transactor.Write(() =>
        {
            transactor.Db.AllowChanges(table.Count + rows.Length);
            table.DeleteAll();
            foreach (var row in rows)
                table.Put(row);
        });

    /// <summary>Outside a rollback match, the tables of the engine's modules describe objects in memory.</summary>
    private IEnumerable<Table> Tables() =>
        transactor
            .Db.Tables.ToArray()
            .Where(table => table.Definition is { IsDurable: false, IsDerived: false, IsShared: false })
            .Where(table =>
                table.Definition.IsSimulated || IsOfGame(table.Definition.GetType().GenericTypeArguments[0])
            );

    private bool IsOfGame(Type row) =>
        (row == typeof(KeyCounter) && transactor.Definition.HasNonDurableTables)
        || row.Assembly == game.GetType().Assembly
        || !row.Assembly.FullName!.StartsWith("Egregore.", StringComparison.Ordinal);
}
