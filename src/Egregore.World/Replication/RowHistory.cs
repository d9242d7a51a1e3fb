using Egregore.Protocol;

namespace Egregore.World.Replication;

/// <summary>Follows the smoothed fields that the server has published, to repeat what a client has drawn.</summary>
internal sealed class RowHistory(Simulation simulation) : IRowHistory, ITableVisitor<RowHistory.ITracks>
{
    private readonly ITracks?[] _byTable = new ITracks?[simulation.Db.Tables.Length];
    private readonly int _smoothDelayMs = simulation.Db.Definition.SmoothDelayMs;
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
        new Tracks<TRow, TKey>(new(table.Typed, _smoothDelayMs));

    /// <summary>The server time of the smoothed fields that a player drew when it made its newest step.</summary>
    private long? DrawnAtMs(PeerId player)
    {
        if (simulation.Avatars.Rewind?.ViewDelayMsOf(player) is not { } delayMs)
            return null;
        var hostTimeMs = simulation.WorldTimeMs + simulation.LagMs;
        return hostTimeMs - Math.Min(simulation.Avatars.Rules.RewindMs, delayMs + _smoothDelayMs);
    }

    internal interface ITracks
    {
        void Change(in RowChange change, long atMs);

        object At(object row, long atMs);
    }

    private sealed class Tracks<TRow, TKey>(SmoothTracks<TRow, TKey> tracks) : ITracks
        where TRow : class, IFlatTable<TRow>
        where TKey : notnull
    {
        public void Change(in RowChange change, long atMs) =>
            tracks.Change((TRow?)change.Before, (TRow?)change.After, atMs);

        public object At(object row, long atMs) => tracks.At((TRow)row, atMs);
    }
}
