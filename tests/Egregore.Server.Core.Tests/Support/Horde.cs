namespace Egregore.Server.Core.Tests.Support;

/// <summary>Monsters that a loop moves along the x axis, and players who shoot them.</summary>
internal sealed partial class Horde : Game
{
    /// <summary>How far a monster moves in one run of the loop, in 1/256 unit.</summary>
    public const int Stride = 100;

    public enum Trouble
    {
        None,
        Throw,
        Reject,
    }

    public enum Audience
    {
        Everybody,
        Near,
        One,
    }

    [Table(Durable = false)]
    public partial record Monster([Key] int Id, [Smooth] Position At, [Index] int Team = 0, int Health = 3);

    [Table(Durable = false)]
    public partial record Beat([Key] int Id, int Runs, long FirstMs, long LastMs);

    [Table]
    public partial record Setting([Key] int Id, Trouble Trouble);

    [Table]
    public partial record Trophy([Key] int Id, long Value);

    [Event]
    public partial record Bang(Position At, string Text);

    public int DelayMs { get; init; } = 150;

    public Module[] With { get; init; } = [];

    public override int SmoothDelayMs => DelayMs;

    public override IReadOnlyList<Module> Modules => With;

    protected override IMotion Motion =>
        new TopDown
        {
            Speed = 8,
            Width = 40,
            Height = 40,
        };

    [Reducer(EveryMs = 50)]
    private void Tick(ReducerContext ctx)
    {
        var beat = Beats.Find(0) ?? new Beat(0, 0, ctx.WorldTimeMs, 0);
        Beats.Put(beat with { Runs = beat.Runs + 1, LastMs = ctx.WorldTimeMs });
        foreach (var monster in Monsters.Rows)
        {
            if (monster.Health > 0)
                Monsters.Put(monster with { At = monster.At with { X = monster.At.X + (Stride / 256.0) } });
        }

        switch (Settings.Find(0)?.Trouble)
        {
            case Trouble.Throw:
                throw new InvalidOperationException("the loop has a bug");
            case Trouble.Reject:
                throw ctx.Reject("Not now.");
        }
    }

    [Reducer]
    private void Cause(ReducerContext ctx, Trouble trouble) => Settings.Put(new(0, trouble));

    [Reducer]
    private void Spawn(ReducerContext ctx, int count)
    {
        for (var id = 0; id < count; id++)
            Monsters.Put(new(id, Position.FromRaw(ctx.Random.Next(1_000), id, 0), id % 4));
    }

    [Reducer(Predicted = true)]
    private void Heal(ReducerContext ctx, int id, int health) =>
        Monsters.Put(Monsters.Find(id)! with { Health = health });

    /// <summary>Stores a value that depends on monsters, which it reads in one of several ways.</summary>
    [Reducer]
    private void Record(ReducerContext ctx, string how, int id)
    {
        long value;
        switch (how)
        {
            case "find":
                value = Monsters.Find(id)!.At.RawX;
                break;
            case "contains":
                value = Monsters.Contains(id) ? 1 : 0;
                break;
            case "count":
                value = Monsters.Count;
                break;
            case "index":
                value = MonstersByTeam(id).Sum(monster => monster.At.RawX);
                break;
            case "all":
                value = Monsters.Rows.Sum(monster => monster.At.RawX);
                break;
            default:
                // Writes between the reads: the journal must have the rows from before the call.
                Monsters.Put(new(id + 1, default, Team: 1));
                value = Monsters.Delete(id) ? Monsters.Count : -1;
                Monsters.Insert(new(1_000 + id, default));
                Monsters.Update(Monsters.Find(id + 2)! with { Team = 1 });
                value += MonstersByTeam(1).Sum(monster => monster.At.RawX) + (1_000_000L * Monsters.Count);
                break;
        }

        Trophies.Put(new(Trophies.Count, value));
        ctx.Emit(new Bang(default, how));
    }

    [Reducer(Predicted = true)]
    private void Fire(ReducerContext ctx, Audience audience, string text, PeerId player = default, double radius = 0)
    {
        var bang = new Bang(ctx.Here, text);
        if (audience == Audience.Everybody)
            ctx.Emit(bang);
        else if (audience == Audience.Near)
            ctx.Emit(bang, near: ctx.Here, radius);
        else
            ctx.Emit(bang, to: player);
        if (text == "misfire")
            throw ctx.Reject("Jammed.");
    }

    [Reducer]
    private void Barrage(ReducerContext ctx, int count, int letters)
    {
        for (var i = 0; i < count; i++)
            ctx.Emit(new Bang(Position.FromRaw(i, 0, 0), new string('x', letters)));
    }
}
