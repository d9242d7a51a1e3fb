using System.Security.Cryptography;
using Egregore.Protocol;
using Egregore.Server.Core.Shared;
using Egregore.World;

namespace Egregore.Server.Core.Regions;

/// <summary>Names the leases that the open transaction of the shared rows needs.</summary>
/// <remarks>
/// <list type="bullet">
/// <item>A player, for each row of that player which it finds by key or changes.</item>
/// <item>A key, to insert a player's row whose key is neither a player nor automatic.</item>
/// <item>A value of an index that it looks up in a table of players' rows, if it also changes that table.</item>
/// <item>A whole table, to change a row that has no player.</item>
/// </list>
/// Other reads need none, so they may miss the newest changes of other regions: scans, counts, rankings, and tables
/// that stay in memory, such as prices. Names need none either.
/// </remarks>
internal sealed class NeededLeases
{
    private const int HashBytes = 12;

    private readonly Database _db;
    private readonly Table _names;
    private readonly HashSet<PeerId> _playersRead = [];
    private readonly List<(Table Table, int Index, byte[] Value)> _lookups = [];

    public NeededLeases(SharedRows rows)
    {
        _db = rows.Db;
        _names = rows.Names;
        foreach (var table in _db.Tables)
        {
            if (table.Source is { } source && table != _names)
                table.Source = new WatchedRows(this, table, source);
        }
    }

    public void Begin()
    {
        _playersRead.Clear();
        _lookups.Clear();
    }

    /// <summary>In order, each once.</summary>
    public string[] List()
    {
        SortedSet<string> names = new(_playersRead.Select(NameOf), StringComparer.Ordinal);
        HashSet<Table> changed = [];
        foreach (var (table, before, after) in _db.Changes)
        {
            if (table == _names || AutoKeyRanges.IsCounters(table))
                continue;
            changed.Add(table);
            foreach (var row in (ReadOnlySpan<object?>)[before, after])
            {
                if (row is not null)
                    names.Add(NameOf(table, row));
            }

            if (before is null && MayCollide(table))
                names.Add($"key:{table.Definition.Name}:{Hash(table.KeyBytes(after!))}");
        }

        foreach (var (table, index, value) in _lookups.Where(lookup => changed.Contains(lookup.Table)))
            names.Add($"index:{table.Definition.Name}:{index}:{Hash(value)}");
        return [.. names];
    }

    private static string NameOf(PeerId player) => $"player:{player}";

    private static string NameOf(Table table, object row) =>
        table.Source is not null && table.PlayerOf(row) is { } player
            ? NameOf(player)
            : $"table:{table.Definition.Name}";

    /// <summary>Whether two regions could insert the same key under different leases.</summary>
    private static bool MayCollide(Table table) =>
        table.Source is not null && !IsKeyedByPlayer(table) && !AutoKeyRanges.HasTakenKeys(table);

    private static bool IsKeyedByPlayer(Table table) => table.GetType().GenericTypeArguments[1] == typeof(PeerId);

    private static string Hash(byte[] value) => Convert.ToHexStringLower(SHA256.HashData(value), 0, HashBytes);

    /// <summary>Notes what a transaction looks up in a table whose rows load on demand.</summary>
    private sealed class WatchedRows(NeededLeases needed, Table table, IRowSource source) : IRowSource
    {
        private readonly bool _isKeyedByPlayer = IsKeyedByPlayer(table);

        public int Count => source.Count;

        public IReadOnlyList<IRanking> Rankings => source.Rankings;

        public object? Find(byte[] key)
        {
            // Also without a row, which another region may just have inserted.
            if (_isKeyedByPlayer && KeyCodec.For<PeerId>().TryRead(key, out var keyed))
                needed._playersRead.Add(keyed);
            var row = source.Find(key);
            if (row is not null && table.PlayerOf(row) is { } player)
                needed._playersRead.Add(player);
            return row;
        }

        public List<object> FindAll(int countMax) => source.FindAll(countMax);

        public List<object> FindWhere(int index, byte[] value, int countMax)
        {
            needed._lookups.Add((table, index, value));
            return source.FindWhere(index, value, countMax);
        }

        public void Write(object? before, object? after) => source.Write(before, after);

        // Other regions hold some of the rows, and learn of changes row by row.
        public bool TryClear() => false;
    }
}
