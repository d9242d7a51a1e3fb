using Egregore.Modules;

namespace Egregore.Faults.Tests;

/// <summary>
/// Plants a bug in the engine: a world faults while it undoes a <see cref="Crack"/>, and is left half changed. The
/// room <c>still</c> has no ticks, and the room <c>rollback</c> uses rollback.
/// </summary>
public sealed partial class Brittle : Game
{
    public const string Bug = "the planted bug";

    [Table]
    public partial record Mark([Key] int Id, int Runs);

    [Table]
    public partial record Crack([Key] int Id);

    [Table]
    public partial record Curse([Key] int Id);

    public override int PlayersMax => 16;

    public override IReadOnlyList<Module> Modules => [new BugModule()];

    protected override Netcode Netcode => Options.Room == "rollback" ? Netcode.Rollback : Netcode.Replicated;

    protected override IMotion Motion => Options.Room == "still" ? new Still() : new TopDown { TickRateHz = 20 };

    [Reducer]
    private void Count(ReducerContext ctx, int id) => Marks.Put(new(id, (Marks.Find(id)?.Runs ?? 0) + 1));

    /// <summary>Makes the world fault while this call runs.</summary>
    [Reducer]
    private void Smash(ReducerContext ctx)
    {
        Marks.Put(new(-1, 1));
        Cracks.Put(new(1));
        throw new ReducerRejectedException("This undoes both rows.");
    }

    [Reducer]
    private void SmashLater(ReducerContext ctx) => ctx.Schedule(Calls.Smash(), ctx.WorldTimeMs + 2_000);

    /// <summary>Stores a row that makes the world fault soon, and after each restart.</summary>
    [Reducer]
    private void Doom(ReducerContext ctx) => Curses.Put(new(1));

    [Reducer(EveryMs = 200)]
    private void Decay(ReducerContext ctx)
    {
        if (Curses.Count == 0)
            return;
        Cracks.Put(new(1));
        throw new ReducerRejectedException("This undoes the row.");
    }

    private sealed class BugModule : Module
    {
        public override WorldModule? CreateWorld(IWorldModuleContext world)
        {
            world.Transactor.Db.RowChanged += (_, before, _) =>
            {
                if (before is Crack)
                    throw new InvalidOperationException(Bug);
            };
            return null;
        }
    }
}
