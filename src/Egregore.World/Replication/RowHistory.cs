using Egregore.Protocol;

namespace Egregore.World.Replication;

/// <summary>Follows the smoothed fields that the server has published, to repeat what a client has drawn.</summary>
internal sealed class RowHistory(Simulation simulation) : IRowHistory, ITableVisitor<RowHistory.ITracks>
{
    private readonly ITracks?[] _byTable = new ITracks?[simulation.Db.Tables.Length];
    private readonly bool _isNeeded = simulation.Db.Definition.Motion?.RewindMs > 0;

    /// <summary>Records a change that is about to be sent.</summary>
    public void Record(in RowChange change, long atMs)
    {
        var table = change.Table;
        if (_isNeeded && table.Definition.SmoothFields.Count > 0)
            (_byTable[table.Definition.Ordinal] ??= table.Accept(this)).Change(change, atMs);
    }

    public object SeenBy(PeerId player, Table table, object row) =>
        DrawnAtMs(player) is { } atMs && _byTable[table.Definition.Ordinal] is { } tracks ? tracks.At(row, atMs) : row;

    ITracks ITableVisitor<ITracks>.Visit<TRow, TKey>(Table<TRow, TKey> table) =>
        new Tracks<TRow, TKey>(table.Typed, simulation.Db.Definition.UsualDelayMs);

    /// <summary>The server time of the smoothed fields that a player drew when it made its newest step.</summary>
    private long? DrawnAtMs(PeerId player)
    {
        if (simulation.Avatars.Rewind?.RowDelayMsOf(player) is not { } delayMs)
            return null;
        var hostTimeMs = simulation.WorldTimeMs + simulation.LagMs;
        return hostTimeMs - Math.Min(simulation.Avatars.Rules.RewindMs, delayMs);
    }

    internal interface ITracks
    {
        void Change(in RowChange change, long atMs);

        object At(object row, long atMs);
    }

    private sealed class Tracks<TRow, TKey>(TableDefinition<TRow, TKey> table, int delayMs) : ITracks
        where TRow : class, IFlatTable<TRow>
        where TKey : notnull
    {
        private readonly SmoothTracks<TRow, TKey> _tracks = new(table);

        public void Change(in RowChange change, long atMs)
        {
            var timing = new ChangeTiming(atMs == 0 ? ChangeKind.Immediate : ChangeKind.Delayed, atMs);
            if (change.After is TRow after)
                _tracks.Change((TRow?)change.Before, after, timing, delayMs);
            else
                _tracks.Remove(table.Key((TRow)change.Before!));
        }

        public object At(object row, long atMs) => _tracks.At((TRow)row, atMs);
    }
}
