using Egregore.Testing;

namespace Egregore.Server.Core.Tests;

/// <summary>A new version of a game takes over account-scoped and game-scoped tables.</summary>
public sealed partial class SharedMigrationTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Shared_rows_are_converted_once_with_the_room_that_has_changed_them(bool isKilledBeforeTheRoomStores)
    {
        var isNew = false;
        var world = new TestWorld(() => isNew ? new Second() : new First());
        var ada = world.Join("Ada", "a");
        ada.BeginCall(First.Calls.Win());
        world.AdvanceUntil(() => world.Rows<First.Purse>().Count > 0);
        if (!isKilledBeforeTheRoomStores)
            world.Advance(seconds: 1);
        var room = world.World("a").Transactor;
        Assert.Equal(isKilledBeforeTheRoomStores, room.DurableTransaction < room.Transaction);
        world.StopServer(kill: true);
        ada.Leave();

        isNew = true;
        world.StartServer();
        world.Call(Second.Calls.Forge(), "a");
        world.Restart();

        Assert.Equal([new(ada.Id, 700)], world.Rows<Second.Purse>());
        Assert.Equal([new(2)], world.Rows<Second.Relic>());
        Assert.Equal([new(1, 700)], world.Rows<Second.Pot>("a"));
        Assert.Equal(1, world.Call(Second.Calls.Rank(ada.Id), "a"));
    }

    [Fact]
    public void Indexes_are_rebuilt_when_they_change_and_ties_keep_their_order()
    {
        var version = 0;
        var world = new TestWorld(() => version == 0 ? new Unindexed() : new Indexed());
        for (var id = 200; id > 0; id--)
            world.Call(Unindexed.Calls.Add(id));
        world.StopServer();

        version = 1;
        world.StartServer();
        Assert.Equal("100 from 200", world.Call(Indexed.Calls.Describe()));
        version = 0;
        world.Restart();
        world.Call(Unindexed.Calls.Add(202));
        version = 1;
        world.Restart();
        Assert.Equal("101 from 200", world.Call(Indexed.Calls.Describe()));
    }

    [Fact]
    public void An_index_is_rebuilt_when_its_record_gets_a_field()
    {
        var isNew = false;
        var world = new TestWorld(() => isNew ? new WithFloors() : new WithStreets());
        world.Call(WithStreets.Calls.Build());

        isNew = true;
        world.Restart();

        Assert.Equal(1, world.Call(WithFloors.Calls.CountHouses()));
    }

    public sealed partial class WithStreets : Game
    {
        public record Address(string Street);

        [Table(Scope = Scope.Game)]
        public partial record House([Key] int Town, [Key] int Id, [Index] Address Address);

        [Reducer]
        private void Build(ReducerContext ctx) => Houses.Put(new(1, 2, new("Elm")));
    }

    public sealed partial class WithFloors : Game
    {
        public record Address(string Street, int Floor = 1);

        [Table(Scope = Scope.Game)]
        public partial record House([Key] int Town, [Key] int Id, [Index] Address Address);

        [Reducer]
        private int CountHouses(ReducerContext ctx) => HousesByAddress(new("Elm")).Count;
    }

    public sealed partial class Unindexed : Game
    {
        [Table(Scope = Scope.Game)]
        public partial record Clan([Key] int Id, int Region, [Ranked] int Points);

        [Reducer]
        private void Add(ReducerContext ctx, int id) => Clans.Put(new(id, id % 2, 1));
    }

    public sealed partial class Indexed : Game
    {
        [Table(Scope = Scope.Game)]
        public partial record Clan([Key] int Id, [Index] int Region, [Ranked] int Points);

        [Reducer]
        private string Describe(ReducerContext ctx) =>
            $"{ClansByRegion(0).Count} from {ClansByPoints.Top(1)[0].Row.Id}";
    }

    public sealed partial class First : Game
    {
        [Table(Scope = Scope.Account)]
        public partial record Purse([Key] PeerId Player, [Ranked] int Gold);

        [Table(Scope = Scope.Game)]
        public partial record Item([Key(Auto = true)] int Id);

        [Table]
        public partial record Pot([Key] int Id, int Gold);

        [Reducer]
        private void Win(ReducerContext ctx)
        {
            Purses.Put(new(ctx.Sender, 7));
            Pots.Put(new(1, 7));
            Items.Delete(Items.Insert(new(0)).Id);
        }
    }

    public sealed partial class Second : Game
    {
        [Table(Scope = Scope.Account, Version = 2)]
        public partial record Purse([Key] PeerId Player, [Ranked] long Cents);

        [Table(Scope = Scope.Game), RenamedFrom("Items")]
        public partial record Relic([Key(Auto = true)] long Id);

        [Table(Version = 2)]
        public partial record Pot([Key] int Id, long Cents);

        [Migration]
        private static Purse ConvertPurse(PeerId player, int gold) => new(player, gold * 100L);

        [Migration]
        private static Pot ConvertPot(int id, int gold) => new(id, gold * 100L);

        [Reducer]
        private void Forge(ReducerContext ctx) => Relics.Insert(new(0));

        [Reducer]
        private int? Rank(ReducerContext ctx, PeerId player) => PursesByCents.RankOf(player);
    }
}
