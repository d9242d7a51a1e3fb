using System.Diagnostics;
using Egregore.Server.Rooms;
using Egregore.Server.Tests.Support;
using Egregore.WebRtc.Tests;
using Microsoft.Extensions.DependencyInjection;

namespace Egregore.Server.Tests;

/// <summary>1,000 rooms in one process, 100 of which have a player.</summary>
[Collection(nameof(Alone))]
[Trait("Suite", "Full")]
public sealed class ManyRoomsTests
{
    private const int Rooms = 1_000;
    private const int Playing = 100;
    private const int AtOnce = 16;

    private sealed record Use(long Bytes, int Threads, int Files)
    {
        /// <summary>The process's current managed memory, threads, open files and sockets.</summary>
        public static Use Now()
        {
            using var process = Process.GetCurrentProcess();
            return new Use(LiveHeap.Bytes(), process.Threads.Count, Directory.GetFiles("/proc/self/fd").Length);
        }
    }

    [Fact]
    public async Task Sleeping_rooms_cost_almost_nothing_and_wake_with_their_state()
    {
        await using var server = await TestServer.StartAsync(
            options =>
                options with
                {
                    SessionsMax = 2 * Rooms,
                    ConnectionsPerAddressMax = 2 * Rooms,
                    RoomsPerAddressMax = Rooms,
                    RequestUnitsPerSecond = 100_000_000,
                },
            game: new MarkGame()
        );
        // The first room causes one-time costs, which the measurement excludes.
        await MarkAsync(server, 0);
        await SleepAsync(server);
        var before = Use.Now();

        await Parallel.ForAsync(1, Rooms, new ParallelOptions { MaxDegreeOfParallelism = AtOnce }, async (room, _) =>
            await MarkAsync(server, room)
        );
        await SleepAsync(server);
        var asleep = Use.Now();
        Assert.InRange(asleep.Bytes - before.Bytes, long.MinValue, Rooms * 4_000L);
        Assert.InRange(asleep.Files - before.Files, int.MinValue, 100);

        var players = new TestClient[Playing];
        await Parallel.ForAsync(0, Playing, new ParallelOptions { MaxDegreeOfParallelism = AtOnce }, async (i, _) =>
        {
            var room = i * (Rooms / Playing);
            players[i] = await EnterAsync(server, room);
            Assert.Equal([$"room {room}"], await players[i].MarksAsync());
        });
        var awake = Use.Now();
        Assert.InRange(awake.Bytes - asleep.Bytes, 0, Playing * 200_000L);
        // Two ends of a socket, and four files of a journal.
        Assert.InRange(awake.Files - asleep.Files, 0, (Playing * 6) + 100);
        Assert.InRange(awake.Threads - before.Threads, int.MinValue, Environment.ProcessorCount + 50);

        foreach (var player in players)
            await player.DisposeAsync();
        await SleepAsync(server);
        Assert.InRange(Use.Now().Files - asleep.Files, int.MinValue, 100);
    }

    private static Task<TestClient> EnterAsync(TestServer server, int room) =>
        TestClient.JoinAsync(server, path: $"/ws/room-{room}");

    private static async Task MarkAsync(TestServer server, int room)
    {
        await using var player = await EnterAsync(server, room);
        await player.MarkAsync(1, $"room {room}");
    }

    /// <summary>Lets the time pass after which empty rooms fall asleep, and waits until all have.</summary>
    private static async Task SleepAsync(TestServer server)
    {
        var rooms = server.Server.Services.GetRequiredService<GameRooms>();
        using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        while (rooms.AwakeCount > 0)
        {
            server.Time.Advance(TimeSpan.FromSeconds(60));
            await rooms.NextSweepAsync().WaitAsync(timeout.Token);
        }
    }
}
