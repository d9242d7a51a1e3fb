#nullable enable

using System;
using System.Collections.Generic;

namespace Egregore
{
    /// <summary>A table's rows as of the last update, including the changes of predicted calls.</summary>
    /// <remarks>Its events are raised after the update has changed all tables.</remarks>
    public sealed class Table<TRow, TKey>
        where TRow : struct
        where TKey : notnull
    {
        private readonly Dictionary<TKey, TRow> _rows = new Dictionary<TKey, TRow>();
        private readonly List<TRow> _smoothed = new List<TRow>();
        private readonly Func<TRow, TKey> _keyOf;
        private readonly Action<List<TRow>> _readSmoothed;

        internal Table(Func<TRow, TKey> keyOf, Action<List<TRow>> readSmoothed) =>
            (_keyOf, _readSmoothed) = (keyOf, readSmoothed);

        /// <summary>Raised with a new row. The initial rows follow <see cref="GameClient.Joined"/>.</summary>
        public event Action<TRow>? Inserted;

        /// <summary>Raised with a changed row, before and after.</summary>
        public event Action<TRow, TRow>? Updated;

        /// <summary>Raised with a row that was deleted, or is no longer visible.</summary>
        public event Action<TRow>? Deleted;

        /// <summary>All rows, in no particular order.</summary>
        public Dictionary<TKey, TRow>.ValueCollection Rows => _rows.Values;

        /// <summary>The number of rows.</summary>
        public int Count => _rows.Count;

        /// <summary>Returns the row with the given key, or null.</summary>
        public TRow? Find(TKey key) => _rows.TryGetValue(key, out var row) ? row : default(TRow?);

        /// <summary>The rows for drawing, with interpolated <c>[Smooth]</c> fields. It reuses its list.</summary>
        public List<TRow> Smoothed()
        {
            _smoothed.Clear();
            _readSmoothed(_smoothed);
            return _smoothed;
        }

        /// <summary>Applies a change, and returns the action that raises its event.</summary>
        internal Action Apply(TRow? before, TRow? after)
        {
            var old = before.GetValueOrDefault();
            if (before.HasValue)
                _rows.Remove(_keyOf(old));
            if (after is not { } row)
                return () => Deleted?.Invoke(old);
            _rows[_keyOf(row)] = row;
            if (before.HasValue)
                return () => Updated?.Invoke(old, row);
            return () => Inserted?.Invoke(row);
        }
    }
}
