using Egregore;

/// <summary>
/// Football with discs, for two teams of up to four. Every client simulates the match, so a kick moves the ball at
/// once, and rivals see it as soon as their direct link brings the input.
/// </summary>
public sealed partial class Football : Game
{
    private const int TicksPerSecond = 60;
    private const int Seats = 8;
    private const int BallId = Seats;
    private const int GoalsToWin = 3;

    // The centre spot is at 0, 0. Speeds are in units per tick.
    private const float HalfWidth = 20;
    private const float HalfHeight = 11;
    private const float HalfGoal = 3.5f;
    private const float KickReach = 1.6f;

    /// <summary>What a player holds down. The directions are -1, 0 or 1.</summary>
    public readonly record struct Pad(sbyte X, sbyte Y, byte Kick);

    /// <summary>A power-up lasts five seconds.</summary>
    public enum Power : byte
    {
        /// <summary>No power-up is active.</summary>
        None,

        /// <summary>The player runs faster.</summary>
        Sprint,

        /// <summary>The player kicks harder.</summary>
        Cannon,

        /// <summary>The player is larger.</summary>
        Giant,
    }

    /// <summary>Even seats are blue, and play to the right. Bots take the seats without a member.</summary>
    [Table]
    public partial record Member([Key] PeerId Player, int Seat);

    /// <summary>The disc of a seat, or the ball.</summary>
    [Table(Durable = false)]
    public partial record Disc(
        [Key] int Id,
        [Smooth] Vec At,
        Vec Velocity = default,
        int KickTicks = 0,
        Power Power = Power.None,
        int PowerTicks = 0
    );

    /// <summary>
    /// The only row has the id 0. Play rests while <c>PauseTicks</c> counts down to the next kick-off.
    /// </summary>
    [Table(Durable = false)]
    public partial record Score([Key] int Id, int Blue = 0, int Red = 0, int PauseTicks = 0);

    /// <summary>A secret: only its owner knows which power-up it has.</summary>
    [Table]
    public partial record PowerUp([Key, Owner] PeerId Player, Power Power);

    /// <summary>Belongs to the player, so all rooms share it.</summary>
    [Table(Scope = Scope.Account)]
    public partial record Career([Key] PeerId Player, int Wins, Rating Rating);

    /// <summary>It plays at once, even if a rollback may take it back.</summary>
    [Event]
    public partial record Kick(int Seat);

    /// <summary>It waits for the server, so that nobody cheers too early. Team 0 is blue.</summary>
    [Event(Confirmed = true)]
    public partial record Goal(int Team);

    /// <summary>Whether only the server simulates the match, for comparison. Default false.</summary>
    public bool IsReplicated { get; init; }

    public override int PlayersMax => Seats;
    public override int SpectatorsMax => 8;
    public override int ReplaySeconds => 900;
    public override int? RoomKeepMinutes => 60;

    protected override Netcode Netcode => IsReplicated ? Netcode.Replicated : Netcode.Rollback;

    protected override IMotion Motion => new Controls<Pad> { TickRateHz = TicksPerSecond };

    // Bots play until others are found.
    protected override MatchRules OnMatch(ReducerContext ctx) =>
        new()
        {
            PlayersMin = 1,
            FillSeconds = 2,
            Backfill = true,
            AllowInvites = true,
            Skill = CareerOf(ctx.Sender).Rating.Mu,
        };

    protected override void OnJoin(ReducerContext ctx)
    {
        if (Members.Contains(ctx.Sender))
            return;
        Members.Put(new(ctx.Sender, Enumerable.Range(0, Seats).Except(Members.Rows.Select(one => one.Seat)).First()));
        Deal(ctx, ctx.Sender);
    }

    protected override void OnLeave(ReducerContext ctx)
    {
        Members.Delete(ctx.Sender);
        PowerUps.Delete(ctx.Sender);
    }

    // The server and every client run it, so it reads only public tables.
    protected override void OnTick(ReducerContext ctx)
    {
        // A match without players waits, as after a restart.
        var inputs = ctx.Inputs<Pad>();
        if (inputs.Count == 0)
            return;
        if (Scores.Find(0) is not { PauseTicks: not 1 } score)
        {
            KickOff();
            return;
        }

        var pads = new Pad?[Seats];
        foreach (var (player, pad) in inputs)
            pads[Members.Find(player)!.Seat] = pad;
        // The teams have the same size, and at least two players.
        var seats = Math.Max(4, (Array.FindLastIndex(pads, pad => pad is not null) / 2 * 2) + 2);
        var ball = Discs.Find(BallId)!;
        var discs = new Disc[seats + 1];
        for (var seat = 0; seat < seats; seat++)
        {
            var disc = Discs.Find(seat) ?? new Disc(seat, HomeOf(seat));
            discs[seat] = Steer(ctx, disc, pads[seat] ?? Think(disc, ball), ref ball);
        }

        // A ball in a corner is thrown back in.
        var isCornered = Math.Abs(ball.At.X) > HalfWidth - 1 && Math.Abs(ball.At.Y) > HalfHeight - 1;
        var ballAt = isCornered ? ball.At * 0.75f : ball.At + ball.Velocity;
        discs[seats] = ball with { At = ballAt, Velocity = ball.Velocity * 0.988f };
        Collide(discs);
        foreach (var disc in discs)
            Discs.Put(Confine(disc));
        for (var seat = seats; seat < Seats; seat++)
            Discs.Delete(seat);
        if (score.PauseTicks > 0)
            Scores.Put(score with { PauseTicks = score.PauseTicks - 1 });
        else if (Math.Abs(Discs.Find(BallId)!.At.X) > HalfWidth + RadiusOf(ball))
            Count(ctx, score, team: ball.At.X > 0 ? 0 : 1);
    }

    /// <summary>It reads a secret, so it runs on the server, and clients get the changed disc.</summary>
    [Reducer]
    private void UsePower(ReducerContext ctx)
    {
        if (PowerUps.Find(ctx.Sender) is not { } owned || Discs.Find(Members.Find(ctx.Sender)!.Seat) is not { } disc)
            throw ctx.Reject("You get another power-up after the next goal.");
        PowerUps.Delete(ctx.Sender);
        Discs.Put(disc with { Power = owned.Power, PowerTicks = 5 * TicksPerSecond });
    }

    [Reducer(Internal = true)]
    private void AfterGoal(ReducerContext ctx, int team, bool hasWon)
    {
        foreach (var member in Members.Rows.Where(member => !PowerUps.Contains(member.Player)))
            Deal(ctx, member.Player);
        Career[][] teams = [CareersOf(team), CareersOf(1 - team)];
        // Wins against bots alone do not count.
        if (!hasWon || teams.Any(side => side.Length == 0))
            return;
        var ratings = Rating.UpdateTeams([.. teams.Select(side => side.Select(career => career.Rating).ToArray())]);
        for (var side = 0; side < 2; side++)
        {
            foreach (var (career, rating) in teams[side].Zip(ratings[side]))
                Careers.Put(career with { Wins = career.Wins + 1 - side, Rating = rating });
        }
    }

    private Career[] CareersOf(int team) =>
        [.. Members.Rows.Where(one => one.Seat % 2 == team).Select(one => CareerOf(one.Player))];

    private Career CareerOf(PeerId player) => Careers.Find(player) ?? new(player, 0, Rating.New);

    private void Deal(ReducerContext ctx, PeerId player) => PowerUps.Put(new(player, (Power)(1 + ctx.Random.Next(3))));

    private void Count(ReducerContext ctx, Score score, int team)
    {
        score = score with { Blue = score.Blue + 1 - team, Red = score.Red + team };
        var hasWon = Math.Max(score.Blue, score.Red) == GoalsToWin;
        Scores.Put(score with { PauseTicks = (hasWon ? 8 : 5) * TicksPerSecond });
        ctx.Emit(new Goal(team));
        ctx.OnServer(Calls.AfterGoal(team, hasWon));
    }

    private void KickOff()
    {
        var isRunning = Scores.Find(0) is { Blue: < GoalsToWin, Red: < GoalsToWin };
        Scores.Put(isRunning ? Scores.Find(0)! with { PauseTicks = 0 } : new Score(0));
        for (var seat = 0; seat < Seats; seat++)
            Discs.Delete(seat);
        Discs.Put(new Disc(BallId, default));
    }

    private static Disc Steer(ReducerContext ctx, Disc disc, Pad pad, ref Disc ball)
    {
        var push = new Vec(Math.Sign(pad.X), Math.Sign(pad.Y)).Unit() * (disc.Power == Power.Sprint ? 0.013f : 0.008f);
        var toBall = ball.At - disc.At;
        var kicks = pad.Kick != 0 && disc.KickTicks == 0 && toBall.Length() < KickReach + RadiusOf(disc) - 0.75f;
        if (kicks)
        {
            // Without a little spin, two bots would kick the ball to and fro for ever.
            var aim = (toBall.Unit() + new Vec(0, (ctx.PredictableRandom.Next(21) - 10) / 200f)).Unit();
            ball = ball with { Velocity = (ball.Velocity * 0.3f) + (aim * (disc.Power == Power.Cannon ? 0.7f : 0.4f)) };
            ctx.Emit(new Kick(disc.Id));
        }

        var velocity = (disc.Velocity + push) * 0.95f;
        return disc with
        {
            At = disc.At + velocity,
            Velocity = velocity,
            KickTicks = kicks ? 20 : Math.Max(0, disc.KickTicks - 1),
            Power = disc.PowerTicks > 1 ? disc.Power : Power.None,
            PowerTicks = Math.Max(0, disc.PowerTicks - 1),
        };
    }

    /// <summary>A bot is part of the simulation, so it costs no traffic. It gets behind the ball, and kicks.</summary>
    private static Pad Think(Disc bot, Disc ball)
    {
        var forward = bot.Id % 2 == 0 ? 1 : -1;
        var toGoal = (new Vec(forward * HalfWidth, 0) - ball.At).Unit();
        var isAimed = (ball.At - bot.At).Unit().Dot(toGoal) > 0.85f;
        var defends = bot.Id >= 2 && (ball.At - HomeOf(bot.Id)).Length() > 9;
        var target = defends ? HomeOf(bot.Id) + new Vec(0, ball.At.Y / 4) : ball.At - (toGoal * (isAimed ? 0 : 1.8f));
        var way = target - bot.At;
        return new Pad(
            Toward(way.X),
            Toward(way.Y),
            isAimed || Math.Abs(ball.At.Y) > HalfHeight - 1 ? (byte)1 : (byte)0
        );

        static sbyte Toward(float distance) => (sbyte)(Math.Abs(distance) < 0.3f ? 0 : Math.Sign(distance));
    }

    private static void Collide(Disc[] discs)
    {
        for (var i = 0; i < discs.Length; i++)
        {
            for (var k = i + 1; k < discs.Length; k++)
            {
                var (one, other, apart) = (discs[i], discs[k], discs[k].At - discs[i].At);
                var reach = RadiusOf(one) + RadiusOf(other);
                if (apart.Dot(apart) >= reach * reach)
                    continue;
                // The ball is the last disc, and the lightest.
                var (normal, share) = (apart.Unit(), other.Id == BallId ? 0.8f : 0.5f);
                var overlap = normal * (reach - apart.Length());
                var bounce = normal * (1.4f * Math.Max(0, (one.Velocity - other.Velocity).Dot(normal)));
                discs[i] = one with
                {
                    At = one.At - (overlap * (1 - share)),
                    Velocity = one.Velocity - (bounce * (1 - share)),
                };
                discs[k] = other with
                {
                    At = other.At + (overlap * share),
                    Velocity = other.Velocity + (bounce * share),
                };
            }
        }
    }

    /// <summary>The ball bounces off the lines, except between the posts. Players may step over them.</summary>
    private static Disc Confine(Disc disc)
    {
        var margin = disc.Id == BallId ? -RadiusOf(disc) : 1.5f;
        var isInGoal = disc.Id == BallId && Math.Abs(disc.At.X) > HalfWidth;
        var width =
            disc.Id == BallId && (isInGoal || Math.Abs(disc.At.Y) < HalfGoal) ? HalfWidth + 1.5f : HalfWidth + margin;
        var height = isInGoal && Math.Abs(disc.At.Y) < HalfGoal + 1 ? HalfGoal : HalfHeight + margin;
        var at = new Vec(Math.Clamp(disc.At.X, -width, width), Math.Clamp(disc.At.Y, -height, height));
        var (x, y) = disc.Velocity;
        return at == disc.At
            ? disc
            : disc with
            {
                At = at,
                Velocity = new(at.X == disc.At.X ? x : -0.6f * x, at.Y == disc.At.Y ? y : -0.6f * y),
            };
    }

    private static float RadiusOf(Disc disc) =>
        disc.Id == BallId ? 0.5f
        : disc.Power == Power.Giant ? 1.5f
        : 0.75f;

    private static Vec HomeOf(int seat) =>
        new(
            (seat % 2 == 0 ? -1 : 1)
                * (
                    seat < 2 ? 5
                    : seat < 4 ? 15
                    : 10
                ),
            seat < 4 ? 0
                : seat < 6 ? -5
                : 5
        );
}
