using Egregore.Server.Core.Tests.Support;
using Egregore.Testing;

namespace Egregore.Server.Core.Tests;

/// <summary>A world of several zones, with a border at x = 256 that players do not notice.</summary>
public sealed class ZoneTests
{
    private TestWorld _world = null!;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Players_see_across_a_border_and_cross_it_with_their_rows(bool hasLinks)
    {
        Start(hasLinks);
        var (ada, bob) = (_world.Join("Ada"), _world.Join("Bob"));

        // Ada goes to the left of the border, and Bob crosses it.
        Walk(ada, 235);
        ada.Call(Frontier.Calls.Plant(1, 0));
        ada.Call(Frontier.Calls.Take(1));
        ada.Call(Frontier.Calls.Plant(2, 0));
        var session = bob.ClientCore.Session;
        Walk(bob, 285);
        bob.Call(Frontier.Calls.Plant(3, 0));
        Assert.Equal(session, bob.ClientCore.Session);
        Assert.NotNull(_world.World("z-1-0").Sessions.Find(bob.Id));

        // Each sees the other, and the other's flag.
        _world.AdvanceUntil(() => Flags(ada) is [2, 3] && Flags(bob) is [2, 3] && Sees(ada, bob) && Sees(bob, ada));

        // Ada takes a flag on the other side, and keeps her purse.
        Walk(ada, 250);
        ada.Call(Frontier.Calls.Take(3));
        _world.AdvanceUntil(() => Coins(ada) == 2 && Flags(bob) is [2]);

        Walk(bob, 200);
        bob.Call(Frontier.Calls.Take(2));
        _world.AdvanceUntil(() => Flags(ada) is [] && Sees(ada, bob));
    }

    [Fact]
    public void A_player_who_requests_a_zone_is_sent_to_its_current_zone()
    {
        Start(true);
        var key = _world.Random.NextKey();
        var ada = _world.Add("Ada", "", null, key).WaitUntilJoined();
        Walk(ada, 300);
        ada.Call(Frontier.Calls.Plant(1, 0));
        ada.Call(Frontier.Calls.Take(1));
        ada.Leave();

        // A newcomer starts where the game says, and not in a zone of its own choice.
        var bob = _world.Join("Bob", room: "z-1-0");
        Walk(bob, 200);
        Assert.Equal(0, Coins(bob));

        // Ada comes back through the main world, also after a restart.
        _world.StopServer();
        _world.StartServer();
        var again = _world.Add("Ada", "", null, key).WaitUntilJoined();
        Assert.Equal(ada.Position, again.Position);
        _world.AdvanceUntil(() => Coins(again) == 1);
    }

    [Fact]
    public void A_player_who_comes_straight_back_stays_in_sight_on_both_sides()
    {
        Start(false);
        var (ada, bob, cay) = (_world.Join("Ada"), _world.Join("Bob"), _world.Join("Cay"));
        foreach (var (player, x, id) in new[] { (ada, 232, 1), (bob, 280, 2), (cay, 232, 3) })
        {
            Walk(player, x);
            player.Call(Frontier.Calls.Plant(id, 0));
        }

        _world.AdvanceUntil(() => Handles() is (> 0, > 0));

        // A body that leaves the interest manager, however briefly, returns under another handle.
        var before = Handles();
        foreach (var x in (int[])[280, 232])
        {
            Walk(cay, x);
            cay.Call(Frontier.Calls.Plant(x, 0));
        }

        _world.AdvanceUntil(() => Sees(ada, cay) && Sees(bob, cay) && HandleOf(cay, ada) > 0 && HandleOf(cay, bob) > 0);
        Assert.Equal(before, Handles());

        (int, int) Handles() => (HandleOf(ada, cay), HandleOf(bob, cay));

        static int HandleOf(TestPlayer viewer, TestPlayer other) =>
            viewer.ClientCore.FindNeighbour(other.Id)?.Handle ?? 0;
    }

    [Fact]
    public void A_player_who_stalls_at_a_border_keeps_three_seconds_of_its_movement()
    {
        Start(false);
        var ada = _world.Join("Ada");
        Walk(ada, 235);
        ada.Move(new TopDownInput(10, 0));
        _world.AdvanceUntil(() => ada.ClientCore.MovedTo is not null);
        var from = ada.Position.X;
        ada.IsOffline = true;
        _world.Advance(seconds: 6);
        var unitsPerSecond = (ada.Position.X - from) / 6;
        ada.Stop();
        ada.IsOffline = false;
        _world.Advance(seconds: 3);

        Assert.InRange((ada.Position.X - from) / unitsPerSecond, 2.5, 3.2);
    }

    [Fact]
    public void A_player_of_another_zone_is_rewound()
    {
        var (ada, bob) = FaceEachOther();
        bob.Move(new TopDownInput(20, 0));
        _world.Advance(seconds: 1);
        var aimed = ada.Draws(bob)!.Value;
        ada.Call(Frontier.Calls.Aim(bob.Id));
        _world.Advance(seconds: 0.2);

        var sight = ada.Sees<Frontier.Sight>(ada.Id)!;
        Assert.False(sight.IsLocal);
        Assert.Equal(aimed.X, sight.RawX / 256.0, tolerance: 0.05);
    }

    [Fact]
    public void A_teleport_of_a_player_of_another_zone_runs_in_that_zone()
    {
        var (ada, bob) = FaceEachOther();
        ada.Call(Frontier.Calls.Send(bob.Id, 280));
        _world.Advance(seconds: 2);

        Assert.Equal(280, bob.Position.X);
        Assert.Equal(280, ada.PositionOf(bob)?.X);
    }

    [Fact]
    public void A_player_can_swap_places_with_one_of_another_zone()
    {
        var (ada, bob) = FaceEachOther();
        var before = ((int)ada.Position.X, (int)bob.Position.X);
        ada.Call(Frontier.Calls.Swap(bob.Id));
        _world.Advance(seconds: 2);

        Assert.Equal(before, ((int)bob.Position.X, (int)ada.Position.X));
    }

    /// <summary>After ten seconds, the zone has taken the stalled player out of the world.</summary>
    [Theory]
    [InlineData(0)]
    [InlineData(12)]
    public void A_player_who_stalls_in_a_handoff_cannot_dodge_a_teleport(int stalledSeconds)
    {
        var (mallory, bob) = FaceEachOther();
        mallory.Move(new TopDownInput(60, 0));
        _world.AdvanceUntil(() => mallory.ClientCore.MovedTo is not null);
        mallory.IsOffline = true;
        mallory.Stop();
        bob.Call(Frontier.Calls.Send(mallory.Id, 320));
        _world.Advance(stalledSeconds);
        mallory.IsOffline = false;
        _world.Advance(seconds: 10);

        Assert.Equal(320, mallory.Position.X, tolerance: 2);
    }

    [Fact]
    public void A_player_is_in_the_next_zone_before_it_connects()
    {
        var (mallory, bob) = FaceEachOther();
        Walk(mallory, 20);
        _world.AdvanceUntil(() => bob.PositionOf(mallory) is null);
        mallory.BeginCall(Frontier.Calls.Send(mallory.Id, 300));
        _world.AdvanceUntil(() => mallory.ClientCore.MovedTo is not null);
        mallory.IsOffline = true;
        _world.Advance(seconds: 2);

        Assert.Equal(300, bob.PositionOf(mallory)?.X);
    }

    private (TestPlayer Left, TestPlayer Right) FaceEachOther()
    {
        Start(false);
        var (left, right) = (_world.Join("Ada"), _world.Join("Bob"));
        Walk(left, 232);
        Walk(right, 285);
        _world.Advance(seconds: 3);
        Assert.True(Sees(left, right) && Sees(right, left));
        Assert.Null(_world.World("z-1-0").Sessions.Find(left.Id));
        Assert.NotNull(_world.World("z-1-0").Sessions.Find(right.Id));
        return (left, right);
    }

    private static int[] Flags(TestPlayer player) => [.. player.Rows<Frontier.Flag>().Select(flag => flag.Id)];

    private static int Coins(TestPlayer player) => player.Sees<Frontier.Purse>(player.Id)?.Coins ?? 0;

    private static bool Sees(TestPlayer viewer, TestPlayer other) =>
        viewer.PositionOf(other) is { } seen && Math.Abs(seen.RawX - other.Position.RawX) < 2 * 256;

    private void Start(bool hasLinks) =>
        _world = new TestWorld<Frontier>(options: new() { Server = new() { DirectLinks = hasLinks } });

    private void Walk(TestPlayer player, int x)
    {
        player.Move(new TopDownInput((sbyte)(x * 256 > player.Position.RawX ? 127 : -127), 0));
        _world.AdvanceUntil(() => Math.Abs((x * 256) - player.Position.RawX) < 4 * 256);
        player.Stop();
    }
}
