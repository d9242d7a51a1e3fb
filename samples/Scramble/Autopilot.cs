using Egregore;
using Egregore.Physics;
using static Entrants;
using static Machinery;

/// <summary>Plays for bots and for dropped players. Every client runs it, so it costs no traffic.</summary>
public sealed partial class Autopilot : GameSystem
{
    /// <summary>Bots take turns, so each one reacts within a seventh of a second.</summary>
    private const int ThinkEveryTicks = 4;

    // Each thought draws a bot's luck.
    private const int LuckMax = 99;
    private const int HopsAboveLuck = 40;
    private const int ShovesBelowLuck = 2;

    // How far a bot tilts its stick, of 127.
    private const int JogPace = 40;
    private const int RunPace = 80;
    private const int PacePerSeat = 3;
    private const int LeapPace = 126;

    // Distances, in units.
    private const double BarSight = 7;
    private const double HopDistance = 2;
    private const double TakeOffZone = 1.4;
    private const double EdgeMargin = 1;
    private const double GapMin = 0.5;
    private const double LeapMax = 3.8;
    private const double LandingDepth = 1.5;
    private const double LookAheadMin = 0.5;
    private const double LookAheadMax = 4;

    /// <summary>A bot heads for the nearest floor ahead, waits until it can jump there, and hops over bars.</summary>
    /// <remarks>Higher seats are faster. With little <c>luck</c>, which is 0 to 99, it misses a hop.</remarks>
    public static CharacterInput Think(int round, int seat, CharacterState own, IEnumerable<Obstacle> all, int luck)
    {
        var course = Course.Of(round);
        if (FindCrossing(course.FloorsWith(all), own.Position) is not { } crossing)
            return new CharacterInput(X: 0, Y: -sbyte.MaxValue);

        var pace = RunPace + (PacePerSeat * (seat % Entrants.FilledSeats));
        var input = Cross(crossing, own, course.CentreX + Course.LaneOf(seat), pace);
        if (own.IsGrounded && luck > HopsAboveLuck && all.Any(obstacle => IsBarNear(obstacle.Body, own.Position)))
            input = Press(input, CharacterButtons.Jump);
        return luck < ShovesBelowLuck ? Press(input, CharacterButtons.Primary) : input;
    }

    [Bot]
    private CharacterInput? Drive(ReducerContext ctx, PeerId player)
    {
        var race = Racing.Current;
        if (Racers.Find(player) is not { } racer)
            return null;
        if (!Racing.IsRunning(race, racer))
            return new CharacterInput(X: 0, Y: (sbyte)(racer.Place > 0 ? -JogPace : 0));
        if ((race.TicksLeft + racer.Seat) % ThinkEveryTicks != 0)
            return ctx.Input<CharacterInput>(player);

        var luck = ctx.PredictableRandom.Next(LuckMax + 1);
        return Think(race.Round, racer.Seat, ctx.State<CharacterState>(player)!.Value, Obstacles.Rows, luck);
    }

    /// <summary>Returns null on the last floor.</summary>
    private static Crossing? FindCrossing(List<Floor> floors, Position at)
    {
        var under = floors.Find(floor => floor.DistanceTo(at) == 0);
        var edgeZ = under?.FarZ ?? at.Z;
        var ahead = floors.FindAll(floor => floor.FarZ < edgeZ - EdgeMargin);
        var next = ahead.MinBy(floor => floor.DistanceTo(at));
        return next is null ? null : new Crossing(under ?? next, edgeZ, next);
    }

    /// <summary>Runs to the edge, waits until the next floor is within reach, and leaps.</summary>
    private static CharacterInput Cross(Crossing crossing, CharacterState own, double laneX, int pace)
    {
        var at = own.Position;
        var landingX = crossing.To.SafeX(laneX);
        var takeOffX = crossing.From.SafeX(landingX);
        if (at.Z - crossing.EdgeZ >= TakeOffZone)
            return Move(takeOffX - at.X, Ahead(crossing.EdgeZ - at.Z), own.IsGrounded ? pace : LeapPace);
        if (own.IsGrounded && crossing.To.DistanceTo(at) > LeapMax)
            return Move(takeOffX - at.X, crossing.EdgeZ + EdgeMargin - at.Z, LeapPace);

        var leap = Move(landingX - at.X, Ahead(crossing.To.NearZ - LandingDepth - at.Z), LeapPace);
        var hasGap = crossing.To.NearZ < crossing.EdgeZ - GapMin;
        return own.IsGrounded && hasGap ? Press(leap, CharacterButtons.Jump) : leap;
    }

    private static bool IsBarNear(RigidBody body, Position at)
    {
        var isBar = body.Layer != Floor.Layer && body.IsKinematic && body.Spin.Y != 0;
        return isBar && Math.Abs(body.At.Z - at.Z) < BarSight && body.DistanceTo(at) < HopDistance;
    }

    private static double Ahead(double z) => Math.Clamp(z, -LookAheadMax, -LookAheadMin);

    /// <summary>Heads for an offset, and slows down just before it.</summary>
    private static CharacterInput Move(double x, double z, int pace)
    {
        var distance = Math.Sqrt((x * x) + (z * z));
        var scale = pace / Math.Max(LookAheadMin, distance);
        return new CharacterInput((sbyte)(x * scale), (sbyte)(z * scale));
    }

    private static CharacterInput Press(CharacterInput input, CharacterButtons button) =>
        input with
        {
            Buttons = input.Buttons | button,
        };

    /// <summary>The way from one floor, over its far edge, to the next.</summary>
    private sealed record Crossing(Floor From, double EdgeZ, Floor To);
}
