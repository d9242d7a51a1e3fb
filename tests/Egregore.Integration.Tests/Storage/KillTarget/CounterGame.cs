using Egregore.World;

namespace Egregore.Storage.KillTarget;

/// <summary>A minimal game with counters that grow.</summary>
public sealed class CounterGame : Game
{
    public override string Name => "counter";

    public TableDefinition<Counter, ulong> Counters { get; private set; } = null!;

    protected override void Register(WorldBuilder world)
    {
        Counters = world
            .Table<Counter, ulong>("counter", counter => counter.Id)
            .Index("value", counter => counter.Value);
        world.Reducer<Add>("add", (ctx, args) =>
        {
            if (args.Amount == 0)
            {
                ctx.Reject("nothing to add");
            }
            var counters = ctx.Db.Table(Counters);
            var value = counters.Find(args.Id)?.Value ?? 0;
            counters.Put(
                new Counter
                {
                    Id = args.Id,
                    Value = value + args.Amount,
                    Note = args.Note,
                }
            );
        });
    }
}
