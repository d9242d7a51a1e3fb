using System.Numerics;
using Egregore;
using Egregore.Npcs;
using static Battle;
using static Skirmish;

/// <summary>Steers the monsters. It has no tables or hooks, so it is a plain class and not a system.</summary>
public sealed class MonsterControl(Battlefield battlefield)
{
    private const float BiteRange = 1;
    private const float StopDistance = 0.8f;
    private const int ThoughtsPerTurn = 20;

    /// <summary>An NPC without goals: it has a body and a name, but no mind on the server.</summary>
    internal sealed class Monster : NpcKind;

    public void Think(ReducerContext ctx, Target monster, List<Target> living)
    {
        if (battlefield.FindEnemy(ctx, monster, living) is { } prey)
            Hunt(ctx, monster, prey);
        else
            Prowl(ctx, monster);
    }

    /// <summary>Charges at a player or a bot, and bites it.</summary>
    private static void Hunt(ReducerContext ctx, Target monster, Target prey)
    {
        var toPrey = prey.At - monster.At;
        var distance = toPrey.Length();
        Walk(ctx, monster, distance > StopDistance ? toPrey : Vector2.Zero);

        var fighter = Spawning.Fighters.Find(monster.Seat)!;
        if (distance >= BiteRange || ctx.WorldTimeMs < fighter.ReloadedAtMs)
            return;
        Shooting.Reload(ctx, fighter, Tuning.Monster.ReloadMs);
        Injuries.Hurt(ctx, monster.Seat, prey, Tuning.Monster.Damage, toPrey.Unit() * Tuning.Monster.Push);
    }

    /// <summary>Walks straight on, and turns at random: before an obstacle, and about every two seconds.</summary>
    private void Prowl(ReducerContext ctx, Target monster)
    {
        var random = ctx.PredictableRandom;
        var input = ctx.Input<TopDownInput>(monster.Player)!.Value;
        var ahead = monster.At + new Vector2(input.X, input.Y).Unit();
        if (input == default || random.Chance(1, ThoughtsPerTurn) || !battlefield.IsClear(ctx, monster.At, ahead))
            Walk(ctx, monster, Directions.OfAngle((ushort)random.Next(Directions.FullTurn)));
    }

    private static void Walk(ReducerContext ctx, Target monster, Vector2 direction) =>
        ctx.Steer(monster.Player, new TopDownInput(direction.ToStick(Tuning.Monster.Pace)));
}
