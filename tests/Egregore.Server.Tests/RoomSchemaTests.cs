using Egregore.Server.Tests.Support;
using Egregore.World;

namespace Egregore.Server.Tests;

/// <summary>The schema check at the start covers sleeping rooms.</summary>
public sealed class RoomSchemaTests
{
    [Fact]
    public async Task A_version_that_would_lose_the_rows_of_a_sleeping_room_does_not_start()
    {
        using var folder = new TestFolder();
        await using (var server = await TestServer.StartAsync(folder: folder.Path, game: new MarkGame()))
        {
            await using var ada = await TestClient.JoinAsync(server, path: "/ws/blue");
            await ada.MarkAsync(1, "kept");
        }

        var before = Journals(folder);
        var refusal = await Assert.ThrowsAsync<EgregoreEnvironmentException>(() =>
            TestServer.StartAsync(folder: folder.Path, game: new GameWithoutMarks())
        );
        Assert.Contains(": blue. Nothing was changed", refusal.Message, StringComparison.Ordinal);
        Assert.Contains("marks: the table has 1 row,", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(before, Journals(folder));

        await using (var server = await TestServer.StartAsync(folder: folder.Path, game: new MarkGame()))
        {
            await using var ada = await TestClient.JoinAsync(server, path: "/ws/blue");
            Assert.Equal(["kept"], await ada.MarksAsync());
        }
    }

    private static string[] Journals(TestFolder folder) =>
        [
            .. Directory
                .EnumerateFiles(folder.Path, "world.db*", SearchOption.AllDirectories)
                .Order(StringComparer.Ordinal)
                .Select(path => $"{path} {Convert.ToHexString(File.ReadAllBytes(path))}"),
        ];

    private sealed class GameWithoutMarks : Game
    {
        protected override void Register(WorldBuilder world) { }
    }
}
