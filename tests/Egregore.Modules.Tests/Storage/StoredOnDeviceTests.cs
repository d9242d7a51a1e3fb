using Egregore.Client;
using Egregore.Hosts;
using Egregore.Hosts.Tests;
using Egregore.Protocol;
using Egregore.Testing;

namespace Egregore.Storage.Tests;

/// <summary>What a release has left on a player's device. See <see cref="Fixture"/>.</summary>
public sealed class StoredOnDeviceTests
{
    [Fact]
    public async Task A_native_room_of_the_first_release_opens_whole()
    {
        using var stored = new Fixture("native-room-0.1.0.zip");
        using (var ada = await StartAsync("woods"))
        {
            Assert.Equal((12, 34), (ada.Client.Me.X, ada.Client.Me.Y));
            Assert.Equal(15, ada.Find<Cabin.Purse, PeerId>(ada.Client.Self)?.Coins);
            Assert.Equal("a key: é水", ada.Call(Cabin.Calls.Swap("")));
            ada.PlayUntil(() => ada.Find<Cabin.Log, int>(2)!.IsBurnt);
            Assert.Equal([new(1, "oak", IsBurnt: false), new(2, "birch", IsBurnt: true)], LogsOf(ada));
            Assert.Equal(3, ada.Call(Cabin.Calls.Chop("ash")));
        }

        using (var ada = await StartAsync(room: null))
            Assert.Equal([new(1, "pine", IsBurnt: false)], LogsOf(ada));
        Assert.Equal("Autumn", Assert.Single(LocalRoom.ListSaves(stored.Folder)).Title);
        using (var ada = await StartAsync(RoomChoice.FromSlot(1)))
            Assert.Equal([new(1, "oak", IsBurnt: false)], LogsOf(ada));

        Task<Desktop> StartAsync(RoomChoice? room) => Desktop.StartAsync(() => new Cabin(), stored.Folder, room);

        static Cabin.Log[] LogsOf(Desktop player) => [.. player.Client.Table<Cabin.Log, int>().Rows];
    }

    [Fact]
    public void A_replay_of_the_first_release_plays_to_its_end()
    {
        var replay = new TestWorld(() => new Curling()).LoadReplay(
            File.ReadAllBytes(Fixture.PathOf("match-0.1.0.replay"))
        );
        replay.Advance(seconds: 60);

        Assert.Equal(25_550, replay.EndMs - replay.StartMs);
        Assert.Equal([new(0, Ticks: 511, Sum: -104_152_419)], replay.Rows<Curling.Stone>());
        Assert.Equal([3, 13, 23], replay.Rows<Curling.Mark>().Select(mark => mark.Value));
        Assert.Equal([new(3), new(13), new(23)], replay.Events<Curling.Shout>());
        Assert.Equal(Position.At(18.5390625, 36.68359375), replay.PositionOf(replay.Rows<Curling.Mark>()[0].Player));
    }
}
