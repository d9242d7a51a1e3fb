using System.Net;
using System.Net.Http.Json;
using Egregore.Games;
using Egregore.Server.Api;
using Egregore.Server.Operations;
using Egregore.Server.Routes;
using Egregore.Server.Sqlite;
using Egregore.Server.Tests.Support;

namespace Egregore.Server.Tests;

/// <summary>What an operator sees of a journal that has lost transactions, and how they accept that.</summary>
public sealed class ClosedWorldTests
{
    [Theory]
    [InlineData(null)]
    [InlineData("den")]
    public async Task One_flipped_bit_closes_a_world_until_its_loss_is_accepted(string? room)
    {
        using var folder = new TestFolder();
        await using (var first = await TestServer.StartAsync(folder: folder.Path, game: new Parlour()))
        {
            for (var i = 0; i < 10; i++)
                await first.Worlds.CallAsync(Parlour.Calls.Remind(seconds: 86_400, repeats: false), room);
        }

        var journal = Path.Combine(folder.Path, room is null ? "" : $"rooms/{room}", "world.db");
        FlipBit(journal, groupsFromEnd: 4);
        await using var server = await TestServer.StartAsync(folder: folder.Path, game: new Parlour());
        await Assert.ThrowsAsync<InvalidOperationException>(() => server.Worlds.RowsAsync<Parlour.Note>(room));

        var closed = Assert.Single(await ClosedAsync(server));
        Assert.Equal(room ?? "(main)", closed.Room);
        Assert.Contains("So 4 transactions are missing", closed.Problem, StringComparison.Ordinal);
        Assert.EndsWith($"egregore accept-loss {room}".TrimEnd(), closed.Problem, StringComparison.Ordinal);
        using var health = await server.Http.GetAsync(new Uri("/health", UriKind.Relative));
        var report = (await health.Content.ReadFromJsonAsync<HealthResponse>())!;
        Assert.Equal(room is null ? HttpStatusCode.ServiceUnavailable : HttpStatusCode.OK, health.StatusCode);
        Assert.Contains(
            room is null ? "4 transactions" : "cannot open",
            report.Warning ?? report.Status,
            StringComparison.Ordinal
        );

        Assert.Equal(HttpStatusCode.Unauthorized, await AcceptAsync(server.Http, closed.Room));
        Assert.Equal(HttpStatusCode.NotFound, await AcceptAsync(server.Operator, "other"));
        Assert.Equal(HttpStatusCode.OK, await AcceptAsync(server.Operator, closed.Room));

        await server.Worlds.CallAsync(Parlour.Calls.Remind(seconds: 86_400, repeats: false), room);
        Assert.Empty(await ClosedAsync(server));
        Assert.True(File.Exists($"{journal}.damaged-1"));
    }

    private static void FlipBit(string journal, int groupsFromEnd)
    {
        using var store = new SqliteJournalStore(journal);
        var groups = store.ReadGroups(0).TakeLast(groupsFromEnd).ToArray();
        foreach (var (number, bytes) in groups)
        {
            var copy = bytes.ToArray();
            copy[100] ^= (byte)(number == groups[0].Group ? 1 : 0);
            store.Append(number, copy);
        }
    }

    private static async Task<IReadOnlyList<ClosedWorld>> ClosedAsync(TestServer server) =>
        (await server.Operator.GetFromJsonAsync<Overview>("/api/console/overview"))!.Closed;

    private static async Task<HttpStatusCode> AcceptAsync(HttpClient http, string world)
    {
        using var answer = await http.PostAsync(
            new Uri($"/api/console/rooms/{world}/accept-loss", UriKind.Relative),
            null
        );
        return answer.StatusCode;
    }
}
