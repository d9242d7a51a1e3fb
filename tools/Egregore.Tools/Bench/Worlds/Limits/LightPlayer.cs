namespace Egregore.Tools.Bench.Worlds;

/// <summary>
/// A hero that keeps no rows and draws nothing. It walks about its hunting ground without a rest, and hunts as an
/// <see cref="Adventurer"/> does. A crowd leaves few monsters to strike, so it also dashes.
/// </summary>
/// <param name="socket">Its connection.</param>
/// <param name="ground">The centre of its hunting ground.</param>
/// <param name="index">Seeds its decisions.</param>
internal abstract class LightPlayer(LightSocket socket, Position ground, int index)
{
    private const int GroundRadius = 15;
    private const int ScreenRadius = 16;
    private const int DashMs = 5_000;

    // Farther south, a dash could reach the cave's door, which leads to another zone.
    private const int SouthMax = 215;

    private readonly Random _random = new(index);
    private long _decidesAtMs;
    private long _strikesAtMs;
    private long _dashesAtMs;

    public LightSocket Socket => socket;

    public bool HasJoined { get; protected set; }

    /// <summary>When the server last answered a call.</summary>
    public long AnsweredMs { get; private set; }

    /// <summary>The last reason for which the server has refused a message or ended the connection.</summary>
    public string? Refusal { get; protected set; }

    public int Answers { get; private set; }

    public long Bytes { get; private set; }

    protected Position Here { get; set; }

    protected Position Goal { get; private set; }

    protected bool IsWalking { get; set; }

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

    public void Frame(long nowMs)
    {
        if (socket.IsClosed)
            return;
        Bytes += socket.Poll();
        while (socket.TryRead(out var message))
            Receive(message, nowMs);
        if (HasJoined && nowMs >= _decidesAtMs)
            Decide(nowMs);
        if (socket.IsOpen)
            Advance(nowMs);
    }

    protected void OnAnswer(long nowMs) => (AnsweredMs, Answers) = (nowMs, Answers + 1);

    protected abstract void Receive(ReadOnlySpan<byte> message, long nowMs);

    /// <summary>Ends a frame.</summary>
    protected abstract void Advance(long nowMs);

    /// <summary>Starts the walk to <see cref="Goal"/>.</summary>
    protected abstract void Click();

    /// <summary>Dashes toward <see cref="Goal"/>, which ends the walk.</summary>
    protected abstract void Dash();

    protected virtual (PeerId Id, Position At)? FindNearestMonster() => null;

    protected virtual void Strike(PeerId monster) { }

    private void Decide(long nowMs)
    {
        if (_decidesAtMs == 0)
            _dashesAtMs = nowMs + 1 + _random.Next(DashMs);
        _decidesAtMs = nowMs + _random.Next(150, 350);
        var (prey, reach) = (FindNearestMonster(), Orchard.Tuning.Strike.Reach);
        if (nowMs >= _dashesAtMs)
        {
            _dashesAtMs = nowMs + DashMs;
            Dash();
        }
        else if (prey is not var (id, at) || !IsWorthHunting(at))
        {
            if (!IsWalking)
                WalkTo(Around(ground, _random));
        }
        else if (at.DistanceTo(Here) > reach)
        {
            if (!IsWalking || at.DistanceTo(Goal) >= reach)
                WalkTo(at);
        }
        else if (nowMs >= _strikesAtMs)
        {
            _strikesAtMs = nowMs + Orchard.Tuning.Strike.WaitMs;
            Strike(id);
        }
    }

    private bool IsWorthHunting(Position at) =>
        at.DistanceTo(ground) < 20 && at.DistanceTo(Here) < ScreenRadius && at.Y <= SouthMax;

    private void WalkTo(Position goal)
    {
        // A player can click only on the screen.
        var part = Math.Min(1, ScreenRadius / Math.Max(1, goal.DistanceTo(Here)));
        Goal = Position.At(double.Lerp(Here.X, goal.X, part), double.Lerp(Here.Y, goal.Y, part));
        IsWalking = true;
        Click();
    }
}
