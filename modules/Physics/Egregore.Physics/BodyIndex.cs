using System.ComponentModel;
using Egregore.World;

namespace Egregore.Physics;

/// <summary>All bodies of one database by position, on the server and on every client.</summary>
/// <remarks>
/// Movement steps collide with a body where it was <see cref="DelayMs"/> before their tick. That is about where pages
/// draw it, and a client has those rows already, so it predicts what the server computes.
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class BodyIndex : IObstacles
{
    // A client steps ahead of the server, and its rows are behind. Up to this round trip, it predicts exactly.
    private const int RoundTripMs = 150;

    private const int SquareShift = 3;

    // How far a body may have moved since the pose that a step collides with. A faster one may be mispredicted.
    private const int TravelUnits = 4;

    private const int DeletedMax = 32;

    // Players step over an edge of this height, such as that of a box that is not quite level.
    private const int EdgeHeight = Extent.PerUnit / 16;

    private readonly Dictionary<(Table Table, object Key), TrackedBody> _bodies = [];
    private readonly Dictionary<long, List<TrackedBody>> _squares = [];
    private readonly List<TrackedBody> _near = [];

    // A client gets a row that changes its cell as a deletion and an insertion, and must not lose its past poses.
    private readonly Queue<TrackedBody> _deleted = [];
    private readonly bool _isFlat;
    private readonly bool _hasGravity;
    private int _reachUnits;

    internal BodyIndex(Database db)
    {
        _isFlat = db.Definition.Motion!.IsFlat;
        _hasGravity = db.Definition.Motion is not ICollidingMotion { ObstacleGravity: 0 };
        DelayMs = db.Definition.SmoothDelayMs + RoundTripMs;
    }

    public int DelayMs { get; }

    public int Count => _bodies.Count;

    /// <summary>On the server: <see cref="CascadeOptions.BodiesMax"/>.</summary>
    public int CountMax { get; set; } = int.MaxValue;

    /// <summary>The bodies that stop players.</summary>
    public int SolidCount { get; private set; }

    /// <summary>On the server: called with a body whose row has changed.</summary>
    public Action<TrackedBody>? BodyChanged { get; set; }

    /// <summary>
    /// On the server: called with a changed row that walls may depend on, with its cell if it has one.
    /// </summary>
    public Action<Cell?>? WallsChanged { get; set; }

    /// <summary>The body of a row of a table with bodies.</summary>
    public TrackedBody BodyOf(Table table, object row) =>
        _bodies[(table, ((BodyTable)table.Definition.Extension!).BoxedKeyOf(row))];

    internal void OnChange(Table table, object? before, object? after)
    {
        if ((after ?? before) is not { } row)
            return;
        if (table.Definition.Extension is not BodyTable kind)
        {
            if (table.IsReadBySteps)
                WallsChanged?.Invoke(table.CellOf(row));
            return;
        }

        var key = kind.BoxedKeyOf(row);
        if (!_bodies.TryGetValue((table, key), out var body))
        {
            _bodies[(table, key)] = body = new TrackedBody(table, row);
            foreach (var deleted in _deleted)
            {
                if (deleted.Table == table && key.Equals(kind.BoxedKeyOf(deleted.Row)))
                    body.Continue(deleted);
            }
        }

        if (after is null)
        {
            _bodies.Remove((table, key));
            body.IsDeleted = true;
            if (_deleted.Count == DeletedMax)
                _deleted.Dequeue();
            _deleted.Enqueue(body);
        }
        else
        {
            body.Update(after);
        }

        UpdateSquare(body);
        BodyChanged?.Invoke(body);
    }

    public int Sweep(long timeMs, in Extent player, int axis, int distance)
    {
        if (SolidCount == 0)
            return distance;
        var box = axis == 1 ? player : AboveEdges(player);
        foreach (var body in SolidsNear(player, (Math.Abs(distance) / Extent.PerUnit) + 1))
            distance = body.Sweep(timeMs - DelayMs, box, axis, distance);
        return distance;
    }

    public bool IsNear(in Extent player, int units) => SolidCount > 0 && SolidsNear(player, units).Count > 0;

    /// <summary>A player's box without its lowest 1/16 unit, for moves along the ground.</summary>
    public Extent AboveEdges(in Extent box) =>
        !_hasGravity ? box
        : _isFlat ? new(box.MinX, box.MinY, box.MinZ, box.MaxX, box.MaxY - EdgeHeight, box.MaxZ)
        : new(box.MinX, box.MinY + EdgeHeight, box.MinZ, box.MaxX, box.MaxY, box.MaxZ);

    /// <summary>
    /// The bodies that stop players, and may have been within this distance. Valid until the next call.
    /// </summary>
    public List<TrackedBody> SolidsNear(in Extent box, int units)
    {
        _near.Clear();
        var blocks = new BlockBounds(
            box.MinX >> 12,
            box.MinY >> 12,
            box.MinZ >> 12,
            box.MaxX >> 12,
            box.MaxY >> 12,
            box.MaxZ >> 12
        );
        Collect(blocks.Grown(units + TravelUnits), areSolid: true, _near);
        return _near;
    }

    /// <summary>Adds all bodies that may reach into these blocks.</summary>
    public void Collect(in BlockBounds blocks, List<TrackedBody> found)
    {
        Collect(blocks, areSolid: true, found);
        Collect(blocks, areSolid: false, found);
    }

    private static long KeyOf(int x, int z, bool isSolid) => ((long)x << 32) | ((uint)z << 1) | (isSolid ? 1u : 0);

    private void Collect(BlockBounds blocks, bool areSolid, List<TrackedBody> found)
    {
        blocks = blocks.Grown(_reachUnits);
        var (min, max) = _isFlat ? (blocks.MinY, blocks.MaxY) : (blocks.MinZ, blocks.MaxZ);
        for (var x = blocks.MinX >> SquareShift; x <= blocks.MaxX >> SquareShift; x++)
        {
            for (var z = min >> SquareShift; z <= max >> SquareShift; z++)
            {
                if (!_squares.TryGetValue(KeyOf(x, z, areSolid), out var square))
                    continue;
                foreach (var body in square)
                {
                    var at = body.Body.At;
                    if (blocks.Contains(at.RawX >> 8, at.RawY >> 8, at.RawZ >> 8))
                        found.Add(body);
                }
            }
        }
    }

    private void UpdateSquare(TrackedBody body)
    {
        const int Shift = 8 + SquareShift;
        var (at, size) = (body.Body.At, body.Body.Size);
        var key = KeyOf(at.RawX >> Shift, (_isFlat ? at.RawY : at.RawZ) >> Shift, body.StopsPlayers);
        _reachUnits = Math.Clamp((int)(size.DistanceTo(0, 0) / 2) + 1, _reachUnits, 8);
        if (body.Square is ({ } old, var oldKey))
        {
            if (oldKey == key && !body.IsDeleted)
                return;
            old.Remove(body);
            SolidCount -= (int)(oldKey & 1);
            if (old.Count == 0)
                _squares.Remove(oldKey);
        }

        if (body.IsDeleted)
            return;
        if (!_squares.TryGetValue(key, out var square))
            _squares[key] = square = [];
        square.Add(body);
        body.Square = (square, key);
        SolidCount += (int)(key & 1);
    }
}
