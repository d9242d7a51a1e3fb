using System.Net;
using Egregore.Protocol;
using Egregore.Server.Rooms;
using Egregore.Server.Tests.Support;

namespace Egregore.Server.Tests;

// A join that is refused creates no room.
public sealed partial class GameRoomTests
{
    [Fact]
    public async Task A_room_whose_creation_is_rejected_does_not_exist_and_leaves_no_folder()
    {
        using var folder = new TestFolder();
        // Far more time than passes below: the room is deleted for the refusal, not for being empty.
        await using var server = await TestServer.StartAsync(
            options => options with { RoomSleepSeconds = 86_400 },
            folder.Path,
            game: new Picky()
        );
        var worlds = server.Worlds;
        await worlds.CreateRoomAsync("good", new Picky.Rules(IsGood: true));

        Assert.Equal("Bad rules.", (await RefusedAsync(server, "bad")).Text);
        await Assert.ThrowsAsync<RoomNotFoundException>(() => worlds.ReadAsync(_ => 0, "bad"));
        await SleepAsync(server, "bad");
        await PassAsync(server, TimeSpan.Zero);
        Assert.Equal(["good"], RoomFolders(folder));
    }

    [Fact]
    public async Task A_refused_spectator_leaves_no_room_even_after_a_restart()
    {
        using var folder = new TestFolder();
        await using (var server = await TestServer.StartAsync(folder: folder.Path, game: new Picky()))
        {
            Assert.Equal(HttpStatusCode.NotFound, await StatusAsync(server, new RoomRequest("nobody", Spectate: true)));
            Assert.Empty(RoomFolders(folder));
            // A hostile client does not ask first.
            Assert.Equal(RefusalCode.Rejected, (await RefusedAsync(server, "nobody", isSpectator: true)).Code);
        }

        await using (var server = await TestServer.StartAsync(folder: folder.Path, game: new Picky()))
        {
            var worlds = server.Worlds;
            await Assert.ThrowsAsync<RoomNotFoundException>(() => worlds.ReadAsync(_ => 0, "nobody"));
            await SleepAsync(server, "nobody");
            Assert.Empty(RoomFolders(folder));
        }
    }

    public sealed partial class Picky : Game
    {
        public partial record Rules(bool IsGood = false);

        [Table]
        public partial record Setup([Key] int Id);

        public override int SpectatorsMax => 1;

        private void OnCreate(ReducerContext ctx, Rules rules) =>
            Setups.Put(rules.IsGood ? new Setup(0) : throw ctx.Reject("Bad rules."));
    }
}
