using Egregore.Wire;
using Egregore.World;

namespace Egregore.Peer;

/// <summary>
/// Asks truth for the rows that a player sees: all of a table, or those around the player where rows have a cell.
/// </summary>
/// <remarks>The host's thread, as for <see cref="ClientCore"/>.</remarks>
public sealed class RelevantRows
{
    /// <summary>Cells around the player's own whose rows are asked for, unless the host wants others.</summary>
    public const int RadiusDefault = 6;

    // So far a player goes before the area follows; it is larger by as much.
    private const int SlackCells = 2;

    private readonly ClientCore _core;
    private readonly TableDefinition[] _tables;
    private Cell? _middle;
    private int _radius;

    /// <param name="core">Who asks.</param>
    /// <param name="tables">Which tables, none of them hidden.</param>
    public RelevantRows(ClientCore core, IEnumerable<TableDefinition> tables)
    {
        _core = core;
        _tables = [.. tables];
        core.RefusedByTruth += Refused;
        for (var i = 0; i < _tables.Length; i++)
        {
            if (!_tables[i].HasCells && !IsSimulated(i))
                core.Subscribe(new Subscribe { Id = IdOf(i), TableName = _tables[i].Name });
        }
    }

    /// <summary>Whether everything that was asked for is here.</summary>
    public bool AreHere
    {
        get
        {
            for (var i = 0; i < _tables.Length; i++)
            {
                if (IsSimulated(i) ? _core.Rollback!.Replica.Tick == 0 : !_core.Cache.Subscriptions.IsComplete(IdOf(i)))
                    return false;
            }

            return true;
        }
    }

    /// <summary>The player is there now: the area follows, one step at a time.</summary>
    /// <param name="place">As the game's motion has it.</param>
    /// <param name="radius">Cells around the player's own, 0 to 14; more counts as 14.</param>
    public void Follow(Position place, int radius = RadiusDefault)
    {
        var here = Cell.Of(place, _core.World.Motion!.IsFlat);
        if (_middle is { } middle && ((radius == _radius && middle.DistanceTo(here) < SlackCells) || !AreHere))
            return;
        (_middle, _radius) = (here, radius);
        for (var i = 0; i < _tables.Length; i++)
        {
            if (!_tables[i].HasCells || IsSimulated(i))
                continue;
            _core.Subscribe(
                new Subscribe
                {
                    Id = IdOf(i),
                    TableName = _tables[i].Name,
                    Area = true,
                    CellX = here.X,
                    CellZ = here.Z,
                    Radius = (ushort)Math.Min(radius + SlackCells, WorldLimits.RadiusMax),
                }
            );
        }
    }

    /// <summary>After a takeover: ends the thin client's subscriptions to the tables that this one simulates.</summary>
    public void CancelSimulated()
    {
        for (var i = 0; i < _tables.Length; i++)
        {
            if (!IsSimulated(i))
                continue;
            _core.Subscribe(
                new Subscribe
                {
                    Id = IdOf(i),
                    TableName = _tables[i].Name,
                    Cancel = true,
                }
            );
        }
    }

    private bool IsSimulated(int table) => _core.Rollback is not null && _tables[table].IsSimulated;

    /// <summary>Without one of its tables the game cannot run, and joining would never end.</summary>
    private void Refused(Refusal refusal)
    {
        if (refusal.Subscription == 0 || refusal.Subscription > _tables.Length)
            return;
        var table = _tables[refusal.Subscription - 1].Name;
        _core.Server.GiveUp(RefusalCode.Rejected, $"The server does not send the table {table}: {refusal.Text}.");
    }

    private static uint IdOf(int table) => (uint)table + 1;
}
