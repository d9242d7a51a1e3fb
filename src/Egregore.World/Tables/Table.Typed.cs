using System.Collections;
using System.ComponentModel;
using System.Runtime.CompilerServices;
using Egregore.Protocol;
using Egregore.World;

namespace Egregore;

/// <summary>The rows of one table. Rows are immutable records: to change one, put another with the same key.</summary>
/// <remarks>
/// Only a reducer can write, inside its transaction. Iteration is in ascending key order, and the table may be modified
/// during it. Players can choose their ids, so do not let the order of such keys decide anything. A stored table holds
/// a copy of each row, as a restart would decode it. Not thread-safe.
/// </remarks>
public sealed partial class Table<TRow, TKey> : Table, IEnumerable<TRow>
    where TRow : class, IFlatTable<TRow>
    where TKey : notnull
{
    private readonly OrderedMap<TKey, TRow> _rows;
    private readonly TableIndex<TRow, TKey>[] _indexes;
    private readonly TableIndex<TRow, TKey, Cell>? _cells;
    private readonly RadiusIndex<TRow, TKey>? _radii;
    private readonly TableIndex<TRow, TKey, PeerId>? _byOwner;
    private readonly TableIndex<TRow, TKey, PeerId>? _byNearPlayer;
    private readonly Func<TRow, TKey> _key;
    private readonly bool _hasIndexes;
    private Action<TKey, TRow?, TRow?>? _addDifference;
    private List<RowChange>? _differences;
    private bool _mustCheckPrivateFields;

    internal Table(TableDefinition<TRow, TKey> definition, Database database, TableIndex<TRow, TKey>[] indexes)
        : base(definition, database)
    {
        Typed = definition;
        _rows = new(definition.Codec);
        _mustCheckPrivateFields = definition.HasPrivateFields;
        _key = definition.Key;
        _indexes = indexes;
        _cells = definition.CellOf is null
            ? null
            : new TableIndex<TRow, TKey, Cell>("", definition.CellOf, KeyCodec.For<Cell>(), definition.Codec);
        if (definition is { RadiusOf: not null, PositionOf: null })
            throw new InvalidOperationException($"The radius of {definition.Name} needs a [Cell] on a position.");
        _radii = definition.RadiusOf is { } radiusOf ? new(radiusOf, definition.CellOf!, definition.Codec) : null;
        _byOwner =
            definition.OwnerOf is null || ReferenceEquals(definition.OwnerOf, _key)
                ? null
                : new TableIndex<TRow, TKey, PeerId>("", definition.OwnerOf, KeyCodec.For<PeerId>(), definition.Codec);
        _byNearPlayer =
            definition.NearPlayerOf is null || ReferenceEquals(definition.NearPlayerOf, _key)
                ? null
                : new TableIndex<TRow, TKey, PeerId>(
                    "",
                    definition.NearPlayerOf,
                    KeyCodec.For<PeerId>(),
                    definition.Codec
                );
        _hasIndexes = indexes.Length > 0 || _cells is not null || _byOwner is not null || _byNearPlayer is not null;
    }

    /// <inheritdoc/>
    public override int Count
    {
        get
        {
            // The journal stores the count of every non-durable table that a reducer has opened.
            BeginRead();
            return TotalCount + UnreadCount;
        }
    }

    [EditorBrowsable(EditorBrowsableState.Never)]
    public override IEnumerable<object> Objects => Rows;

    /// <summary>All rows, in ascending key order.</summary>
    /// <example><code>var leader = Scores.Rows.MaxBy(score => score.Points);</code></example>
    public OrderedMap<TKey, TRow> Rows
    {
        get
        {
            BeginRead(TotalCount)?.RecordAll();
            Source?.FindAll(LoadedRowsMax).ForEach(Adopt);
            return _rows;
        }
    }

    internal TableDefinition<TRow, TKey> Typed { get; }

    internal TableIndex<TRow, TKey, Cell>? Cells => _cells;

    internal RadiusIndex<TRow, TKey>? Radii => _radii;

    /// <summary>One row more than a reducer may read shows that it exceeds the bound.</summary>
    private int LoadedRowsMax => Database.Reads is null ? int.MaxValue : Database.SharedRowsMax + 1;

    private int TotalCount => Source?.Count ?? _rows.Count;

    private TableIndex<TRow, TKey>[] AllIndexes =>
        field ??= Array.FindAll<TableIndex<TRow, TKey>>([.. _indexes, _byOwner!, _cells!], index => index is not null);

    /// <summary>The row of a key, or null.</summary>
    /// <example><code>var points = Scores.Find(player)?.Points ?? 0;</code></example>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public TRow? Find(TKey key)
    {
        var row = Lookup(key);
        if (Database.RuleReads is not null || Database.Reads is not null)
            BeginRead()?.Record(key, row);
        return row;
    }

    /// <summary>Whether a key has a row.</summary>
    /// <example><code>if (!Scores.Contains(player)) Scores.Insert(new Score(player, 0));</code></example>
    public bool Contains(TKey key) => Find(key) is not null;

    /// <summary>Adds a row. With <c>[Key(Auto = true)]</c>, a row whose key is 0 gets the next key.</summary>
    /// <returns>The row as it was added.</returns>
    /// <exception cref="ReducerRejectedException">A row with this key already exists.</exception>
    /// <example><code>var newId = Coins.Insert(new Coin(Id: 0, ctx.Here)).Id;</code></example>
    public TRow Insert(TRow row)
    {
        if (Typed.HasAutoKey && Typed.Codec.Compare(_key(row), default) == 0)
        {
            row = WithSpawnKey(row) ?? WithNextKey(row);
        }
        var key = _key(row = AsStored(row));
        var before = Find(key);
        if (before is not null && !IsDiscarded)
        {
            throw new ReducerRejectedException($"{Typed.Name}: a row with this key already exists");
        }
        Write(key, before, row);
        return row;
    }

    /// <summary>Null if no client predicts the row's key.</summary>
    private TRow? WithSpawnKey(TRow row)
    {
        var key = Typed.HasSpawns ? ReducerContext.TakeSpawnKey() : 0;
        for (var attempt = 0; key != 0 && attempt < SpawnKeys.AttemptsMax; attempt++, key = SpawnKeys.Next(key))
        {
            var spawned = Typed.WithKey!(row, key);
            if (!Contains(_key(spawned)))
                return spawned;
        }

        return null;
    }

    private TRow WithNextKey(TRow row)
    {
        var counters = Database.Table(Typed.Counters!);
        var counter = counters.Find(Typed.Id) ?? new KeyCounter { Owner = Typed.Id };
        var ctx = Typed.IsSimulated ? ReducerContext.Current : null;
        var series = ctx?.KeySeriesOf(Typed.SpawnerOf?.Invoke(row)) ?? KeySeries.Server;
        do
        {
            var key = KeySeries.Next(ref counter, series, ctx?.WorldTimeMs ?? 0, isInt: typeof(TKey) == typeof(int));
            row = Typed.WithKey!(row, key);
        } while (Contains(_key(row)));
        counters.Put(counter);
        return row;
    }

    /// <summary>Replaces the row with the same key.</summary>
    /// <exception cref="ReducerRejectedException">No row has this key.</exception>
    public void Update(TRow row)
    {
        var key = _key(row = AsStored(row));
        var before = Find(key) ?? throw new ReducerRejectedException($"{Typed.Name}: there is no row with this key");
        Write(key, before, row);
    }

    /// <summary>Adds a row or replaces the one with the same key.</summary>
    /// <example><code>
    /// var score = Scores.Find(player) ?? new Score(player, 0);
    /// Scores.Put(score with { Points = score.Points + 1 });
    /// </code></example>
    public void Put(TRow row)
    {
        var key = _key(row = AsStored(row));
        Write(key, Find(key), row);
    }

    /// <summary>Deletes a key's row. Returns false if there was none.</summary>
    /// <example><code>foreach (var coin in Coins.Near(ctx.Here, radius: 2)) Coins.Delete(coin.Id);</code></example>
    public bool Delete(TKey key)
    {
        var before = Find(key);
        if (before is null)
        {
            return false;
        }
        Write(key, before, null);
        return true;
    }

    /// <summary>Deletes all rows, however many there are.</summary>
    public void Clear()
    {
        if (Typed.IsShared && !IsDiscarded && HasTooManyRowsToRecord)
        {
            ClearUnrecorded();
            return;
        }
        Database.AllowChanges(Count);
        foreach (var row in Rows)
            Delete(_key(row));
    }

    /// <summary>A replay knows it by the rows that it lacks.</summary>
    private bool HasTooManyRowsToRecord =>
        Count > Math.Min(Database.SharedRowsMax, WorldLimits.RowChangesMax / 2) || UnreadCount > 0;

    private void ClearUnrecorded()
    {
        Database.CheckWrite(this, 0);
        Database.Cleared.Add(this);
        DeleteHeld();
        if (Source is null || Source.TryClear())
            return;
        Source.FindAll(int.MaxValue).ForEach(Adopt);
        DeleteHeld();

        void DeleteHeld()
        {
            Database.AllowChanges(_rows.Count);
            UnreadCount = 0;
            DeleteAll();
        }
    }

    /// <summary>Enumerates <see cref="Rows"/>.</summary>
    public OrderedMap<TKey, TRow>.Enumerator GetEnumerator() => Rows.GetEnumerator();

    IEnumerator<TRow> IEnumerable<TRow>.GetEnumerator() => GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    /// <summary>The rows whose indexed value equals <paramref name="value"/>, in ascending key order.</summary>
    /// <exception cref="ArgumentException">The table has no index with that name and type.</exception>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public OrderedMap<TKey, TRow> Where<TIndex>(string index, TIndex value)
        where TIndex : notnull
    {
        foreach (var candidate in _indexes)
        {
            if (candidate.Name == index && candidate is TableIndex<TRow, TKey, TIndex> typed)
            {
                return Read(Lookup(typed, value));
            }
        }
        throw new ArgumentException($"Table {Typed.Name} has no index {index} of {typeof(TIndex)}.", nameof(index));
    }

    /// <summary>For generated code: the rows in the order of a ranked field.</summary>
    /// <param name="field">The field's name in the schema.</param>
    /// <param name="group">The value of the field that groups the ranking, as text; empty if there is none.</param>
    /// <exception cref="ArgumentException">The table has no ranked field of that name.</exception>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public Ranking<TRow, TKey> RankedBy(string field, string group)
    {
        BeginRead();
        return Typed.Rankings.FindIndex(ranking => ranking.Name == field) is >= 0 and var index
            ? new Ranking<TRow, TKey>(this, index, group)
            : throw new ArgumentException($"Table {Typed.Name} has no ranked field {field}.", nameof(field));
    }

    /// <summary>
    /// Whether a row belongs to the zone in which the reducer runs. Writing any other row rejects the call. Always true
    /// in a game without zones, and in a prediction.
    /// </summary>
    public bool IsLocal(TRow row) => Database.Partition?.Owns(this, row) ?? true;

    /// <summary>Every read by a game's code calls it, which makes the table a dependency of a running rule.</summary>
    /// <param name="count">How many rows the caller is about to hand out at once.</param>
    /// <returns>Null unless the world's journal lacks the table, and a reducer is running on the server.</returns>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private TableReads<TRow, TKey>? BeginRead(int count = 0)
    {
        Database.RuleReads?[Typed.Ordinal] = true;
        if (Typed is { IsDurable: true, IsShared: false } || Database.Reads is not { } reads)
        {
            return null;
        }
        return count <= Database.SharedRowsMax
            ? reads.Of(this, _rows, TotalCount)
            : throw new ReducerRejectedException(
                $"{Typed.Name}: a reducer can iterate over at most {Database.SharedRowsMax} shared rows "
                    + "(Shared:RowsMax). Find rows by key, by index or by rank"
            );
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private TRow? Lookup(TKey key)
    {
        if (Source?.Find(Typed.Codec.ToArray(key)) is { } stored)
            Adopt(stored);
        return _rows.Find(key);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private OrderedMap<TKey, TRow> Lookup<TIndex>(TableIndex<TRow, TKey, TIndex> index, TIndex value)
        where TIndex : notnull
    {
        Source?.FindWhere(Array.IndexOf(AllIndexes, index), index.Codec.ToArray(value), LoadedRowsMax).ForEach(Adopt);
        return index.Rows(value);
    }

    /// <summary>Holds a row of the <see cref="Table.Source"/> until the transaction ends.</summary>
    private void Adopt(object row)
    {
        var key = _key((TRow)row);
        if (_rows.Find(key) is null)
            SetRow(key, null, (TRow)row);
    }

    internal override void Unload()
    {
        foreach (var row in _rows)
            SetRow(_key(row), row, null);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private OrderedMap<TKey, TRow> Read(OrderedMap<TKey, TRow> rows)
    {
        BeginRead(rows.Count)?.Record(rows);
        return rows;
    }

    internal override object? Rewind(object row, PeerId player, IRowHistory? history)
    {
        if (row is not TRow current)
        {
            return null;
        }
        var past = history?.SeenBy(player, this, row);
        if (past is null)
            SeenRows?.TryDequeue(out past);
        var seen = (TRow?)past ?? current;
        Database.Reads?.RecordSeen(this, seen);
        // Take only the smoothed fields from the rewound row.
        return ReferenceEquals(seen, current) ? current : Typed.Blend!(seen, seen, 0, current);
    }

    internal override OrderedMap<TKey, TRow> Snapshot() => _rows.Snapshot();

    internal override IEnumerable<object> ObjectsIn(object snapshot) => (OrderedMap<TKey, TRow>)snapshot;

    internal override void Compare(object earlier, object later, List<RowChange> changes)
    {
        _differences = changes;
        ((OrderedMap<TKey, TRow>)earlier).Diff((OrderedMap<TKey, TRow>)later, _addDifference ??= AddDifference);
    }

    private void AddDifference(TKey key, TRow? before, TRow? after)
    {
        // A rollback computes most rows as they were.
        if (before is not null && after?.IsCopyOf(before) == true)
            return;
        // Equal rows can still differ: 0 equals -0, and a struct may define its own equality.
        if (before?.Equals(after) == true && HaveSameBytes(before, after!))
            return;
        _differences!.Add(new RowChange(this, before, after));
    }

    private bool HaveSameBytes(TRow before, TRow after)
    {
        var size = before.SizeMax;
        Database.Scratch.Clear();
        var buffer = Database.Scratch.GetSpan(size + after.SizeMax);
        return buffer[..before.Write(buffer)].SequenceEqual(buffer.Slice(size, after.Write(buffer[size..])));
    }

    internal override void Restore(object snapshot)
    {
        var (now, then) = (_rows.Snapshot(), (OrderedMap<TKey, TRow>)snapshot);
        if (now == then)
            return;
        _rows.Restore(then);
        if (_hasIndexes || Database.RowChanged is not null)
            now.Diff(then, ChangeIndexes);
    }

    internal override void Undo(in RowChange change) =>
        SetRow(_key((TRow)(change.Before ?? change.After)!), (TRow?)change.After, (TRow?)change.Before);

    internal override void Swap(object? from, object? to)
    {
        var key = _key((TRow)(from ?? to)!);
        _rows.Set(key, (TRow?)to);
        Reindex(key, (TRow?)from, (TRow?)to);
    }

    internal override int KeySizeMax(in RowChange change) =>
        Typed.Codec.SizeBytes(_key((TRow)(change.Before ?? change.After)!));

    internal override int WriteKey(in RowChange change, Span<byte> destination) =>
        Typed.Codec.Write(_key((TRow)(change.Before ?? change.After)!), destination);

    [EditorBrowsable(EditorBrowsableState.Never)]
    public override int RowSizeMax(object row) => ((TRow)row).SizeMax;

    [EditorBrowsable(EditorBrowsableState.Never)]
    public override int WriteRow(object row, Span<byte> destination) => ((TRow)row).Write(destination);

    internal override bool IsPlain(object row) => ((TRow)row).IsCopyOf((TRow)row);

    internal override bool TryPutBytes(ReadOnlySpan<byte> row)
    {
        if (ReadRow(row) is not { } value)
        {
            return false;
        }
        var key = _key(value);
        ApplyRow(key, value);
        return true;
    }

    internal override bool TryRestore(ReadOnlySpan<byte> key, ReadOnlySpan<byte> row)
    {
        const int stackBytes = 256;
        if (ReadRow(row) is not { } value)
        {
            return false;
        }
        var own = _key(value);
        var size = Typed.Codec.SizeBytes(own);
        var bytes = size <= stackBytes ? stackalloc byte[stackBytes] : new byte[size];
        if (!key.SequenceEqual(bytes[..Typed.Codec.Write(own, bytes)]))
        {
            return false;
        }
        ApplyRow(own, value);
        return true;
    }

    internal override void Put(object row) => ApplyRow(_key((TRow)row), (TRow)row);

    internal override bool TryDeleteBytes(ReadOnlySpan<byte> key)
    {
        if (!Typed.Codec.TryRead(key, out var value))
        {
            return false;
        }
        ApplyRow(value, null);
        return true;
    }

    internal override TableImage Image() => Typed.ImageOf(_rows.ToArray());

    [EditorBrowsable(EditorBrowsableState.Never)]
    public override object? FindBytes(ReadOnlySpan<byte> key) =>
        Typed.Codec.TryRead(key, out var value) ? Lookup(value) : null;

    [EditorBrowsable(EditorBrowsableState.Never)]
    public override Cell? CellOf(object row) => Typed.CellOf?.Invoke((TRow)row);

    [EditorBrowsable(EditorBrowsableState.Never)]
    public override IEnumerable<object> RowsIn(Cell cell) => _cells is null ? [] : Lookup(_cells, cell);

    internal override object? FindByKey(ReadOnlySpan<byte> key) =>
        Typed.Codec.TryRead(key, out var value) ? Find(value) : null;

    internal override byte[] KeyBytes(object row) => Typed.Codec.ToArray(_key((TRow)row));

    internal override int KeyHash(object row) => _key((TRow)row).GetHashCode();

    internal override bool HaveSameKey(object row, object other) =>
        Typed.Codec.Compare(_key((TRow)row), _key((TRow)other)) == 0;

    internal override string KeyText(object row) => FormattableString.Invariant($"{_key((TRow)row)}");

    internal override byte[][] IndexValues(object row) =>
        Array.ConvertAll(AllIndexes, index => index.ValueOf((TRow)row));

    internal override PeerId? PlayerOf(object row) =>
        Owner is { } ownerOf && ownerOf((TRow)row) is { IsNone: false } owner ? owner : null;

    internal override PeerId? PublicPlayerOf(object row) => PlayerOf(Typed.ForClients((TRow)row));

    internal override TRow? ReadRow(ReadOnlySpan<byte> row)
    {
        try
        {
            using var scope = Database.Meter.BeginRecord();
            return TRow.TryRead(row, out var value) == VerifyError.None ? value : null;
        }
        catch (StepBudgetException)
        {
            return null;
        }
    }

    internal override bool RefusesValues(ReadOnlySpan<byte> row)
    {
        using var scope = Database.Meter.BeginRecord();
        return TRow.TryRead(row, out _) == VerifyError.ValueInvalid;
    }

    internal override int CountOfPlayer(PeerId owner) =>
        RowsOfPlayer(owner) is var rows && rows is OrderedMap<TKey, TRow> indexed ? indexed.Count : rows.Count();

    internal override IEnumerable<object> RowsOfPlayer(PeerId owner) =>
        Owner is null || owner.IsNone ? [] : RowsOwnedBy(owner);

    /// <summary>Requires a declared owner, a key that is a player, or an index of players.</summary>
    internal IEnumerable<TRow> RowsOwnedBy(PeerId owner)
    {
        if (_byOwner is null && owner is TKey key)
        {
            return Lookup(key) is { } row ? [row] : [];
        }
        return Lookup(Owners!, owner);
    }

    /// <summary>Selects a row's player; null if rows have no player.</summary>
    private Func<TRow, PeerId>? Owner =>
        _cells is not null || Typed.IsSystem ? null : Typed.OwnerOf ?? _key as Func<TRow, PeerId> ?? Owners?.Selector;

    private TableIndex<TRow, TKey, PeerId>? Owners =>
        _byOwner ?? _indexes.OfType<TableIndex<TRow, TKey, PeerId>>().FirstOrDefault();

    internal override void Drop(object row) => ApplyRow(_key((TRow)row), null);

    internal override void CopyFrom(Table other)
    {
        foreach (var row in ((Table<TRow, TKey>)other)._rows)
        {
            var key = _key(row);
            SetRow(key, _rows.Find(key), row);
        }
    }

    internal override TResult Accept<TResult>(ITableVisitor<TResult> visitor) => visitor.Visit(this);

    [EditorBrowsable(EditorBrowsableState.Never)]
    public override List<object> VisibleAmong(IEnumerable<object> rows, PeerId viewer, StepThrottle throttle)
    {
        if (Typed.Rule is not null)
            Database.BeginReading();
        var observer = Typed.Rule is { IsByTeam: true } ? ObserverOf(viewer, throttle) : new Observer(viewer, 0);
        var selected = Typed.Rule?.Select is null || observer is null ? null : Select(observer.Value, throttle);
        var keys = selected?.Select(_key).ToHashSet();
        return [.. rows.Cast<TRow>().Where(IsVisible).Select(Typed.ForClients)];

        bool IsVisible(TRow row) =>
            !Typed.IsPrivate
            || Typed.OwnerOf?.Invoke(row) == viewer
            || (
                keys?.Contains(_key(row)) ?? (Typed.Rule is not null && observer is { } one && Test(one, row, throttle))
            );
    }

    [EditorBrowsable(EditorBrowsableState.Never)]
    public override PeerId? NearPlayerOf(object row) =>
        Typed is { FollowsPlayers: true, HasCells: true }
            ? SeatOf(row)
            : (Typed.IsFogged ? SeatOf(row) : null) ?? Typed.NearPlayerOf?.Invoke((TRow)row);

    /// <summary>In a table whose rows follow players: those of one player.</summary>
    internal IEnumerable<TRow> RowsNear(PeerId player) =>
        _byNearPlayer is not null ? _byNearPlayer.Rows(player)
        : _rows.Find((TKey)(object)player) is { } row ? [row]
        : [];

    /// <summary>The team of a player, by the game's rule; null if it has none.</summary>
    internal Observer? ObserverOf(PeerId player, StepThrottle throttle)
    {
        using var reading = Database.EnterReading();
        using var scope = Database.Meter.BeginShort(throttle);
        return Database.Definition.TeamOf?.Invoke(player) is { } team ? new Observer(default, team) : null;
    }

    /// <summary>Runs a visibility rule that tests one row.</summary>
    internal bool Test(Observer observer, TRow row, StepThrottle throttle)
    {
        using var reading = Database.EnterReading();
        using var scope = Database.Meter.BeginShort(throttle);
        return Typed.Rule!.Test!(observer, row, Database);
    }

    /// <summary>Runs a visibility rule that selects rows. Only their keys count, so it cannot invent any.</summary>
    internal List<TRow> Select(Observer observer, StepThrottle throttle)
    {
        // Its answer depends on this table, even if it builds its rows from others.
        BeginRead();
        using var reading = Database.EnterReading();
        using var scope = Database.Meter.Begin(throttle);
        return [.. Typed.Rule!.Select!(observer).Select(row => _rows.Find(_key(row))).OfType<TRow>()];
    }

    [EditorBrowsable(EditorBrowsableState.Never)]
    public override IEnumerable<object> RowsFor(PeerId viewer) =>
        _byOwner is not null && Typed.Rule is null ? _byOwner.Rows(viewer) : _rows;

    internal override void DeleteAll()
    {
        foreach (var row in _rows.ToArray())
        {
            ApplyRow(_key(row), null);
        }
    }

    /// <summary>Writes without a transaction's bounds: for recovery, and for the server's rows in a cache.</summary>
    internal void ApplyRow(TKey key, TRow? after)
    {
        var before = Lookup(key);
        if (before is not null || after is not null)
        {
            Store(key, before, after);
        }
    }

    private bool IsStored => Typed.IsDurable || Typed.IsShared;

    /// <summary>Whether writes last only until the end of the running reducer.</summary>
    private bool IsDiscarded => IsStored && ReducerContext.IsRebuilding;

    /// <summary>
    /// Checks a row that is about to be written. For a stored table, it returns what decoding the row gives, so that
    /// memory holds nothing that a restart would change: no lone surrogate, no default array, no buffer that the game
    /// still writes to, and no value that its constructor would adjust.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private TRow AsStored(TRow row)
    {
        var size = row.SizeMax;
        Database.CheckWrite(this, size > Definition.BytesMax ? CountedSize(row) : size);
        if (RuntimeHelpers.IsReferenceOrContainsReferences<TKey>() && !Typed.Codec.IsValid(_key(row)))
        {
            throw new ReducerRejectedException($"{Typed.Name}: a key must not contain half of a surrogate pair");
        }
        if (_mustCheckPrivateFields)
        {
            AsClientsReadIt(row);
            _mustCheckPrivateFields = false;
        }
        return IsStored && !Typed.IsSystem ? Decoded(row, size) : row;
    }

    private TRow Decoded(TRow row, int size)
    {
        Database.Scratch.Clear();
        var scratch = Database.Scratch.GetSpan(2 * size);
        var bytes = scratch[..row.Write(scratch)];
        if (TRow.TryRead(bytes, out var stored) is var error and not VerifyError.None)
        {
            throw new ReducerRejectedException($"{Typed.Name}: the row could not be read after a restart ({error})");
        }
        if (stored!.SizeMax != size || !bytes.SequenceEqual(scratch.Slice(size, stored.Write(scratch[size..]))))
        {
            CheckSettled(stored);
        }
        return stored;
    }

    /// <summary>A constructor may clamp a value, but the next read must not change it again.</summary>
    private void CheckSettled(TRow row)
    {
        if (ReadRow(row.ToArray()) is not { } again || !FlatValues.HaveSameBytes(row, again))
        {
            throw new InvalidOperationException(
                $"{Typed.Name}: a constructor or an initializer changes a field each time that the row is read. "
                    + "Compute that value in a static method, and let the constructor keep its arguments."
            );
        }
    }

    /// <summary>A constructor or a getter may refuse the empty values that clients get.</summary>
    private TRow AsClientsReadIt(TRow row)
    {
        Exception? cause = null;
        try
        {
            if (ReadRow(Typed.ForClients(row).ToArray()) is { } read)
                return read;
        }
        catch (Exception exception) when (exception is not StepBudgetException)
        {
            cause = exception;
        }
        var advice = $"{Typed.Name}: a [Private] field has no valid empty value for clients. Make it nullable.";
        throw new InvalidOperationException(advice, cause);
    }

    internal override void Replace(object before, object after, bool isChecked)
    {
        var row = (TRow)after;
        // A client takes the server's verdict.
        if (isChecked)
            Validate((TRow)before, row);
        SetRow(_key(row), (TRow)before, row);
    }

    internal override void Probe(object? before, object after)
    {
        if (!Typed.HasCustomCode)
            return;
        ProbeVersion((TRow?)before, (TRow)after);
        // Its code may depend on a field that clients lack.
        if (Typed.HasPrivateFields)
            ProbeVersion(before is null ? null : Typed.ForClients((TRow)before), AsClientsReadIt((TRow)after));
    }

    internal override bool CanHold(object row)
    {
        try
        {
            if (Typed.HasCustomCode)
                ProbeVersion(before: null, (TRow)row);
            return true;
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return false;
        }
    }

    private void ProbeVersion(TRow? before, TRow row)
    {
        using var scope = Database.Meter.BeginRecord(StepMeter.ShortDivisor);
        _ = _key(row).GetHashCode();
        _ = before?.Equals((object)row);
        Database.Scratch.Clear();
        row.Write(Database.Scratch.GetSpan(row.SizeMax));
        foreach (var index in AllIndexes)
            index.Probe(row);
        _radii?.LevelOf(row);
        foreach (var ranking in Typed.Rankings)
        {
            KeyText(row);
            ranking.Score(row);
            ranking.Group?.Invoke(row);
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private void Validate(TRow? before, TRow after)
    {
        Typed.Control?.Validate(this, before, after);
        Typed.Extension?.Validate(Database, after, isNew: before is null);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private void Write(TKey key, TRow? before, TRow? after)
    {
        if (after is null)
        {
            Database.CheckWrite(this, 0);
        }
        else
        {
            Probe(before, after);
            Validate(before, after);
        }
        if (Database.Partition is { } partition && !IsDiscarded)
        {
            partition.RequireOwn(this, before ?? after!);
            partition.RequireOwn(this, after ?? before!);
        }
        if (Typed.HasCustomCode)
            StoreInOwnScope(key, before, after);
        else
            Store(key, before, after);
    }

    /// <summary>The reducer's budget must not end between the change of a row and its entry in the undo log.</summary>
    private void StoreInOwnScope(TKey key, TRow? before, TRow? after)
    {
        using var scope = Database.Meter.BeginRecord();
        Store(key, before, after);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private void Store(TKey key, TRow? before, TRow? after)
    {
        Source?.Write(before, after);
        SetRow(key, before, after);
        Database.Log(new RowChange(this, before, after));
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private void SetRow(TKey key, TRow? before, TRow? after)
    {
        _rows.Set(key, after);
        if (_hasIndexes || Database.RowChanged is not null)
        {
            ChangeIndexes(key, before, after);
        }
    }

    private void ChangeIndexes(TKey key, TRow? before, TRow? after)
    {
        Reindex(key, before, after);
        Database.RowChanged?.Invoke(this, before, after);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private void Reindex(TKey key, TRow? before, TRow? after)
    {
        foreach (var index in _indexes)
        {
            index.Change(key, before, after);
        }
        _cells?.Change(key, before, after);
        _radii?.Change(key, before, after);
        _byOwner?.Change(key, before, after);
        _byNearPlayer?.Change(key, before, after);
    }
}
