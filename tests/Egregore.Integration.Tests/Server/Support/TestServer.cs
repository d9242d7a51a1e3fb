using System.Net;
using System.Net.Sockets;
using System.Text;
using Egregore.Server.Core.Telemetry;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Egregore.Server.Tests.Support;

/// <summary>The real server on a free port with a journal in its own folder.</summary>
internal sealed class TestServer : IAsyncDisposable
{
    /// <summary>An API key with all roles, unless a test sets other keys.</summary>
    public const string OperatorKey = "the-operators-key-for-all-tests";

    private readonly TestFolder? _folder;

    private TestServer(EgregoreServer server, TestFolder? folder, ManualTime time)
    {
        Server = server;
        _folder = folder;
        Time = time;
        Http = new HttpClient { BaseAddress = server.Address };
        Operator = new HttpClient { BaseAddress = server.Address };
        Operator.DefaultRequestHeaders.Authorization = new("Bearer", OperatorKey);
    }

    public EgregoreServer Server { get; }

    public EgregoreWorlds Worlds => Server.Services.GetRequiredService<EgregoreWorlds>();

    public ManualTime Time { get; }

    public HttpClient Http { get; private set; }

    /// <summary>Sends <see cref="OperatorKey"/>.</summary>
    public HttpClient Operator { get; }

    public WorldReport Report => Server.Services.GetRequiredService<WorldStatistics>().Latest;

    public Uri Socket => new UriBuilder(Http.BaseAddress!) { Scheme = "ws", Path = "/ws" }.Uri;

    /// <summary>From now on, clients reach it through a proxy.</summary>
    public void HideBehind(Uri proxy)
    {
        Http.Dispose();
        Http = new HttpClient { BaseAddress = proxy };
    }

    public static async Task<TestServer> StartAsync(
        Func<ServerOptions, ServerOptions>? change = null,
        string? folder = null,
        bool pipes = false,
        Game? game = null,
        World.Journal.IJournalStore? store = null,
        TestLog? log = null,
        Action<IServiceCollection>? configure = null
    )
    {
        var own = folder is null ? new TestFolder() : null;
        var time = new ManualTime();
        var options = new ServerOptions
        {
            Url = "http://127.0.0.1:0",
            DataFolder = folder ?? own!.Path,
            Log = false,
            PagesFolder = "",
            BrowserFolder = "",
            DirectLinks = false,
            ApiKeys = [new("operator", OperatorKey)],
            // All test clients have one address.
            RequestUnitsPerSecond = 100_000,
            // Test clients do not ping.
            SilenceSeconds = 60,
        };
        try
        {
            var server = await EgregoreServer.StartAsync(
                game ?? new LineGame(),
                change?.Invoke(options) ?? options,
                services =>
                {
                    services.AddSingleton<TimeProvider>(time);
                    configure?.Invoke(services);
                    if (store is not null)
                        services.AddSingleton(store);
                    if (log is not null)
                        services.AddSingleton<ILoggerProvider>(log);
                    // Use Kestrel's own sockets and pipes, as with TLS and on systems without epoll.
                    if (pipes)
                        services.AddSingleton<IConnectionListenerFactory, SocketTransportFactory>();
                }
            );
            return new TestServer(server, own, time);
        }
        catch
        {
            own?.Dispose();
            throw;
        }
    }

    /// <summary>Waits until the world's report, made once a second, meets the condition.</summary>
    public async Task<WorldReport> WaitAsync(Func<WorldReport, bool> that)
    {
        var statistics = Server.Services.GetRequiredService<WorldStatistics>();
        using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(20));
        while (true)
        {
            var report = await statistics.NextAsync().WaitAsync(timeout.Token);
            if (that(report))
                return report;
        }
    }

    /// <summary>
    /// Sends a raw request, and returns the whole response. If the request announces a body that is never sent, the
    /// response's body is omitted.
    /// </summary>
    public async Task<string> RawAsync(string request, string headers = "", IPAddress? from = null)
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        if (from is not null)
            socket.Bind(new IPEndPoint(from, 0));
        await socket.ConnectAsync(IPAddress.Loopback, Server.Address.Port);
        await using var stream = new NetworkStream(socket);
        await stream.WriteAsync(
            Encoding.ASCII.GetBytes(
                $"{request} HTTP/1.1\r\nHost: {Server.Address.Authority}\r\nConnection: close\r\n{headers}\r\n"
            )
        );
        var answer = new StringBuilder();
        var buffer = new byte[4096];
        using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(20));
        while (headers.Length == 0 || !answer.ToString().Contains("\r\n\r\n", StringComparison.Ordinal))
        {
            var received = await stream.ReadAsync(buffer, timeout.Token);
            if (received == 0)
                break;
            answer.Append(Encoding.Latin1.GetString(buffer, 0, received));
        }

        return answer.ToString();
    }

    public async ValueTask DisposeAsync()
    {
        Http.Dispose();
        Operator.Dispose();
        await Server.DisposeAsync();
        _folder?.Dispose();
    }
}
