using Egregore;

// Bots and monsters are rows that the loop moves. They walk from pickup to pickup, and attack what they see.
public sealed partial class Skirmish
{
    private const float Sight = 7.5f;
    private const float BotSpeed = 4.5f;
    private const float MonsterSpeed = 3.8f;
    private const int BotAimMs = 550;
    private const int BiteMs = 700;

    /// <summary>A living bot or monster.</summary>
    /// <param name="Id">New for each life.</param>
    /// <param name="At">Its position.</param>
    /// <param name="Velocity">In units a second, including knockback.</param>
    /// <param name="Goal">The pickup that it walks to.</param>
    /// <param name="AimMs">How long it has been preparing its next attack.</param>
    [Table(Durable = false)]
    public partial record Body([Key(Auto = true)] int Id, [Smooth] Vec At, Vec Velocity, int Goal, int AimMs);

    private void Think(ReducerContext ctx, Fighter self, Body body, List<Target> living)
    {
        var (at, isMonster) = (body.At, self.Team == Team.Monsters);
        var enemy = living
            .Where(one => one.Team != self.Team && one.At.DistanceTo(at) < Sight && IsClear(ctx, at, one.At))
            .MinBy(one => one.At.DistanceTo(at));
        var (goal, aimMs) = (body.Goal, enemy is null ? 0 : body.AimMs + TickMs);
        if (at.DistanceTo(_pickups[goal].At) < 0.6f || ctx.Random.Chance(1, 200))
            goal = ctx.Random.Next(_pickups.Length);
        var wish = NextTile(_stepsToPickup[goal], at) - at;

        if (enemy is not null)
        {
            var (toward, distance) = ((enemy.At - at).Unit(), enemy.At.DistanceTo(at));
            // A monster charges. A bot keeps its distance, and strafes to alternating sides.
            var side = ((ctx.WorldTimeMs / 900) + self.Seat) % 2 == 0 ? 1 : -1;
            wish = isMonster
                ? toward * (distance - 0.7f)
                : (toward * (distance - 4.5f)) + (toward.Sideways() * side * 2);
            if (isMonster && distance < 1 && aimMs >= BiteMs)
            {
                aimMs = 0;
                Hurt(ctx, self.Seat, enemy, damage: 15, push: toward * 10);
            }
            else if (!isMonster && aimMs >= BotAimMs)
            {
                aimMs = ctx.Random.Next(200);
                var aim = (enemy.At - at + (toward.Sideways() * (ctx.Random.Next(-100, 101) / 100f))).Unit();
                if (self.Ammo > 0 && ctx.Random.Chance(1, 8))
                    FireRocket(ctx, self, at, aim);
                else
                    FireRifle(ctx, Reload(ctx, self, RifleReloadMs), at, aim, living);
            }
        }

        // Keep apart, so that two bodies with one goal do not merge.
        wish = wish.Unit();
        foreach (var other in living.Where(one => one.Seat != self.Seat && one.At.DistanceTo(at) < 0.8f))
            wish += (at - other.At).Unit() * 0.6f;
        var speed = (isMonster ? MonsterSpeed : BotSpeed) * (self.BoostUntilMs > 0 ? 1 + (BoostPercent / 100f) : 1);
        var velocity = (body.Velocity * 0.75f) + (wish.Unit() * (speed * 0.25f));
        var wanted = at + (AroundCrates(at, velocity) * (TickMs / 1000f));
        at = Vec.Of(_level.Slide(at.ToPosition(), wanted.ToPosition(), IsOpen(ctx)));
        Bodies.Put(new Body(body.Id, at, velocity, goal, aimMs));
    }

    /// <summary>The centre of the adjacent tile that is nearest to the goal, without cutting a corner.</summary>
    private static Vec NextTile(int[,] steps, Vec at)
    {
        var (x, y) = ((int)at.X, (int)at.Y);
        var best = (X: x, Y: y);
        for (var i = 0; i < 9; i++)
        {
            var (toX, toY) = (x - 1 + (i % 3), y - 1 + (i / 3));
            var isFree = steps[toX, toY] > 0 && steps[toX, y] > 0 && steps[x, toY] > 0;
            if (isFree && steps[toX, toY] < steps[best.X, best.Y])
                best = (toX, toY);
        }

        return new Vec(best.X + 0.5f, best.Y + 0.5f);
    }

    /// <summary>A breadth-first search. The goal's tile gets 1, the next ones 2, and walls 0.</summary>
    private static int[,] CountSteps(TileMap level, Vec goal)
    {
        var steps = new int[level.Width, level.Height];
        var queue = new Queue<(int X, int Y, int Count)>([((int)goal.X, (int)goal.Y, 1)]);
        while (queue.TryDequeue(out var next))
        {
            var (x, y, count) = next;
            if (level[x, y] == '#' || steps[x, y] > 0)
                continue;
            steps[x, y] = count;
            for (var i = 1; i < 9; i += 2)
                queue.Enqueue((x - 1 + (i % 3), y - 1 + (i / 3), count + 1));
        }

        return steps;
    }
}
