using System.Collections.Immutable;
using System.Numerics;
using Egregore;
using static Battle;
using static Skirmish;
using static Teams;

/// <summary>Plays the bots and the monsters. Every client runs it, so they cost no traffic.</summary>
public sealed partial class BotControl(Battlefield battlefield) : GameSystem
{
    private const int ThinkEveryTicks = 3;
    private const int ThoughtMs = ThinkEveryTicks * 1_000 / TicksPerSecond;
    private const int StrafeMs = 900;
    private const float StrafeWeight = 2;
    private const int ShotsPerRocket = 8;
    private const int MissPercentMax = 100;
    private const float CornerRadius = 0.4f;
    private const int PatienceMsPerUnit = 500;

    public static readonly IReadOnlyList<string> Names = ["Bolt", "Fang", "Echo", "Grit", "Nova", "Hex", "Pip", "Rust"];

    /// <summary>The enemy that a bot sees. Its memory is in rows, so that a rollback undoes it too.</summary>
    [Table(Durable = false)]
    public partial record Sighting([Key] int Seat, PeerId Enemy, long SinceMs);

    /// <summary>A bot's path to a pickup, and the corner that it walks to. A blocked bot gives up.</summary>
    [Table(Durable = false)]
    public partial record Route([Key] int Seat, ImmutableArray<Position> Corners, int Next, long GivesUpAtMs);

    public static string NameFor(int seat) => $"{Names[seat % Names.Count]} (bot)";

    /// <summary>Clears the memory of a seat's bot, if it has one.</summary>
    public static void Forget(int seat)
    {
        Sightings.Delete(seat);
        Routes.Delete(seat);
    }

    /// <summary>Updates a bot's memory in the tick before it thinks, since <see cref="Think"/> cannot write.</summary>
    public void Observe(ReducerContext ctx, Target bot, List<Target> living)
    {
        if (TurnOf(ctx, bot.Seat) != ThinkEveryTicks - 1 || !ctx.IsBot(bot.Player))
            return;
        if (battlefield.FindEnemy(ctx, bot, living) is not { } enemy)
        {
            Sightings.Delete(bot.Seat);
            if (bot.Team != Team.Monsters)
                Roam(ctx, bot);
            return;
        }

        Routes.Delete(bot.Seat);
        var last = Sightings.Find(bot.Seat);
        if (last?.Enemy != enemy.Player)
            Sightings.Put(new Sighting(bot.Seat, enemy.Player, last?.SinceMs ?? ctx.WorldTimeMs));
        if (bot.Team == Team.Monsters)
            MonsterControl.Bite(ctx, bot, enemy);
    }

    /// <summary>Fights the nearest enemy in sight, and otherwise walks from pickup to pickup.</summary>
    [Bot]
    private TopDownInput? Think(ReducerContext ctx, PeerId bot)
    {
        // No bot stands in for a dropped player, who forfeits a life instead.
        if (!ctx.IsBot(bot) || Roster.Find(bot) is not { Seat: var seat })
            return null;
        if (TurnOf(ctx, seat) != 0)
            return ctx.Input<TopDownInput>(bot);
        if (!Referee.IsPlaying || Spawning.Fighters.Find(seat) is not { Health: > 0 })
            return null;

        var at = ctx.Here.XY;
        var isMonster = Teams.Of(seat) == Team.Monsters;
        if (Sightings.Find(seat) is { } sighting && ctx.PositionOf(sighting.Enemy) is { } enemy)
            return isMonster ? MonsterControl.Charge(enemy.XY - at) : Fight(ctx, sighting, enemy.XY - at);
        if (isMonster)
            return MonsterControl.Prowl(ctx, battlefield);
        if (Routes.Find(seat) is not { } route)
            return null;
        return new TopDownInput((route.Corners[route.Next].XY - at).ToStick(Tuning.Bot.Pace));
    }

    /// <summary>Bots take turns, which spreads their cost over the ticks. A bot thinks when this is 0.</summary>
    private static long TurnOf(ReducerContext ctx, int seat)
    {
        var tick = (ctx.WorldTimeMs + (TickMs / 2)) * TicksPerSecond / 1_000;
        return (tick + seat) % ThinkEveryTicks;
    }

    /// <summary>After each pause, a bot presses a button for one thought.</summary>
    private static TopDownInput Fight(ReducerContext ctx, Sighting sighting, Vector2 toEnemy)
    {
        var move = Strafe(ctx, sighting.Seat, toEnemy);
        var firingMs = ctx.WorldTimeMs - sighting.SinceMs - Tuning.Bot.ReactionMs;
        if (firingMs < 0 || firingMs % Tuning.Bot.ReloadMs >= ThoughtMs)
            return new TopDownInput(move);
        return new TopDownInput(move, TakeAim(ctx, toEnemy), ChooseWeapon(ctx, sighting.Seat));
    }

    /// <summary>Keeps its distance, and steps from side to side.</summary>
    private static Stick Strafe(ReducerContext ctx, int seat, Vector2 toEnemy)
    {
        var forward = toEnemy.Unit();
        var approach = forward * (toEnemy.Length() - Tuning.Bot.Distance);
        var goesRight = ((ctx.WorldTimeMs / StrafeMs) + seat) % 2 == 0;
        var sidestep = forward.Sideways() * (goesRight ? StrafeWeight : -StrafeWeight);
        return (approach + sidestep).ToStick(Tuning.Bot.Pace);
    }

    /// <summary>Misses the enemy's centre by a random share of a tile.</summary>
    private static Aim TakeAim(ReducerContext ctx, Vector2 toEnemy)
    {
        var miss = ctx.PredictableRandom.Next(-MissPercentMax, MissPercentMax + 1) / 100f;
        return Aim.Of(toEnemy + (toEnemy.Unit().Sideways() * miss));
    }

    private static TopDownButtons ChooseWeapon(ReducerContext ctx, int seat)
    {
        var firesRocket = Spawning.Fighters.Find(seat)!.Ammo > 0 && ctx.PredictableRandom.Chance(1, ShotsPerRocket);
        return firesRocket ? TopDownButtons.Secondary : TopDownButtons.Primary;
    }

    /// <summary>Chooses the corner to walk to. A search is costly, so it runs once for each route.</summary>
    private void Roam(ReducerContext ctx, Target bot)
    {
        if (Routes.Find(bot.Seat) is { } route && ctx.WorldTimeMs < route.GivesUpAtMs)
        {
            var toCorner = route.Corners[route.Next].XY - bot.At;
            if (toCorner.Length() > CornerRadius)
                return;
            if (route.Next + 1 < route.Corners.Length)
            {
                HeadFor(ctx, bot, route.Corners, route.Next + 1);
                return;
            }
        }

        var pickup = ctx.PredictableRandom.Pick(Supplies.Pickups.Rows);
        var corners = battlefield.Level.FindPath(bot.At, pickup.At, isDoorOpen: (_, _) => true);
        HeadFor(ctx, bot, [.. corners], next: 0);
    }

    private static void HeadFor(ReducerContext ctx, Target bot, ImmutableArray<Position> corners, int next)
    {
        var toCorner = corners[next].XY - bot.At;
        var patienceMs = (int)(PatienceMsPerUnit * (1 + toCorner.Length()));
        Routes.Put(new Route(bot.Seat, corners, next, ctx.WorldTimeMs + patienceMs));
    }
}
