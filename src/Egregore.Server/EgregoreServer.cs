using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using Egregore.Server.Access;
using Egregore.Server.Core.Faults;
using Egregore.Server.Core.Telemetry;
using Egregore.Server.Hosting;
using Egregore.Server.Nodes;
using Egregore.Server.Operations;
using Egregore.Server.Routes;
using Egregore.Server.Security;
using Egregore.Server.Sqlite;
using Egregore.Server.Takeovers;
using Egregore.Server.Telemetry;
using Egregore.Server.Transport;
using Egregore.World;
using Egregore.World.Journal;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;

namespace Egregore.Server;

/// <summary>
/// A standalone game server: Kestrel, configured with <see cref="EgregoreServices.AddEgregore"/> and
/// <see cref="EgregoreServices.MapEgregore"/>.
/// </summary>
public sealed class EgregoreServer : IAsyncDisposable
{
    private readonly WebApplication _app;
    private readonly Succession? _succession;
    private readonly ServiceFailures _failures;
    private bool _isAbandoned;

    private EgregoreServer(WebApplication app)
    {
        _app = app;
        _succession = app.Services.GetService<Succession>();
        _failures = app.Services.GetRequiredService<ServiceFailures>();
        var addresses = app
            .Services.GetRequiredService<IServer>()
            .Features.GetRequiredFeature<IServerAddressesFeature>()
            .Addresses.Select(address => new Uri(
                address
                    .Replace("//[::]", "//127.0.0.1", StringComparison.Ordinal)
                    .Replace("//0.0.0.0", "//127.0.0.1", StringComparison.Ordinal)
            ))
            .Where(address => address.Port != _succession?.Port)
            .ToLookup(address => address.Scheme);
        Address = addresses[Uri.UriSchemeHttp].Concat(addresses[Uri.UriSchemeHttps]).First();
        LanAddresses =
        [
            .. addresses[Uri.UriSchemeHttps]
                .Where(lan => lan != Address)
                .SelectMany(lan =>
                    LanCertificate.Addresses().Select(own => new UriBuilder(lan) { Host = own.ToString() }.Uri)
                ),
        ];
    }

    /// <summary>The address that the server listens on. If port 0 was requested, it has the assigned port.</summary>
    public Uri Address { get; }

    /// <summary>
    /// The server's addresses for other devices on the LAN, the most likely first. Empty unless
    /// <see cref="ServerOptions.LanPort"/> is set.
    /// </summary>
    public IReadOnlyList<Uri> LanAddresses { get; }

    /// <summary>The application's services.</summary>
    public IServiceProvider Services => _app.Services;

    /// <summary>Opens the world and starts listening.</summary>
    /// <param name="game">The game.</param>
    /// <param name="options">The server's options.</param>
    /// <param name="configure">Overrides services, such as the clock or the journal store.</param>
    /// <param name="cancellationToken">Cancels the start.</param>
    /// <exception cref="EgregoreEnvironmentException">
    /// The server cannot run in this environment; the message is one line for the operator.
    /// </exception>
    public static async Task<EgregoreServer> StartAsync(
        Game game,
        ServerOptions options,
        Action<IServiceCollection>? configure = null,
        CancellationToken cancellationToken = default
    )
    {
        var builder = WebApplication.CreateSlimBuilder(
            new WebApplicationOptions { ContentRootPath = AppContext.BaseDirectory }
        );
        builder.Logging.ClearProviders();
        if (options.Log)
        {
            builder
                .Logging.AddSimpleConsole(console => console.SingleLine = true)
                .AddFilter("Microsoft", LogLevel.Warning)
                .AddFilter("Yarp", LogLevel.Error)
                // A startup failure is reported as the exception's one-line message, not as a stack trace in the log.
                .AddFilter("Microsoft.Extensions.Hosting.Internal.Host", LogLevel.None);
            FoldedLog.WrapConsole(builder.Services);
        }
        // Kestrel takes the transport that was registered last: ours before its own, and the caller's before ours.
        // On Windows, the last of its own is for named pipes.
        builder.WebHost.UseKestrelCore();
        if (PollTransport.IsSupported)
            builder.Services.AddSingleton<IConnectionListenerFactory, PollTransport>();
        else
            builder.Services.AddSingleton<IConnectionListenerFactory, SocketTransportFactory>();
        configure?.Invoke(builder.Services);
        builder.Services.AddEgregore(game, options);
        builder.Services.AddSingleton<HttpConnections>();
        if (!builder.Services.Any(service => service.ServiceType == typeof(INodes)))
            AddSuccession(builder.Services);
        builder.WebHost.ConfigureKestrel(kestrel => Configure(kestrel, options));
        var app = builder.Build();
        var succession = app.Services.GetService<Succession>();
        try
        {
            if (succession is not null)
            {
                DataFormats.Check(options, app.Services.GetServices<SqlFormat>());
                succession.CreateFolder();
                // It is created when the application starts, after the data is open.
                app.UseMiddleware<TakeoverApi>();
            }

            // One waits for the database, and the other for the compiler.
            await Task.WhenAll(
                Task.Run(() => app.MapEgregore(), cancellationToken),
                Task.Run(app.Services.GetRequiredService<ConsoleDatabase>, cancellationToken)
            );
            if (succession is not null)
                await OpenDataAsync(app.Services, succession, options);
            await app.StartAsync(cancellationToken);
            NotifySystemd();
            return new EgregoreServer(app);
        }
        catch (Exception e)
        {
            await app.DisposeAsync();
            succession?.Unregister();
            if (Translate(e, options) is { } line)
                throw new EgregoreEnvironmentException(line, e);
            throw;
        }
    }

    /// <summary>Starts the server, and runs it until Ctrl-C, SIGTERM or cancellation.</summary>
    /// <param name="game">The game.</param>
    /// <param name="options">The server's options.</param>
    /// <param name="started">Called once the server is listening.</param>
    /// <param name="cancellationToken">Stops the server.</param>
    /// <exception cref="EgregoreEnvironmentException">The server cannot run in this environment.</exception>
    public static async Task RunAsync(
        Game game,
        ServerOptions options,
        Action<EgregoreServer>? started = null,
        CancellationToken cancellationToken = default
    )
    {
        await using var server = await StartAsync(game, options, cancellationToken: cancellationToken);
        started?.Invoke(server);
        await server.WaitForShutdownAsync(cancellationToken);
    }

    /// <summary>Completes when the server was asked to stop, and has stopped.</summary>
    /// <exception cref="EgregoreEnvironmentException">
    /// A world is stuck, for example in a library call. Its thread cannot be stopped, so the process has to exit.
    /// </exception>
    public async Task WaitForShutdownAsync(CancellationToken cancellationToken = default)
    {
        var watchdog = Services.GetRequiredService<WorldWatchdog>();
        var logs = Services.GetServices<ILoggerProvider>();
        var stopping = Task.Delay(Timeout.Infinite, _app.Lifetime.ApplicationStopping);
        var stopped = Task.Run(() => _app.WaitForShutdownAsync(cancellationToken), CancellationToken.None);
        await Task.WhenAny(stopped, stopping);
        while (await Task.WhenAny(stopped, Task.Delay(WorldHealth.StuckMs, CancellationToken.None)) != stopped)
        {
            if (watchdog.Check() is not { } problem)
                continue;
            _isAbandoned = true;
            // Flushes the line that names the world and the reducer.
            foreach (var log in logs)
                log.Dispose();
            throw new EgregoreEnvironmentException(
                $"the server cannot stop cleanly: {problem}. Every acknowledged call is in the journal"
            );
        }

        await _failures.AwaitStopAsync(stopped);
    }

    /// <summary>Notifies the clients, persists pending transactions, and stops the server.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_isAbandoned)
            return;
        await _failures.AwaitStopAsync(_app.StopAsync());
        await _app.DisposeAsync();
        _succession?.Unregister();
    }

    private static void AddSuccession(IServiceCollection services)
    {
        var transport = services.Last(service => service.ServiceType == typeof(IConnectionListenerFactory));
        services.AddSingleton(transport.ImplementationType!);
        services.AddSingleton(s =>
            ActivatorUtilities.CreateInstance<Listeners>(s, s.GetRequiredService(transport.ImplementationType!))
        );
        services.AddSingleton<IConnectionListenerFactory>(s => s.GetRequiredService<Listeners>());
        services.AddSingleton<Succession>();
        services.AddHostedService<PredecessorWatch>();
    }

    /// <summary>
    /// Opens a single server's main world. That migrates its data, and the previous version may not start after that.
    /// So everything else that can fail comes first. Listening comes later: a server that cannot store data must not
    /// accept players.
    /// </summary>
    private static async Task OpenDataAsync(IServiceProvider services, Succession succession, ServerOptions options)
    {
        services.GetRequiredService<ApiKeyring>();
        services.GetRequiredService<IServer>();
        await succession.BeginAsync(inherited =>
        {
            ProbePorts(options, inherited);
            WorldStorage.CheckRunning(services);
        });
        try
        {
            // Takes the data folder's lock.
            services.GetRequiredService<IJournalStore>();
        }
        catch (JournalStoreException e) when (succession.Predecessors is not [])
        {
            throw new EgregoreEnvironmentException($"another version is taking over at the same time: {e.Message}", e);
        }

        if (succession.Predecessors is [])
            ProbePorts(options, inherited: []);
        else
            services.GetRequiredService<SharedTablesService>().JoinSharing();
        services.GetRequiredService<MainWorld>().TryOpen();
    }

    /// <summary>Lets <c>systemctl start</c> wait for the server, and fail if it is refused. See sd_notify(3).</summary>
    private static void NotifySystemd()
    {
        if (Environment.GetEnvironmentVariable("NOTIFY_SOCKET") is not { Length: > 0 } path)
            return;
        using var socket = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
        try
        {
            socket.SendTo("READY=1"u8, new UnixDomainSocketEndPoint(path[0] == '@' ? $"\0{path[1..]}" : path));
        }
        catch (SocketException)
        {
            // The variable was meant for a parent process.
        }
    }

    private static void Configure(KestrelServerOptions kestrel, ServerOptions options)
    {
        kestrel.AddServerHeader = false;
        kestrel.Limits.MaxRequestBodySize = 16 * 1024;
        kestrel.Limits.MaxRequestLineSize = 4 * 1024;
        kestrel.Limits.MaxRequestHeadersTotalSize = 16 * 1024;
        kestrel.Limits.MaxRequestHeaderCount = 64;
        kestrel.Limits.RequestHeadersTimeout = TimeSpan.FromSeconds(10);
        // A page loads its files immediately, and then uses only its WebSocket.
        kestrel.Limits.KeepAliveTimeout = TimeSpan.FromSeconds(10);
        // A message must fit with its frame's header.
        kestrel.Limits.MaxRequestBufferSize = Math.Max(128 * 1024, 2 * options.MessageBytesMax);
        // Players, helpers and HTTP requests have separate connection slots, so none can crowd out the others.
        var connections = kestrel.ApplicationServices.GetRequiredService<HttpConnections>();
        kestrel.ConfigureEndpointDefaults(endpoint =>
        {
            // A WebSocket takes over its whole connection, which is possible only with HTTP/1.1.
            endpoint.Protocols = HttpProtocols.Http1;
            endpoint.Use(connections.Bound);
        });
        // The private port has to be the first one.
        if (kestrel.ApplicationServices.GetService<Succession>() is not null)
            kestrel.Listen(IPAddress.Loopback, 0);
        if (options.LanPort is { } lanPort)
        {
            var certificate = kestrel.ApplicationServices.GetRequiredService<LanCertificate>();
            // A storage failure must abort startup, instead of failing each connection.
            certificate.Current();
            kestrel.ListenAnyIP(lanPort, endpoint =>
                endpoint.UseHttps(
                    new HttpsConnectionAdapterOptions { ServerCertificateSelector = (_, _) => certificate.Current() }
                )
            );
        }

        var url = new Uri(options.Url);
        var own = Certify(kestrel, options);
        if (url.Host is "0.0.0.0" or "[::]" or "*" or "+")
        {
            kestrel.ListenAnyIP(url.Port, own);
        }
        else if (IPAddress.TryParse(url.Host.Trim('[', ']'), out var address))
        {
            kestrel.Listen(address, url.Port, own);
        }
        else if (url.Host == "localhost" && url.Port == 0)
        {
            kestrel.Listen(IPAddress.Loopback, 0, own);
        }
        else if (url.Host == "localhost")
        {
            kestrel.ListenLocalhost(url.Port, own);
        }
        else
        {
            throw new EgregoreEnvironmentException(
                $"Url is '{options.Url}'; its host must be an IP address or localhost"
            );
        }
    }

    /// <summary>Fails as listening would, if a port is taken or not allowed.</summary>
    /// <param name="options">The server's options.</param>
    /// <param name="inherited">The ports that a predecessor will release.</param>
    private static void ProbePorts(ServerOptions options, int[] inherited)
    {
        var url = new Uri(options.Url);
        Probe(IPAddress.TryParse(url.Host.Trim('[', ']'), out var address) ? address : IPAddress.Loopback, url.Port);
        if (options.LanPort is { } lanPort)
            Probe(IPAddress.Any, lanPort);

        void Probe(IPAddress at, int port)
        {
            using var socket = new Socket(at.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            try
            {
                socket.Bind(new IPEndPoint(at, port));
            }
            catch (SocketException e) when (e.SocketErrorCode == SocketError.AddressAlreadyInUse)
            {
                if (inherited.Contains(port))
                    return;
                throw new EgregoreEnvironmentException(
                    AddressInUseText(port == url.Port ? options.Url : $"port {port}"),
                    e
                );
            }
        }
    }

    private static string AddressInUseText(string address) =>
        $"{address} is taken: another program is listening on it; choose another port with --url";

    /// <summary>Configures TLS for the server's own address, if the operator has a certificate.</summary>
    private static Action<ListenOptions> Certify(KestrelServerOptions kestrel, ServerOptions options)
    {
        if (options.CertificateFile.Length == 0)
            return _ => { };
        var certificate = kestrel.ApplicationServices.GetRequiredService<CertificateFile>();
        // An invalid certificate must abort startup, instead of failing each connection.
        certificate.Current();
        return endpoint =>
            endpoint.UseHttps(
                new TlsHandshakeCallbackOptions
                {
                    OnConnection = _ =>
                        ValueTask.FromResult(
                            new SslServerAuthenticationOptions { ServerCertificateContext = certificate.Current() }
                        ),
                }
            );
    }

    /// <summary>
    /// Translates an error of the environment into one line for the operator. Null if the exception is a bug.
    /// </summary>
    private static string? Translate(Exception exception, ServerOptions options) =>
        exception switch
        {
            EgregoreEnvironmentException e => e.Message,
            IOException { InnerException: AddressInUseException } e => AddressInUseText(
                e.Message.Contains("https:", StringComparison.Ordinal) ? $"port {options.LanPort}" : options.Url
            ),
            SocketException { SocketErrorCode: SocketError.AccessDenied }
            or IOException { InnerException: SocketException { SocketErrorCode: SocketError.AccessDenied } } =>
                OperatingSystem.IsWindows()
                    ? $"Windows or another program has reserved the port of {options.Url}; choose another one"
                    : $"this user may not listen on {options.Url}; choose a port above 1023",
            SocketException { SocketErrorCode: SocketError.AddressNotAvailable }
            or IOException { InnerException: SocketException { SocketErrorCode: SocketError.AddressNotAvailable } } =>
                $"{options.Url} is not an address of this machine",
            JournalStoreException e => e.Message,
            SchemaRefusedException e => e.Message,
            UnauthorizedAccessException e => $"{options.DataFolder} cannot be written: {e.Message}",
            _ => null,
        };
}
