using Egregore.Protocol;

namespace Egregore.World.Replication;

/// <summary>
/// Follows the smoothed fields that the server has published, to repeat what a client has drawn. The server and a
/// predicting client each have one, so they find the same touches.
/// </summary>
/// <param name="simulation">Has the tables and the time.</param>
/// <param name="rowDelayMsOf">See <see cref="IRewind.RowDelayMsOf"/>.</param>
internal sealed class RowHistory(Simulation simulation, Func<PeerId, int?> rowDelayMsOf)
    : IRowHistory,
        ITableVisitor<RowHistory.ITracks>
{
    private readonly ITracks?[] _byTable = new ITracks?[simulation.Db.Tables.Length];
    private readonly int _rewindMs = simulation.Db.Definition.Motion?.RewindMs ?? 0;
    private readonly List<RowChange> _changes = [];

    /// <summary>Adds a change of the delta that is about to be sent, or has arrived.</summary>
    public void Add(in RowChange change)
    {
        if (_rewindMs == 0 || change.Table.Definition.SmoothFields.Count == 0)
            return;
        _changes.Add(change);
        // A new row with the same key must not inherit its past meanwhile.
        if (change.After is null)
            _byTable[change.Table.Definition.Ordinal]?.Change(change, atMs: 0);
    }

    /// <summary>Records those changes. Clients draw all of them at the one time of their delta.</summary>
    public void EndDelta(long atMs)
    {
        foreach (var change in _changes)
            (_byTable[change.Table.Definition.Ordinal] ??= change.Table.Accept(this)).Change(change, atMs);
        _changes.Clear();
    }

    public object SeenBy(PeerId player, Table table, object row) =>
        DelayMsOf(player) is { } delayMs ? At(table, row, simulation.WorldTimeMs + simulation.LagMs - delayMs) : row;

    public int? DelayMsOf(PeerId player) => rowDelayMsOf(player) is { } delayMs ? Math.Min(_rewindMs, delayMs) : null;

    public object At(Table table, object row, long atMs) => _byTable[table.Definition.Ordinal]?.At(row, atMs) ?? row;

    public double SpeedMaxOf(Table table) => _byTable[table.Definition.Ordinal]?.Speeds.Max ?? 0;

    ITracks ITableVisitor<ITracks>.Visit<TRow, TKey>(Table<TRow, TKey> table) =>
        new Tracks<TRow, TKey>(table.Typed, simulation.Db.Definition);

    internal interface ITracks
    {
        RecentSpeeds Speeds { get; }

        void Change(in RowChange change, long atMs);

        object At(object row, long atMs);
    }

    private sealed class Tracks<TRow, TKey>(TableDefinition<TRow, TKey> table, WorldDefinition world) : ITracks
        where TRow : class, IFlatTable<TRow>
        where TKey : notnull
    {
        private readonly SmoothTracks<TRow, TKey> _tracks = new(table);
        private readonly bool _isTouched = world.RewindsTouchesOf(table);

        public RecentSpeeds Speeds { get; } = new(tickMs: 1_000 / world.Motion!.TickRateHz);

        public void Change(in RowChange change, long atMs)
        {
            var before = (TRow?)change.Before;
            if (change.After is not TRow after)
            {
                _tracks.Remove(table.Key(before!));
                return;
            }

            var timing = new ChangeTiming(atMs == 0 ? ChangeKind.Immediate : ChangeKind.Delayed, atMs);
            _tracks.Change(before, after, timing, world.UsualDelayMs);
            if (_isTouched && before is not null && atMs != 0)
                Speeds.Add(table.PositionOf!(before).DistanceTo(table.PositionOf(after)), atMs);
        }

        public object At(object row, long atMs) => _tracks.At((TRow)row, atMs);
    }
}

/// <summary>An upper estimate of how fast the rows of a table have moved in the last second or two.</summary>
internal sealed class RecentSpeeds(int tickMs)
{
    // The largest RewindMs.
    private const int WindowMs = 1_000;

    // A row that has rested for longer has not moved for all that time.
    private const int StepMsMax = 50;

    private double _earlierMax;
    private double _windowMax;
    private long _windowStartMs;
    private long _lastMs;
    private long _stepMs = tickMs;

    /// <summary>In units for each millisecond.</summary>
    public double Max => Math.Max(_earlierMax, _windowMax);

    /// <summary>Takes one row's move, which has ended at a server time.</summary>
    public void Add(double units, long atMs)
    {
        if (atMs != _lastMs)
            _stepMs = Math.Max(tickMs, Math.Min(atMs - _lastMs, StepMsMax));
        _lastMs = atMs;
        if (Math.Abs(atMs - _windowStartMs) >= WindowMs)
        {
            _earlierMax = _windowMax;
            _windowMax = 0;
            _windowStartMs = atMs;
        }

        _windowMax = Math.Max(_windowMax, units / _stepMs);
    }
}
