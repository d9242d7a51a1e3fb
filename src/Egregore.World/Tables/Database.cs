using System.Buffers.Binary;
using System.ComponentModel;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using Egregore.Protocol;
using Egregore.World;

namespace Egregore;

/// <summary>A change to one row. Before is null for an insert, and After is null for a delete.</summary>
internal readonly record struct RowChange(Table Table, object? Before, object? After)
{
    /// <summary>
    /// Returns the type's name. The compiler's version would add unused code to the browser's download.
    /// </summary>
    public override string ToString() => nameof(RowChange);
}

/// <summary>Restores the context that was current before <see cref="Database.EnterReading"/>.</summary>
internal readonly ref struct ReadingScope(ReducerContext? outer)
{
    public void Dispose() => ReducerContext.Enter(outer);
}

/// <summary>
/// All tables of one world, in memory: on the server, in a client's cache or in a replay. Not thread-safe.
/// </summary>
public sealed partial class Database
{
    private readonly Table[] _tables;
    private readonly Dictionary<string, Table> _byName = new(StringComparer.Ordinal);
    private readonly Dictionary<uint, Table> _byId = [];
    private readonly Dictionary<Type, Table> _byRow = [];
    private readonly List<RowChange> _log = [];
    private int _changesMax;
    private ReducerContext? _reading;
    private bool _isInTransaction;

    /// <summary>Null if these tables hold a whole world, and on a client.</summary>
    internal IPartition? Partition { get; set; }

    /// <summary>Records the reads of non-durable tables while a reducer runs on the server; otherwise null.</summary>
    internal ReadLog? Reads { get; set; }

    /// <summary>While a visibility rule runs: marks the tables that it reads, by ordinal. Otherwise null.</summary>
    internal bool[]? RuleReads { get; set; }

    /// <summary>
    /// On the server: returns a pseudonym that the player cannot predict, for choosing its spawn point.
    /// </summary>
    internal Func<PeerId, PeerId>? PseudonymOf { get; set; }

    /// <summary>
    /// Set whenever code opens a table with hidden rows, to read or to write. Clear it before the code to be watched.
    /// </summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public bool HasOpenedHiddenRows { get; set; }

    /// <summary>
    /// The name of the first server-only resource that the open transaction used, which clients of a rollback room
    /// lack; null if there is none.
    /// </summary>
    internal string? UsedSecret { get; set; }

    /// <summary>What the last step rule has returned; see <see cref="WorldBuilder.Simulate"/>.</summary>
    internal IReadOnlyList<ReducerCall> FollowUps { get; set; } = [];

    /// <summary>Set by a module whose rows stop players. Default null.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public IObstacles? Obstacles { get; set; }

    /// <summary>
    /// A callback that modules subscribe to. It is called with the table, the old row and the new row after every
    /// change, including the undoing of one. Null stands for no row. It must neither write nor throw.
    /// </summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public Action<Table, object?, object?>? RowChanged { get; set; }

    /// <summary>Creates the definition's tables, all empty.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public Database(WorldDefinition definition)
    {
        Definition = definition;
        Meter = new StepMeter(definition.Budget);
        _tables = new Table[definition.AllTables.Length];
        for (var i = 0; i < _tables.Length; i++)
        {
            Checkpoint.Reached?.Invoke();
            var table = definition.AllTables[i].Create(this);
            _tables[i] = table;
            _byName.Add(table.Definition.Name, table);
            _byId.Add(table.Definition.Id, table);
            table.IsFirstOfType = _byRow.TryAdd(table.GetType(), table);
        }
        foreach (var table in _tables)
        {
            table.Definition.Extension?.Attach(this);
        }
    }

    /// <summary>The game's registered tables and reducers.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public WorldDefinition Definition { get; }

    /// <summary>Keeps the game's code that runs on these tables within its budget. For hosts.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public StepMeter Meter { get; }

    /// <summary>All tables, including the engine's own.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public ReadOnlySpan<Table> Tables => _tables;

    /// <summary>The world's copy of its players' accounts.</summary>
    /// <exception cref="InvalidOperationException">The game has no accounts.</exception>
    internal Table<KeptAccount, PeerId> Accounts =>
        Find(PlayerAccount.TableName) as Table<KeptAccount, PeerId>
        ?? throw new InvalidOperationException($"This game has no accounts: {PlayerAccount.Missing}.");

    /// <summary>For encoding one row or key at a time.</summary>
    internal PartWriter Scratch => field ??= new();

    /// <summary>Opens the tables to queries: nothing can be written outside of a transaction.</summary>
    internal ReducerContext Reading => _reading ??= new ReducerContext(this) { IsPrediction = true };

    /// <summary>The simulation whose players and time visibility rules read; null for tables alone.</summary>
    internal ISimulationState? SimulationState { get; set; }

    /// <summary>Whether a step of the motion has ever read rows, obstacles or other players.</summary>
    internal bool IsReadBySteps { get; set; }

    internal bool IsInTransaction => _isInTransaction;

    /// <summary>The changes of the open (or just ended) transaction, in order.</summary>
    internal List<RowChange> Changes => _log;

    /// <summary>Returns a table by its handle.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public Table<TRow, TKey> Table<TRow, TKey>(TableDefinition<TRow, TKey> table)
        where TRow : class, IFlatTable<TRow>
        where TKey : notnull => (Table<TRow, TKey>)Resolve(_tables[table.Ordinal]);

    /// <summary>
    /// Returns the first registered table with these row and key types, for code that lacks the table's handle.
    /// </summary>
    /// <exception cref="KeyNotFoundException">No such table.</exception>
    public Table<TRow, TKey> Table<TRow, TKey>()
        where TRow : class, IFlatTable<TRow>
        where TKey : notnull => (Table<TRow, TKey>)Resolve(LocalTable<TRow, TKey>());

    /// <summary>For generated code: returns the table with these row and key types, usually without a search.</summary>
    /// <param name="lastOrdinal">
    /// Where it was found last. Worlds of different games share this variable across threads, so it is only a hint.
    /// </param>
    /// <exception cref="InvalidOperationException">The game has not listed the table's system.</exception>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public Table<TRow, TKey> Table<TRow, TKey>(ref int lastOrdinal)
        where TRow : class, IFlatTable<TRow>
        where TKey : notnull
    {
        var ordinal = lastOrdinal;
        if (ordinal >= _tables.Length || _tables[ordinal] is not Table<TRow, TKey> table)
        {
            table = (Table<TRow, TKey>?)_byRow.GetValueOrDefault(typeof(Table<TRow, TKey>))
                ?? throw NotListed(typeof(TRow));
            lastOrdinal = table.Definition.Ordinal;
        }
        var resolved = Resolve(table);
        return resolved == table ? table : (Table<TRow, TKey>)resolved;
    }

    private static InvalidOperationException NotListed(Type row) =>
        new(
            $"The game has no table of {row.Name}: list {row.DeclaringType?.Name} in Game.Systems, or in Game.Modules "
                + "if it is a module."
        );

    /// <summary>Returns a table by its name, or null.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public Table? Find(string name) => _byName.TryGetValue(name, out var table) ? Resolve(table) : null;

    /// <summary>Copies all rows of a table, in the order of their keys.</summary>
    /// <exception cref="ArgumentException">The game has no table of such rows.</exception>
    public IReadOnlyList<TRow> Rows<TRow>()
        where TRow : class, IFlatTable<TRow>
    {
        var table = Definition.Tables.FirstOrDefault(table => table.GetType().GenericTypeArguments[0] == typeof(TRow))
            ?? throw new ArgumentException($"{Definition.Name} has no table of {typeof(TRow).Name}.");
        return [.. Find(table.Name)!.Objects.Cast<TRow>()];
    }

    /// <summary>
    /// Computes the SHA-256 of all tables, in name order, and their rows, in key order. Equal content gives an equal
    /// hash, regardless of history. The cost is linear in the number of rows.
    /// </summary>
    /// <returns>32 bytes.</returns>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public byte[] StateHash()
    {
        UsedSecret ??= nameof(StateHash);
        return StateHash(publicOnly: false);
    }

    internal byte[] StateHash(bool publicOnly)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var buffer = new byte[4096];
        Table[] sorted = [.. _tables];
        Array.Sort(sorted, static (left, right) => string.CompareOrdinal(left.Definition.Name, right.Definition.Name));
        foreach (var table in sorted)
        {
            var image = table.Image();
            if (image.Count == 0 || (publicOnly && table.Definition.IsPrivate))
            {
                continue;
            }
            BinaryPrimitives.WriteUInt32LittleEndian(buffer, table.Definition.Id);
            BinaryPrimitives.WriteUInt32LittleEndian(buffer.AsSpan(4), (uint)image.Count);
            hash.AppendData(buffer, 0, 8);
            for (var row = 0; row < image.Count; row++)
            {
                var size = image.SizeMax(row) + 4;
                if (size > buffer.Length)
                {
                    buffer = new byte[size * 2];
                }
                var length = image.Write(row, buffer.AsSpan(4));
                BinaryPrimitives.WriteUInt32LittleEndian(buffer, (uint)length);
                hash.AppendData(buffer, 0, length + 4);
            }
        }
        return hash.GetHashAndReset();
    }

    /// <summary>
    /// Copies all rows from a database with the same definition. Rows are immutable, so only references are copied.
    /// </summary>
    internal void CopyFrom(Database other)
    {
        for (var i = 0; i < _tables.Length; i++)
        {
            _tables[i].CopyFrom(other._tables[i]);
        }
    }

    /// <summary>The rows of the tables that the journal stores, as they are now.</summary>
    internal TableImage[] DurableImages() =>
        [.. _tables.Where(table => table.Definition.IsDurable).Select(table => table.Image())];

    /// <summary>
    /// Gives <see cref="Reading"/> the current positions and time. As in a prediction, it changes nothing.
    /// </summary>
    internal void BeginReading()
    {
        if (SimulationState is { } world)
            Reading.Begin(default, world.WorldTimeMs, 0, 0, 0, world.Avatars, prediction: true);
    }

    /// <summary>Makes <see cref="Reading"/> the current context, until the result is disposed.</summary>
    internal ReadingScope EnterReading() => new(ReducerContext.Enter(Reading));

    internal Table? FindLocal(string name) => _byName.GetValueOrDefault(name);

    internal Table? Find(uint id) => _byId.GetValueOrDefault(id);

    internal Table? FindDurable(uint id) => Find(id) is { Definition.IsDurable: true } table ? table : null;

    /// <summary>Opens a transaction. Its writes are logged until it ends.</summary>
    internal void Begin(int changesMax = WorldLimits.RowChangesMax)
    {
        _changesMax = changesMax;
        _log.Reset();
        Cleared.Clear();
        _isInTransaction = true;
    }

    /// <summary>
    /// Raises the open transaction's limit to allow for the engine's own changes, which the engine bounds separately.
    /// </summary>
    internal void AllowChanges(int count) => _changesMax = (int)Math.Min(int.MaxValue, (long)_changesMax + count);

    /// <summary>
    /// Ends the transaction and keeps its writes; <see cref="Changes"/> holds them until the next one begins.
    /// </summary>
    internal void Commit() => _isInTransaction = false;

    /// <summary>Ends the transaction and undoes its writes.</summary>
    internal void Abort()
    {
        _isInTransaction = false;
        Undo(_log);
        _log.Clear();
    }

    /// <summary>Undoes the open transaction's writes of durable tables, and keeps the others.</summary>
    internal void UndoDurable()
    {
        for (var i = _log.Count - 1; i >= 0; i--)
        {
            if (_log[i] is { Table.Definition.IsDurable: true } change)
            {
                change.Table.Undo(change);
            }
        }
        _log.RemoveAll(static change => change.Table.Definition.IsDurable);
    }

    internal static void Undo(List<RowChange> changes)
    {
        for (var i = changes.Count - 1; i >= 0; i--)
        {
            changes[i].Table.Undo(changes[i]);
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    internal void CheckWrite(Table table, int sizeBytes)
    {
        if (!_isInTransaction || _log.Count >= _changesMax || sizeBytes > table.Definition.BytesMax)
            RefuseWrite(table, sizeBytes);
    }

    /// <summary>In a world with parts: lets a scheduled call move with a player.</summary>
    /// <exception cref="ReducerRejectedException">The player belongs to another part.</exception>
    internal void SetHome(ScheduledId id, PeerId player)
    {
        if (Definition.PlayerCalls is not { } calls || player.IsNone)
            return;
        Partition?.RequireOwn(player);
        var call = new PlayerCall
        {
            Id = id.Number,
            At = id.AtMs,
            High = player.High,
            Low = player.Low,
        };
        Table(calls).Insert(call);
    }

    /// <summary>Removes a scheduled call. Returns false if there is none.</summary>
    internal bool Unschedule(ScheduledId id)
    {
        if (Definition.PlayerCalls is { } playerCalls)
            Table(playerCalls).Delete(id);
        return Table(Definition.Scheduled).Delete(id);
    }

    private void RefuseWrite(Table table, int sizeBytes)
    {
        if (!_isInTransaction)
        {
            throw new InvalidOperationException($"Table {table.Definition.Name} can be written only by reducers.");
        }
        if (_log.Count >= _changesMax)
        {
            throw new ReducerRejectedException($"more than {_changesMax} row changes in one transaction");
        }
        var (name, bytesMax) = (table.Definition.Name, table.Definition.BytesMax);
        throw new ReducerRejectedException(
            table.Definition == Definition.Scheduled
                ? $"a scheduled call takes {sizeBytes} bytes; the limit is {bytesMax}. Pass the key of a row instead."
                : $"{name}: a row takes {WorldLimits.Excess(sizeBytes, bytesMax, "Table")}"
        );
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    internal void Log(in RowChange change)
    {
        if (_isInTransaction)
        {
            _log.Add(change);
        }
    }
}
