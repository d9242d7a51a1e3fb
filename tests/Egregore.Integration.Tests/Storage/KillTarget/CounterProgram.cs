using Egregore.Internal;
using Egregore.Protocol;
using Egregore.Server.Core.Loop;
using Egregore.Server.Sqlite;
using Egregore.World;

namespace Egregore.Storage.KillTarget;

/// <summary>
/// Adds to counters forever, and prints each request number once it is acknowledged. The test kills it at any
/// instant.
/// </summary>
internal static class CounterProgram
{
    /// <param name="path">The journal's path.</param>
    /// <param name="session">The session to resume; 0 for a new one.</param>
    /// <param name="request">The first request number to send.</param>
    public static async Task RunAsync(string path, ulong session, uint request)
    {
        var game = new CounterGame();
        var definition = WorldDefinition.Of(game);
        using var store = new SqliteJournalStore(path);
        using var output = new Acknowledge();
        var world = WorldRecovery.Open(
            definition,
            store,
            output,
            new TransactorOptions
            {
                RandomSecret = BitConverter.GetBytes((ulong)request + 1),
                ResumeWithinMs = 1_000_000_000,
            }
        );
        if (world.Damage is not null)
        {
            Console.Out.WriteLine($"damage {world.Damage}");
        }
        (var host, var inbox) = Inbox.Start(
            world.Transactor,
            store,
            new WorldLoopOptions { TickRateHz = 200, SnapshotEveryBytes = 100_000 }
        );
        using var running = host;
        var now = TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds();
        var opening = await inbox.InvokeAsync(
            (transactor, _) => transactor.Sessions.Open(new PeerId(1, 1), session, now)
        );
        Console.Out.WriteLine($"session {opening.Session} {world.Transactor.Transaction}");
        while (true)
        {
            var number = request++;
            var action = new CallRequest
            {
                Request = number,
                Reducer = "add",
                Arguments = new Add
                {
                    Id = number % 7,
                    Amount = number,
                    Note = new string('n', (int)(number % 200)),
                }.ToArray(),
            }.ToArray();
            await output.WaitAsync();
            inbox.Post((transactor, time) => transactor.Calls.Submit(opening.Session, action, time));
        }
    }
}

/// <summary>Prints acknowledged requests, and limits the number of requests in flight.</summary>
internal sealed class Acknowledge : ITransactorOutput, IDisposable
{
    private readonly SemaphoreSlim _room = new(64);

    public Task WaitAsync() => _room.WaitAsync();

    public void Dispose() => _room.Dispose();

    public void Send(ulong session, Kind kind, ReadOnlySpan<byte> payload)
    {
        if (kind == Kind.CallResult && CallResult.TryRead(payload, out var result) == VerifyError.None)
        {
            Console.Out.WriteLine(
                result!.Code == RefusalCode.None
                    ? $"ack {result.Request} {result.Transaction}"
                    : $"refused {result.Request} {result.Code} {result.Text}"
            );
            Console.Out.Flush();
            _room.Release();
        }
    }

    public void ReducerFailed(string reducer, Exception exception) =>
        Console.Out.WriteLine($"failed {exception.Message}");
}
