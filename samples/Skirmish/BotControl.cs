using System.Collections.Immutable;
using System.Numerics;
using Egregore;
using Egregore.Npcs;
using static Battle;
using static Skirmish;
using static Teams;

/// <summary>Steers the bots, with a player's inputs. Every client computes them, so they cost no traffic.</summary>
public sealed partial class BotControl(Battlefield battlefield) : GameSystem
{
    private const int StrafeMs = 900;
    private const float StrafeWeight = 2;
    private const int ShotsPerRocket = 8;
    private const int MissPercentMax = 100;
    private const float CornerRadius = 0.4f;
    private const int PatienceMsPerUnit = 500;

    public static readonly IReadOnlyList<string> Names = ["Bolt", "Fang", "Echo", "Grit", "Nova", "Hex", "Pip", "Rust"];

    /// <summary>An NPC without goals: it has a body and a name, but no mind on the server.</summary>
    internal sealed class Bot : NpcKind;

    /// <summary>Each bot has one. Its memory is in rows, so that a rollback undoes it too.</summary>
    [Table(Durable = false)]
    public partial record Brain([Key] int Seat, long? FiresAtMs = null);

    /// <summary>A bot's path to a pickup, and the corner that it walks to. A blocked bot gives up.</summary>
    [Table(Durable = false)]
    public partial record Route([Key] int Seat, ImmutableArray<Position> Corners, int Next, long GivesUpAtMs);

    public static string NameFor(int seat) => $"{Names[seat % Names.Count]} (bot)";

    /// <summary>Clears the memory of a seat's bot, if it has one.</summary>
    public static void Forget(int seat)
    {
        if (Brains.Contains(seat))
            Brains.Put(new Brain(seat));
        Routes.Delete(seat);
    }

    /// <summary>Fights the nearest enemy in sight, and otherwise walks from pickup to pickup.</summary>
    public void Think(ReducerContext ctx, Target bot, Brain brain, List<Target> living)
    {
        if (battlefield.FindEnemy(ctx, bot, living) is { } enemy)
        {
            Routes.Delete(bot.Seat);
            ctx.Steer(bot.Player, Fight(ctx, brain, enemy.At - bot.At));
            return;
        }

        if (brain.FiresAtMs is not null)
            Brains.Put(brain with { FiresAtMs = null });
        ctx.Steer(bot.Player, new TopDownInput(Roam(ctx, bot).ToStick(Tuning.Bot.Pace)));
    }

    // NPCs join too, and again after a restart.
    protected override void OnJoin(ReducerContext ctx)
    {
        if (ctx.IsNpc(ctx.Sender) && Members.Find(ctx.Sender) is { } npc && Teams.Of(npc.Seat) != Team.Monsters)
            Brains.Put(new Brain(npc.Seat));
    }

    /// <summary>After each pause, a bot presses a button for one thought.</summary>
    private static TopDownInput Fight(ReducerContext ctx, Brain brain, Vector2 toEnemy)
    {
        var move = Strafe(ctx, brain.Seat, toEnemy);
        if (ctx.WorldTimeMs >= brain.FiresAtMs)
        {
            Brains.Put(brain with { FiresAtMs = ctx.WorldTimeMs + Tuning.Bot.ReloadMs });
            return new TopDownInput(move, TakeAim(ctx, toEnemy), ChooseWeapon(ctx, brain.Seat));
        }

        if (brain.FiresAtMs is null)
            Brains.Put(brain with { FiresAtMs = ctx.WorldTimeMs + Tuning.Bot.ReactionMs });
        return new TopDownInput(move);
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

    /// <summary>Returns the direction to walk in. A search is costly, so it runs once for each route.</summary>
    private Vector2 Roam(ReducerContext ctx, Target bot)
    {
        if (Routes.Find(bot.Seat) is { } route && ctx.WorldTimeMs < route.GivesUpAtMs)
        {
            var toCorner = route.Corners[route.Next].XY - bot.At;
            if (toCorner.Length() > CornerRadius)
                return toCorner;
            if (route.Next + 1 < route.Corners.Length)
                return HeadFor(ctx, bot, route.Corners, route.Next + 1);
        }

        var pickup = ctx.PredictableRandom.Pick(Supplies.Pickups.Rows);
        var corners = battlefield.Level.FindPath(bot.At, pickup.At, isDoorOpen: (_, _) => true);
        return HeadFor(ctx, bot, [.. corners], next: 0);
    }

    private static Vector2 HeadFor(ReducerContext ctx, Target bot, ImmutableArray<Position> corners, int next)
    {
        var toCorner = corners[next].XY - bot.At;
        var patienceMs = (int)(PatienceMsPerUnit * (1 + toCorner.Length()));
        Routes.Put(new Route(bot.Seat, corners, next, ctx.WorldTimeMs + patienceMs));
        return toCorner;
    }
}
