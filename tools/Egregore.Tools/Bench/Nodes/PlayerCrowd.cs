using System.Diagnostics;
using System.Net.WebSockets;
using Egregore.Client;
using Egregore.World;

namespace Egregore.Bench.Nodes;

/// <summary>Many players in many worlds, who act as fast as they may, or stand about.</summary>
internal sealed class PlayerCrowd : IDisposable
{
    private const int JoinsAtOnce = 16;
    private const int PingMs = 5_000;

    /// <summary>The server takes 30 actions a second of each player.</summary>
    private const int ActionsPerSecondMax = 28;

    /// <summary>For all to come in, and for answers that are on their way when a time is over.</summary>
    private const int PatienceSeconds = 60;

    // One handler for all sockets, since each would have one of its own otherwise.
    private readonly HttpMessageInvoker _sockets = new(new SocketsHttpHandler());
    private readonly List<LeanPlayer> _players = [];

    /// <summary>Players in it.</summary>
    public int Count => _players.Count;

    /// <summary>Worlds at each node, by the node's address.</summary>
    public SortedDictionary<string, int> Places { get; } = new(StringComparer.Ordinal);

    /// <summary>Players come into worlds.</summary>
    /// <param name="nodes">Any nodes of the cluster, or the only server.</param>
    /// <param name="worlds">Paths of WebSockets: <c>/ws</c>, or <c>/ws/ROOM</c>.</param>
    /// <param name="playersEach">New players in each of them.</param>
    /// <param name="cancellation">Gives up.</param>
    /// <exception cref="BenchException">The server refused somebody.</exception>
    public Task JoinAsync(
        IReadOnlyList<string> nodes,
        IReadOnlyList<string> worlds,
        int playersEach,
        CancellationToken cancellation
    ) =>
        WithinAsync(
            TimeSpan.Zero,
            limit =>
                Parallel.ForAsync(
                    0,
                    worlds.Count,
                    new ParallelOptions { MaxDegreeOfParallelism = JoinsAtOnce, CancellationToken = limit },
                    async (i, cancel) =>
                        await JoinAsync(
                                nodes[i % nodes.Count],
                                worlds[i],
                                $"10.0.{i / 256}.{i % 256}",
                                playersEach,
                                cancel
                            )
                            .ConfigureAwait(false)
                ),
            cancellation
        );

    /// <summary>All act, each once the last action is answered.</summary>
    /// <returns>How long each answer took that came in this time, in milliseconds, sorted.</returns>
    /// <exception cref="BenchException">The server refused an action.</exception>
    public async Task<double[]> ActAsync(ReducerCall call, TimeSpan time, CancellationToken cancellation)
    {
        var waits = new List<double>[Count];
        await WithinAsync(
                time,
                limit =>
                {
                    var started = Stopwatch.GetTimestamp();
                    return ForEachAsync(
                        async (player, i) =>
                            waits[i] = await ActAsync(player, call, started, time, limit).ConfigureAwait(false)
                    );
                },
                cancellation
            )
            .ConfigureAwait(false);
        return [.. waits.SelectMany(wait => wait).Order()];
    }

    /// <summary>All stand about: their machines ask for the time, and take what comes.</summary>
    /// <exception cref="BenchException">The server is gone.</exception>
    public Task IdleAsync(TimeSpan time, CancellationToken cancellation) =>
        WithinAsync(
            time,
            limit =>
            {
                var started = Stopwatch.GetTimestamp();
                return ForEachAsync(
                    async (player, i) =>
                    {
                        // Not all at once.
                        var next = TimeSpan.FromMilliseconds((double)PingMs * i / Count);
                        for (; next < time; next += TimeSpan.FromMilliseconds(PingMs))
                        {
                            await WaitAsync(started, next, limit).ConfigureAwait(false);
                            await player.PingAsync(limit).ConfigureAwait(false);
                        }

                        await WaitAsync(started, time, limit).ConfigureAwait(false);
                    }
                );
            },
            cancellation
        );

    /// <inheritdoc/>
    public void Dispose()
    {
        foreach (var player in _players)
            player.Dispose();
        _sockets.Dispose();
    }

    /// <param name="node">Any node.</param>
    /// <param name="world">The world's path.</param>
    /// <param name="address">Where they come from: a server bounds what one address may ask for.</param>
    /// <param name="players">How many.</param>
    /// <param name="cancellation">Gives up.</param>
    private async Task JoinAsync(string node, string world, string address, int players, CancellationToken cancellation)
    {
        using var http = new HttpClient { BaseAddress = new Uri(node) };
        http.DefaultRequestHeaders.Add("X-Forwarded-For", address);
        var login = new ServerLogin(http);
        var socket = await login.FindAsync(world, cancellation).ConfigureAwait(false);
        lock (_players)
            Places[socket.Authority] = Places.GetValueOrDefault(socket.Authority) + 1;
        for (var i = 0; i < players; i++)
        {
            var player = await LeanPlayer
                .JoinAsync(login, socket, _sockets, address, cancellation)
                .ConfigureAwait(false);
            lock (_players)
                _players.Add(player);
        }
    }

    private static async Task<List<double>> ActAsync(
        LeanPlayer player,
        ReducerCall call,
        long started,
        TimeSpan time,
        CancellationToken cancellation
    )
    {
        var waits = new List<double>();
        while (true)
        {
            var asked = Stopwatch.GetElapsedTime(started);
            await player.ActAsync(call, cancellation).ConfigureAwait(false);
            var answered = Stopwatch.GetElapsedTime(started);
            if (answered > time)
                return waits;
            waits.Add((answered - asked).TotalMilliseconds);
            var next = asked + TimeSpan.FromSeconds(1.0 / ActionsPerSecondMax);
            await WaitAsync(started, next, cancellation).ConfigureAwait(false);
        }
    }

    private static async Task WaitAsync(long started, TimeSpan until, CancellationToken cancellation)
    {
        var left = until - Stopwatch.GetElapsedTime(started);
        if (left > TimeSpan.Zero)
            await Task.Delay(left, cancellation).ConfigureAwait(false);
    }

    private Task ForEachAsync(Func<LeanPlayer, int, Task> run) =>
        Task.WhenAll(_players.Select((player, i) => Task.Run(() => run(player, i))));

    private static async Task WithinAsync(
        TimeSpan time,
        Func<CancellationToken, Task> run,
        CancellationToken cancellation
    )
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(time + TimeSpan.FromSeconds(PatienceSeconds));
        try
        {
            await run(limit.Token).ConfigureAwait(false);
        }
        catch (Exception e)
            when (e is HttpRequestException or WebSocketException or IOException or OperationCanceledException
                && !cancellation.IsCancellationRequested
            )
        {
            throw new BenchException($"the players have lost their server: {e.Message}", e);
        }
    }
}
