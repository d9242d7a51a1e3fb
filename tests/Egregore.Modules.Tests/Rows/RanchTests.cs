using Egregore.Testing;
using Egregore.Voice.Server;
using Egregore.Voice.Tests;
using Microsoft.Extensions.DependencyInjection;
using static Egregore.Rows.Tests.Ranch;

namespace Egregore.Rows.Tests;

/// <summary>Controlled rows with zones, fog of war, NPCs, voice and saves.</summary>
public sealed class RanchTests
{
    private const string East = "z-1-0";

    private TestWorld _world = null!;

    [Fact]
    public void Rows_cross_a_border_with_their_seat_and_stay_in_sight_on_both_sides()
    {
        Start(hasZones: true);
        var (west, east, ada) = (Enter(235), Enter(280), Enter(235));
        ada.Call(Calls.Park(0));
        ada.Call(Calls.Board());
        _world.Advance(seconds: 1);

        foreach (var (direction, zone) in new[] { (1, East), (-1, "") })
        {
            var goal = ada.Position.X + (50 * direction);
            ada.Move(new Pad(false, Stick.Of(direction, 0)));
            for (var i = 0; i < 500; i++, _world.Advance(seconds: 0.01))
                Assert.All([west, east, ada], viewer => Assert.NotNull(viewer.Sees<Rancher>(ada.Id)));
            ada.Stop();
            _world.Advance(seconds: 2);

            Assert.NotNull(_world.World(zone).Sessions.Find(ada.Id));
            var cart = Assert.Single(_world.Rows<Cart>(zone));
            Assert.Equal(goal, cart.At.X, 0.5);
            Assert.All([west, east, ada], viewer => Assert.Equal(cart, viewer.Sees<Cart>(1)));
            Assert.All([west, east, ada], viewer => Assert.Equal(cart.At, viewer.Sees<Rancher>(ada.Id)!.Body.At));
        }
    }

    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    [InlineData(50)]
    [InlineData(3_000)]
    public void A_crash_around_a_handoff_leaves_one_row(int afterMs)
    {
        Start(hasZones: true);
        var (_, ada) = (Enter(30), Enter(30));
        ada.BeginCall(Calls.Go(500, 10));
        _world.AdvanceUntil(() => _world.World(null).Sessions.Find(ada.Id) is not { IsMoving: false });
        _world.Advance(afterMs / 1_000.0);
        _world.Restart();
        _world.Advance(seconds: 15);

        Assert.Equal(500, Assert.Single(_world.Rows<Rancher>(East)).Body.At.X);
        Assert.DoesNotContain(_world.Rows<Rancher>(), row => row.Player == ada.Id);
    }

    [Fact]
    public void A_cart_stays_in_the_zone_in_which_its_driver_has_left_it()
    {
        Start(hasZones: true);
        var (bob, ada) = (Enter(235), Enter(235));
        ada.Call(Calls.Park(0));
        ada.Call(Calls.Board());
        Walk(ada, 1, 0, seconds: 5);
        ada.Call(Calls.Park(0));
        ada.Call(Calls.Go(500, 10));
        _world.Advance(seconds: 15);
        Assert.Equal(Assert.Single(_world.Rows<Cart>(East)), bob.Sees<Cart>(1));
        Assert.DoesNotContain(_world.Rows<Rancher>(), row => row.Player == ada.Id);

        bob.Call(Calls.Board());
        Walk(bob, -1, 0, seconds: 15);
        _world.Advance(seconds: 15);
        Assert.Equal(bob.Id, Assert.Single(_world.Rows<Cart>()).Driver);
        Assert.Empty(_world.Rows<Cart>(East));
    }

    [Fact]
    public void A_row_without_a_seat_stops_at_the_border()
    {
        Start(hasZones: true);
        var (ada, bob) = (Enter(235), Enter(280));
        ada.Call(Calls.Park(roll: 1));
        Walk(ada, -1, 0, seconds: 3);

        Assert.All([ada, bob], viewer => Assert.Equal(255, viewer.Sees<Cart>(1)!.At.X));
        Assert.Equal(205, _world.PositionOf(ada.Id)!.Value.X, 0.5);
    }

    [Fact]
    public void Fog_hides_all_rows_of_a_hidden_seat()
    {
        Start(hasFog: true);
        var (ada, bob) = (Enter(30), Enter(30));
        Assert.Equal((2, 2, 0), Counts(bob));
        Walk(ada, 0, 1, seconds: 2);
        ada.Call(Calls.Park(0));
        _world.Advance(seconds: 1);
        Assert.Equal((1, 1, 1), Counts(bob));

        ada.Call(Calls.Board());
        _world.Advance(seconds: 1);
        Assert.Equal((1, 1, 0), Counts(bob));
        Assert.Equal((2, 2, 1), Counts(ada));
        bob = bob.Reload();
        Assert.Equal((1, 1, 0), Counts(bob));

        ada.Call(Calls.Park(0));
        Walk(ada, 0, -1, seconds: 2);
        Assert.Equal((2, 2, 1), Counts(bob));

        static (int, int, int) Counts(TestPlayer viewer) =>
            (viewer.Rows<Rancher>().Count, viewer.Rows<Breath>().Count, viewer.Rows<Cart>().Count);
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public void Fog_hides_both_ends_of_a_teleport(bool isInTick, bool isInStep)
    {
        Start(hasFog: true);
        var (ada, bob) = (Enter(30), Enter(30));
        for (var round = 0; round < 4; round++)
        {
            if (isInTick || isInStep)
                ada.Move(new Pad(Waves: isInTick, default, Blinks: isInStep));
            else
                ada.BeginCall(Calls.Go(30, 35));
            _world.AdvanceUntil(() => !IsSeen());
            ada.Stop();
            _world.Advance(seconds: 0.5 + (round * 0.05));
            ada.BeginCall(Calls.Go(30, 10));
            _world.AdvanceUntil(IsSeen);
            _world.Advance(seconds: round * 0.05);
        }

        bool IsSeen()
        {
            Assert.All(bob.Rows<Rancher>(), row => Assert.Equal(10, row.Body.At.Y));
            return bob.Sees<Rancher>(ada.Id) is not null;
        }
    }

    [Fact]
    public void A_mind_walks_its_row_around_a_fence()
    {
        Start();
        var ada = Enter(30);
        var dog = ada.Call(Calls.Adopt());
        _world.AdvanceUntil(() => ada.Sees<Rancher>(dog) is not null);
        Assert.InRange(ada.Sees<Rancher>(dog)!.Body.At.DistanceTo(5, 2), 0, 2);

        _world.Advance(seconds: 5);
        Assert.InRange(ada.Sees<Rancher>(dog)!.Body.At.DistanceTo(15, 2), 0, 1);
    }

    [Fact]
    public void A_voice_follows_its_row()
    {
        Start();
        var (ada, bob) = (new VoicePage(Enter(30)).Join(), new VoicePage(Enter(70)).Join());
        _world.Advance(seconds: 2);
        Assert.Empty(ada.Partners);

        Walk(bob.Player, -1, 0, seconds: 3);
        Assert.Equal([bob.Id], ada.Partners);
        Assert.Equal(40, ada.Player.Draws(bob.Player)!.Value.X, 0.5);
    }

    [Fact]
    public void A_save_has_the_last_step()
    {
        Start();
        var ada = Enter(30, room: "a");
        ada.Move(new Pad(false, Stick.Of(1, 0)));
        _world.Advance(seconds: 1);
        ada.Stop();
        _world.Advance(seconds: 0.2);
        var saved = ada.Position;
        ada.Call(Calls.Save());
        _world.Advance(seconds: 1);

        ada = ada.Load(0);
        Assert.Equal(saved, Assert.Single(_world.Rows<Rancher>(ada.Room)).Body.At);
        Assert.Equal(saved, _world.PositionOf(ada.Id, ada.Room));
    }

    private void Start(bool hasZones = false, bool hasFog = false)
    {
        var services = new ServiceCollection();
        new VoiceServer().ConfigureServices(services);
        var options = new TestWorldOptions { Services = services.BuildServiceProvider() };
        _world = new TestWorld(() => new Ranch { HasZones = hasZones, HasFog = hasFog }, options: options);
    }

    private TestPlayer Enter(int x, string? room = null)
    {
        var player = _world.Join($"P{_world.Players.Count}", room);
        player.Call(Calls.Go(x, 10));
        _world.Advance(seconds: 2);
        return player;
    }

    private void Walk(TestPlayer player, int x, int y, double seconds)
    {
        player.Move(new Pad(false, Stick.Of(x, y)));
        _world.Advance(seconds);
        player.Stop();
        _world.Advance(seconds: 2);
    }
}
