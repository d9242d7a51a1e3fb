using Egregore.Wire;
using Egregore.World;

namespace Egregore.Peer;

/// <summary>Subscribes to whole tables, or to the area around the player if a table's rows have cells.</summary>
/// <remarks>Use it on the thread of its <see cref="ClientCore"/>.</remarks>
public sealed class RelevantRows
{
    /// <summary>The default radius of the area, in cells around the player's own.</summary>
    public const int RadiusDefault = 6;

    // The player moves this far before the area follows. The area is enlarged by the same distance.
    private const int SlackCells = 2;

    private readonly ClientCore _core;
    private readonly TableDefinition[] _tables;
    private Cell? _middle;
    private int _radius;

    /// <param name="core">The client.</param>
    /// <param name="tables">The tables, none of which may be hidden.</param>
    public RelevantRows(ClientCore core, IEnumerable<TableDefinition> tables)
    {
        _core = core;
        _tables = [.. tables];
        core.RefusedByServer += OnRefused;
        for (var i = 0; i < _tables.Length; i++)
        {
            if (!_tables[i].HasCells && !IsSimulated(i))
                core.Subscribe(new Subscribe { Id = IdOf(i), TableName = _tables[i].Name });
        }
    }

    /// <summary>Whether the initial rows of all subscriptions have arrived.</summary>
    public bool IsComplete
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

    /// <summary>Moves the area with the player, once the rows of its last move have arrived.</summary>
    /// <param name="position">The player's position.</param>
    /// <param name="radius">Cells around the player's own, 0 to 14; more counts as 14.</param>
    public void Follow(Position position, int radius = RadiusDefault)
    {
        var here = Cell.Of(position, _core.World.Motion!.IsFlat);
        if (_middle is { } middle && ((radius == _radius && middle.DistanceTo(here) < SlackCells) || !IsComplete))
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
    private void OnRefused(Refusal refusal)
    {
        if (refusal.Subscription == 0 || refusal.Subscription > _tables.Length)
            return;
        var table = _tables[refusal.Subscription - 1].Name;
        _core.Abort(RefusalCode.Rejected, $"The server does not send the table {table}: {refusal.Text}.");
    }

    private static uint IdOf(int table) => (uint)table + 1;
}
