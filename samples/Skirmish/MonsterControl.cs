using System.Numerics;
using Egregore;
using static Battle;
using static Skirmish;

/// <summary>What monsters do. It has no tables or hooks, so it is a plain class and not a system.</summary>
public static class MonsterControl
{
    private const float BiteRange = 1;
    private const float StopDistance = 0.8f;
    private const int ThoughtsPerTurn = 20;

    public static TopDownInput Charge(Vector2 toPrey) => Walk(toPrey.Length() > StopDistance ? toPrey : Vector2.Zero);

    public static void Bite(ReducerContext ctx, Target monster, Target prey)
    {
        var toPrey = prey.At - monster.At;
        var fighter = Spawning.Fighters.Find(monster.Seat)!;
        if (toPrey.Length() >= BiteRange || ctx.WorldTimeMs < fighter.ReloadedAtMs)
            return;
        Shooting.Reload(ctx, fighter, Tuning.Monster.ReloadMs);
        Injuries.Hurt(ctx, monster.Seat, prey, Tuning.Monster.Damage, toPrey.Unit() * Tuning.Monster.Push);
    }

    /// <summary>Walks straight on, and turns at random: before an obstacle, and about every two seconds.</summary>
    public static TopDownInput Prowl(ReducerContext ctx, Battlefield battlefield)
    {
        var random = ctx.PredictableRandom;
        var input = ctx.Input<TopDownInput>(ctx.Sender)!.Value;
        var at = ctx.Here.XY;
        var ahead = at + new Vector2(input.X, input.Y).Unit();
        if (input == default || random.Chance(1, ThoughtsPerTurn) || !battlefield.IsClear(ctx, at, ahead))
            return Walk(Directions.OfAngle((ushort)random.Next(Directions.FullTurn)));
        return input;
    }

    private static TopDownInput Walk(Vector2 direction) => new(direction.ToStick(Tuning.Monster.Pace));
}
