namespace Egregore.Tools.Bench.Load;

/// <summary>What a <see cref="Hunter"/> does in a frame.</summary>
internal enum Hunt
{
    Nothing,

    /// <summary>It starts the walk to its goal.</summary>
    Click,

    /// <summary>It dashes toward its goal, which ends the walk.</summary>
    Dash,
    Strike,
}

/// <summary>
/// The mind of a light hero. It walks about its hunting ground without a rest, and hunts as a
/// <see cref="Worlds.Adventurer"/> does. A crowd leaves few monsters to strike, so it also dashes. It reckons its own
/// position along straight lines.
/// </summary>
/// <param name="ground">The centre of its hunting ground.</param>
/// <param name="seed">Seeds its decisions.</param>
internal sealed class Hunter(Position ground, int seed)
{
    private const int GroundRadius = 15;
    private const int ScreenRadius = 16;
    private const int DashMs = 5_000;
    private const double TilesPerSecond = 6;

    // Farther south, a dash could reach the cave's door, which leads to another zone.
    private const int SouthMax = 215;

    private readonly Random _random = new(seed);
    private long _movedMs;
    private long _decidesAtMs;
    private long _strikesAtMs;
    private long _dashesAtMs;

    public Position Here { get; set; }

    public Position Goal { get; private set; }

    public bool IsWalking { get; set; }

    /// <summary>A random tile of a hunting ground that is not rock.</summary>
    public static Position Around(Position ground, Random random)
    {
        while (true)
        {
            var x = (int)ground.X + random.Next(-GroundRadius, GroundRadius + 1);
            var y = (int)ground.Y + random.Next(-GroundRadius, GroundRadius + 1);
            if (y <= SouthMax && x >= 0 && x < Valley.Lines[y].Length && Valley.Lines[y][x] != Valley.RockTile)
                return Position.At(x + 0.5, y + 0.5);
        }
    }

    public bool IsDue(long nowMs) => nowMs >= _decidesAtMs;

    /// <summary>Call it when it <see cref="IsDue"/>.</summary>
    /// <param name="prey">The position of the nearest monster, if it sees one.</param>
    /// <param name="nowMs">The time.</param>
    public Hunt Decide(Position? prey, long nowMs)
    {
        if (_decidesAtMs == 0)
            _dashesAtMs = nowMs + 1 + _random.Next(DashMs);
        if (IsWalking)
            Approach(TilesPerSecond * (nowMs - _movedMs) / 1_000);
        _movedMs = nowMs;
        _decidesAtMs = nowMs + _random.Next(150, 350);
        if (nowMs >= _dashesAtMs)
            return Dash(nowMs);
        if (prey is not { } at || !IsWorthHunting(at))
            return IsWalking ? Hunt.Nothing : WalkTo(Around(ground, _random));
        var reach = Orchard.Tuning.Strike.Reach;
        if (at.DistanceTo(Here) > reach)
            return IsWalking && at.DistanceTo(Goal) < reach ? Hunt.Nothing : WalkTo(at);
        if (nowMs < _strikesAtMs)
            return Hunt.Nothing;
        _strikesAtMs = nowMs + Orchard.Tuning.Strike.WaitMs;
        return Hunt.Strike;
    }

    private bool IsWorthHunting(Position at) =>
        at.DistanceTo(ground) < 20 && at.DistanceTo(Here) < ScreenRadius && at.Y <= SouthMax;

    private Hunt Dash(long nowMs)
    {
        _dashesAtMs = nowMs + DashMs;
        Approach(Orchard.Tuning.Skills.Dash.Range);
        IsWalking = false;
        return Hunt.Dash;
    }

    private Hunt WalkTo(Position goal)
    {
        // A player can click only on the screen.
        Goal = Toward(goal, ScreenRadius);
        IsWalking = true;
        return Hunt.Click;
    }

    private void Approach(double tiles)
    {
        IsWalking = Goal.DistanceTo(Here) > tiles;
        Here = Toward(Goal, tiles);
    }

    private Position Toward(Position goal, double tilesMax)
    {
        var part = goal.DistanceTo(Here) > tilesMax ? tilesMax / goal.DistanceTo(Here) : 1;
        return Position.At(double.Lerp(Here.X, goal.X, part), double.Lerp(Here.Y, goal.Y, part));
    }
}
