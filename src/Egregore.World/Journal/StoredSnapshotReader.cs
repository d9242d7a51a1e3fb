using System.Buffers.Binary;
using System.Collections.Immutable;
using System.Text;
using Egregore.Protocol;

namespace Egregore.World.Journal;

/// <summary>A snapshot's first part: its position in the journal, and the schemas.</summary>
internal sealed record StoredSnapshotHeader(
    string Game,
    int GameVersion,
    ulong Number,
    ulong Transaction,
    long WorldTimeMs,
    ImmutableArray<byte> Head,
    IReadOnlyList<StoredTable> Tables
)
{
    /// <summary>An entry among the reducers, whose layout lists the names of those that the rules schedule.</summary>
    public const string ScheduledEntry = "$scheduled";

    public required IReadOnlyList<StoredReducer> Reducers { get; init; }

    public required int ZoneCells { get; init; }

    /// <summary>The bytes of all schemas, as stored.</summary>
    public ReadOnlyMemory<byte> Schemas { get; init; }

    /// <summary>Whether the stored version's rules may schedule a reducer.</summary>
    public bool Schedules(string reducer) =>
        Reducers.Any(one => one.Name == ScheduledEntry && one.Schema.Layout.Split(';').Contains(reducer));

    /// <summary>Whether a new snapshot would record the same schemas.</summary>
    public bool Describes(WorldDefinition definition, RetainedTables retained)
    {
        var part = new PartWriter();
        WriteSchemas(part, definition, retained);
        return part.Written.Span.SequenceEqual(Schemas.Span);
    }

    public static byte[] Write(
        WorldDefinition definition,
        RetainedTables retained,
        ulong number,
        ulong transaction,
        long worldTimeMs,
        ReadOnlySpan<byte> head
    )
    {
        var part = new PartWriter();
        part.Text(definition.Name);
        part.UInt32((uint)definition.Version);
        part.UInt64(number);
        part.UInt64(transaction);
        part.Int64(worldTimeMs);
        part.Raw(head);
        WriteSchemas(part, definition, retained);
        return part.Written.ToArray();
    }

    private static void WriteSchemas(PartWriter part, WorldDefinition definition, RetainedTables retained)
    {
        StoredTable[] tables =
        [
            .. definition.DurableTables.Select(StoredTable.Of),
            .. retained.Tables.Select(table => table.Table),
        ];
        part.UInt16(tables.Length);
        foreach (var table in tables)
        {
            part.Text(table.Name);
            part.UInt32(table.Id);
            part.Text(table.KeyType);
            part.Text(table.Schema.Name);
            part.UInt64(table.Schema.Hash);
            part.UInt16(table.IsKept ? 1 : 0);
            WriteFields(part, table.Schema, table.PrivateFields);
        }
        foreach (var table in tables)
        {
            part.UInt16(table.Privacy);
            WriteLayout(part, table.Schema);
        }
        var reducers = definition
            .Reducers.Where(reducer => reducer.Arguments is not null)
            .Select(reducer => new StoredReducer(reducer.Name, reducer.Arguments!))
            .ToList();
        if (definition.ScheduledReducers is [_, ..] names)
            reducers.Add(new(ScheduledEntry, new TableSchema("", [], 0) { Layout = string.Join(';', names) }));
        part.UInt16(reducers.Count);
        foreach (var (name, arguments) in reducers)
        {
            part.Text(name);
            part.Text(arguments.Name);
            part.UInt64(arguments.Hash);
            WriteFields(part, arguments, privateFields: []);
            WriteLayout(part, arguments);
        }
        part.UInt32((uint)definition.ZoneCells);
        if (Array.Exists(tables, table => table.Version != 1))
        {
            Array.ForEach(tables, table => part.UInt32((uint)table.Version));
        }
    }

    private static void WriteFields(PartWriter part, TableSchema schema, IReadOnlyList<string> privateFields)
    {
        part.UInt16(schema.Fields.Length);
        foreach (var field in schema.Fields)
        {
            part.UInt16(field.Id);
            part.Text(field.Name);
            part.Text(field.Type);
            part.Text(field.Default);
            var isPrivate = privateFields.Contains(field.Name);
            part.UInt16((field.Required ? 1 : 0) | (field.Deprecated ? 2 : 0) | (isPrivate ? 4 : 0));
        }
    }

    private static void WriteLayout(PartWriter part, TableSchema schema)
    {
        var bytes = Encoding.UTF8.GetBytes(schema.Layout);
        part.UInt32((uint)bytes.Length);
        part.Raw(bytes);
    }
}

/// <summary>Reads a snapshot into a database; one corrupt part makes all of it unusable.</summary>
internal static class StoredSnapshotReader
{
    /// <exception cref="JournalStoreException">The header is intact, but in another format.</exception>
    public static bool TryReadHeader(ReadOnlySpan<byte> part, out StoredSnapshotHeader? header)
    {
        header = null;
        if (!TryReadPart(part, out var kind, out var payload) || kind != 1)
        {
            return false;
        }
        var reader = new PartReader(payload);
        var game = reader.Text();
        var version = (int)reader.UInt32();
        var number = reader.UInt64();
        var transaction = reader.UInt64();
        var time = reader.Int64();
        ImmutableArray<byte> head = [.. reader.Raw(JournalFormat.HashBytes)];
        var schemas = payload[^reader.Left..].ToArray();
        int count = reader.UInt16();
        var tables = new List<StoredTable>();
        for (var i = 0; i < count && !reader.Failed; i++)
        {
            var name = reader.Text();
            var id = reader.UInt32();
            var key = reader.Text();
            var schema = reader.Text();
            var hash = reader.UInt64();
            var retained = reader.UInt16() != 0;
            var fields = new TableSchema(schema, ReadFields(ref reader, out var privateFields), hash);
            tables.Add(new StoredTable(name, id, key, fields, retained, 0) { PrivateFields = privateFields });
        }
        if (!reader.Failed && reader.IsEnd)
        {
            throw StoredFormat.Unreleased("the journal");
        }
        for (var i = 0; i < tables.Count; i++)
        {
            tables[i] = tables[i] with
            {
                Privacy = reader.UInt16(),
                Schema = tables[i].Schema with { Layout = ReadLayout(ref reader) },
            };
        }
        header = new StoredSnapshotHeader(game, version, number, transaction, time, head, tables)
        {
            Schemas = schemas,
            Reducers = ReadReducers(ref reader),
            ZoneCells = (int)reader.UInt32(),
        };
        if (reader.Left == sizeof(uint) * tables.Count)
        {
            for (var i = 0; i < tables.Count; i++)
            {
                tables[i] = tables[i] with { Version = (int)reader.UInt32() };
            }
        }
        if (!reader.Failed && !reader.IsEnd)
        {
            throw StoredFormat.Newer("the journal");
        }
        return !reader.Failed;
    }

    private static List<StoredReducer> ReadReducers(ref PartReader reader)
    {
        var reducers = new List<StoredReducer>();
        for (int left = reader.UInt16(); left > 0 && !reader.Failed; left--)
        {
            var name = reader.Text();
            var schema = reader.Text();
            var hash = reader.UInt64();
            var fields = ReadFields(ref reader, out _);
            var arguments = new TableSchema(schema, fields, hash) { Layout = ReadLayout(ref reader) };
            reducers.Add(new StoredReducer(name, arguments));
        }
        return reducers;
    }

    private static ImmutableArray<FieldSchema> ReadFields(ref PartReader reader, out List<string> privateFields)
    {
        privateFields = [];
        var fields = ImmutableArray.CreateBuilder<FieldSchema>();
        for (int left = reader.UInt16(); left > 0 && !reader.Failed; left--)
        {
            int id = reader.UInt16();
            var name = reader.Text();
            var type = reader.Text();
            var fallback = reader.Text();
            int flags = reader.UInt16();
            fields.Add(new FieldSchema(id, name, type, fallback, (flags & 1) != 0, (flags & 2) != 0));
            if ((flags & 4) != 0)
                privateFields.Add(name);
        }
        return fields.ToImmutable();
    }

    private static string ReadLayout(ref PartReader reader) => Encoding.UTF8.GetString(reader.Raw(reader.UInt32()));

    /// <summary>Reads all parts. Returns what is wrong, or null.</summary>
    public static string? TryRead(
        IEnumerable<ReadOnlyMemory<byte>> parts,
        Func<StoredSnapshotHeader, SnapshotTarget> begin,
        out SnapshotTarget? target
    )
    {
        target = null;
        var chain = new byte[JournalFormat.HashBytes];
        var ended = false;
        ulong rows = 0;
        var number = 0;
        using var next = parts.GetEnumerator();
        while (next.MoveNext())
        {
            var part = next.Current;
            // No checksum covers the version, so one part with a higher version may be damage. Two are not.
            if (IsNewer(part.Span))
            {
                return next.MoveNext() && IsNewer(next.Current.Span)
                    ? throw StoredFormat.Newer("the journal")
                    : $"part {number} has the wrong version";
            }
            if (ended || !TryReadPart(part.Span, out var kind, out var payload))
            {
                return $"part {number} is corrupt";
            }
            bool good;
            switch (kind)
            {
                case 1 when target is null && TryReadHeader(part.Span, out var header):
                    target = begin(header!);
                    good = true;
                    break;
                case 2 when target is not null:
                    good = ReadRows(payload, target, ref rows);
                    break;
                case 3 when target is not null:
                    good = ReadSessions(payload, target);
                    break;
                case 4 when target is not null:
                    good =
                        payload.Length == 8 + JournalFormat.HashBytes
                        && BinaryPrimitives.ReadUInt64LittleEndian(payload) == rows
                        && payload[8..].SequenceEqual(chain);
                    ended = good;
                    break;
                default:
                    good = false;
                    break;
            }
            if (!good)
            {
                return $"part {number} contradicts itself";
            }
            SnapshotJob.Chain(chain, part.Span);
            number++;
        }
        return ended ? null : "its end is missing";
    }

    private static bool IsNewer(ReadOnlySpan<byte> part) =>
        part.Length >= SnapshotJob.PartHeaderBytes
        && BinaryPrimitives.ReadUInt32LittleEndian(part) == JournalFormat.SnapshotMagic
        && BinaryPrimitives.ReadUInt16LittleEndian(part[4..]) > JournalFormat.SnapshotVersion;

    private static bool ReadRows(ReadOnlySpan<byte> payload, SnapshotTarget target, ref ulong rows)
    {
        var reader = new PartReader(payload);
        var id = reader.UInt32();
        var count = reader.UInt32();
        for (uint i = 0; i < count; i++)
        {
            var key = reader.Raw(reader.UInt16());
            var row = reader.Raw(reader.UInt32());
            if (reader.Failed)
            {
                return false;
            }
            target.Apply(id, key, row, delete: false);
            rows++;
        }
        return reader.IsEnd;
    }

    private static bool ReadSessions(ReadOnlySpan<byte> payload, SnapshotTarget target)
    {
        var reader = new PartReader(payload);
        var count = reader.UInt32();
        for (uint i = 0; i < count && !reader.Failed; i++)
        {
            target.Add(SessionState.Read(ref reader));
        }
        return !reader.Failed && reader.IsEnd;
    }

    private static bool TryReadPart(ReadOnlySpan<byte> part, out int kind, out ReadOnlySpan<byte> payload)
    {
        kind = 0;
        payload = default;
        if (
            part.Length < SnapshotJob.PartHeaderBytes
            || BinaryPrimitives.ReadUInt32LittleEndian(part) != JournalFormat.SnapshotMagic
            || BinaryPrimitives.ReadUInt16LittleEndian(part[4..]) != JournalFormat.SnapshotVersion
            || BinaryPrimitives.ReadInt32LittleEndian(part[8..]) != part.Length - SnapshotJob.PartHeaderBytes
        )
        {
            return false;
        }
        kind = BinaryPrimitives.ReadUInt16LittleEndian(part[6..]);
        payload = part[SnapshotJob.PartHeaderBytes..];
        return JournalFormat.Crc32C(payload) == BinaryPrimitives.ReadUInt32LittleEndian(part[12..]);
    }
}
