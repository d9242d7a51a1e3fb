using System.Net;
using System.Net.Sockets;

namespace Egregore.Tools.Bench.Hosts;

/// <summary>Debian's Mosquitto on this machine, in place of a public relay.</summary>
public sealed class LocalRelay : IAsyncDisposable
{
    private const string Program = "/usr/sbin/mosquitto";
    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(90);

    private readonly ChildProcess _process;

    private LocalRelay(ChildProcess process, string url) => (_process, Url) = (process, url);

    /// <summary>Its address, for <c>Egregore:Hosts:Relays</c>.</summary>
    public string Url { get; }

    /// <summary>Starts it, and waits until it listens.</summary>
    /// <exception cref="BenchException">It is not installed, or does not start.</exception>
    public static async Task<LocalRelay> StartAsync(CancellationToken cancellation = default)
    {
        if (!File.Exists(Program))
            throw new BenchException("mosquitto was not found; get it: apt-get install mosquitto");
        var (file, port) = (Path.GetTempFileName(), FreePort());
        // Mosquitto 2.0.11 does not start with a WebSocket listener alone.
        var settings = $"""
            allow_anonymous true
            connection_messages false
            log_dest stdout
            listener {FreePort()} 127.0.0.1
            listener {port} 127.0.0.1
            protocol websockets
            socket_domain ipv4

            """;
        await File.WriteAllTextAsync(file, settings, cancellation).ConfigureAwait(false);
        var process = ChildProcess.Start("stdbuf", ["-oL", Program, "-c", file]);
        try
        {
            await process.ReadLineWithAsync(" running", StartTimeout, cancellation).ConfigureAwait(false);
            return new LocalRelay(process, $"ws://127.0.0.1:{port}");
        }
        catch
        {
            await process.DisposeAsync().ConfigureAwait(false);
            throw;
        }
        finally
        {
            File.Delete(file);
        }
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _process.DisposeAsync();

    private static int FreePort()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        return ((IPEndPoint)listener.LocalEndpoint).Port;
    }
}
