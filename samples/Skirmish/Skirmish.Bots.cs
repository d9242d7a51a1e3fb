using System.Collections.Immutable;
using Egregore;
using Egregore.Npcs;

// OnTick steers the bots, with the same inputs as players. Every client computes them, so they cost no traffic.
public sealed partial class Skirmish
{
    private const int ThinkEveryTicks = 3;
    private const int NpcSight = 8;
    private const float BotPace = 0.75f;
    private const float BotDistance = 4.5f;
    private const int BotReactionMs = 450;
    private const int BotReloadMs = 550;
    private const int StrafeMs = 900;
    private const float CornerRadius = 0.4f;
    private const int PatienceMsPerUnit = 500;

    /// <summary>Each bot has one. Its memory is in rows, so that a rollback undoes it too.</summary>
    [Table(Durable = false)]
    public partial record Brain([Key] int Seat, long? FiresAtMs = null);

    /// <summary>A bot's path to a pickup, and the corner that it walks to. A blocked bot gives up.</summary>
    [Table(Durable = false)]
    public partial record Route([Key] int Seat, ImmutableArray<Position> Corners, int Next, long GivesUpAtMs);

    /// <summary>NPCs take turns, which spreads their cost over the ticks.</summary>
    private static bool IsThinking(ReducerContext ctx, int seat) =>
        ((ctx.WorldTimeMs / TickMs) + seat) % ThinkEveryTicks == 0;

    /// <summary>Fights the nearest enemy in sight, and otherwise walks from pickup to pickup.</summary>
    private TopDownInput Think(ReducerContext ctx, Target bot, Brain brain, List<Target> living)
    {
        if (FindEnemy(ctx, bot, living) is { } enemy)
        {
            Routes.Delete(bot.Seat);
            return Fight(ctx, brain, enemy.At - bot.At);
        }

        if (brain.FiresAtMs is not null)
            Brains.Put(brain with { FiresAtMs = null });
        return new(Roam(ctx, bot).ToStick(BotPace));
    }

    /// <summary>The nearest enemy that is in sight and not in cover, or null.</summary>
    private Target? FindEnemy(ReducerContext ctx, Target self, List<Target> living)
    {
        Target? enemy = null;
        float nearest = NpcSight;
        foreach (var one in living)
        {
            if (one.Team == self.Team)
                continue;
            var distance = one.At.DistanceTo(self.At);
            if (distance < nearest && IsClear(ctx, self.At, one.At))
                (enemy, nearest) = (one, distance);
        }

        return enemy;
    }

    /// <summary>Keeps its distance and strafes. After each pause, it presses a button for one thought.</summary>
    private TopDownInput Fight(ReducerContext ctx, Brain brain, Vec toEnemy)
    {
        var now = ctx.WorldTimeMs;
        var toward = toEnemy.Unit();
        var strafe = toward.Sideways() * (((now / StrafeMs) + brain.Seat) % 2 == 0 ? 2 : -2);
        var move = ((toward * (toEnemy.Length() - BotDistance)) + strafe).ToStick(BotPace);
        if (brain.FiresAtMs is null)
            Brains.Put(brain = brain with { FiresAtMs = now + BotReactionMs });
        if (now < brain.FiresAtMs)
            return new(move);

        Brains.Put(brain with { FiresAtMs = now + BotReloadMs });
        // It misses the enemy's centre by up to one unit.
        var aim = toEnemy + (toward.Sideways() * (ctx.PredictableRandom.Next(-100, 101) / 100f));
        var firesRocket = Fighters.Find(brain.Seat)!.Ammo > 0 && ctx.PredictableRandom.Chance(1, 8);
        return new(move, Aim.Of(aim.X, aim.Y), firesRocket ? TopDownButtons.Secondary : TopDownButtons.Primary);
    }

    /// <summary>Returns the direction to walk in. A search is costly, so it runs once for each route.</summary>
    private Vec Roam(ReducerContext ctx, Target bot)
    {
        if (Routes.Find(bot.Seat) is { } route && ctx.WorldTimeMs < route.GivesUpAtMs)
        {
            var toCorner = Vec.Of(route.Corners[route.Next]) - bot.At;
            if (toCorner.Length() > CornerRadius)
                return toCorner;
            if (route.Next + 1 < route.Corners.Length)
                return HeadFor(ctx, bot, route.Corners, route.Next + 1);
        }

        var pickup = Pickups.Find(ctx.PredictableRandom.Next(Pickups.Count))!;
        var corners = Level.FindPath(bot.At.ToPosition(), pickup.At.ToPosition(), isDoorOpen: (_, _) => true);
        return HeadFor(ctx, bot, [.. corners], next: 0);
    }

    private Vec HeadFor(ReducerContext ctx, Target bot, ImmutableArray<Position> corners, int next)
    {
        var toCorner = Vec.Of(corners[next]) - bot.At;
        var patienceMs = DeterministicMath.ToInt(PatienceMsPerUnit * (1 + toCorner.Length()));
        Routes.Put(new Route(bot.Seat, corners, next, ctx.WorldTimeMs + patienceMs));
        return toCorner;
    }

    /// <summary>An NPC without goals: it has a body and a name, but no mind on the server.</summary>
    private sealed class Bot : NpcKind;
}
