using System.Numerics;

namespace Egregore.Tools.Bench.Drawing;

/// <summary>300 enemies close in on a turret, which shoots them. All of that happens in <c>OnTick</c>.</summary>
public sealed partial class Swarm : Game
{
    public const int TicksPerSecond = 30;
    public const float ShotStride = 20f / TicksPerSecond;

    private const int EnemyCount = 300;
    private const float EnemyStride = 2f / TicksPerSecond;
    private const float SpawnRadius = 30;

    public readonly record struct Pad(Stick Move);

    [Table(Name = "Enemies", Durable = false, Fast = true)]
    public partial record Enemy([Key(Auto = true)] int Id, [Cell, Smooth, Precision(1 / 32.0)] Vector2 At);

    [Table(Durable = false, Fast = true)]
    public partial record Shot(
        [Key(Auto = true)] int Id,
        [Cell, Smooth, Precision(1 / 32.0)] Vector2 At,
        [Private] Vector2 Heading
    );

    /// <summary>A shot has ended, after its last step to there.</summary>
    [Event]
    public partial record Hit(int Shot, Vector2 At);

    protected override IMotion Motion => new Controls<Pad> { TickRateHz = TicksPerSecond };

    protected override void OnTick(ReducerContext ctx)
    {
        for (var spawned = 0; spawned < 2 && Enemies.Count < EnemyCount; spawned++)
            Enemies.Insert(new Enemy(Id: 0, new Aim((ushort)ctx.Random.Next(65_536)).Direction * SpawnRadius));
        foreach (var enemy in Enemies.Rows)
        {
            if (enemy.At.Length() > 1)
                Enemies.Put(enemy with { At = enemy.At - (Vector2.Normalize(enemy.At) * EnemyStride) });
            else
                Enemies.Delete(enemy.Id);
        }

        foreach (var shot in Shots.Rows)
            Fly(ctx, shot);
        if (ctx.WorldTimeMs % 100 == 0)
            Shots.Insert(new Shot(Id: 0, Vector2.Zero, new Aim((ushort)ctx.Random.Next(65_536)).Direction));
    }

    private static void Fly(ReducerContext ctx, Shot shot)
    {
        var enemy = Enemies.Nearest(shot.At, radius: 0.4);
        if (enemy is null && shot.At.Length() < SpawnRadius)
        {
            Shots.Put(shot with { At = shot.At + (shot.Heading * ShotStride) });
            return;
        }

        Enemies.Delete(enemy?.Id ?? 0);
        Shots.Delete(shot.Id);
        ctx.Emit(new Hit(shot.Id, shot.At));
    }
}
