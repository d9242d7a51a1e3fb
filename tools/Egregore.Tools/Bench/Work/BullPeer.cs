using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text.Json;

namespace Egregore.Tools.Bench.Work;

/// <summary>bullmq with its own in-memory redis-server on a free loopback port. Disposing this stops both.</summary>
internal sealed class BullPeer : IAsyncDisposable
{
    private const int Jobs = 20_000;

    private static readonly TimeSpan StartWithin = TimeSpan.FromMinutes(2);

    private readonly ChildProcess _redis;
    private readonly ChildProcess _node;

    private BullPeer(ChildProcess redis, string version, ChildProcess node)
    {
        _redis = redis;
        Redis = version;
        _node = node;
    }

    /// <summary>The name and version of Redis.</summary>
    public string Redis { get; }

    /// <summary>Starts redis-server, a queue and its worker, and warms them up.</summary>
    /// <exception cref="BenchException">redis-server or Node is missing, or one of them ended.</exception>
    public static async Task<BullPeer> StartAsync(BenchContext context, int outstanding, CancellationToken cancellation)
    {
        var number = FreePort().ToString(CultureInfo.InvariantCulture);
        var redis = ChildProcess.Start(
            "redis-server",
            ["--port", number, "--bind", "127.0.0.1", "--save", "", "--appendonly", "no"]
        );
        try
        {
            var version = await redis.ReadLineWithAsync("version=", StartWithin, cancellation).ConfigureAwait(false);
            await redis
                .ReadLineWithAsync("Ready to accept connections", StartWithin, cancellation)
                .ConfigureAwait(false);
            (string, string)[] settings =
            [
                ("REDIS_PORT", number),
                ("JOBS", $"{Jobs}"),
                ("OUTSTANDING", $"{outstanding}"),
                ("CONCURRENCY", $"{outstanding}"),
            ];
            var peer = new BullPeer(
                redis,
                $"redis-server {version.Split("version=")[1].Split(',')[0]}",
                ChildProcess.Start("node", ["work-bullmq.mjs"], context.PeersDirectory, settings)
            );
            try
            {
                await peer.RunAsync(StartWithin, cancellation).ConfigureAwait(false);
                return peer;
            }
            catch
            {
                await peer._node.DisposeAsync().ConfigureAwait(false);
                throw;
            }
        }
        catch
        {
            await redis.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Runs its jobs once.</summary>
    /// <returns>Jobs per second, timed from adding a job to its "completed" event.</returns>
    public async Task<double> RunAsync(TimeSpan within, CancellationToken cancellation)
    {
        await _node.WriteAsync("run").ConfigureAwait(false);
        using var line = JsonDocument.Parse(await _node.ReadAsync("{", within, cancellation).ConfigureAwait(false));
        return line.RootElement.GetProperty("perSecond").GetDouble();
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _node.DisposeAsync().ConfigureAwait(false);
        await _redis.DisposeAsync().ConfigureAwait(false);
    }

    private static int FreePort()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        return ((IPEndPoint)listener.LocalEndpoint).Port;
    }
}
