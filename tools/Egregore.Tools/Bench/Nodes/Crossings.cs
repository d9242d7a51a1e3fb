using System.Diagnostics;
using System.Net.Http.Json;
using Egregore.Client;

namespace Egregore.Tools.Bench.Nodes;

/// <summary>Players who walk back and forth across a zone border, and call a reducer continuously.</summary>
internal static class Crossings
{
    private const int Players = 20;
    private const int Seconds = 20;

    // Time for newly started nodes to compile their code.
    private const int WarmSeconds = 10;
    private const int FrameMs = 5;

    // Time for all players to return to their own side.
    private const int SettleSeconds = 3;

    private static readonly (int From, int To) Across = (-60, 60);

    /// <summary>
    /// Runs three phases: the players keep crossing, stay on their own side, and cross again. Only the last two have
    /// comparable tick times, because the JIT still uses CPU during the first.
    /// </summary>
    public static async Task<(Walk Crossing, Walk Staying, Walk Again)> MeasureAsync(
        BenchContext context,
        IReadOnlyList<string> nodes,
        CancellationToken cancellation
    )
    {
        var walkers = new List<Walker>();
        var seconds = context.Scaled(Seconds);
        try
        {
            for (var i = 0; i < Players; i++)
            {
                var client = await GameClient
                    .JoinAsync(
                        new Uri(nodes[i % nodes.Count]),
                        new Valley(),
                        new GameClientOptions { Direct = false },
                        cancellationToken: cancellation
                    )
                    .ConfigureAwait(false);
                walkers.Add(new Walker(client));
                walkers.ForEach(walker => walker.Step());
            }

            await WalkAsync(walkers, nodes[0], WarmSeconds, cancellation).ConfigureAwait(false);
            var crossing = await WalkAsync(walkers, nodes[0], seconds, cancellation).ConfigureAwait(false);
            for (var i = 0; i < Players; i++)
                walkers[i].Route = i % 2 == 0 ? (-90, -30) : (30, 90);
            await WalkAsync(walkers, nodes[0], SettleSeconds, cancellation).ConfigureAwait(false);
            var staying = await WalkAsync(walkers, nodes[0], seconds, cancellation).ConfigureAwait(false);
            walkers.ForEach(walker => walker.Route = Across);
            return (crossing, staying, await WalkAsync(walkers, nodes[0], seconds, cancellation).ConfigureAwait(false));
        }
        finally
        {
            foreach (var walker in walkers)
                await walker.Client.DisposeAsync().ConfigureAwait(false);
        }
    }

    private static async Task<Walk> WalkAsync(
        List<Walker> walkers,
        string node,
        int seconds,
        CancellationToken cancellation
    )
    {
        walkers.ForEach(walker => walker.Waits.Clear());
        var frames = new List<double>();
        var late = ReadLatenessAsync(node, seconds, cancellation);
        while (!late.IsCompleted)
        {
            var started = Stopwatch.GetTimestamp();
            walkers.ForEach(walker => walker.Step());
            await Task.Delay(FrameMs, cancellation).ConfigureAwait(false);
            frames.Add(Stopwatch.GetElapsedTime(started).TotalMilliseconds);
        }

        return new Walk(
            [.. walkers.SelectMany(walker => walker.Waits).Order()],
            [.. frames.Order()],
            await late.ConfigureAwait(false)
        );
    }

    private static async Task<double[]> ReadLatenessAsync(string node, int seconds, CancellationToken cancellation)
    {
        using var http = new HttpClient();
        // A redirect to the main world's node would drop the key.
        var main = (await http.GetFromJsonAsync<Placement>($"{node}/where", cancellation).ConfigureAwait(false))!.Node;
        http.DefaultRequestHeaders.Authorization = new("Bearer", NodeGroup.ApiKey);
        var late = new List<double>();
        while (late.Count < seconds)
        {
            await Task.Delay(1_000, cancellation).ConfigureAwait(false);
            var stats = await http.GetFromJsonAsync<Stats>($"{main}/api/stats", cancellation).ConfigureAwait(false);
            late.Add(stats!.TickLateMsMax);
        }

        return [.. late.Order()];
    }

    /// <summary>Times in milliseconds, sorted.</summary>
    /// <param name="Waits">For each border that a player crossed: the longest time without an answer.</param>
    /// <param name="Frames">
    /// The frame times of the players, who share one thread. A crossing takes several frames.
    /// </param>
    /// <param name="TicksLate">For each second: the longest time by which a tick of the main world began late.</param>
    public sealed record Walk(double[] Waits, double[] Frames, double[] TicksLate);

    private sealed record Placement(string Node);

    private sealed record Stats(double TickLateMsMax);

    private sealed class Walker(GameClient client)
    {
        private Task _answer = Task.CompletedTask;
        private long _calledAt;
        private bool _wasLive = true;
        private bool _crosses;
        private bool _movesRight;

        public GameClient Client => client;

        public List<double> Waits { get; } = [];

        /// <summary>The player's turning points, in units from the border.</summary>
        public (int From, int To) Route { get; set; } = Across;

        public void Step()
        {
            client.Update();
            var offset = client.Me.X - Valley.Border;
            if (offset < Route.From || offset > Route.To)
                _movesRight = offset < Route.From;
            client.Move(new TopDownInput(_movesRight ? sbyte.MaxValue : sbyte.MinValue, 0));
            _crosses |= _wasLive && !client.IsLive;
            _wasLive = client.IsLive;
            if (!_answer.IsCompleted)
                return;
            if (_crosses && client.IsLive)
            {
                Waits.Add(Stopwatch.GetElapsedTime(_calledAt).TotalMilliseconds);
                _crosses = false;
            }

            _calledAt = Stopwatch.GetTimestamp();
            _answer = client.CallAsync(Valley.Calls.Step());
        }
    }
}
