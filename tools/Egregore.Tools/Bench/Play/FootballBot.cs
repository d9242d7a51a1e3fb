namespace Egregore.Tools.Bench.Play;

/// <summary>
/// The two players of a team who are nearest to the ball get behind it and kick, and the others follow at a distance.
/// Like the page, each fetches a replay after a goal.
/// </summary>
internal sealed class FootballBot : Bot
{
    private const int BallId = 8;
    private const int GoalX = 20;
    private const int Chasers = 2;

    // As in samples/Football/wwwroot/main.js, whose 3.5 seconds are rounded up.
    private const int ReplayAfterMs = 800;
    private const int ReplaySeconds = 4;

    private bool _kicks;
    private long _replaysAtMs = long.MaxValue;

    public FootballBot(IBotClient client, int seed)
        : base(client, seed)
    {
        Core.Events.Received += (_, value, _) =>
            _replaysAtMs = value is Scoring.Goal ? NowMs + ReplayAfterMs : _replaysAtMs;
        Core.ReplayReceived += file => Count("replay bytes", file.Length);
    }

    protected override void OnFrame(double x, double y) => Client.Move(new Football.Pad(Stick.Of(x, y), _kicks));

    protected override void Decide()
    {
        if (NowMs >= _replaysAtMs)
        {
            _replaysAtMs = long.MaxValue;
            Count("goals seen");
            Core.RequestReplay(ReplaySeconds);
        }

        var discs = Db.Table<Movement.Disc, int>();
        var seat = Db.Table<Seating.Member, PeerId>().Find(Core.Self)?.Seat ?? -1;
        if (discs.Find(seat) is not { } own || discs.Find(BallId) is not { } ball)
            return;
        var power = Db.Table<Powers.PowerUp, PeerId>().Find(Core.Self)?.Power;
        if (power > Powers.Power.None && Random.Next(40) == 0)
            Call("power-ups", Powers.Calls.UsePower());

        var forward = seat % 2 == 0 ? 1 : -1;
        var chases =
            discs.Rows.Count(disc => disc.Id != BallId && disc.Id % 2 == seat % 2 && ToBall(disc) < ToBall(own))
            < Chasers;
        var (sin, cos) = Math.SinCos(Math.Atan2(-ball.At.Y, (forward * GoalX) - ball.At.X));
        var isAimed = ((ball.At.X - own.At.X) * cos) + ((ball.At.Y - own.At.Y) * sin) > 0.6 * ToBall(own);
        var behind =
            !chases ? 5 + seat
            : isAimed ? 0
            : 2;
        var (x, y) = (ball.At.X - (behind * cos), ball.At.Y - (behind * sin) + (chases ? 0 : (2 * seat) - 7));
        Steer(x - own.At.X + Error(), y - own.At.Y + Error());
        _kicks = isAimed && ToBall(own) < 4;

        // A person misjudges the direction, and corrects it with the next key.
        double Error() => (Random.NextDouble() - 0.5) * 2 * double.Hypot(x - own.At.X, y - own.At.Y);

        double ToBall(Movement.Disc disc) => double.Hypot(ball.At.X - disc.At.X, ball.At.Y - disc.At.Y);
    }
}
