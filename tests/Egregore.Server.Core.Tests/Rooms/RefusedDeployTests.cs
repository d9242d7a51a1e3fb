using Egregore.Testing;
using Egregore.World;

namespace Egregore.Server.Core.Tests.Rooms;

/// <summary>A release that is refused has changed nothing, so the previous one still starts.</summary>
public sealed partial class RefusedDeployTests
{
    [Theory]
    [InlineData(null)]
    [InlineData("den")]
    public void A_refusal_of_any_world_leaves_the_shared_tables_as_they_were(string? room)
    {
        var isNew = false;
        var world = new TestWorld(() => isNew ? new Second() : new First());
        world.Call(First.Calls.Fill(), room);
        world.Skip(TimeSpan.FromMinutes(5));
        world.StopServer();

        isNew = true;
        Assert.Throws<SchemaRefusedException>(world.StartServer);

        isNew = false;
        world.StartServer();
        Assert.Equal([new First.Bank(0, 7)], world.Rows<First.Bank>());
        Assert.Equal([new First.Note(0, "text")], world.Rows<First.Note>(room));
    }

    internal sealed partial class First : Game
    {
        [Table(Scope = Scope.Game)]
        public partial record Bank([Key] int Id, int Coins);

        [Table]
        public partial record Note([Key] int Id, string Text);

        public override string Name => "ledger";

        [Reducer(Internal = true)]
        private static void Fill(ReducerContext ctx)
        {
            Banks.Put(new Bank(0, 7));
            Notes.Put(new Note(0, "text"));
        }
    }

    internal sealed partial class Second : Game
    {
        [Table(Scope = Scope.Game)]
        public partial record Bank([Key] int Id, long Coins);

        [Table]
        public partial record Note([Key] int Id, int Text);

        public override string Name => "ledger";
    }
}
