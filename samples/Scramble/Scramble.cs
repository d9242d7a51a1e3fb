using Egregore;
using Egregore.Npcs;
using Egregore.Physics;

/// <summary>An obstacle race for twelve, in three rounds. Every client simulates it, including the bots.</summary>
public partial class Scramble : Game
{
    private const int TicksPerSecond = 30;
    private const int Seats = 12;

    private static readonly Level Level = Levels.Courses;
    private static readonly Area[][] Checkpoints = [CheckpointsOf(0), CheckpointsOf(1), CheckpointsOf(2)];
    private static readonly Floor[][] Floors = [FloorsOf(0), FloorsOf(1), FloorsOf(2)];
    private static readonly string[] Names = "Bean Chip Fig Fizz Gum Jam Mochi Nut Pip Plum Taco Zest".Split(' ');

    public enum Phase : byte
    {
        Lobby,
        Countdown,
        Running,
        Results,
        Podium,
    }

    /// <summary>The only row has the id 0. <c>WonAtMs</c> is when the winner finished, for the replay.</summary>
    [Table(Durable = false)]
    public partial record Race([Key] int Id, int Round, Phase Phase, int TicksLeft, long WonAtMs = 0);

    /// <summary>A person or a bot. Its place is 0 until it finishes, and its checkpoint is 0 at the start.</summary>
    [Table(Durable = false)]
    public partial record Racer([Key] PeerId Player, int Seat, bool IsBot, int Points, int Place, int Checkpoint);

    /// <summary>When a seat's racer can shove again.</summary>
    [Table(Durable = false)]
    public partial record Cooldown([Key] int Seat, long EndsAtMs);

    /// <summary>A body of the current course. A platform travels <c>Reach</c> units to each side of its home.</summary>
    [Table(Durable = false)]
    public partial record Obstacle([Key] int Node, RigidBody Body, Position Home, double Reach);

    [Table(Durable = false)]
    public partial record Hinge([Key] int Node, Joint Joint);

    /// <summary>Belongs to the player, so all rooms share it.</summary>
    [Table(Scope = Scope.Account)]
    public partial record Career([Key] PeerId Player, int Crowns);

    /// <summary>Shove, Shoved, Bounce, Fall or Checkpoint. It plays at once, though a rollback may cancel it.</summary>
    [Event]
    public partial record Stunt(int Seat, string Deed);

    /// <summary>It waits for the server, so that nobody cheers for the wrong place.</summary>
    [Event(Confirmed = true)]
    public partial record Finish(int Seat, int Place);

    /// <summary>Whether bots take the free seats. Default true.</summary>
    public bool HasBots { get; init; } = true;

    /// <summary>Whether only the server simulates the race, for comparison. Default false.</summary>
    public bool IsReplicated { get; init; }

    public override int PlayersMax => Seats;
    public override int ReplaySeconds => 60;
    public override IReadOnlyList<Module> Modules => [new PhysicsModule(), new NpcsModule(new Bot())];
    protected override Netcode Netcode => IsReplicated ? Netcode.Replicated : Netcode.Rollback;
    protected override IReadOnlyList<Area> Areas => Level.Areas;

    protected override IMotion Motion =>
        new Character
        {
            Level = Level,
            Speed = 7,
            JumpHeight = 1.6,
            Radius = 0.5,
            Height = 1.5,
        };

    protected override MatchRules OnMatch(ReducerContext ctx) =>
        new()
        {
            PlayersMin = 1,
            FillSeconds = 2,
            Backfill = true,
            AllowInvites = true,
        };

    protected override void OnJoin(ReducerContext ctx)
    {
        // If all seats are taken, a bot gives way.
        var isBot = ctx.IsNpc(ctx.Sender);
        if (Racers.Count == Seats && !Racers.Contains(ctx.Sender))
        {
            var spare = isBot ? ctx.Sender : Standings().LastOrDefault(racer => racer.IsBot)?.Player;
            ctx.Despawn(spare ?? throw ctx.Reject("The race is full."));
            Racers.Delete(spare.Value);
        }

        var free = Enumerable.Range(0, Seats).Except(Racers.Rows.Select(racer => racer.Seat));
        if (Racers.Count < Seats && !Racers.Contains(ctx.Sender))
            Return(ctx, new Racer(ctx.Sender, free.First(), isBot, 0, 0, 0));
        if (!isBot)
            FillSeats(ctx);
    }

    protected override void OnLeave(ReducerContext ctx)
    {
        if (Racers.Delete(ctx.Sender) && !ctx.IsNpc(ctx.Sender))
            FillSeats(ctx);
    }

    // The server and every client run it, so it reads only public tables.
    protected override void OnTick(ReducerContext ctx)
    {
        var race = Races.Find(0) ?? Begin(ctx, new(0, Round: 0, Phase.Lobby, TicksLeft: 0));
        if (race.Phase != Phase.Lobby)
            Races.Put(race = race.TicksLeft > 0 ? race with { TicksLeft = race.TicksLeft - 1 } : Next(ctx, race));
        MoveObstacles(ctx);
        foreach (var racer in Racers.Rows)
        {
            var isRunning = race.Phase == Phase.Running && racer.Place == 0;
            if ((isRunning || race.Phase == Phase.Lobby) && ctx.Input<CharacterInput>(racer.Player) is { } pad)
                Shove(ctx, racer, pad);
            // Bots take turns, so each one reacts within a seventh of a second.
            var thinks = racer.IsBot && (race.TicksLeft + racer.Seat) % 4 == 0;
            if (!thinks || ctx.State<CharacterState>(racer.Player) is not { } state)
                continue;
            var (luck, jog) = (ctx.PredictableRandom.Next(100), racer.Place > 0 ? new CharacterInput(0, -40) : default);
            ctx.Steer(racer.Player, isRunning ? Think(race.Round, racer.Seat, state, Obstacles.Rows, luck) : jog);
        }
    }

    protected override void OnEnter(ReducerContext ctx, Area area)
    {
        if (Racers.Find(ctx.Sender) is not { } racer || Races.Find(0) is not { } race)
            return;
        var checkpoint = Array.IndexOf(Checkpoints[race.Round], area);
        if (checkpoint > racer.Checkpoint && race.Phase == Phase.Running)
            Pass(ctx, racer with { Checkpoint = checkpoint }, race);
        if (checkpoint >= 0)
            return;
        var isPad = area.Name.StartsWith("Pad", StringComparison.Ordinal);
        ctx.Emit(new Stunt(racer.Seat, isPad ? "Bounce" : "Fall"));
        if (isPad)
            ctx.Change<CharacterState>(ctx.Sender, state => state with { RawVelocityY = 16 * 256, AirMs = 1_000 });
        else
            Return(ctx, racer);
    }

    /// <summary>Ends the lobby, in which friends gather and warm up.</summary>
    [Reducer]
    private void Start(ReducerContext ctx)
    {
        if (Races.Find(0) is null or { Phase: Phase.Lobby })
            Begin(ctx, new(0, Round: 0, Phase.Countdown, 7 * TicksPerSecond));
    }

    [Reducer(Internal = true)]
    private void Crown(ReducerContext ctx, PeerId player) =>
        Careers.Put(new Career(player, (Careers.Find(player)?.Crowns ?? 0) + 1));

    private Race Next(ReducerContext ctx, Race race)
    {
        if (race.Phase == Phase.Countdown)
            return race with { Phase = Phase.Running, TicksLeft = 100 * TicksPerSecond };
        // Racers who have not finished are placed by how far they have come.
        foreach (var racer in Racers.Rows.Where(one => one.Place == 0).OrderBy(DepthOf))
            Place(racer);
        if (race.Phase == Phase.Running)
            return race with { Phase = Phase.Results, TicksLeft = 12 * TicksPerSecond };
        if (race is not { Phase: Phase.Results, Round: 2 })
            return Begin(ctx, new(0, (race.Round + 1) % 3, Phase.Countdown, 7 * TicksPerSecond));
        if (Standings().FirstOrDefault() is { IsBot: false } winner)
            ctx.OnServer(Calls.Crown(winner.Player));
        return race with { Phase = Phase.Podium, TicksLeft = 9 * TicksPerSecond };

        double DepthOf(Racer racer) => ctx.PositionOf(racer.Player)?.Z ?? double.MaxValue;
    }

    /// <summary>Sets up a round. The direction and the speed of the obstacles vary.</summary>
    private Race Begin(ReducerContext ctx, Race race)
    {
        Races.Put(race);
        foreach (var racer in Racers.Rows)
            Return(ctx, racer with { Points = race.Round == 0 ? 0 : racer.Points, Place = 0, Checkpoint = 0 });
        var way = ((2 * ctx.PredictableRandom.Next(2)) - 1) * ctx.PredictableRandom.Next(80, 121) / 100.0;
        foreach (var model in Level.Bodies)
        {
            Obstacles.Delete(model.Id);
            if (CourseOf(model.At) != race.Round)
                continue;
            var (speed, spin) = (way * model.Number("speed") ?? 0, way * model.Number("spin") ?? 0);
            var body = model.Body with { Velocity = Position.At(speed, 0, 0), Spin = Position.At(0, spin, 0) };
            if (model.Number("stiffness") is { } stiffness)
            {
                var hinge = Joint.Hinge(body = body with { Tag = model.Id + 1 }, body.At, axis: Position.At(0, 0, 1));
                Hinges.Put(new(model.Id, hinge with { Stiffness = (float)stiffness, Damping = 2 }));
            }

            Obstacles.Put(new(model.Id, body, body.At, model.Number("reach") ?? 0));
        }

        return race;
    }

    /// <summary>Turns platforms around, and drops the balls again that have left their hill.</summary>
    private void MoveObstacles(ReducerContext ctx)
    {
        foreach (var obstacle in Obstacles.Rows)
        {
            var (_, body, home, reach) = obstacle;
            if (reach > 0 && Math.Sign(body.Velocity.X) * (body.At.X - home.X) >= reach)
                Obstacles.Put(obstacle with { Body = body with { Velocity = Position.At(-body.Velocity.X, 0, 0) } });
            if (body.Shape != BodyShape.Sphere || (!body.IsAsleep && body.At.Y > home.Y - 25))
                continue;
            var velocity = Position.At(ctx.PredictableRandom.Next(-20, 21) / 10.0, 0, 3);
            Obstacles.Put(obstacle with { Body = body with { At = home, Velocity = velocity, Spin = default } });
        }
    }

    /// <summary>A course's last checkpoint is its finish.</summary>
    private void Pass(ReducerContext ctx, Racer racer, Race race)
    {
        Racers.Put(racer);
        if (racer.Checkpoint < Checkpoints[race.Round].Length - 1)
        {
            ctx.Emit(new Stunt(racer.Seat, "Checkpoint"));
            return;
        }

        ctx.Emit(new Finish(racer.Seat, Place(racer)));
        var seconds = Racers.Rows.Any(other => other is { IsBot: false, Place: 0 }) ? 30 : 3;
        var wonAtMs = race.WonAtMs == 0 ? ctx.WorldTimeMs : race.WonAtMs;
        Races.Put(race with { TicksLeft = Math.Min(race.TicksLeft, seconds * TicksPerSecond), WonAtMs = wonAtMs });
    }

    /// <summary>The next place earns 15 points, 12, or 10 down to 1. The last round counts double.</summary>
    private int Place(Racer racer)
    {
        var place = Math.Min(Seats, Racers.Rows.Max(other => other.Place) + 1);
        var points = Math.Max(13 - place, 18 - (3 * place)) * (Races.Find(0)?.Round == 2 ? 2 : 1);
        Racers.Put(racer with { Place = place, Points = racer.Points + points });
        return place;
    }

    /// <summary>Puts a racer at its checkpoint. It cannot move until the countdown has ended.</summary>
    private void Return(ReducerContext ctx, Racer racer)
    {
        var race = Races.Find(0);
        var (_, min, max) = Checkpoints[race?.Round ?? 0][racer.Checkpoint];
        var x = ((min.X + max.X) / 2) + LaneOf(racer.Seat);
        var waitMs = race?.Phase == Phase.Countdown ? race.TicksLeft * 1_000 / TicksPerSecond : 0;
        Racers.Put(racer);
        ctx.Teleport(racer.Player, Position.At(x, min.Y + 1.5, min.Z + (racer.Seat < 6 ? 0.5 : 2)));
        ctx.Change<CharacterState>(racer.Player, state => state with { StunMs = (ushort)waitMs });
    }

    /// <summary>Lunges forward, and knocks the racers in the way aside.</summary>
    private void Shove(ReducerContext ctx, Racer racer, CharacterInput input)
    {
        if ((input.Buttons & CharacterButtons.Primary) == 0 || ctx.WorldTimeMs < Cooldowns.Find(racer.Seat)?.EndsAtMs)
            return;
        var (at, length) = (ctx.PositionOf(racer.Player)!.Value, Position.At(input.X, input.Y).DistanceTo(0, 0));
        var (x, z) = length == 0 ? (0, -1) : (input.X / length, input.Y / length);
        Cooldowns.Put(new(racer.Seat, ctx.WorldTimeMs + 1_500));
        ctx.Push(racer.Player, Position.At(3 * x, 0, 3 * z));
        ctx.Emit(new Stunt(racer.Seat, "Shove"));
        foreach (var player in ctx.PeersNear(Position.At(at.X + (x / 2), at.Y, at.Z + (z / 2)), radius: 1.7))
        {
            if (player == racer.Player || Racers.Find(player) is not { } victim)
                continue;
            ctx.Push(player, Position.At((4 * x) + (ctx.PositionOf(player)!.Value.X < at.X ? -6 : 6), 4, 0));
            ctx.Change<CharacterState>(player, state => state with { StunMs = 500 });
            ctx.Emit(new Stunt(victim.Seat, "Shoved"));
        }
    }

    /// <summary>Bots take the free seats, and leave with the last person.</summary>
    private void FillSeats(ReducerContext ctx)
    {
        var taken = Racers.Rows.Select(racer => ctx.FindNpc(racer.Player)?.Name).ToArray();
        var hasPeople = taken.Contains(null);
        foreach (var name in Names.Except(taken).Take(hasPeople && HasBots ? Seats - Racers.Count : 0))
            ctx.Spawn<Bot>(name);
        foreach (var bot in Racers.Rows.Where(_ => !hasPeople))
            ctx.Despawn(bot.Player);
        if (!hasPeople)
            Races.Delete(0);
    }

    /// <summary>A bot heads for the nearest floor ahead, waits until it can jump there, and hops over bars.</summary>
    /// <remarks>Higher seats are faster. With little <c>luck</c>, which is 0 to 99, it misses a hop.</remarks>
    public static CharacterInput Think(int round, int seat, CharacterState own, IEnumerable<Obstacle> all, int luck)
    {
        var (at, floors, hops) = (own.Position, Floors[round].ToList(), false);
        foreach (var (_, body, _, _) in all)
        {
            if (body.Layer == 1)
                floors.Add(new(body));
            else if (body.IsKinematic && body.Spin.RawY != 0 && Math.Abs(body.At.Z - at.Z) < 7)
                hops |= body.DistanceTo(at) < 2 && luck > 40;
        }

        var under = floors.Find(floor => floor.DistanceTo(at) == 0);
        var edge = under?.FarZ ?? at.Z;
        if (floors.FindAll(floor => floor.FarZ < edge - 1).MinBy(floor => floor.DistanceTo(at)) is not { } next)
            return new(0, -127);
        var (lane, isAtEdge) = (next.Lane((100 * round) + LaneOf(seat)), at.Z - edge < 1.4);
        var waits = isAtEdge && own.IsGrounded && next.DistanceTo(at) > 3.8;
        var x = (isAtEdge && !waits ? lane : (under ?? next).Lane(lane)) - at.X;
        var z = waits ? edge + 1 - at.Z : Math.Clamp(isAtEdge ? next.NearZ - 1.5 - at.Z : edge - at.Z, -4, -0.5);
        var pace = (own.IsGrounded && !isAtEdge ? 80 + (3 * seat) : 126) / Math.Max(0.5, Math.Sqrt((x * x) + (z * z)));
        var jumps = own.IsGrounded && (hops || (isAtEdge && !waits && next.NearZ < edge - 0.5));
        var buttons = (jumps ? CharacterButtons.Jump : 0) | (luck < 2 ? CharacterButtons.Primary : 0);
        return new((sbyte)DeterministicMath.ToInt(x * pace), (sbyte)DeterministicMath.ToInt(z * pace), 0, 0, buttons);
    }

    private IEnumerable<Racer> Standings() => Racers.Rows.OrderBy(racer => -racer.Points).ThenBy(racer => racer.Place);

    // Seats fill two staggered rows, from the middle outwards.
    private static double LaneOf(int seat) => (seat % 2 == 0 ? -1.8 : 1.8) * ((seat % 6 / 2) + (seat < 6 ? 0.5 : 1));

    // The courses lie side by side, around x = 0, 100 and 200, and run towards -z.
    private static int CourseOf(Position at) => DeterministicMath.ToInt((at.X + 50) / 100);

    private static Area[] CheckpointsOf(int course) =>
        [.. Level.Areas.Where(area => area.Name[0] == 'C' && CourseOf(area.Min) == course).OrderBy(one => -one.Min.Z)];

    private static Floor[] FloorsOf(int course) =>
        [.. Level.Solids.Where(one => one.Layer == 1 && CourseOf(one.At) == course).Select(one => new Floor(one))];

    /// <summary>It has no goals, since <c>OnTick</c> steers it.</summary>
    private sealed class Bot : NpcKind;

    /// <summary>A floor as seen from above. A moving one is where it will be in the middle of a jump.</summary>
    private sealed class Floor(RigidBody body)
    {
        private readonly double _x = body.At.X + (body.Velocity.X * 0.3);
        private readonly double _half = body.Size.X / 2;

        public double NearZ { get; } = body.At.Z + (body.Size.Z / 2);
        public double FarZ { get; } = body.At.Z - (body.Size.Z / 2);

        public double Lane(double x) => Math.Clamp(x, _x - (_half * 0.6), _x + (_half * 0.6));

        public double DistanceTo(Position at) =>
            Math.Max(0, Math.Abs(at.X - _x) - _half) + Math.Max(0, Math.Max(at.Z - NearZ, FarZ - at.Z));
    }
}
