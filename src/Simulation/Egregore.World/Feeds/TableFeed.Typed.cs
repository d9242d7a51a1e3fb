using Egregore.Wire;

namespace Egregore.World.Feeds;

/// <summary>
/// The feed of one table. Changes of a batch are coalesced by key (first before, last after). Public tables are encoded
/// once for each channel; tables with row-level visibility once for each viewer, and the feed remembers the rows that
/// each viewer was sent.
/// </summary>
internal sealed partial class TableFeed<TRow, TKey> : TableFeed
    where TRow : class, IFlatTable<TRow>
    where TKey : notnull, IComparable<TKey>
{
    private readonly Table<TRow, TKey> _table;
    private readonly Channel _all = new();
    private readonly ChannelSet<TRow>[] _indexes;
    private readonly ChannelSet<TRow, Cell>? _cells;
    private readonly List<Channel> _dirty = [];
    private readonly ChangeBatch _batch = new();
    private readonly RowBuffer _rows;
    private readonly List<Block> _blocks = [];
    private readonly List<Block> _patchedBlocks = [];

    public TableFeed(Table<TRow, TKey> table, ITransactorOutput output)
    {
        _table = table;
        _output = output;
        _ruleReads = new bool[table.Typed.Visible is null ? 0 : table.Database.Tables.Length];
        _rows = new RowBuffer(table.Typed);
        _indexes = [.. table.Indexes.Select(index => index.CreateChannels())];
        _cells = table.Cells is null ? null : new ChannelSet<TRow, Cell>(table.Cells.Selector);
    }

    public override TableDefinition Definition => _table.Definition;

    public override bool HasSubscribers =>
        _all.Count > 0 || _views.Count > 0 || _cells is { Count: > 0 } || _indexes.Any(index => index.Count > 0);

    public override bool HasChanges => _batch.Count > 0;

    public override void Record(in RowChange change) =>
        _batch.Add(_table.Typed.Key((TRow)(change.After ?? change.Before)!), (TRow?)change.Before, (TRow?)change.After);

    public override object? ParseFilter(in SubscribeView request, out string reason)
    {
        reason = "";
        if (request.Area)
        {
            reason = _table.Cells is null ? $"table {Definition.Name} has no cells" : "";
            var center = new Cell(request.CellX, request.CellZ);
            return _table.Cells is null ? null : FilterOf(CellRange.Around(center, request.Radius));
        }
        var name = request.Index;
        if (name.Length == 0)
        {
            return new AllFilter<TRow, TKey>(_table);
        }
        for (var i = 0; i < _table.Indexes.Length; i++)
        {
            var index = _table.Indexes[i];
            if (index.Name == name)
            {
                var filter = index.Filter(request.Key, i);
                reason = filter is null ? $"the bytes are not a valid key of index {index.Name}" : "";
                return filter;
            }
        }
        reason = $"table {Definition.Name} has no such index";
        return null;
    }

    public override object FilterOf(CellRange cells) => new AreaFilter<TRow, TKey>(_table.Cells!, cells);

    public override void Listen(SessionFeed session, object filter, object? other)
    {
        if (Definition.IsPrivate)
        {
            (FindView(session) ?? AddView(session)).Filters.Add((RowFilter<TRow>)filter);
            return;
        }
        ForChannels(filter, other, session, add: true);
    }

    public override void Unlisten(SessionFeed session, object filter, object? other)
    {
        if (Definition.IsPrivate)
        {
            FindView(session)?.Filters.RemoveAll(known => ReferenceEquals(known, filter));
            return;
        }
        ForChannels(filter, other, session, add: false);
    }

    public override void Publish(FlushContext context)
    {
        if (Definition.IsPrivate)
        {
            PublishPrivate(context);
            return;
        }
        for (var i = 0; i < _batch.Count; i++)
        {
            (_, var before, var after) = _batch[i];
            if (ReferenceEquals(before, after))
            {
                continue;
            }
            Mark(_all.Count > 0 ? _all : null, before is null ? null : _all, after is null ? null : _all, i);
            foreach (var index in _indexes)
            {
                MarkIn(index, before, after, i);
            }
            if (_cells is not null)
            {
                MarkIn(_cells, before, after, i);
            }
        }
        foreach (var channel in _dirty)
        {
            Publish(context, channel);
            channel.Upserts.Clear();
            channel.Deletes.Clear();
            channel.Changes.Clear();
        }
        _dirty.Clear();
    }

    /// <summary>
    /// Encodes a channel at most twice, as its subscribers need it: with whole rows, and with patches.
    /// </summary>
    private void Publish(FlushContext context, Channel channel)
    {
        _blocks.Clear();
        _patchedBlocks.Clear();
        foreach (var session in channel.Subscribers)
        {
            if (!session.Connected || session.ResumeFrom is not null)
            {
                continue;
            }
            var patched = channel.Changes.Count > 0 && session.Patched.Contains(this);
            var blocks = patched ? _patchedBlocks : _blocks;
            if (blocks.Count == 0)
            {
                Encode(context, channel, patched, blocks);
            }
            session.Blocks.AddRange(blocks);
        }
    }

    private void Encode(FlushContext context, Channel channel, bool patched, List<Block> blocks)
    {
        var upserts = channel.Upserts.Count;
        foreach (var entry in channel.Upserts)
        {
            _rows.Add(_batch, entry, delete: false);
        }
        foreach (var entry in channel.Changes)
        {
            if (!patched || !_rows.TryAddPatch(_batch, entry))
            {
                _rows.Add(_batch, entry, delete: false);
                upserts++;
            }
        }
        foreach (var entry in channel.Deletes)
        {
            _rows.Add(_batch, entry, delete: true);
        }
        context.Arena.Encode(Definition.Name, _rows.Slices, upserts, _rows.Bytes, reset: false, blocks);
        context.Arena.EncodePatches(Definition.Name, _rows.Patches, _rows.Bytes, blocks);
        _rows.EndBlock();
    }

    public override void EndBatch()
    {
        _batch.Clear();
        _rows.Clear();
        _isRuleStale = false;
    }

    public override void Difference(FlushContext context, SessionFeed session, object? before, object? after)
    {
        if (Definition.IsPrivate)
        {
            Refresh(context, session, reset: false);
            return;
        }
        var old = (RowFilter<TRow>?)before;
        var now = (RowFilter<TRow>?)after;
        var upserts = 0;
        if (now is not null)
        {
            // When an area moves, visit only the cells that are in one area but not in the other.
            var gained = now is AreaFilter<TRow, TKey> area
                ? area.RowsOutside(old as AreaFilter<TRow, TKey>)
                : now.Rows();
            foreach (var row in Durable(context, gained, now))
            {
                if (old is null || !old.Matches(row))
                {
                    _rows.AddRow(row);
                    upserts++;
                }
            }
        }
        if (old is not null)
        {
            var lost = old is AreaFilter<TRow, TKey> area
                ? area.RowsOutside(now as AreaFilter<TRow, TKey>)
                : old.Rows();
            foreach (var row in Durable(context, lost, old))
            {
                if ((now is null || !now.Matches(row)) && !MatchesAny(session, row))
                {
                    _rows.AddKey(_table.Typed.Key(row));
                }
            }
        }
        context.Arena.Encode(Definition.Name, _rows.Slices, upserts, _rows.Bytes, reset: false, session.Blocks);
        _rows.EndBlock();
    }

    public override void Resync(FlushContext context, SessionFeed session)
    {
        if (Definition.IsPrivate)
        {
            Refresh(context, session, reset: true);
            return;
        }
        var union = new OrderedMap<TKey, TRow>();
        foreach (var subscription in session.Subscriptions)
        {
            if (ReferenceEquals(subscription.Feed, this))
            {
                var filter = (RowFilter<TRow>)subscription.Filter;
                foreach (var row in Durable(context, filter.Rows(), filter))
                {
                    union.Set(_table.Typed.Key(row), row);
                }
            }
        }
        foreach (var row in union)
        {
            _rows.AddRow(row);
        }
        context.Arena.Encode(Definition.Name, _rows.Slices, union.Count, _rows.Bytes, reset: true, session.Blocks);
        _rows.EndBlock();
    }

    public override void Resume(FlushContext context, SessionFeed session, IEnumerable<RowChange> missed)
    {
        if (Definition.IsPrivate)
        {
            Resync(context, session);
            return;
        }
        var batch = new ChangeBatch();
        foreach (var change in missed)
        {
            if (ReferenceEquals(change.Table, _table))
            {
                batch.Add(
                    _table.Typed.Key((TRow)(change.After ?? change.Before)!),
                    (TRow?)change.Before,
                    (TRow?)change.After
                );
            }
        }
        var upserts = 0;
        for (var i = 0; i < batch.Count; i++)
        {
            if (batch[i].After is { } after && MatchesAny(session, after))
            {
                _rows.AddRow(after);
                upserts++;
            }
        }
        for (var i = 0; i < batch.Count; i++)
        {
            (var key, var before, var after) = batch[i];
            if ((after is null || !MatchesAny(session, after)) && before is not null && MatchesAny(session, before))
            {
                _rows.AddKey(key);
            }
        }
        context.Arena.Encode(Definition.Name, _rows.Slices, upserts, _rows.Bytes, reset: false, session.Blocks);
        _rows.EndBlock();
    }

    private void MarkIn(ChannelSet<TRow> set, TRow? before, TRow? after, int entry)
    {
        if (set.Count == 0)
        {
            return;
        }
        var from = before is null ? null : set.Find(before);
        var to = after is null ? null : set.Find(after);
        Mark(to, ReferenceEquals(from, to) ? from : null, to, entry);
        if (!ReferenceEquals(from, to))
        {
            Mark(from, from, null, entry);
        }
    }

    private void Mark(Channel? channel, Channel? from, Channel? to, int entry)
    {
        if (channel is null)
        {
            return;
        }
        if (!channel.IsDirty)
        {
            _dirty.Add(channel);
        }
        if (to is not null)
        {
            (from is null ? channel.Upserts : channel.Changes).Add(entry);
        }
        else if (from is not null)
        {
            channel.Deletes.Add(entry);
        }
    }

    private void ForChannels(object filter, object? other, SessionFeed session, bool add)
    {
        switch (filter)
        {
            case AllFilter<TRow, TKey> when add:
                _all.Add(session);
                break;
            case AllFilter<TRow, TKey>:
                _all.Remove(session);
                break;
            case AreaFilter<TRow, TKey> area:
                // An area that moved by a cell still covers most of its previous cells.
                foreach (var cell in area.CellsOutside(other as AreaFilter<TRow, TKey>))
                {
                    if (add)
                    {
                        _cells!.Add(cell, session);
                    }
                    else
                    {
                        _cells!.Remove(cell, session);
                    }
                }
                break;
            case IIndexFilter<TRow> index:
                index.Listen(_indexes, session, add);
                break;
            default:
                throw new InvalidOperationException("The filter belongs to a different table.");
        }
    }

    private bool MatchesAny(SessionFeed session, TRow row)
    {
        foreach (var subscription in session.Subscriptions)
        {
            if (ReferenceEquals(subscription.Feed, this) && ((RowFilter<TRow>)subscription.Filter).Matches(row))
            {
                return true;
            }
        }
        return false;
    }

    /// <summary>Returns the rows in memory, with the changes that are not durable yet undone.</summary>
    private IEnumerable<TRow> Durable(FlushContext context, IEnumerable<TRow> rows, RowFilter<TRow> filter)
    {
        OrderedMap<TKey, Before>? undone = null;
        foreach (var change in context.InFlight)
        {
            if (ReferenceEquals(change.Table, _table))
            {
                undone ??= new OrderedMap<TKey, Before>();
                var key = _table.Typed.Key((TRow)(change.Before ?? change.After)!);
                if (undone.Find(key) is null)
                {
                    undone.Set(key, new Before((TRow?)change.Before));
                }
            }
        }
        foreach (var row in rows)
        {
            context.Reads++;
            if (undone?.Find(_table.Typed.Key(row)) is null)
            {
                yield return row;
            }
        }
        if (undone is null)
        {
            yield break;
        }
        foreach (var before in undone)
        {
            if (before.Row is not null && filter.Matches(before.Row))
            {
                yield return before.Row;
            }
        }
    }

    private sealed record Before(TRow? Row);

    /// <summary>Changes by key, in order of first change: the row before all of them and after all of them.</summary>
    private sealed class ChangeBatch
    {
        private readonly List<(TKey Key, TRow? Before, TRow? After)> _changes = [];
        private readonly Dictionary<TKey, int> _byKey = [];

        public int Count => _changes.Count;

        public (TKey Key, TRow? Before, TRow? After) this[int index] => _changes[index];

        public void Add(TKey key, TRow? before, TRow? after)
        {
            if (_byKey.TryGetValue(key, out var at))
            {
                _changes[at] = (key, _changes[at].Before, after);
                return;
            }
            _byKey.Add(key, _changes.Count);
            _changes.Add((key, before, after));
        }

        public void Clear()
        {
            _changes.Clear();
            _byKey.Clear();
        }
    }

    /// <summary>
    /// Encoded rows and keys; each entry of a batch is encoded once in a flush, however many channels it belongs to.
    /// </summary>
    private sealed class RowBuffer(TableDefinition<TRow, TKey> definition)
    {
        private readonly List<(int Offset, int Length)> _slices = [];
        private readonly Dictionary<int, (int Offset, int Length)> _encoded = [];
        private readonly List<Patch> _patches = [];
        private readonly Dictionary<int, Patch> _patchOf = [];
        private byte[] _bytes = new byte[256];
        private int _length;

        public ReadOnlySpan<(int Offset, int Length)> Slices =>
            System.Runtime.InteropServices.CollectionsMarshal.AsSpan(_slices);

        public ReadOnlySpan<Patch> Patches => System.Runtime.InteropServices.CollectionsMarshal.AsSpan(_patches);

        public ReadOnlySpan<byte> Bytes => _bytes;

        public void Add(ChangeBatch batch, int entry, bool delete) => _slices.Add(Encode(batch, entry, delete));

        /// <summary>Adds a row's patch. False if the row has to be sent in full.</summary>
        public bool TryAddPatch(ChangeBatch batch, int entry)
        {
            if (!_patchOf.TryGetValue(entry, out var patch))
            {
                patch = EncodePatch(batch, entry);
                _patchOf.Add(entry, patch);
            }
            if (patch.Runs.Length == 0)
            {
                return false;
            }
            _patches.Add(patch);
            return true;
        }

        public void AddRow(TRow row) => _slices.Add(EncodeRow(row));

        public void AddKey(TKey key) => _slices.Add(EncodeKey(key));

        public void EndBlock()
        {
            _slices.Clear();
            _patches.Clear();
            if (_encoded.Count == 0)
            {
                _length = 0;
            }
        }

        public void Clear()
        {
            _slices.Clear();
            _encoded.Clear();
            _patches.Clear();
            _patchOf.Clear();
            _length = 0;
        }

        private (int Offset, int Length) Encode(ChangeBatch batch, int entry, bool delete)
        {
            var id = delete ? ~entry : entry;
            if (!_encoded.TryGetValue(id, out var slice))
            {
                slice = delete ? EncodeKey(batch[entry].Key) : EncodeRow(batch[entry].After!);
                _encoded.Add(id, slice);
            }
            return slice;
        }

        private Patch EncodePatch(ChangeBatch batch, int entry)
        {
            var key = Encode(batch, entry, delete: true);
            var row = Encode(batch, entry, delete: false);
            if (key.Length > byte.MaxValue)
            {
                return default;
            }
            var before = EncodeRow(batch[entry].Before!);
            GetSpan(row.Length);
            var runs = _bytes.AsSpan(_length, row.Length);
            var length = RowPatch.Write(
                _bytes.AsSpan(before.Offset, before.Length),
                _bytes.AsSpan(row.Offset, row.Length),
                runs
            );
            // The patch overwrites the old row, which is no longer needed.
            runs[..length].CopyTo(_bytes.AsSpan(before.Offset));
            _length = before.Offset + length;
            return new Patch(key, (before.Offset, length), row);
        }

        private (int Offset, int Length) EncodeRow(TRow row)
        {
            var length = row.Write(GetSpan(row.SizeMax));
            return Advance(length);
        }

        private (int Offset, int Length) EncodeKey(TKey key)
        {
            var length = definition.Codec.Write(key, GetSpan(definition.Codec.SizeBytes(key)));
            return Advance(length);
        }

        private Span<byte> GetSpan(int size)
        {
            if (_length + size > _bytes.Length)
            {
                Array.Resize(ref _bytes, Math.Max(_bytes.Length * 2, _length + size));
            }
            return _bytes.AsSpan(_length, size);
        }

        private (int Offset, int Length) Advance(int length)
        {
            (int, int) slice = (_length, length);
            _length += length;
            return slice;
        }
    }
}
