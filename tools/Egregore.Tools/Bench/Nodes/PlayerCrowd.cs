using System.Diagnostics;
using System.Net.WebSockets;
using Egregore.Client.Internal;

namespace Egregore.Tools.Bench.Nodes;

/// <summary>Many players in many worlds, who either call reducers as fast as allowed or stay idle.</summary>
internal sealed class PlayerCrowd : IDisposable
{
    private const int JoinsAtOnce = 16;
    private const int PingMs = 5_000;

    /// <summary>The server accepts 30 calls per second from each player.</summary>
    private const int ActionsPerSecondMax = 28;

    /// <summary>The timeout for all joins, and for responses that are still in flight when a window ends.</summary>
    private const int TimeoutSeconds = 60;

    // One handler for all sockets, since each would have one of its own otherwise.
    private readonly HttpMessageInvoker _sockets = new(new SocketsHttpHandler());
    private readonly List<LeanPlayer> _players = [];
    private int _addresses;

    /// <summary>The number of players.</summary>
    public int Count => _players.Count;

    /// <summary>The number of worlds on each node, by the node's address.</summary>
    public SortedDictionary<string, int> WorldsByNode { get; } = new(StringComparer.Ordinal);

    /// <summary>Adds players to worlds.</summary>
    /// <param name="nodes">Any nodes of the cluster, or the only server.</param>
    /// <param name="worlds">Paths of WebSockets: <c>/ws</c>, or <c>/ws/ROOM</c>.</param>
    /// <param name="playersEach">New players in each of them.</param>
    /// <param name="cancellation">Cancels the joins.</param>
    /// <exception cref="BenchException">The server refused a player.</exception>
    public Task JoinAsync(
        IReadOnlyList<string> nodes,
        IReadOnlyList<string> worlds,
        int playersEach,
        CancellationToken cancellation
    ) =>
        WithinAsync(
            "joining",
            TimeSpan.Zero,
            limit =>
                Parallel.ForAsync(
                    0,
                    worlds.Count,
                    new ParallelOptions { MaxDegreeOfParallelism = JoinsAtOnce, CancellationToken = limit },
                    async (i, cancel) =>
                        await JoinAsync(nodes[i % nodes.Count], worlds[i], playersEach, cancel).ConfigureAwait(false)
                ),
            cancellation
        );

    /// <summary>Every player sends calls, each as soon as the previous one is answered.</summary>
    /// <returns>The response times within this period, in milliseconds, sorted.</returns>
    /// <exception cref="BenchException">The server refused a call.</exception>
    public async Task<double[]> CallAsync(ReducerCall call, TimeSpan time, CancellationToken cancellation)
    {
        var waits = new List<double>[Count];
        await WithinAsync(
                "calling",
                time,
                limit =>
                {
                    var started = Stopwatch.GetTimestamp();
                    return ForEachAsync(
                        async (player, i) =>
                            waits[i] = await CallAsync(player, call, started, time, limit).ConfigureAwait(false)
                    );
                },
                cancellation
            )
            .ConfigureAwait(false);
        return [.. waits.SelectMany(wait => wait).Order()];
    }

    /// <summary>The longest time between two updates of any player, in milliseconds.</summary>
    /// <exception cref="BenchException">The server is gone.</exception>
    public async Task<double> WatchAsync(TimeSpan time, CancellationToken cancellation)
    {
        var gaps = new double[Count];
        await WithinAsync(
            "watching",
            time,
            limit => ForEachAsync(async (player, i) => gaps[i] = await player.WatchAsync(time, limit)),
            cancellation
        );
        return gaps.Max();
    }

    /// <summary>Every player stays idle, and only pings the server and reads its messages.</summary>
    /// <exception cref="BenchException">The server is gone.</exception>
    public Task IdleAsync(TimeSpan time, CancellationToken cancellation) =>
        WithinAsync(
            "idle",
            time,
            limit =>
            {
                var started = Stopwatch.GetTimestamp();
                return ForEachAsync(
                    async (player, i) =>
                    {
                        // Stagger the pings.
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

    private async Task JoinAsync(string node, string world, int players, CancellationToken cancellation)
    {
        using var http = new HttpClient { BaseAddress = new Uri(node) };
        http.DefaultRequestHeaders.Add("X-Forwarded-For", NextAddress());
        var login = new ServerLogin(http);
        var socket = await login.FindAsync(world, cancellation).ConfigureAwait(false);
        lock (_players)
            WorldsByNode[socket.Authority] = WorldsByNode.GetValueOrDefault(socket.Authority) + 1;
        for (var i = 0; i < players; i++)
        {
            var player = await LeanPlayer
                .JoinAsync(login, socket, _sockets, NextAddress(), cancellation)
                .ConfigureAwait(false);
            lock (_players)
                _players.Add(player);
        }
    }

    // A server gives each address only a share of its time, so the players must not all have the same one.
    private string NextAddress()
    {
        var number = Interlocked.Increment(ref _addresses);
        return $"10.{number % 256}.{number / 256}.1";
    }

    private static async Task<List<double>> CallAsync(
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
            var calledAt = Stopwatch.GetElapsedTime(started);
            await player.CallAsync(call, cancellation).ConfigureAwait(false);
            var answered = Stopwatch.GetElapsedTime(started);
            if (answered > time)
                return waits;
            waits.Add((answered - calledAt).TotalMilliseconds);
            var next = calledAt + TimeSpan.FromSeconds(1.0 / ActionsPerSecondMax);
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

    private async Task WithinAsync(
        string activity,
        TimeSpan time,
        Func<CancellationToken, Task> run,
        CancellationToken cancellation
    )
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(time + TimeSpan.FromSeconds(TimeoutSeconds));
        try
        {
            await run(limit.Token).ConfigureAwait(false);
        }
        catch (Exception e)
            when (e is HttpRequestException or WebSocketException or IOException or OperationCanceledException
                && !cancellation.IsCancellationRequested
            )
        {
            var cause = limit.IsCancellationRequested ? $"no response for {TimeoutSeconds} s" : e.Message;
            throw new BenchException($"a crowd of {Count} players failed while {activity}: {cause}", e);
        }
    }
}
