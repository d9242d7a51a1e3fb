using Egregore;
using Egregore.Npcs;

// OnTick steers the monsters. Every client computes their moves, so they cost no traffic.
public sealed partial class Skirmish
{
    private const float MonsterPace = 0.63f;
    private const int BiteRange = 1;
    private const int BiteReloadMs = 600;

    /// <summary>Charges at the nearest player or bot in sight, and bites it.</summary>
    private void Hunt(ReducerContext ctx, Target monster, List<Target> living)
    {
        if (FindEnemy(ctx, monster, living) is not { } prey)
        {
            Prowl(ctx, monster);
            return;
        }

        var toPrey = prey.At - monster.At;
        var distance = toPrey.Length();
        ctx.Steer(monster.Player, distance > 0.8f ? new TopDownInput(toPrey.ToStick(MonsterPace)) : default);
        if (distance >= BiteRange || Fighters.Find(monster.Seat) is not { } self || ctx.WorldTimeMs < self.ReloadedAtMs)
            return;
        Reload(ctx, self, BiteReloadMs);
        Hurt(ctx, monster.Seat, prey, damage: 15, push: toPrey.Unit() * 10);
    }

    /// <summary>Walks straight on, and turns at random: before an obstacle, and about every two seconds.</summary>
    private void Prowl(ReducerContext ctx, Target monster)
    {
        var (input, random) = (ctx.Input<TopDownInput>(monster.Player)!.Value, ctx.PredictableRandom);
        var ahead = monster.At + new Vec(input.X, input.Y).Unit();
        if (input == default || random.Chance(1, 20) || !IsClear(ctx, monster.At, ahead))
            ctx.Steer(monster.Player, new TopDownInput(Vec.OfAngle((ushort)random.Next(65_536)).ToStick(MonsterPace)));
    }

    /// <summary>An NPC without goals: it has a body and a name, but no mind.</summary>
    private sealed class Monster : NpcKind;
}
