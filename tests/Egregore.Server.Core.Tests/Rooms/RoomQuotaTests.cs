using Egregore.Testing;
using static Egregore.Server.Core.Tests.Rooms.Casino;

namespace Egregore.Server.Core.Tests.Rooms;

/// <summary>No room is deleted for another, and only the one who has too many is refused.</summary>
public sealed class RoomQuotaTests : CasinoTest
{
    private const string School = "203.0.113.7";

    [Fact]
    public void A_school_and_the_server_create_hundreds_of_rooms_and_lose_none()
    {
        string[] rooms = [.. Enumerable.Range(0, 260).Select(i => $"p-{i}")];
        foreach (var room in rooms)
        {
            Join(room).Leave();
            World.Call(Calls.Keep(), $"own{room}");
        }

        SkipMinutes(5);

        Assert.All(rooms, room => Assert.True(World.HasRoom(room) && World.HasRoom($"own{room}")));
    }

    [Fact]
    public void A_player_beyond_its_share_is_refused_alone_until_one_of_its_rooms_ends()
    {
        World = NewWorld(new() { RoomsPerPlayerMax = 2 });
        var key = World.Random.NextKey();
        Visit("a");
        Visit("b");
        World.Restart();

        var refusal = Assert.Throws<InvalidOperationException>(() => Visit("c"));

        Assert.Contains("You have created too many rooms", refusal.Message, StringComparison.Ordinal);
        Visit("a");
        Join("d");
        Visit("d");
        World.EndRoom("b", "Enough.");
        World.Advance(40);
        Assert.False(World.HasRoom("c"));
        Visit("c");

        void Visit(string room)
        {
            World.Add("Ada", room, network: null, key, address: School).WaitUntilJoined().Leave();
            World.Advance(2);
        }
    }

    [Fact]
    public void An_address_has_a_rate_of_new_rooms()
    {
        World = NewWorld(new() { RoomsPerAddressMax = 2 });
        Join("a").Leave();
        Join("b").Leave();

        var refusal = Assert.Throws<InvalidOperationException>(() => Join("c"));

        Assert.Contains("RoomsPerAddressMax", refusal.Message, StringComparison.Ordinal);
        Join("a").Leave();
        Play("other");
        SkipDays(0.6);
        Join("c");
        Assert.True(World.HasRoom("a") && World.HasRoom("b"));
    }

    [Fact]
    public void A_full_server_warns_and_refuses_new_rooms_but_deletes_none()
    {
        World = NewWorld(new() { RoomsMax = 2 });
        Play("a", Calls.Bet(1));
        Play("b", Calls.Bet(1));
        SkipDays(30);

        Assert.Throws<InvalidOperationException>(() => Play("c"));

        Assert.True(World.HasRoom("a") && World.HasRoom("b"));
        Assert.Contains(World.Log, line => line.Contains("2 of 2 rooms are in use", StringComparison.Ordinal));
    }

    private TestPlayer Join(string room) =>
        World.Add("Pupil", room, network: null, World.Random.NextKey(), address: School).WaitUntilJoined();
}
