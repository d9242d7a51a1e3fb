using System.ComponentModel;
using System.Text;
using Egregore.Protocol;

namespace Egregore.World.Journal;

/// <summary>
/// The layouts of a game's tables, reducers and events. A native client or a zone sends them, because it may run
/// another version of the game, which would give the same bytes another meaning. Thread-safe.
/// </summary>
/// <remarks>
/// Each part is <c>name | u32 hash | version | count | entries of its layout</c>. An entry is a number, which its text
/// follows the first time, so a type that many parts use is sent once.
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class GameLayouts
{
    /// <summary>Further parts are left out.</summary>
    internal const int BytesMax = 48 * 1024;

    /// <summary>Further parts have no entries, so the other side accepts them only if they are unchanged.</summary>
    private const int DetailBytesMax = 32 * 1024;

    // How much larger than ours a received layout may be. This bounds the work that a hostile client can cause.
    private const int ExtraEntriesMax = 256;
    private const int ExtraCharsMax = 8 * 1024;

    /// <summary>It has no entries, and its version is a hash.</summary>
    private const string PredictedPart = "the predicted code";

    private readonly Dictionary<string, Part> _parts = new(StringComparer.Ordinal);
    private readonly ulong _predictedHash;

    /// <summary>The layouts of what clients send and receive, and a hash of what they predict.</summary>
    public GameLayouts(WorldDefinition world)
        : this(
            world.Tables.Where(table => !table.IsHidden),
            [.. world.Reducers.Where(reducer => !reducer.IsInternal)],
            world.Events,
            PredictedHashOf(world)
        ) { }

    internal GameLayouts(
        IEnumerable<TableDefinition> tables,
        ReducerDefinition[] reducers,
        IEnumerable<EventDefinition> events,
        ulong predictedHash = 0
    )
    {
        var (writer, numbers) = (new PartWriter(), new Dictionary<string, int>(StringComparer.Ordinal));
        _predictedHash = predictedHash;
        if (predictedHash != 0)
            new Part([], predictedHash).Write(PredictedPart, writer, numbers);
        var length = writer.Length;
        foreach (var reducer in reducers)
        {
            Add($"reducer {reducer.Name}", reducer.Arguments, isFromClient: true);
            Add($"return value of {reducer.Name}", reducer.IsInternal ? null : reducer.Result);
        }
        foreach (var table in tables)
            Add($"table {table.Name}", table.Schema, table.Version);
        foreach (var declared in events)
            Add($"event {declared.Name}", declared.Schema);
        Bytes = writer.Written[..length];

        void Add(string name, TableSchema? schema, int version = 1, bool isFromClient = false)
        {
            if (schema is null)
                return;
            _parts[name] = new Part(TypeLayout.EntriesOf(schema), (ulong)version)
            {
                Received = isFromClient ? schema : null,
            };
            _parts[name].Write(name, writer, numbers);
            length = writer.Length <= BytesMax ? writer.Length : length;
        }
    }

    /// <summary>What a client sends in <see cref="Hello.Schemas"/>.</summary>
    public ReadOnlyMemory<byte> Bytes { get; }

    /// <summary>
    /// The first part whose bytes the two sides cannot exchange, such as <c>reducer offer</c>; null if there is none.
    /// Parts that only one side has are compatible.
    /// </summary>
    /// <param name="bytes">The other side's <see cref="Bytes"/>, which may be hostile.</param>
    public string? FindMismatch(ReadOnlySpan<byte> bytes) => FindMismatch(bytes, _predictedHash);

    /// <summary>The same for one of the game's rooms, whose netcode may differ from that of the main world.</summary>
    internal string? FindMismatch(ReadOnlySpan<byte> bytes, WorldDefinition room) =>
        FindMismatch(bytes, PredictedHashOf(room));

    private static ulong PredictedHashOf(WorldDefinition world) => world.PredictedCodeHash ^ world.SimulatedTablesHash;

    private string? FindMismatch(ReadOnlySpan<byte> bytes, ulong predictedHash)
    {
        if (predictedHash == _predictedHash && bytes.SequenceEqual(Bytes.Span))
            return null;
        var reader = new PartReader(bytes);
        var (texts, seen) = (new List<string>(), new HashSet<string>(StringComparer.Ordinal));
        while (!reader.IsEnd)
        {
            var (name, hash, version) = (reader.Text(), reader.UInt32(), reader.Varint());
            if (ReadEntries(ref reader, texts) is not { } entries || !seen.Add(name))
                return "the schema";
            if (name == PredictedPart && predictedHash != 0 && version != predictedHash)
                return name;
            if (_parts.TryGetValue(name, out var own) && !own.Accepts(hash, version, entries))
                return name;
        }
        return null;
    }

    private static List<string>? ReadEntries(ref PartReader reader, List<string> texts)
    {
        List<string> entries = [];
        for (var left = reader.Varint(); left > 0 && !reader.Failed; left--)
        {
            var number = reader.Varint();
            if (number > (ulong)texts.Count)
                return null;
            if ((int)number == texts.Count)
                texts.Add(reader.Text());
            entries.Add(texts[(int)number]);
        }
        return reader.Failed ? null : entries;
    }

    private sealed class Part(string[] entries, ulong version)
    {
        private readonly uint _hash = JournalFormat.Crc32C(Encoding.UTF8.GetBytes(string.Join(';', entries)));

        /// <summary>For what clients send: an older one would send zero for a member that has an initializer.</summary>
        public TableSchema? Received { get; init; }

        public bool Accepts(uint otherHash, ulong otherVersion, List<string> others) =>
            otherVersion == version && (otherHash == _hash || CanExchange(others));

        public void Write(string name, PartWriter writer, Dictionary<string, int> numbers)
        {
            var sent = writer.Length + CharsOf(entries) <= DetailBytesMax ? entries : [];
            writer.Text(name);
            writer.UInt32(_hash);
            writer.Varint(version);
            writer.Varint((ulong)sent.Length);
            foreach (var entry in sent)
            {
                var isNew = numbers.TryAdd(entry, numbers.Count);
                writer.Varint((ulong)numbers[entry]);
                if (isNew)
                    writer.Text(entry);
            }
        }

        private static long CharsOf(IEnumerable<string> texts) => texts.Sum(text => (long)text.Length);

        private bool CanExchange(List<string> others) =>
            others.Count <= entries.Length + ExtraEntriesMax
            && CharsOf(others) <= CharsOf(entries) + ExtraCharsMax
            && TypeLayout.Parse(others) is { } other
            && LayoutComparison.CanExchange(
                other,
                Received is null ? TypeLayout.Parse(entries)! : TypeLayout.Of(Received)
            );
    }
}
