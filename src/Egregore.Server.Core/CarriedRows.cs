using System.Collections.Concurrent;
using Egregore.Server.Core.Telemetry;
using Egregore.World;
using Egregore.World.Journal;

namespace Egregore.Server.Core;

/// <summary>
/// Carries the game's non-durable tables from one server to the next in the same process, so that a round survives an
/// edit during development. Rows travel as bytes, since the next server has other types for them. Thread-safe.
/// </summary>
internal sealed class CarriedRows
{
    /// <summary>A world's rows wait until it opens again, which an abandoned room never does.</summary>
    private const int WorldsMax = 1_000;

    private readonly ConcurrentDictionary<string, CarriedTable[]> _worlds = new(StringComparer.Ordinal);

    /// <summary>Whether worlds are stopping for a reload. A room that falls asleep loses its rows as usual.</summary>
    public bool IsReloading { get; set; }

    public void Clear() => _worlds.Clear();

    public void Save(WorldSettings world, Database db)
    {
        if (!IsReloading)
            return;
        if (_worlds.Count >= WorldsMax)
            _worlds.Clear();
        _worlds[world.RoomName] =
        [
            .. TablesOf(world.Game, db)
                .Select(table => new CarriedTable(
                    table.Definition.Name,
                    LayoutOf(table).Bytes,
                    [.. table.Objects.Select(row => Encode(table, row))]
                )),
        ];

        static byte[] Encode(Table table, object row)
        {
            var bytes = new byte[table.RowSizeMax(row)];
            return bytes[..table.WriteRow(row, bytes)];
        }
    }

    /// <summary>Restores each table, unless one of its fields has changed its meaning.</summary>
    public void Restore(WorldSettings world, Transactor transactor, WorldLog log)
    {
        if (!_worlds.TryRemove(world.RoomName, out var saved))
            return;
        foreach (var table in TablesOf(world.Game, transactor.Db))
        {
            if (Array.Find(saved, one => one.Name == table.Definition.Name) is not { } carried)
                continue;
            if (LayoutOf(table).FindMismatch(carried.Layout.Span) is { } changed)
            {
                log.LogNotCarried(carried.Name, carried.Rows.Length, changed);
                continue;
            }

            transactor.Write(() =>
            {
                transactor.Db.AllowChanges(table.Count + carried.Rows.Length);
                table.DeleteAll();
                foreach (var row in carried.Rows)
                    table.TryPutBytes(row);
            });
        }
    }

    private static GameLayouts LayoutOf(Table table) => new([table.Definition], [], []);

    /// <summary>The tables of the engine's modules describe objects in memory, so they start afresh.</summary>
    private static IEnumerable<Table> TablesOf(Game game, Database db) =>
        db
            .Tables.ToArray()
            .Where(table => table.Definition is { IsDurable: false, IsDerived: false, IsShared: false })
            .Where(table =>
                table.Definition.GetType().GenericTypeArguments[0] is var row
                && (
                    row == typeof(KeyCounter)
                    || row.Assembly == game.GetType().Assembly
                    || !row.Assembly.FullName!.StartsWith("Egregore.", StringComparison.Ordinal)
                )
            );

    private sealed record CarriedTable(string Name, ReadOnlyMemory<byte> Layout, byte[][] Rows);
}
