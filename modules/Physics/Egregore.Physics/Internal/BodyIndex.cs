using System.ComponentModel;
using System.Runtime.InteropServices;
using Egregore.Internal;
using Egregore.World;

namespace Egregore.Physics.Internal;

/// <summary>All bodies of one database by position, on the server and on every client.</summary>
/// <remarks>
/// In a replicated world, movement steps collide with a body where it was <see cref="DelayMs"/> before their tick. That
/// is about where pages draw it, and a client has those rows already, so it predicts what the server computes.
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

    // Each client simulates them all, several times in a frame.
    private const int RollbackBodiesMax = 256;

    // Half the diagonal of the largest body, in units.
    private const int ReachUnitsMax = 28;

    // Players step over an edge of this height, such as that of a box that is not quite level.
    private readonly int _edgeHeight;

    private readonly Database _db;
    private readonly Dictionary<(Table Table, object Key), TrackedBody> _bodies = [];
    private readonly Dictionary<long, List<TrackedBody>> _squares = [];
    private readonly List<TrackedBody> _near = [];

    // A client gets a row that changes its cell as a deletion and an insertion, and must not lose its past poses.
    private readonly Queue<TrackedBody> _deleted = [];
    private readonly bool _isFlat;
    private readonly bool _hasGravity;
    private int _reachUnits;
    private int _lastFound;
    private TrackedBody[]? _ordered;
    private List<TrackedBody>? _sensors;
    private List<(Joint Joint, TrackedBody Body, TrackedBody? Other)>? _joints;

    internal BodyIndex(Database db)
    {
        _isFlat = db.Definition.Motion!.IsFlat;
        var terrain = (db.Definition.Motion as IMotion)?.Terrain;
        _hasGravity = terrain is not ICollidingMotion { ObstacleGravity: 0 };
        DelayMs = db.Definition.UsualDelayMs + RoundTripMs;
        (_db, Surroundings) = (db, new Surroundings(db.Definition));
        _edgeHeight = (int)(Math.Max(1 / 16.0, (terrain as Character)?.StepHeight ?? 0) * Extent.PerUnit);
        CountMax = Math.Min(
            Surroundings.Options.BodiesMax,
            db.Definition.IsRollback ? RollbackBodiesMax : int.MaxValue
        );
    }

    public Surroundings Surroundings { get; }

    public int DelayMs { get; }

    public int Count => _bodies.Count;

    public int SensorCount { get; private set; }

    /// <summary>On the server: called with a joint before and after its row has changed.</summary>
    public Action<Joint>? JointChanged { get; set; }

    /// <summary>The joints whose bodies exist, in an order that all machines share. The world is null.</summary>
    public IReadOnlyList<(Joint Joint, TrackedBody Body, TrackedBody? Other)> Joints => _joints ??= FindJoints();

    /// <summary>All bodies by their tables' names and their keys, an order that all machines share.</summary>
    public TrackedBody[] Ordered =>
        _ordered ??= [.. TablesOf<BodyTable>().SelectMany(table => table.Objects.Select(row => BodyOf(table, row)))];

    internal int CountMax { get; }

    internal int JointCount { get; private set; }

    internal BodyStep Step => field ??= new BodyStep(this, _db.Definition.Motion!);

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
        if (table.Definition.Extension is JointTable joints)
        {
            (_joints, JointCount) = (null, JointCount + (before is null ? 1 : 0) - (after is null ? 1 : 0));
            JointChanged?.Invoke(joints.JointOf(before ?? row));
            JointChanged?.Invoke(joints.JointOf(row));
            return;
        }

        if (table.Definition.Extension is not BodyTable kind)
        {
            if (table.IsReadBySteps)
                WallsChanged?.Invoke(table.CellOf(row));
            return;
        }

        var body = FindOrdered(table, before) ?? FindOrAdd(table, kind, row);
        var (tag, wasSensor) = (body.Body.Tag, before is not null && body.Body.IsSensor);
        if (after is null)
        {
            _bodies.Remove((table, kind.BoxedKeyOf(row)));
            body.IsDeleted = true;
            if (_deleted.Count == DeletedMax)
                _deleted.Dequeue();
            _deleted.Enqueue(body);
        }
        else
        {
            body.Update(after);
        }

        var isSensor = after is not null && body.Body.IsSensor;
        SensorCount += (isSensor ? 1 : 0) - (wasSensor ? 1 : 0);
        if (before is null || after is null || tag != body.Body.Tag || isSensor != wasSensor)
            (_ordered, _sensors, _joints) = (null, null, null);
        UpdateSquare(body);
        BodyChanged?.Invoke(body);
    }

    public int Sweep(long timeMs, in Extent player, int axis, int distance)
    {
        if (SolidCount == 0)
            return distance;
        var box = axis == 1 ? player : AboveEdges(player);
        if (_db.Definition.IsRollback)
        {
            var reach = Math.Abs(distance);
            foreach (var body in Ordered)
            {
                if (body.MayReach(player, reach) && body.StopsPlayers)
                    distance = body.Sweep(timeMs, box, axis, distance);
            }

            return distance;
        }

        foreach (var body in SolidsNear(player, (Math.Abs(distance) / Extent.PerUnit) + 1))
            distance = body.Sweep(timeMs - DelayMs, box, axis, distance);
        return distance;
    }

    public bool IsNear(in Extent player, int units) => SolidCount > 0 && SolidsNear(player, units).Count > 0;

    /// <summary>A player's box without the edges that it steps over, for moves along the ground.</summary>
    public Extent AboveEdges(in Extent box) =>
        !_hasGravity ? box
        : _isFlat ? new(box.MinX, box.MinY, box.MinZ, box.MaxX, box.MaxY - _edgeHeight, box.MaxZ)
        : new(box.MinX, box.MinY + _edgeHeight, box.MinZ, box.MaxX, box.MaxY, box.MaxZ);

    /// <summary>
    /// The bodies that stop players, and may have been within this distance. Valid until the next call.
    /// </summary>
    public List<TrackedBody> SolidsNear(in Extent box, int units)
    {
        _near.Reset();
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

    /// <summary>Adds a contact for each sensor that contains an awake body.</summary>
    public void Sense(TrackedBody body, List<ReducerCall> contacts)
    {
        if (SensorCount > 0 && !body.Body.IsSensor)
            Sense(body.Solid, body, default, contacts);
    }

    /// <summary>Adds a contact for each sensor that contains a player.</summary>
    public void Sense(PeerId player, ReadOnlySpan<byte> state, List<ReducerCall> contacts)
    {
        if (SensorCount == 0 || _db.Definition.Motion is not ICollidingMotion motion)
            return;
        var shape = KernelBody.OfPlayer(motion, state, Surroundings.IsFlat);
        Sense(new Solid { Shape = shape, Bounds = KernelBody.BoundsOf(motion.BoxOf(state)) }, null, player, contacts);
    }

    /// <summary>Adds the bodies in a box as a character's step meets them, in any order.</summary>
    internal void CollectFor(in Aabb box, long timeMs, List<Solid> found)
    {
        if (_db.Definition.IsRollback)
        {
            foreach (var body in Ordered)
            {
                if (body.Solid.Bounds.Meets(box) && body.SolidAt(0, 0, 0) is { } solid)
                    found.Add(solid);
            }

            return;
        }

        var rateHz = _db.Definition.Motion!.TickRateHz;
        var clock = new MotionClock(rateHz);
        var beforeMs = clock.TimeOf(clock.TickAt(timeMs) - 1);
        _near.Reset();
        Collect(box.Blocks(isFlat: false).Grown(TravelUnits), areSolid: true, _near);
        foreach (var body in _near)
        {
            if (
                body.SolidAt(beforeMs - DelayMs, timeMs - DelayMs, 1.0 / rateHz) is { } solid
                && solid.Bounds.Meets(box)
            )
            {
                found.Add(solid);
            }
        }
    }

    /// <summary>Makes the open transaction read all bodies and joints, so that its replay has them.</summary>
    internal void NoteRead()
    {
        foreach (var table in _db.Tables)
        {
            if (table.Definition.Extension is BodyTable or JointTable)
                _ = table.Objects;
        }
    }

    /// <summary>A rollback room's tick writes its bodies in order, so this is faster than hashing a key.</summary>
    private TrackedBody? FindOrdered(Table table, object? row)
    {
        if (_ordered is not { } bodies || !table.Definition.IsSimulated)
            return null;
        for (var i = 0; i < bodies.Length; i++)
        {
            _lastFound = (_lastFound + 1) % bodies.Length;
            if (bodies[_lastFound] is var body && body.Row == row && body.Table == table)
                return body;
        }

        return null;
    }

    private TrackedBody FindOrAdd(Table table, BodyTable kind, object row)
    {
        var key = kind.BoxedKeyOf(row);
        if (_bodies.TryGetValue((table, key), out var body))
            return body;
        body = new TrackedBody(table, row, Surroundings);
        foreach (var deleted in _deleted)
        {
            if (deleted.Table == table && key.Equals(kind.BoxedKeyOf(deleted.Row)))
                body.Continue(deleted);
        }

        return _bodies[(table, key)] = body;
    }

    private void Sense(Solid visitor, TrackedBody? body, PeerId player, List<ReducerCall> contacts)
    {
        foreach (
            var sensor in _sensors ??= [.. Ordered.Where(static one => one.Body.IsSensor && one.Kind.HasContactMethod)]
        )
        {
            if (
                !sensor.Solid.Bounds.Meets(visitor.Bounds)
                || !KernelBody.Collide(KernelBody.GroupsOf(sensor.Body), visitor.Shape.Groups)
            )
            {
                continue;
            }
            var scene = Scene.Begin();
            scene.Add(sensor.Solid.Shape, sensor.Solid.Mesh);
            scene.Add(visitor.Shape, visitor.Mesh);
            if (scene.Touch(0) is [var touching] && sensor.Kind.IsLocal(_db, sensor.Row))
                contacts.Add(BodyTable.ContactCall(sensor, body, player, 0, new Vec(touching.Normal).ToPosition()));
        }
    }

    private IEnumerable<Table> TablesOf<TKind>() =>
        _db
            .Tables.ToArray()
            .Where(static table => table.Definition.Extension is TKind)
            .OrderBy(static table => table.Definition.Name, StringComparer.Ordinal);

    private List<(Joint, TrackedBody, TrackedBody?)> FindJoints()
    {
        if (JointCount == 0)
            return [];
        var tagged = Ordered.DistinctBy(static body => body.Body.Tag).ToDictionary(static body => body.Body.Tag);
        return
        [
            .. TablesOf<JointTable>()
                .SelectMany(static table => table.Objects.Select(((JointTable)table.Definition.Extension!).JointOf))
                .Where(joint =>
                    tagged.ContainsKey(joint.Tag) && (joint.OtherTag == 0 || tagged.ContainsKey(joint.OtherTag))
                )
                .Select(joint => (joint, tagged[joint.Tag], joint.OtherTag == 0 ? null : tagged[joint.OtherTag])),
        ];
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
                foreach (var body in CollectionsMarshal.AsSpan(square))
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
        _reachUnits = Math.Clamp((int)(size.DistanceTo(0, 0) / 2) + 1, _reachUnits, ReachUnitsMax);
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
