using Egregore;
using Egregore.Voice;

/// <summary>Football with discs, for two teams of up to four. Every client simulates the match.</summary>
public partial class Football : Game
{
    private const int TicksPerSecond = 60;
    private const int Seats = 8;
    private const int BallId = Seats;
    private const int GoalsToWin = 3;

    // The centre spot is at 0, 0. Speeds are in units per tick.
    private const float HalfWidth = 20;
    private const float HalfHeight = 11;
    private const float HalfGoal = 3.5f;

    /// <summary>Where each of red's four players starts, and then the ball. Blue stands opposite.</summary>
    private static readonly Vec[] Homes = [new(5, 0), new(15, 0), new(10, -5), new(10, 5), new(0, 0)];

    /// <summary>What a player holds down.</summary>
    public readonly record struct Pad(Stick Move, bool Kick);

    /// <summary>For five seconds, a player runs faster, kicks harder, or is larger.</summary>
    public enum Power : byte
    {
        None,
        Sprint,
        Cannon,
        Giant,
    }

    /// <summary>Even seats are blue, and play to the right. Bots take the seats without a member.</summary>
    [Table]
    public partial record Member([Key] PeerId Player, int Seat);

    /// <summary>The disc of a seat, or the ball.</summary>
    [Table(Durable = false)]
    public partial record Disc([Key] int Id, [Smooth] Vec At, Vec Velocity, int KickTicks, Power Power, int PowerTicks);

    /// <summary>The only row has the id 0. No goal counts while <c>PauseTicks</c> runs down to the kick-off.</summary>
    [Table(Durable = false)]
    public partial record Score([Key] int Id, int Blue = 0, int Red = 0, int PauseTicks = 0);

    /// <summary>A secret: only its owner knows which power-up it has.</summary>
    [Table]
    public partial record PowerUp([Key, Owner] PeerId Player, Power Power);

    /// <summary>What a seat's last player has left behind, so that rejoining grants no new power-up.</summary>
    [Table(Private = true)]
    public partial record Locker([Key] int Seat, Power Power);

    /// <summary>Pages show it at once, even though a rollback may cancel it.</summary>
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

    // Teammates can talk to each other.
    public override IReadOnlyList<Module> Modules => [new VoiceModule { Team = id => Members.Find(id)?.Seat % 2 }];

    protected override void OnJoin(ReducerContext ctx)
    {
        if (Members.Contains(ctx.Sender))
            return;
        var free = Enumerable.Range(0, Seats).Except(Members.Rows.Select(member => member.Seat));
        var seat = ctx.IsRated() ? ctx.TeamOf(ctx.Sender)!.Value : free.First();
        Members.Put(new(ctx.Sender, seat));
        PowerUps.Put(new(ctx.Sender, Lockers.Find(seat)?.Power ?? DrawPower(ctx)));
        if (Duels.Find(0) is { Winner: null } && Members.Count == 2)
            Duels.Put(new(0, IsPlaying: true));
    }

    protected override void OnLeave(ReducerContext ctx)
    {
        Lockers.Put(new(Members.Find(ctx.Sender)!.Seat, PowerUps.Find(ctx.Sender)!.Power));
        PowerUps.Delete(ctx.Sender);
        Members.Delete(ctx.Sender);
    }

    // The server and every client run it, so it reads only public tables.
    protected override void OnTick(ReducerContext ctx)
    {
        if (Duels.Find(0) is { IsPlaying: false })
            return;
        var pads = new Pad?[Seats];
        // No bot plays for a rated player who is away.
        if (Duels.Count > 0)
            pads[0] = pads[1] = default(Pad);
        foreach (var (player, pad) in ctx.Inputs<Pad>())
            pads[Members.Find(player)!.Seat] = pad;
        var lastSeat = Array.FindLastIndex(pads, pad => pad is not null);
        // The teams have the same size, and at least two players.
        var seats = Math.Max(4, (lastSeat / 2 * 2) + 2);
        var score = Scores.Find(0) ?? new(0, PauseTicks: 1);
        var (ball, discs) = (DiscOf(BallId), new Disc[seats + 1]);
        for (var seat = 0; seat < seats; seat++)
            discs[seat] = Steer(ctx, DiscOf(seat), pads[seat] ?? Think(DiscOf(seat), ball), ref ball);
        for (var seat = seats; seat < Seats; seat++)
            Discs.Delete(seat);
        var damping = Math.Abs(ball.At.X) > HalfWidth + 1 ? 0.5f : 0.988f; // The net stops the ball.
        discs[seats] = ball with { At = ball.At + ball.Velocity, Velocity = ball.Velocity * damping };
        for (var i = 0; i < discs.Length; i++)
        {
            for (var k = i + 1; k < discs.Length; k++)
            {
                if ((discs[i].At - discs[k].At).Length() < RadiusOf(discs[i]) + RadiusOf(discs[k]))
                    (discs[i], discs[k]) = (Bounce(discs[i], discs[k]), Bounce(discs[k], discs[i]));
            }
            Discs.Put(score.PauseTicks == 1 ? AtHome(discs[i].Id) : Confine(discs[i]));
        }

        if (score.PauseTicks == 1 && IsOver(score))
            Scores.Put(new(0));
        else if (score.PauseTicks > 0)
            Scores.Put(score with { PauseTicks = score.PauseTicks - 1 });
        else if (Math.Abs(DiscOf(BallId).At.X) > HalfWidth + RadiusOf(ball))
            Count(ctx, score, team: ball.At.X > 0 ? 0 : 1);
    }

    /// <summary>It reads a secret, so it runs on the server, and clients get the changed disc.</summary>
    [Reducer]
    private void UsePower(ReducerContext ctx)
    {
        if (PowerUps.Find(ctx.Sender) is not { Power: not Power.None } owned)
            throw ctx.Reject("You get another power-up after the next goal.");
        PowerUps.Put(owned with { Power = Power.None });
        Discs.Put(DiscOf(Members.Find(ctx.Sender)!.Seat) with { Power = owned.Power, PowerTicks = 5 * TicksPerSecond });
    }

    /// <summary>Replaces used power-ups, and ends a rated match.</summary>
    [Reducer(Internal = true)]
    private void AfterGoal(ReducerContext ctx, int team, bool hasWon)
    {
        foreach (var member in Members.Rows.Where(member => PowerUps.Find(member.Player)!.Power == Power.None))
            PowerUps.Put(new(member.Player, DrawPower(ctx)));
        if (hasWon)
            ctx.FinishMatch(winningTeam: team);
    }

    private void Count(ReducerContext ctx, Score score, int team)
    {
        score = score with { Blue = score.Blue + 1 - team, Red = score.Red + team };
        Scores.Put(score with { PauseTicks = (IsOver(score) ? 8 : 5) * TicksPerSecond });
        ctx.Emit(new Goal(team));
        ctx.OnServer(Calls.AfterGoal(team, IsOver(score)));
    }

    private static Disc Steer(ReducerContext ctx, Disc disc, Pad pad, ref Disc ball)
    {
        var kicks = pad.Kick && disc.KickTicks == 0 && (ball.At - disc.At).Length() < RadiusOf(disc) + 0.85f;
        if (kicks)
        {
            // Without a little spin, two bots would kick the ball to and fro for ever.
            var aim = ((ball.At - disc.At).Unit() + new Vec(0, (ctx.PredictableRandom.Next(21) - 10) / 200f)).Unit();
            ball = ball with { Velocity = (ball.Velocity * 0.3f) + (aim * (disc.Power == Power.Cannon ? 0.7f : 0.4f)) };
            ctx.Emit(new Kick(disc.Id));
        }
        var (x, y) = pad.Move.Direction;
        var push = new Vec(x, y) * (disc.Power == Power.Sprint ? 0.013f : 0.008f);
        var velocity = (disc.Velocity + push) * 0.95f;
        var kickTicks = kicks ? 20 : Math.Max(0, disc.KickTicks - 1);
        var (power, powerTicks) = disc.PowerTicks > 1 ? (disc.Power, disc.PowerTicks - 1) : default;
        return new(disc.Id, disc.At + velocity, velocity, kickTicks, power, powerTicks);
    }

    /// <summary>A bot is part of the simulation, so it costs no traffic. It gets behind the ball, and kicks.</summary>
    private static Pad Think(Disc bot, Disc ball)
    {
        var home = AtHome(bot.Id).At;
        var toGoal = (new Vec(home.X < 0 ? HalfWidth : -HalfWidth, 0) - ball.At).Unit();
        var isAimed = (ball.At - bot.At).Unit().Dot(toGoal) > 0.85f;
        var defends = bot.Id >= 2 && (ball.At - home).Length() > 9;
        var way = (defends ? home + new Vec(0, ball.At.Y / 4) : ball.At - (toGoal * (isAimed ? 0 : 1.8f))) - bot.At;
        return new(Stick.Of(Toward(way.X), Toward(way.Y)), Kick: isAimed || Math.Abs(ball.At.Y) > HalfHeight - 1);

        static int Toward(float distance) => Math.Abs(distance) < 0.3f ? 0 : Math.Sign(distance);
    }

    /// <summary>Moves a disc out of another one, and deflects it. The smaller disc yields more.</summary>
    private static Disc Bounce(Disc disc, Disc other)
    {
        var (apart, reach) = (disc.At - other.At, RadiusOf(disc) + RadiusOf(other));
        var away = apart.Unit() * (RadiusOf(other) / reach);
        var impact = away * (1.6f * Math.Max(0, (other.Velocity - disc.Velocity).Dot(apart.Unit())));
        return disc with { At = disc.At + (away * (reach - apart.Length())), Velocity = disc.Velocity + impact };
    }

    /// <summary>The ball bounces off the lines and the nets. Players may step over the lines.</summary>
    private static Disc Confine(Disc disc)
    {
        var margin = disc.Id == BallId ? -RadiusOf(disc) : 1.5f;
        var toPitch = disc.At.Clamp(HalfWidth + margin, HalfHeight + margin) - disc.At;
        if (toPitch == default)
            return disc;
        var toGoals = disc.At.Clamp(HalfWidth + 1.5f, HalfGoal) - disc.At;
        var back = toPitch.Length() < toGoals.Length() ? toPitch : toGoals;
        var impact = back.Unit() * (1.6f * Math.Min(0, disc.Velocity.Dot(back.Unit())));
        return disc with { At = disc.At + back, Velocity = disc.Velocity - impact };
    }

    private static Power DrawPower(ReducerContext ctx) => (Power)ctx.Random.Next(1, 4);

    private Disc DiscOf(int id) => Discs.Find(id) ?? AtHome(id);

    private static Disc AtHome(int id) => new(id, Homes[id / 2] * (id % 2 == 0 ? -1 : 1), default, 0, Power.None, 0);

    private static float RadiusOf(Disc disc) =>
        disc.Id == BallId ? 0.5f
        : disc.Power == Power.Giant ? 1.5f
        : 0.75f;

    private static bool IsOver(Score score) => Math.Max(score.Blue, score.Red) == GoalsToWin;
}
