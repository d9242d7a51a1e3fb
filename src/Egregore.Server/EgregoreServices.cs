using System.IO.Compression;
using Egregore.Server.Access;
using Egregore.Server.Api;
using Egregore.Server.Core;
using Egregore.Server.Core.Faults;
using Egregore.Server.Core.Identity;
using Egregore.Server.Core.Immunity;
using Egregore.Server.Core.Lifecycle;
using Egregore.Server.Core.Matchmaking;
using Egregore.Server.Core.Telemetry;
using Egregore.Server.Core.Zones;
using Egregore.Server.Hosting;
using Egregore.Server.Identity;
using Egregore.Server.Nodes;
using Egregore.Server.Operations;
using Egregore.Server.Options;
using Egregore.Server.Pages;
using Egregore.Server.Regions;
using Egregore.Server.Rooms;
using Egregore.Server.Routes;
using Egregore.Server.Seams;
using Egregore.Server.Security;
using Egregore.Server.Sockets;
using Egregore.Server.Takeovers;
using Egregore.Server.Telemetry;
using Egregore.World.Journal;
using Microsoft.AspNetCore.HttpOverrides;
using Microsoft.AspNetCore.ResponseCompression;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection.Extensions;
using OpenTelemetry;
using OpenTelemetry.Metrics;
using OpenTelemetry.Trace;

namespace Egregore.Server;

/// <summary>
/// Hosts a world in an ASP.NET Core application: <c>services.AddEgregore&lt;MyGame&gt;(configuration)</c>, then
/// <c>app.MapEgregore()</c>.
/// </summary>
public static class EgregoreServices
{
    /// <summary>
    /// Registers a game with the options in the configuration's section <c>Egregore</c>. By default, the game's pages
    /// are in the application's <c>wwwroot</c>.
    /// </summary>
    /// <exception cref="EgregoreEnvironmentException">A key is unknown, or a value is invalid.</exception>
    public static IServiceCollection AddEgregore<TGame>(this IServiceCollection services, IConfiguration configuration)
        where TGame : Game, new()
    {
        var game = new TGame();
        var pages = Path.Combine(configuration[HostDefaults.ContentRootKey] ?? "", "wwwroot");
        return services.AddEgregore(game, ServerOptions.Read(configuration, ServerModules.Of(game), pages));
    }

    /// <summary>
    /// Registers the world and its services. To override a service, such as <see cref="TimeProvider"/> or
    /// <see cref="IJournalStore"/>, register it first.
    /// </summary>
    /// <exception cref="EgregoreEnvironmentException">An option is out of its bounds.</exception>
    public static IServiceCollection AddEgregore(this IServiceCollection services, Game game, ServerOptions options)
    {
        if (options.Problem() is { } problem)
            throw new EgregoreEnvironmentException(problem);
        Internal.UnfinishedCopy.CheckBeforeStart(options);
        services.TryAddSingleton(TimeProvider.System);
        services.TryAddSingleton(options);
        services.TryAddSingleton(game);
        services.TryAddSingleton<AuthorityOptions>(s => s.GetRequiredService<ServerOptions>());
        services.TryAddSingleton<RandomSource, SystemRandom>();
        services.TryAddSingleton(_ => GameBounds.Define(game, options));
        services.TryAddSingleton(s =>
            WorldStorage.OpenStore(s.GetRequiredService<ServerOptions>(), s.GetRequiredService<TimeProvider>())
        );
        services.TryAddSingleton(s => new OriginPolicy(
            [.. options.AllowedOrigins],
            s.GetRequiredService<ILogger<OriginPolicy>>(),
            s.GetService<INodes>(),
            s.GetService<GameRegions>()
        ));
        services.TryAddSingleton(s => new LoginKeys(
            s.GetRequiredService<TimeProvider>(),
            s.GetRequiredService<RandomSource>()
        ));
        services.TryAddSingleton<Tickets>();
        services.TryAddSingleton(s => new PlayerLogins(
            s.GetRequiredService<Tickets>(),
            s.GetRequiredService<TrustSigner>(),
            s.GetRequiredService<ReputationService>(),
            new(() => s.GetRequiredService<AuthorityServices>().Sanctions),
            s.GetService<AccountDirectory>(),
            s.GetService<RegionKey>()
        ));
        services.TryAddSingleton(s => new LanCertificate(options.DataFolder, s.GetRequiredService<TimeProvider>()));
        services.TryAddSingleton(s => new CertificateFile(
            options.CertificateFile,
            s.GetRequiredService<TimeProvider>(),
            s.GetRequiredService<ILogger<CertificateFile>>()
        ));
        services.TryAddSingleton(s => new NodeDrain(
            s.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping
        ));
        services.TryAddSingleton(s => new SecurityHeaders(
            s.GetRequiredService<ServerOptions>(),
            s.GetRequiredService<ServerModules>(),
            isAlone: s.GetService<INodes>() is null && s.GetService<GameRegions>() is null,
            s.GetService<PageConnections>()
        ));
        services.AddHttpForwarder();
        services.TryAddSingleton<NodeProxy>();
        services.TryAddSingleton<ApiKeyring>();
        services.TryAddSingleton<AuditLog>();
        services.TryAddSingleton<ReputationService>();
        services.TryAddSingleton<IReputationLog>(s => s.GetRequiredService<ReputationService>());
        services.TryAddSingleton(s => new TrustSigner(
            SigningKey.Load(options),
            s.GetRequiredService<ReputationService>()
        ));
        services.TryAddSingleton<GameLayouts>();
        services.TryAddSingleton<UdpServer>();
        services.TryAddSingleton<SocketEndpoint>();
        services.TryAddSingleton<GameFiles>();
        services.TryAddSingleton<PageFiles>();
        services.TryAddSingleton<SharedTablesService>();
        services.TryAddSingleton<RoomSchemas>();
        services.TryAddSingleton(WorldStorage.OpenWorld);
        // Each restart of the main world has statistics of its own.
        services.TryAddTransient(s => s.GetRequiredService<WorldSupervisor>().Latest.Parts.Statistics!);
        services.TryAddSingleton(_ => AuthorityServices.SlotsFor(options));
        services.TryAddSingleton<IZoneTransport, ZoneTransport>();
        services.AddGameServices();
        services.TryAddSingleton<AuthorityServices>();
        services.TryAddSingleton<EgregoreWorlds>(s =>
            new(
                s.GetRequiredService<WorldCalls>(),
                s.GetRequiredService<SharedTablesService>(),
                s.GetRequiredService<RoomSaves>(),
                s.GetRequiredService<PlayerDirectory>(),
                s.GetServices<Seams.IPlayerData>
            )
        );
        if (options.Regions.IsSet)
            services.AddRegion(options.Regions);
        // Before the worlds: hosted services stop in reverse order, so a module outlives the worlds that use it.
        var modules = ServerModules.Of(game);
        services.TryAddSingleton(modules);
        foreach (var module in modules)
            module.ConfigureServices(services);
        services.AddSingleton<ServiceFailures>().AddHostedService(s => s.GetRequiredService<ServiceFailures>());
        services.AddHostedService<ReputationPersistence>();
        AddConsole(services);
        services.TryAddSingleton<MainWorld>();
        services.AddHostedService(s => s.GetRequiredService<MainWorld>());
        services.TryAddSingleton<RoomWaker>();
        services.TryAddSingleton(s =>
            s.GetService<INodes>()?.Rooms ?? ActivatorUtilities.CreateInstance<RoomFolders>(s)
        );
        services.TryAddSingleton<GameRooms>();
        services.AddHostedService(s => s.GetRequiredService<GameRooms>());
        services.TryAddSingleton<WorldWatchdog>();
        services.AddHostedService(s => s.GetRequiredService<WorldWatchdog>());
        services.TryAddSingleton<EndedCalls>(s => new SqlEndedCalls(() => s.OpenDatabase(SqlEndedCalls.Format.Name)));
        services.TryAddSingleton(s => new HostedWorlds(
            s.GetRequiredService<MainWorld>(),
            s.GetRequiredService<GameRooms>(),
            s.GetRequiredService<RoomWaker>(),
            s.GetRequiredService<SharedTablesService>(),
            s.GetRequiredService<GameFiles>(),
            s.GetRequiredService<NodeDrain>(),
            s.GetRequiredService<ServerOptions>(),
            s.GetRequiredService<TimeProvider>(),
            s.GetRequiredService<IHostApplicationLifetime>(),
            s.GetRequiredService<ILogger<NodeDrain>>()
        ));
        // Null on a single server.
        services.TryAddSingleton(s =>
            s.GetService<INodes>() is { } nodes ? new SharedRooms(nodes, s.GetRequiredService<GameRooms>()) : null!
        );
        services.TryAddSingleton<WorldCalls>();
        services.TryAddSingleton<ClosedWorlds>();
        services.TryAddSingleton<JsonReducers>();
        services.TryAddSingleton<RoomLookup>();
        services.TryAddSingleton<MainWorldRedirect>();
        services.TryAddSingleton<CallApi>();
        services.TryAddSingleton<WhereApi>();
        services.TryAddSingleton<RoomOrders>();
        services.TryAddSingleton<RoomSaves>();
        services.TryAddSingleton<SaveFormat>();
        services.TryAddSingleton(s => new Matchmaker(
            s.GetRequiredService<ServerOptions>().Matchmaking,
            s.GetRequiredService<TimeProvider>(),
            s.GetRequiredService<RoomOrders>()
        )
        {
            Moves = s.GetService<SearchMoves>(),
        });
        // After the worlds, which check the stored data before the shared tables are migrated.
        if (options.Regions.IsSet)
            services.AddHostedService(s => s.GetRequiredService<RegionUpkeep>());
        services.AddCors();
        services.ConfigureHttpJsonOptions(json =>
            json.SerializerOptions.DefaultIgnoreCondition = System
                .Text
                .Json
                .Serialization
                .JsonIgnoreCondition
                .WhenWritingNull
        );
        services.AddProblemDetails();
        OpenApi.Add(services);
        services.AddResponseCompression(compression => compression.EnableForHttps = true);
        // A game's own pages are not compressed ahead of time, and Brotli's default level saves little.
        services.Configure<BrotliCompressionProviderOptions>(brotli => brotli.Level = CompressionLevel.Optimal);
        services.TryAddSingleton<RateLimits>();
        AddTelemetry(services);
        return services;
    }

    /// <summary>Maps the WebSocket, the API, health and the pages, with headers and limits in front of them.</summary>
    public static WebApplication MapEgregore(this WebApplication app)
    {
        var options = app.Services.GetRequiredService<ServerOptions>();
        // This includes options that the application has registered in place of those from the configuration.
        foreach (var section in app.Services.GetServices<ModuleSection>())
        {
            if (OptionBounds.Check(app.Services.GetRequiredService(section.Type), section.Name + ":") is { } problem)
                throw new EgregoreEnvironmentException(problem.Message);
        }

        var pages = app.Services.GetRequiredService<PageFiles>();
        var main = app.Services.GetRequiredService<MainWorld>();
        var headers = app.Services.GetRequiredService<SecurityHeaders>();
        app.Use(
            (context, next) =>
            {
                // From here on, this header shows that a trusted proxy has forwarded the request.
                context.Request.Headers.Remove(ForwardedHeadersDefaults.XOriginalForHeaderName);
                return next(context);
            }
        );
        app.UseForwardedHeaders(TrustedProxies.Of(options.Proxies));
        var regionKey = app.Services.GetService<RegionKey>();
        if (regionKey is not null)
            app.Use(regionKey.IdentifyAsync);
        var proxied = app.Services.GetService<IProxiedPlayers>();
        app.Use(
            (context, next) =>
            {
                if (proxied is not null)
                    RateLimits.ReadPass(context, proxied);
                if (context.Features.Get<HttpConnections.Slot>()?.Enter(RateLimits.AddressOf(context)) == false)
                    return Task.CompletedTask;
                headers.Apply(context);
                return next(context);
            }
        );
        app.UseExceptionHandler();
        app.UseStatusCodePages();
        app.UseResponseCompression();
        app.Use(app.Services.GetRequiredService<RateLimits>().LimitAsync);
        CrossOrigin.Use(app);
        if (regionKey is not null)
        {
            app.Use(RegionRoutes.GuardAsync);
            RegionApi.Map(app);
        }

        app.Use(app.Services.GetRequiredService<NodeProxy>().ForwardAsync);
        app.Use(app.Services.GetRequiredService<MainWorldRedirect>().RedirectAsync);
        app.Use(
            async (context, next) =>
            {
                if (context.GetEndpoint() is not null || !await pages.TryServeAsync(context))
                    await next(context);
            }
        );
        app.Use(
            async (context, next) =>
            {
                try
                {
                    await next(context);
                }
                catch (RoomNotFoundException) when (!context.Response.HasStarted)
                {
                    await Problems.Of(RoomRefusal.Unknown).ExecuteAsync(context);
                }
            }
        );
        var api = app.MapGroup("/api");
        SessionApi.Map(api);
        WorldApi.Map(api);
        AccessApi.Map(api);
        AppealApi.Map(api);
        CallApi.Map(api);
        RoomApi.Map(app, api);
        MatchApi.Map(api);
        SaveApi.Map(api);
        var (reads, actions, repairs) = ConsoleRequests.MapGroups(api);
        ConsoleApi.Map(reads, actions);
        ConsoleRoomApi.Map(reads, actions, repairs);
        ConsolePlayerApi.Map(reads, actions);
        PersonalDataApi.Map(repairs);
        HealthApi.Map(app);
        WhereApi.Map(app);
        NodeApi.Map(app);
        OpenApi.Map(app);
        var sockets = app.Services.GetRequiredService<SocketEndpoint>();
        foreach (var module in app.Services.GetRequiredService<ServerModules>())
            module.Map(app.MapGroup(""));
        app.Map("/ws", context =>
                main.World is { } world
                    ? sockets.HandleAsync(context, world.Router)
                    : Problems.Elsewhere().ExecuteAsync(context)
            )
            .WithCost(SocketEndpoint.Cost)
            .ExcludeFromDescription();
        return app;
    }

    private static void AddConsole(IServiceCollection services)
    {
        services.TryAddSingleton<RecentLogs>();
        services.AddSingleton<ILoggerProvider>(s => s.GetRequiredService<RecentLogs>());
        services.TryAddSingleton<ConsoleDatabase>();
        services.TryAddSingleton<PlayerDirectory>();
        services.TryAddSingleton<SanctionStore>();
        services.TryAddSingleton<LoadHistory>();
        services.TryAddSingleton<WorldInspector>();
        services.TryAddSingleton(s => new NodeAgent(
            s.GetRequiredService<GameFiles>(),
            s.GetRequiredService<PageFiles>(),
            s.GetRequiredService<MainWorld>(),
            s.GetRequiredService<GameRooms>(),
            s.GetRequiredService<RecentLogs>(),
            s.GetRequiredService<WorldInspector>(),
            s.GetRequiredService<SanctionStore>(),
            s.GetRequiredService<AuthorityServices>(),
            s.GetRequiredService<NodeDrain>(),
            s.GetService<Succession>(),
            s.GetService<INodes>()
        ));
        services.TryAddSingleton<NodeRequests>();
        services.AddHostedService<ConsoleRecorder>();
    }

    /// <summary>Exports only if the OTLP exporter's environment variables specify an endpoint.</summary>
    private static void AddTelemetry(IServiceCollection services)
    {
        if (string.IsNullOrEmpty(Environment.GetEnvironmentVariable("OTEL_EXPORTER_OTLP_ENDPOINT")))
            return;
        services.AddSingleton(_ =>
            Sdk.CreateMeterProviderBuilder().AddMeter(ServerMeter.Name).AddOtlpExporter().Build()
        );
        services.AddSingleton(_ =>
            Sdk.CreateTracerProviderBuilder()
                .AddSource(ServerMeter.Name, "Microsoft.AspNetCore")
                .AddOtlpExporter()
                .Build()
        );
        services.AddHostedService<TelemetryService>();
    }
}
