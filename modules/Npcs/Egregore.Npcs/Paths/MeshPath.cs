using System.Numerics;
using Egregore.Internal;

namespace Egregore.Npcs;

/// <summary>Follows one NPC's path on a navmesh, and steers it around other players.</summary>
/// <remarks>
/// Avoidance samples velocities (Fiorini and Shiller, 1998): of the directions that stay on the navmesh, it takes the
/// best trade between a detour and the time until a collision. All prefer the right, so that they pass each other.
/// </remarks>
internal sealed class MeshPath(IMotion motion, INavMesh mesh, MindView npc)
{
    // A corner counts as reached, and the path as left, at this distance in units.
    private const double Slack = 0.25;
    private const int SearchMs = 200;

    // Without progress, it suspects an obstacle that the navmesh lacks, and later gives up.
    private const int ObstacleMs = 1_000;
    private const int StuckMs = 3_000;

    // A polygon takes a search about 2 µs, as long as this many squares.
    private const int SquaresPerPolygon = 20;

    private const int AvoidUnits = 5;
    private const float SpeedMin = 3;
    private const int TurnsMax = 6;

    // The cosine and the sine of 20 degrees.
    private static readonly Vector2 Turn = new(0.9397f, 0.342f);

    private readonly List<Position> _corners = [];
    private readonly List<(Vector2 Offset, Vector2 Velocity)> _others = [];
    private List<(PeerId Id, Position At, bool IsBot)> _seen = [];
    private List<(PeerId Id, Position At, bool IsBot)> _seenBefore = [];
    private (Position At, long Ms) _before;
    private (double Left, long Ms) _progress;
    private (Position At, long UntilMs) _obstacle;
    private Position _from;
    private long _searchedMs;

    public bool IsStuck(long nowMs) => nowMs - _progress.Ms >= StuckMs;

    /// <summary>Forgets its progress, and unless it chases a target, its path.</summary>
    public void Restart(long nowMs, bool isChase)
    {
        _progress = (double.MaxValue, nowMs);
        if (!isChase)
            _corners.Clear();
    }

    /// <summary>Returns whether the path ends near enough to the target.</summary>
    public bool Find(Position here, Position target, double within, Navigator navigator, long nowMs)
    {
        _corners.Clear();
        navigator.Work += SquaresPerPolygon * mesh.FindPath(here, target, _corners);
        _from = here;
        _searchedMs = nowMs;
        // After a fall or a teleport, the way is longer than it has been.
        if (Left(here, target) > _progress.Left + AvoidUnits)
            _progress = (double.MaxValue, nowMs);
        // A player can stand beyond the edge of the navmesh.
        return motion.GoalDistance(_corners[^1], target) <= within + (1.25 * mesh.Radius);
    }

    /// <summary>The point to head for, or null before its first path, and whether it needs another path.</summary>
    public (Position? Point, bool NeedsPath) Next(Position here, Position target, double within, long nowMs)
    {
        if (_corners is [])
            return (null, true);
        while (_corners.Count > 1 && motion.GoalDistance(here, _corners[0]) <= Slack)
        {
            _from = _corners[0];
            _corners.RemoveAt(0);
        }

        var isLast = _corners.Count == 1 && motion.GoalDistance(here, _corners[0]) <= Slack + (2 * mesh.Radius);
        var (corner, left) = (isLast ? target : _corners[0], Left(here, target));
        var (ahead, behind) = (Flat(corner, here), Flat(_from, here));
        var wish = ahead / Math.Max(ahead.Length(), 1e-3f);
        if (left < _progress.Left - Slack)
            _progress = (left, nowMs);
        var isStalled = nowMs - _progress.Ms >= ObstacleMs;
        if (isStalled && nowMs >= _obstacle.UntilMs)
            _obstacle = (Moved(here, wish * (float)(2 * mesh.Radius)), nowMs + StuckMs);
        var line = ahead - behind;
        var nearest =
            behind + (line * Math.Clamp(-Vector2.Dot(behind, line) / Math.Max(line.LengthSquared(), 1e-6f), 0, 1));
        var needsPath = (isStalled || nearest.Length() > Slack) && nowMs - _searchedMs >= SearchMs;
        var direction = Avoid(here, target, wish, (float)(left - within), nowMs);
        return (direction == wish ? corner : Moved(here, direction), needsPath);
    }

    private static Vector2 Flat(Position at, Position origin) =>
        new((float)(at.X - origin.X), (float)(at.Z - origin.Z));

    private static Position Moved(Position at, Vector2 by) => Position.At(at.X + by.X, at.Y, at.Z + by.Y);

    private double Left(Position here, Position target)
    {
        var left = 0.0;
        for (var i = 0; i < _corners.Count - 1; here = _corners[i++])
            left += motion.GroundDistance(here, _corners[i]);
        return left + motion.GoalDistance(here, target);
    }

    /// <summary>Returns the direction to take, given the one that it wishes and the distance that remains.</summary>
    private Vector2 Avoid(Position here, Position target, Vector2 wish, float left, long nowMs)
    {
        var perSecond = nowMs - _before.Ms is > 0 and <= SearchMs ? motion.TickRateHz : 0;
        var own = Flat(here, _before.At) * perSecond;
        (_seen, _seenBefore, _before) = (_seenBefore, _seen, (here, nowMs));
        _seen.Clear();
        _others.Clear();
        npc.FindClose(AvoidUnits, _seen);
        foreach (var (id, at, _) in _seen)
        {
            var velocity = Vector2.Zero;
            foreach (var before in _seenBefore)
                velocity = before.Id == id ? Flat(at, before.At) * perSecond : velocity;
            // It does not avoid the player that it is walking to.
            if (Math.Abs(at.Y - here.Y) < Conversions.FloorHeight && at.DistanceTo(target) > mesh.Radius)
                _others.Add((Flat(at, here), velocity));
        }

        if (nowMs < _obstacle.UntilMs)
            _others.Add((Flat(_obstacle.At, here), default));
        var speed = Math.Max(SpeedMin, own.Length());
        var (best, least, turn) = (wish, Danger(wish * speed, left / speed), Vector2.UnitX);
        for (var i = 0; i < 2 * TurnsMax && least > 0; i++)
        {
            turn = i % 2 == 0 ? Rotate(turn, Turn) : turn;
            var direction = Rotate(wish, i % 2 == 0 ? turn : turn * new Vector2(1, -1));
            // A change of course has a cost too, so that it does not waver between the sides.
            var cost =
                (0.07f * (i + 2))
                + (0.2f * (Vector2.Distance(direction * speed, own) - Vector2.Distance(wish * speed, own)) / speed)
                + Danger(direction * speed, left / speed);
            var step = Moved(here, direction * (float)(1.5 * mesh.Radius));
            if (cost < least && mesh.Nearest(step) is { } ground && motion.GoalDistance(step, ground) < Slack / 2)
                (best, least) = (direction, cost);
        }

        return best;

        static Vector2 Rotate(Vector2 one, Vector2 by) =>
            new((one.X * by.X) - (one.Y * by.Y), (one.X * by.Y) + (one.Y * by.X));
    }

    /// <summary>0 if a velocity meets nobody within a second and before arrival; up to 2 the sooner it does.</summary>
    private float Danger(Vector2 velocity, float arrivalSeconds)
    {
        var (danger, gap) = (0f, (float)(2.3 * mesh.Radius));
        foreach (var (offset, theirs) in _others)
        {
            var closing = velocity - theirs;
            var (square, along) = (closing.LengthSquared(), Vector2.Dot(offset, closing));
            var root = (along * along) - (square * (offset.LengthSquared() - (gap * gap)));
            var seconds = along > 0 && root > 0 ? Math.Max(0, (along - MathF.Sqrt(root)) / square) : 1;
            if (seconds < Math.Min(1, arrivalSeconds))
                danger = Math.Max(danger, 0.5f / (seconds + 0.25f));
        }

        return danger;
    }
}
