using Egregore.Internal;
using Egregore.World;

namespace Egregore.Tests;

public sealed partial class MigrationTests
{
    private const string Awkward = "v2 |;\"\\u0041é\n@null";

    [Fact]
    public void Old_rows_get_the_default_of_a_new_string_and_an_empty_one_stays_empty()
    {
        using var store = Store();
        var run = new GameRun(new Noted(), store);
        run.Transactor.Run(Noted.Calls.Erase(), Ada, run.Now);
        run.Wait(0);

        Assert.Equal(
            ["", Awkward, Awkward],
            new GameRun(new Noted(), store).Db.Rows<Noted.Purse>().Select(row => row.Note)
        );
        var plan = WorldRecovery.Preview(WorldDefinition.Of(new Owned()), store);
        Assert.Contains(
            "{ Id = 1, Gold = 12, Note =  } becomes { Id = 1, Note = , Player = 00000000000000010000000000000001, "
                + "At = (1.5, 2, 0), Suit = Hearts, IsNew = true }",
            plan.Steps.Select(step => step.Example)
        );
        Assert.Equal(
            ["", Awkward, Awkward],
            new GameRun(new Owned(), store).Db.Rows<Owned.Purse>().Select(row => row.Note)
        );
    }

    [RemovedTable("Samples", "Notes")]
    public sealed partial class Noted : Game
    {
        [Table]
        public partial record Purse([Key] int Id, int Gold, string Note = Awkward);

        [Reducer]
        private void Pay(ReducerContext ctx, int id) => Purses.Delete(id);

        [Reducer]
        private void Erase(ReducerContext ctx, string note = "erased") =>
            Purses.Put(Purses.Find(1)! with { Note = note == "erased" ? "" : note });
    }

    [RemovedTable("Samples", "Notes")]
    public sealed partial class Owned : Game
    {
        [Table(Version = 2)]
        public partial record Purse([Key] int Id, string Note, PeerId Player, Position At, V1.Suit Suit, bool IsNew);

        [Reducer]
        private void Pay(ReducerContext ctx, int id) => Purses.Delete(id);

        [Migration]
        private static Purse? Own(int id, string note = "another") =>
            new(id, note, new PeerId(1, 1), Position.At(1.5, 2), V1.Suit.Hearts, IsNew: true);
    }
}
