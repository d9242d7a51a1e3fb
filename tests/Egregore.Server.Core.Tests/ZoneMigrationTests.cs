using Egregore.Internal;
using Egregore.Server.Core.Tests.Support;
using Egregore.Testing;
using Egregore.World;

namespace Egregore.Server.Core.Tests;

/// <summary>A new version of <see cref="Frontier"/> takes over its rooms, zones and handoffs.</summary>
public sealed partial class ZoneMigrationTests
{
    private const string East = "z-1-0";

    private readonly TestWorld _world;
    private readonly TestPlayer _ada;
    private bool _isNew;

    public ZoneMigrationTests()
    {
        _world = new TestWorld(() => _isNew ? new NewFrontier() : new Frontier());
        _ada = _world.Join("Ada");
        Earn(_ada);
    }

    [Fact]
    public void A_room_and_a_zone_are_migrated_when_they_wake_and_only_then()
    {
        var bob = _world.Join("Bob", "room");
        Earn(bob);
        WalkEast();
        _world.AdvanceUntil(() => _world.World(East).Sessions.Find(_ada.Id)?.Connection is not null);
        _ada.Stop();
        _ada.Call(Frontier.Calls.Plant(2, 0));
        Array.ForEach([_ada, bob], player => player.Leave());
        _world.Advance(seconds: 1);

        _isNew = true;
        for (var start = 0; start < 2; start++)
        {
            _world.Restart();
            Assert.Equal([new(bob.Id, 100)], _world.Rows<NewFrontier.Purse>("room"));
            Assert.Equal([new(_ada.Id, 100)], _world.Rows<NewFrontier.Purse>(East));
            Assert.Equal(2, Assert.Single(_world.Rows<NewFrontier.Banner>(East)).Id);
            Assert.True(JournalReplay.Run(WorldDefinition.Of(new NewFrontier()), _world.Journal(East)).IsEqual);
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_player_in_mid_handoff_is_migrated_once(bool hasArrived)
    {
        WalkEast();
        var (west, east) = (_world.World(null).Transactor, _world.World(East).Transactor);
        _world.AdvanceUntil(() =>
            hasArrived
                ? east.Zone!.Players.WhereIs(_ada.Id) is { Zone: "" } && east.DurableTransaction == east.Transaction
                : west.Zone!.Players.InTransit.Any() && west.DurableTransaction == west.Transaction
        );
        _world.StopServer(kill: true);
        _ada.Leave();

        _isNew = true;
        _world.StartServer();
        Assert.Single(_world.World(null).Transactor.Zone!.Players.InTransit);
        _world.AdvanceUntil(() => !_world.World(null).Transactor.Zone!.Players.InTransit.Any());

        Assert.Equal([new(_ada.Id, 100)], _world.Rows<NewFrontier.Purse>(East));
    }

    [Fact]
    public void During_a_rolling_upgrade_no_row_passes_between_the_versions()
    {
        _isNew = true;
        _world.World(East);
        _isNew = false;

        WalkEast();
        _world.AdvanceUntil(() => _world.Log.Any(line => line.Contains("another version", StringComparison.Ordinal)));

        Assert.Empty(_world.Rows<NewFrontier.Purse>(East));
        Assert.Equal([new(_ada.Id, 1)], _world.Rows<Frontier.Purse>());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Players_pass_between_compatible_versions_in_both_directions(bool isEastNewer)
    {
        var isNewer = !isEastNewer;
        var world = new TestWorld(() => isNewer ? new RenamedFrontier() : new Frontier());
        var bob = world.Join("Bob");
        isNewer = isEastNewer;
        var east = world.World(East);

        bob.Move(new TopDownInput(127, 0));

        world.AdvanceUntil(() => east.Sessions.Find(bob.Id)?.Connection is not null);
        Assert.IsNotType(world.World(null).Game.GetType(), east.Game);
    }

    private static void Earn(TestPlayer player)
    {
        player.Call(Frontier.Calls.Plant(1, 0));
        player.Call(Frontier.Calls.Take(1));
    }

    private void WalkEast() => _ada.Move(new TopDownInput(127, 0));

    internal sealed partial class RenamedFrontier : Game
    {
        [Table]
        public partial record Purse([Key] PeerId Owner, [RenamedFrom("Coins")] int Gold, int Gems);

        public override string Name => "frontier";

        public override int ZoneCells => 32;

        protected override IMotion Motion =>
            new TopDown
            {
                Speed = 60,
                Width = 512,
                Height = 16,
                RewindMs = 250,
            };
    }

    internal sealed partial class NewFrontier : Game
    {
        [Table, RenamedFrom("Flags")]
        public partial record Banner([Key] long Id, long X, double Y)
        {
            [Cell]
            public Cell Place => new((int)X >> 4, (int)Y >> 4);
        }

        [Table(Version = 2)]
        public partial record Purse([Key] PeerId Owner, int Coins);

        public override string Name => "frontier";

        public override int ZoneCells => 32;

        protected override IMotion Motion =>
            new TopDown
            {
                Speed = 60,
                Width = 512,
                Height = 16,
            };

        [Migration]
        private static Purse ToCents(PeerId owner, int coins) => new(owner, coins * 100);
    }
}
