using System.Runtime.InteropServices;
using Egregore.Modules;
using Egregore.Npcs.Protocol;

namespace Egregore.Npcs;

/// <summary>
/// The fast half of a mind: it turns the last decision into an input at every tick of the motion. It never waits for a
/// thought, and does not allocate.
/// </summary>
internal sealed class Walker(IMotion motion, Mind mind, MindView npc) : IBotDriver
{
    /// <summary>A square of the path counts as reached at this distance from its centre, in units.</summary>
    public const double Slack = 0.4;

    // With a motion that follows orders, each one covers this many squares of the path.
    private const int OrderSquares = 24;

    // A target that has moved less than this keeps its path, in 1/256 unit.
    private const int SameTarget = 384;

    // A target that has moved less than this is being chased, in 1/256 unit.
    private const int ChasedTarget = 16 * 256;

    // An NPC that covers less than this in a second looks for another path, and gives up after the third time.
    private const double ProgressMin = 0.25;
    private const int ProgressMs = 1_000;
    private const int StallsMax = 3;

    // The squares where it was stopped by something that the ground does not show, such as a heavy rigid body.
    private const int ObstaclesMax = 16;
    private const int ObstaclesMs = 10_000;

    private readonly List<(int X, int Z)> _obstacles = new(ObstaclesMax);
    private readonly MeshPath? _mesh = motion.NavMesh is { } mesh ? new(motion, mesh, npc) : null;
    private long _obstaclesUntilMs;
    private Position _target;
    private ReadOnlyMemory<byte> _held;
    private ReadOnlyMemory<byte> _path;
    private (int X, int Z) _square;
    private bool _hasSquare;
    private (Position At, long Ms) _progress;
    private int _stalls;

    /// <summary>The route for which the path was found. The target may have moved a little since.</summary>
    public Route Route { get; private set; }

    /// <summary>Whether it waits for a path. Except on a navmesh, it stands still until then.</summary>
    public bool NeedsPath { get; private set; }

    /// <summary>Whether its last path has run into an obstacle.</summary>
    public bool HasStalled => _stalls > 0;

    /// <summary>Whether it avoids squares that the ground shows as free.</summary>
    public bool HasObstacles => _obstacles.Count > 0;

    /// <summary>Whether its next path may come from a helper. A chase or a stall needs one at once.</summary>
    public bool CanWaitForPath { get; set; }

    private double Within => Route.Within / (double)Position.RawPerUnit;

    /// <summary>Whether a route needs another path than the current one.</summary>
    public static bool IsNew(Route current, Route next) =>
        current.Gait == Gait.Stand
        || (current.Gait != Gait.Blocked && current.Gait != next.Gait)
        || !current.Target.ToPosition().IsWithinRaw(SameTarget, next.Target.ToPosition());

    /// <summary>Applies a decision.</summary>
    public void Set(Route route, ReadOnlyMemory<byte> held, long nowMs)
    {
        (_held, _target) = (held, route.Target.ToPosition());
        if (route.Gait != Gait.Stand && !IsNew(Route, route))
        {
            Route = Route with { Within = route.Within };
            return;
        }

        if (Route.Gait is Gait.Stand or Gait.Blocked)
            (_progress, _stalls) = ((motion.Position(npc.State), nowMs), 0);
        var isChase = Route.Gait != Gait.Stand && Route.Target.ToPosition().IsWithinRaw(ChasedTarget, _target);
        _mesh?.Restart(nowMs, isChase && Route.Gait == Gait.Walk);
        (Route, CanWaitForPath) = (route, !isChase && nowMs >= _obstaclesUntilMs);
        DropPath();
    }

    /// <summary>Returns false, and still needs a path, if the search has reached the given number of squares.</summary>
    public bool TryFindPath(Navigator navigator, long nowMs, int? squaresMax = null)
    {
        var here = motion.Position(npc.State);
        if (_mesh is not null)
        {
            NeedsPath = false;
            Route = _mesh.Find(here, _target, Within, navigator, nowMs) ? Route : Route with { Gait = Gait.Blocked };
            return true;
        }

        if (HasStalled)
            navigator.Invalidate(here, _target);
        if (nowMs >= _obstaclesUntilMs)
            _obstacles.Clear();
        var route = Route with { Target = _target.ToPoint() };
        var obstacles = CollectionsMarshal.AsSpan(_obstacles);
        var path = navigator.Find(here, route, nowMs, obstacles, squaresMax ?? Navigator.SquaresMax);
        if (navigator.Visited == squaresMax)
            return false;
        Follow(path, here);
        return true;
    }

    /// <param name="path">As <see cref="Navigator.Find"/> returns it.</param>
    /// <param name="from">Where it begins.</param>
    public void Follow(ReadOnlyMemory<byte>? path, Position from)
    {
        (NeedsPath, _path, _square) = (false, path ?? default, Navigator.SquareOf(motion, from));
        (_hasSquare, CanWaitForPath) = (TryNextSquare(), false);
        if (path is null)
            Route = Route with { Gait = Gait.Blocked };
    }

    public void ChooseInput(ReadOnlySpan<byte> state, Span<byte> input, long nowMs)
    {
        if (!_held.IsEmpty)
            _held.Span.CopyTo(input);
        else if (Route.Gait is Gait.Walk or Gait.Direct && NextPoint(motion.Position(state), nowMs) is { } point)
            motion.Steer(state, point, input);
        else if (motion.FollowsOrders)
            motion.Steer(state, motion.Position(state), input);
        else
            motion.Release(state, input);
        if (npc.Kind.Steering is { } rule)
            mind.AdjustInput(npc, rule, input, nowMs);
    }

    /// <summary>The point to head for; null to stand still.</summary>
    private Position? NextPoint(Position here, long nowMs)
    {
        var left = motion.GoalDistance(here, _target) - Within;
        if (_mesh is not null && Route.Gait == Gait.Walk)
        {
            if (left <= 0)
                _mesh.Restart(nowMs, isChase: true);
            var (point, needsPath) = left <= 0 ? default : _mesh.Next(here, _target, Within, nowMs);
            Route = _mesh.IsStuck(nowMs) ? Route with { Gait = Gait.Blocked } : Route;
            NeedsPath = Route.Gait == Gait.Walk && (NeedsPath || needsPath);
            return point;
        }

        if (left <= 0 || NeedsPath)
        {
            (_progress, _stalls) = ((here, nowMs), left <= 0 ? 0 : _stalls);
            return null;
        }

        if (nowMs - _progress.Ms >= ProgressMs)
        {
            _stalls = motion.GroundDistance(here, _progress.At) < ProgressMin ? _stalls + 1 : 0;
            _progress = (here, nowMs);
            if (HasStalled)
            {
                RecordObstacle(here, nowMs);
                Route = _stalls < StallsMax ? Route : Route with { Gait = Gait.Blocked };
                DropPath();
                return null;
            }
        }

        // Such a motion finds short paths itself, and each new order costs its viewers an update.
        if (motion.FollowsOrders && _path.Length < OrderSquares && left < OrderSquares)
            return _target;
        while (_hasSquare)
        {
            var centre = motion.OnGround(_square.X + 0.5, _square.Z + 0.5, here);
            if (motion.GroundDistance(here, centre) > (motion.FollowsOrders ? 2 : Slack))
                return centre;
            for (var i = 1; motion.FollowsOrders && i < OrderSquares && _path.Length > 1; i++)
                TryNextSquare();
            _hasSquare = TryNextSquare();
            // The path has ended short of the target, which is far away or cannot be reached.
            if (!_hasSquare && left > 2)
                DropPath();
        }

        return NeedsPath ? null : _target;
    }

    private void RecordObstacle(Position here, long nowMs)
    {
        var ((x, z), (toX, toZ)) = (motion.Ground(here), motion.Ground(_target));
        var length = Math.Max(1, Math.Max(Math.Abs(toX - x), Math.Abs(toZ - z)));
        var ahead = motion.OnGround(x + ((toX - x) / length), z + ((toZ - z) / length), here);
        if (_obstacles.Count == ObstaclesMax)
            _obstacles.RemoveAt(0);
        _obstacles.Add(_hasSquare ? _square : Navigator.SquareOf(motion, ahead));
        _obstaclesUntilMs = nowMs + ObstaclesMs;
    }

    private bool TryNextSquare()
    {
        if (_path.IsEmpty)
            return false;
        var (dx, dz) = Navigator.Directions[_path.Span[0] & 7];
        (_square, _path) = ((_square.X + dx, _square.Z + dz), _path[1..]);
        return true;
    }

    private void DropPath() => (_path, _hasSquare, NeedsPath) = (default, false, Route.Gait == Gait.Walk);
}
