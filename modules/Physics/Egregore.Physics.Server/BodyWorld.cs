using System.Numerics;
using Egregore.Physics.Internal;
using Egregore.Physics.Journal;
using Egregore.Protocol;
using Egregore.World;

namespace Egregore.Physics.Server;

/// <summary>
/// Connects one world's tables to its <see cref="Server.Cascade"/>. It notices what reducers do to bodies and walls,
/// writes the frames, lets players push, and runs the contact methods.
/// </summary>
/// <remarks>
/// Changes are compared before they are stored, or at the next tick. So a reducer that was rolled back has no effect,
/// and the journal gets a change together with the bodies that it wakes. Belongs to the world's loop.
/// </remarks>
internal sealed class BodyWorld : IBodies
{
    // Ticks jitter. A frame that is due a moment after a tick would wait a whole one, and pages would show that.
    private const int EarlyMs = 10;

    // Two contacts with one player within this time count as one.
    private const int ContactGapMs = 400;

    // Below this speed, a body may be about to fall asleep on what is around it. In units a second.
    private const double SlowSpeed = 1.5;

    // Bodies whose bounds are closer than this may touch. In units.
    private const double Margin = 0.1;

    private readonly Transactor _transactor;
    private readonly BodyIndex _index;
    private readonly CascadeTuning _tuning;
    private readonly Walls _walls;
    private readonly NearPlayers _players;
    private readonly MoveWriter _writer;
    private readonly Dictionary<TrackedBody, BodyRecord> _records = [];
    private readonly Dictionary<ulong, BodyRecord> _byId = [];
    private readonly SortedSet<ulong> _awake = [];
    private readonly SortedSet<ulong> _changed = [];
    private readonly SortedSet<ulong> _toWake = [];
    private readonly HashSet<Cell?> _changedWalls = [];
    private readonly HashSet<int> _changedTags = [];
    private readonly List<BodyRecord> _kicked = [];
    private readonly List<TrackedBody> _found = [];
    private readonly List<ReducerCall> _contacts = [];
    private readonly List<(PeerId Player, TrackedBody Body, Vector3 Velocity)> _pushes = [];
    private readonly Dictionary<(ulong Body, PeerId Player), long> _touchedPlayers = [];
    private HashSet<TrackedBody> _carried = [];
    private HashSet<TrackedBody> _carriedBefore = [];
    private ulong _lastId;
    private long _tickMs;
    private bool _arePlayersStale;
    private bool _needsTick;

    public BodyWorld(CascadeTuning tuning, Transactor transactor, IIslandWork work)
    {
        var index = (BodyIndex)transactor.Db.Obstacles!;
        _transactor = transactor;
        _index = index;
        _tuning = tuning;
        _walls = new Walls(index.Surroundings, transactor, tuning);
        _players = new NearPlayers(transactor, index, _walls, tuning);
        _writer = new MoveWriter(transactor);
        Cascade = new Cascade(this, work, tuning);
        (index.BodyChanged, index.JointChanged) = (OnChanged, joint =>
            _changedTags.UnionWith([joint.Tag, joint.OtherTag])
        );
        if (tuning.Gravity > 0)
            index.WallsChanged = cell => _changedWalls.Add(cell);
        foreach (var table in transactor.Db.Tables)
        {
            foreach (var row in table.Definition.Extension is BodyTable ? table.Objects : [])
                OnChanged(index.BodyOf(table, row));
        }

        // Notes the blocks around sleepers before a reducer can change them.
        Observe(transactor.WorldTimeMs);
    }

    public Cascade Cascade { get; }

    public bool IsIdle =>
        Cascade.IsResting
        && !_needsTick
        && _changed.Count + _changedWalls.Count + _changedTags.Count + _carried.Count == 0
        && !_players.IsAny
        && (_index.SensorCount == 0 || _transactor.Simulation.Avatars.Count == 0);

    bool IBodies.HasBlocks => _walls.Exist;

    Level IBodies.Level => _index.Surroundings.Level;

    ILookup<ulong, BodyJoint>? IBodies.Joints =>
        _index.Joints.Count == 0
            ? null
            : _index
                .Joints.Select(one => new BodyJoint(
                    one.Joint,
                    _records[one.Body].Id,
                    one.Other is null ? 0 : _records[one.Other].Id
                ))
                .SelectMany(joint => (ulong[])[joint.Body, joint.Other], (joint, id) => (joint, id))
                .ToLookup(one => one.id, one => one.joint);

    public static bool HasBodies(Transactor transactor) => transactor.Db.Obstacles is not null;

    /// <summary>Call it once per world tick.</summary>
    public void Tick(long nowMs)
    {
        if (_tickMs == 0)
            WakeUnsupported();
        _tickMs = nowMs;
        CommitDue(nowMs);
        FindPlayers();
        Push(nowMs);
        Sense();
        foreach (
            var body in _index
                .Joints.Where(one => one.Joint.MotorSpeed != 0)
                .Select(one => one.Body)
                .Concat(_players.Loaded(nowMs))
        )
        {
            if (body.Body.IsAsleep)
                _toWake.Add(_records[body].Id);
        }

        Continue(nowMs);
    }

    /// <summary>
    /// Call it after results have arrived. It commits only a frame that the last tick could not commit.
    /// </summary>
    public void Poll(long nowMs)
    {
        CommitDue(nowMs);
        Continue(nowMs);
    }

    /// <summary>Takes note of the rows that have changed, and wakes the bodies that this concerns.</summary>
    public void Observe(long nowMs)
    {
        if (_changedWalls.Count > 0)
            CheckGround();
        if (_changedTags.Count > 0)
            WakeTagged();
        // Waking a body changes its row, which causes another iteration.
        while (_changed.Count + _toWake.Count > 0)
        {
            _needsTick = true;
            foreach (var id in _changed)
                Observe(_byId[id]);
            _changed.Clear();
            foreach (var id in _toWake)
            {
                if (!_byId.TryGetValue(id, out var body) || !body.IsLocal)
                    continue;
                body.Touched++;
                if (body.Tracked.Body.IsAsleep)
                    _writer.Add(body, body.State(_tuning), MoveKind.Woken);
            }

            _toWake.Clear();
            _writer.Flush(nowMs);
        }
    }

    void IBodies.ReadAwake(List<BodyState> bodies)
    {
        foreach (var id in _awake)
        {
            if (_byId[id] is { IsLocal: true, Tracked.IsDeleted: false } body)
                bodies.Add(body.State(_tuning));
        }
    }

    void IBodies.ReadAsleep(in BlockBounds bounds, List<BodyState> bodies)
    {
        _found.Clear();
        _index.Collect(bounds, _found);
        foreach (var tracked in _found)
        {
            if (tracked.Body.IsAsleep && _records[tracked] is { IsLocal: true } body)
                bodies.Add(body.State(_tuning));
        }

        _players.AddAsBodies(bounds, _tickMs, Cascade.StartingAtMs, tracked => _records[tracked].Id, bodies);
    }

    bool IBodies.TryRead(ulong id, out BodyState body)
    {
        var record = Find(id);
        body = record?.State(_tuning) ?? default;
        return record is not null;
    }

    bool IBodies.IsSolid(int x, int y, int z) => _walls.IsSolid(x, y, z);

    void IBodies.Commit(uint frame, ReadOnlySpan<BodyState> bodies, ReadOnlySpan<Impact> impacts, long nowMs)
    {
        foreach (var state in bodies)
        {
            if (Find(state.Id) is not { } body || body.Touched != state.Touched)
                continue;
            // The row keeps what the game has done to it, until the next frame has that too.
            var written = body.Kick?.Invoke(state) ?? state;
            _writer.Add(
                body,
                written,
                _index.Surroundings.IsLost(Position.FromRaw(state.X >> 4, state.Y >> 4, state.Z >> 4))
                        ? MoveKind.Removed
                    : written.Awake ? MoveKind.Moved
                    : MoveKind.Slept
            );
        }

        _writer.Flush(nowMs);
        foreach (var state in bodies)
        {
            if (Find(state.Id) is { } body)
                UpdateAwake(body);
        }

        foreach (var (id, touched, otherId, speed, normal) in impacts)
        {
            if (Find(id) is not { } body || body.Touched != touched)
                continue;
            var (other, player) = (Find(otherId), _players.Find(otherId));
            if (otherId == 0 || other is not null || player is not null)
                AddContact(body, other?.Tracked, player ?? default, speed, normal, nowMs);
        }
    }

    private BodyRecord? Find(ulong id) =>
        _byId.TryGetValue(id, out var body) && body is { Tracked.IsDeleted: false, IsLocal: true } ? body : null;

    private void OnChanged(TrackedBody tracked)
    {
        if (!_records.TryGetValue(tracked, out var body))
        {
            _records[tracked] = body = new BodyRecord(++_lastId, tracked, _transactor.Db, _index.Surroundings);
            _byId[body.Id] = body;
        }

        _changed.Add(body.Id);
    }

    private void CommitDue(long nowMs)
    {
        Observe(nowMs);
        Cascade.CommitDue(_tickMs + EarlyMs, nowMs);
    }

    private void Continue(long nowMs)
    {
        ReducerCall[] contacts = [.. _contacts];
        _contacts.Clear();
        foreach (var contact in contacts)
            _transactor.Scheduler.RunHook(contact, player: default, nowMs);
        Observe(nowMs);
        foreach (var body in _kicked)
        {
            if (Cascade.IsMoving(body.Id, body.Touched))
                Cascade.Kick(body.Id, body.Kick!);
            else
                body.Touched++;
            body.Kick = null;
        }

        _kicked.Clear();
        if (_arePlayersStale)
            FindPlayers();
        Cascade.Tick(nowMs);
        _needsTick = false;
    }

    // Frames are computed ahead, so the fastest body decides how far away a player may be hit.
    private void FindPlayers()
    {
        var speed = 0.0;
        foreach (var id in _awake)
        {
            if (_byId[id].Tracked is { StopsPlayers: true } tracked)
                speed = Math.Max(speed, tracked.Body.Velocity.DistanceTo(0, 0));
        }

        var aheadMs = (Cascade.FramesInFlightMax + 1) * _tuning.FrameMs;
        _players.Update((int)(Math.Min(speed, _tuning.SpeedMax) * aheadMs / 1_000));
        _arePlayersStale = false;
    }

    private void Observe(BodyRecord body)
    {
        var (known, now) = (body.Known, body.Tracked.Body);
        if (body.Tracked.IsDeleted)
        {
            _records.Remove(body.Tracked);
            _byId.Remove(body.Id);
            _awake.Remove(body.Id);
            WakeAround(known, body);
            WakeJoined(known.Tag);
            return;
        }

        body.Known = now;
        UpdateAwake(body);
        if (!body.IsLocal)
            return;
        _arePlayersStale |= body.Tracked.StopsPlayers && (now != known || now.MovedAtMs == 0);
        if (now != known)
            OnChangedByGame(body, known, now);
        if (
            _tuning.Gravity > 0
            && now is { IsKinematic: false, IsSensor: false }
            && now.Velocity.DistanceTo(0, 0) < SlowSpeed
        )
        {
            var blocks = BodyRecord.BlocksOf(now, _tuning.IsFlat);
            if (body.Ground?.Blocks != blocks)
                body.Ground = (blocks, _walls.Hash(blocks));
        }
        else
        {
            body.Ground = null;
        }
    }

    private void OnChangedByGame(BodyRecord body, in RigidBody known, in RigidBody now)
    {
        if (known.At != now.At || known.Rotation != now.Rotation || known.Size != now.Size)
            WakeAround(known, body);
        var isOnlyMotion =
            !known.IsAsleep
            && !now.IsAsleep
            && (known.At, known.Rotation, known.Size, known.Shape) == (now.At, now.Rotation, now.Size, now.Shape)
            && (known.Mass, known.Friction, known.Bounce, known.IgnoresPlayers)
                == (now.Mass, now.Friction, now.Bounce, now.IgnoresPlayers)
            && (known.MeshId, known.Tag, known.Layer, known.IgnoredLayers, known.IsKinematic, known.IsSensor)
                == (now.MeshId, now.Tag, now.Layer, now.IgnoredLayers, now.IsKinematic, now.IsSensor);
        if (!isOnlyMotion || !Cascade.IsMoving(body.Id, body.Touched))
        {
            body.Touched++;
            return;
        }

        var (velocity, spin) = (BodyRecord.Vector(now.Velocity), BodyRecord.Vector(now.Spin));
        var added = velocity - BodyRecord.Vector(known.Velocity);
        AddKick(
            body,
            now.Revision != known.Revision
                ? state => BodyRecord.Moving(state, velocity, spin, _tuning)
                : state => BodyRecord.Moving(state, state.Velocity + added, state.Spin, _tuning)
        );
    }

    private void AddKick(BodyRecord body, Func<BodyState, BodyState> kick)
    {
        if (body.Kick is null)
            _kicked.Add(body);
        body.Kick = body.Kick is { } earlier ? state => kick(earlier(state)) : kick;
    }

    private void UpdateAwake(BodyRecord body)
    {
        if (body.Tracked.Body.IsAsleep)
            _awake.Remove(body.Id);
        else
            _awake.Add(body.Id);
    }

    /// <summary>Wakes the bodies whose joints have changed.</summary>
    private void WakeTagged()
    {
        _changedTags.Remove(0);
        _toWake.UnionWith(_byId.Values.Where(body => _changedTags.Contains(body.Known.Tag)).Select(body => body.Id));
        _changedTags.Clear();
    }

    /// <summary>
    /// The joints of a deleted body are no longer known, so this wakes all bodies that could have one.
    /// </summary>
    private void WakeJoined(int tag)
    {
        if (tag != 0)
        {
            _toWake.UnionWith(
                _byId.Values.Where(body => body.Known is { Tag: not 0, IsAsleep: true }).Select(body => body.Id)
            );
        }
    }

    private void Sense()
    {
        if (_index.SensorCount == 0)
            return;
        var avatars = _transactor.Simulation.Avatars;
        foreach (var player in avatars.Present)
            _index.Sense(player, avatars.Find(player), _contacts);
        foreach (var id in _awake)
            _index.Sense(_byId[id].Tracked, _contacts);
    }

    /// <summary>Wakes the bodies that may have rested on a body that is no longer there.</summary>
    private void WakeAround(in RigidBody removed, BodyRecord except)
    {
        if (_tuning.Gravity == 0)
            return;
        var (min, max) = removed.Bounds;
        foreach (var tracked in Touching(removed))
        {
            var (low, high) = tracked.Body.Bounds;
            var isBelow = _tuning.IsFlat ? low.Y > max.Y - Margin : high.Y < min.Y + Margin;
            if (!isBelow && _records[tracked] is { Ground: not null } body && body != except)
                _toWake.Add(body.Id);
        }
    }

    /// <summary>
    /// Wakes the bodies that came to rest on something that is missing after the world has reopened: a player, or a row
    /// that was not durable. A body that the game has inserted asleep may float on purpose.
    /// </summary>
    private void WakeUnsupported()
    {
        foreach (var record in _byId.Values)
        {
            var body = record.Tracked.Body;
            if (record.Ground is not null && body is { IsAsleep: true, MovedAtMs: > 0 } && !IsSupported(body))
                _toWake.Add(record.Id);
        }
    }

    private bool IsSupported(in RigidBody body)
    {
        var (min, max) = body.Bounds;
        var under = _tuning.IsFlat ? max.Y + Margin : min.Y - Margin;
        var (minZ, maxZ) = _tuning.IsFlat ? (0, 0) : (min.RawZ >> 8, max.RawZ >> 8);
        for (var x = min.RawX >> 8; x <= max.RawX >> 8; x++)
        {
            for (var z = minZ; z <= maxZ; z++)
            {
                if (_walls.IsSolid(x, (int)Math.Floor(under), z))
                    return true;
            }
        }

        return Touching(body)
            .Exists(other => _tuning.IsFlat ? other.Body.Bounds.Max.Y >= under : other.Body.Bounds.Min.Y <= under);
    }

    /// <summary>The bodies whose bounds meet those of this one. Valid until the next search.</summary>
    private List<TrackedBody> Touching(in RigidBody body)
    {
        var (min, max) = body.Bounds;
        _found.Clear();
        _index.Collect(BodyRecord.BlocksOf(body, _tuning.IsFlat), _found);
        _found.RemoveAll(tracked =>
        {
            var (low, high) = tracked.Body.Bounds;
            return Math.Max(low.X - max.X, min.X - high.X) >= Margin
                || Math.Max(low.Y - max.Y, min.Y - high.Y) >= Margin
                || Math.Max(low.Z - max.Z, min.Z - high.Z) >= Margin;
        });
        return _found;
    }

    private void CheckGround()
    {
        var isEverywhere = _changedWalls.Contains(null);
        foreach (var body in _byId.Values)
        {
            if (body.Ground is not var (blocks, hash) || !(isEverywhere || IsInChangedCell(blocks)))
                continue;
            body.Ground = (blocks, _walls.Hash(blocks));
            if (body.Ground.Value.Hash != hash)
                _toWake.Add(body.Id);
        }

        _changedWalls.Clear();
    }

    // These blocks are narrower than a cell, so their corners reach all of their cells.
    private bool IsInChangedCell(in BlockBounds blocks)
    {
        var (low, high) = _tuning.IsFlat ? (blocks.MinY, blocks.MaxY) : (blocks.MinZ, blocks.MaxZ);
        for (var i = 0; i < 4; i++)
        {
            if (
                _changedWalls.Contains(
                    new Cell((i < 2 ? blocks.MinX : blocks.MaxX) >> 4, (i % 2 == 0 ? low : high) >> 4)
                )
            )
            {
                return true;
            }
        }

        return false;
    }

    private void Push(long nowMs)
    {
        _pushes.Clear();
        _players.FindPushes(nowMs, _pushes);
        foreach (var (player, tracked, velocity) in _pushes)
        {
            if (!_records.TryGetValue(tracked, out var body) || !body.IsLocal)
                continue;
            var direction = Vector3.Normalize(velocity);
            var speed = BodyRules.PushSpeed(velocity.Length(), tracked.Body.Mass);
            AddContact(body, null, player, velocity.Length(), direction, nowMs);
            if (speed == 0)
                continue;
            if (Cascade.IsMoving(body.Id, body.Touched))
                AddKick(body, WithMinSpeed);
            else if (body.State(_tuning) is var state && Vector3.Dot(state.Velocity, direction) < speed * 0.9f)
                _writer.Add(body, WithMinSpeed(state), MoveKind.Woken);

            BodyState WithMinSpeed(BodyState state) =>
                BodyRecord.Moving(state, BodyRules.Pushed(state.Velocity, direction, speed), state.Spin, _tuning);
        }

        _writer.Flush(nowMs);
        foreach (var (pair, atMs) in _touchedPlayers)
        {
            if (nowMs - atMs > ContactGapMs)
                _touchedPlayers.Remove(pair);
        }

        if (_tuning.Gravity > 0)
            DropCarried();
    }

    private void DropCarried()
    {
        (_carriedBefore, _carried) = (_carried, _carriedBefore);
        _carried.Clear();
        _players.FindCarried(_carried);
        foreach (var tracked in _carriedBefore)
        {
            if (!_carried.Contains(tracked) && _records.GetValueOrDefault(tracked) is { Ground: not null } body)
                _toWake.Add(body.Id);
        }
    }

    private void AddContact(BodyRecord body, TrackedBody? other, PeerId player, float speed, Vector3 normal, long nowMs)
    {
        if (!body.Tracked.Kind.HasContactMethod)
            return;
        if (!player.IsNone && !_touchedPlayers.TryAdd((body.Id, player), nowMs))
        {
            _touchedPlayers[(body.Id, player)] = nowMs;
            return;
        }

        _contacts.Add(BodyTable.ContactCall(body.Tracked, other, player, speed, BodyRecord.Rounded(normal)));
    }
}
