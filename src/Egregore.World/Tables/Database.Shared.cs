using System.Runtime.CompilerServices;
using Egregore.Protocol;
using Egregore.World;

namespace Egregore;

/// <content>Tables that all worlds of a game share.</content>
public sealed partial class Database
{
    /// <summary>Null except in a world on the server whose game has shared tables.</summary>
    internal ISharedDatabase? Shared { get; set; }

    /// <summary>
    /// The maximum number of rows of a shared table that a reducer may iterate over; the journal stores them.
    /// </summary>
    internal int SharedRowsMax { get; set; } = int.MaxValue;

    /// <summary>
    /// Whether the running code cannot wait for rows, so that it must not open tables that load them.
    /// </summary>
    internal bool RefusesOnDemandTables { get; set; }

    /// <summary>The shared tables that the open transaction has cleared without recording their rows.</summary>
    internal List<Table> Cleared { get; } = [];

    /// <summary>In a replay: the read results that the reducer got on the server, in order. Otherwise null.</summary>
    internal Queue<byte>? Recorded { get; set; }

    /// <summary>A table of this database, which for a shared table is the world's mirror.</summary>
    internal Table<TRow, TKey> LocalTable<TRow, TKey>()
        where TRow : class, IFlatTable<TRow>
        where TKey : notnull
    {
        var ordinal = LastOrdinal<TRow>.Value;
        if (ordinal < _tables.Length && _tables[ordinal] is Table<TRow, TKey> { IsFirstOfType: true } known)
            return known;
        var table = _byRow.GetValueOrDefault(typeof(Table<TRow, TKey>))
            ?? throw new KeyNotFoundException($"No table of {typeof(TRow)} by {typeof(TKey)}.");
        LastOrdinal<TRow>.Value = table.Definition.Ordinal;
        return (Table<TRow, TKey>)table;
    }

    /// <summary>Records a number for the journal and returns it. A replay gets the recorded number instead.</summary>
    internal int RecordOrReplay(int number)
    {
        if (Recorded is null)
        {
            Reads?.RecordNumber(number);
            return number;
        }

        number = 0;
        for (var shift = 0; shift < 32 && Recorded.TryDequeue(out var part); shift += 8)
            number |= part << shift;
        return number;
    }

    /// <summary>A reducer on the server gets the shared rows themselves; all other code gets the mirror.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private Table Resolve(Table table)
    {
        table.Unpack?.Invoke(table);
        HasOpenedHiddenRows |= table.Definition.HasSecrets;
        // Ties in a ranking depend on rows that only the server has.
        if (!table.Definition.IsSimulated || table.Definition.Rankings.Count > 0)
            UsedSecret ??= table.Definition.Name;
        return table.Definition.IsShared || table.Source is not null ? ResolveShared(table) : table;
    }

    private Table ResolveShared(Table table)
    {
        if (RefusesOnDemandTables && table.Source is not null)
        {
            throw new InvalidOperationException(
                $"ReadShared cannot read the table {table.Definition.Name}, whose rows load on demand. Call a reducer."
            );
        }

        if (!table.Definition.IsShared || Shared is null)
            return table;
        if (Reads is not null)
            return Shared.Open(table.Definition)._tables[table.Definition.Ordinal];
        if (RuleReads is not null && table.Definition.Mirroring == Mirroring.None)
        {
            throw new InvalidOperationException(
                $"A visibility method reads the table {table.Definition.Name}, which rooms do not mirror. "
                    + "Let a reducer copy what the method needs into a table of the room."
            );
        }

        return table;
    }

    /// <summary>Where a row's table was found last, in any game. It is only a hint.</summary>
    private static class LastOrdinal<TRow>
    {
        public static int Value;
    }
}

/// <summary>Which rows of a shared table a world mirrors for its players.</summary>
internal enum Mirroring
{
    None,

    /// <summary>The rows of the players who have a session in it.</summary>
    Players,
    All,
}
