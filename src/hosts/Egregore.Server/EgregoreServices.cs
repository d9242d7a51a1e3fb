using System.Net;
using Egregore.Server.Access;
using Egregore.Server.Api;
using Egregore.Server.Hosting;
using Egregore.Server.Identity;
using Egregore.Server.Nodes;
using Egregore.Server.Pages;
using Egregore.Server.Rooms;
using Egregore.Server.Security;
using Egregore.Server.Sessions;
using Egregore.Server.Sockets;
using Egregore.Server.Telemetry;
using Egregore.Server.Work;
using Egregore.Server.Zones;
using Egregore.World;
using Egregore.World.Journal;
using Microsoft.AspNetCore.HttpOverrides;
using Microsoft.Extensions.DependencyInjection.Extensions;
using OpenTelemetry;
using OpenTelemetry.Metrics;
using OpenTelemetry.Trace;

namespace Egregore.Server;

/// <summary>
/// Puts a world into an ASP.NET Core application: <c>services.AddEgregore(game, options)</c>, then
/// <c>app.MapEgregore()</c>.
/// </summary>
public static class EgregoreServices
{
    /// <summary>
    /// Registers the world and all it needs. Override a part by registering it first (<see cref="TimeProvider"/>,
    /// <see cref="IJournalStore"/>).
    /// </summary>
    /// <exception cref="EgregoreEnvironmentException">An option is out of its bounds.</exception>
    public static IServiceCollection AddEgregore(this IServiceCollection services, IGame game, ServerOptions options)
    {
        if (options.Problem() is { } problem)
            throw new EgregoreEnvironmentException(problem);
        services.TryAddSingleton(TimeProvider.System);
        services.TryAddSingleton(options);
        services.TryAddSingleton(game);
        services.TryAddSingleton(_ =>
        {
            var definition = WorldDefinition.Of(
                game,
                new WorldOptions { Seed = options.Seed, CacheBytesMax = options.GameCacheBytesMax }
            );
            GameBounds.Check(game, definition);
            return definition;
        });
        services.TryAddSingleton(s => WorldStorage.OpenStore(s.GetRequiredService<ServerOptions>()));
        services.TryAddSingleton(s => new OriginPolicy(
            [.. options.AllowedOrigins],
            s.GetRequiredService<ILogger<OriginPolicy>>(),
            s.GetService<INodes>()
        ));
        services.TryAddSingleton(s => Tickets.Of(options, s.GetRequiredService<TimeProvider>()));
        services.TryAddSingleton(s => new LanCertificate(options.DataFolder, s.GetRequiredService<TimeProvider>()));
        services.TryAddSingleton(s => new CertificateFile(
            options.CertificateFile,
            s.GetRequiredService<TimeProvider>(),
            s.GetRequiredService<ILogger<CertificateFile>>()
        ));
        services.TryAddSingleton<ApiKeyring>();
        services.TryAddSingleton<AuditLog>();
        services.TryAddSingleton<SessionTable>();
        services.TryAddSingleton(_ => new CommandQueue(options.CommandsMax));
        services.TryAddSingleton<Conduct>();
        services.TryAddSingleton<TrustSigner>();
        services.TryAddSingleton<SchemaDigest>();
        services.TryAddSingleton<MessageRouter>();
        services.TryAddSingleton<SocketEndpoint>();
        services.TryAddSingleton<GameFiles>();
        services.TryAddSingleton<PageFiles>();
        services.TryAddSingleton<WorkHost>();
        services.TryAddSingleton<HelperSockets>();
        services.TryAddSingleton<ApiTasks>();
        services.TryAddSingleton(WorldStorage.OpenWorld);
        services.TryAddSingleton(s => s.GetRequiredService<WorldHost>().Statistics!);
        services.AddHostedService(s => s.GetRequiredService<WorkHost>());
        services.AddHostedService(s => s.GetRequiredService<HelperSockets>());
        services.AddHostedService<ConductKeeper>();
        services.TryAddSingleton<MainWorld>();
        services.AddHostedService(s => s.GetRequiredService<MainWorld>());
        services.TryAddSingleton<RoomWaker>();
        services.TryAddSingleton<GameRooms>();
        services.AddHostedService(s => s.GetRequiredService<GameRooms>());
        services.TryAddSingleton<WorldWatchdog>();
        services.AddHostedService(s => s.GetRequiredService<WorldWatchdog>());
        services.TryAddSingleton<HostedWorlds>();
        services.TryAddSingleton(s => new ZonePost(
            new Lazy<HostedWorlds>(s.GetRequiredService<HostedWorlds>),
            s.GetRequiredService<Tickets>(),
            s.GetService<INodes>()
        ));
        services.TryAddSingleton(s => new ZonedWorld(
            s.GetRequiredService<ZonePost>(),
            (s.GetRequiredService<IGame>() as Game)?.ZoneCellsMin ?? 0
        ));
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
        services.AddOpenApi("v1", api => api.AddDocumentTransformer(
                (document, _, _) =>
                {
                    document.Info.Title = "Egregore";
                    document.Info.Version = "1";
                    document.Info.Description =
                        "Sessions and what the dashboard shows. The world itself speaks FlatBuffers on /ws "
                        + "(docs/wire.md).";
                    return Task.CompletedTask;
                }
            ));
        services.AddResponseCompression(compression => compression.EnableForHttps = true);
        services.AddSingleton<RateLimits>();
        AddTelemetry(services);
        return services;
    }

    /// <summary>Maps the WebSocket, the API, health and the pages, with headers and limits in front of them.</summary>
    public static WebApplication MapEgregore(this WebApplication app)
    {
        var options = app.Services.GetRequiredService<ServerOptions>();
        var pages = app.Services.GetRequiredService<PageFiles>();
        var main = app.Services.GetRequiredService<MainWorld>();
        var headers = new SecurityHeaders(options, main.IsAlone);
        app.Use(
            (context, next) =>
            {
                // From here on, this header shows that a trusted proxy has forwarded the request.
                context.Request.Headers.Remove(ForwardedHeadersDefaults.XOriginalForHeaderName);
                return next(context);
            }
        );
        app.UseForwardedHeaders(Forwarded(options.Proxies));
        app.Use(
            (context, next) =>
            {
                if (context.Features.Get<HttpConnections.Place>()?.Enter(RateLimits.AddressOf(context)) == false)
                    return Task.CompletedTask;
                headers.Apply(context);
                return next(context);
            }
        );
        app.UseExceptionHandler();
        app.UseStatusCodePages();
        app.UseResponseCompression();
        CrossOrigin.Use(app);
        if (app.Services.GetService<INodes>() is { } nodes)
            NodeApi.Use(app, nodes);
        app.Use(
            async (context, next) =>
            {
                if (context.GetEndpoint() is not null || !await pages.TryServeAsync(context))
                    await next(context);
            }
        );
        app.Use(app.Services.GetRequiredService<RateLimits>().LimitAsync);
        var api = app.MapGroup("/api");
        SessionApi.Map(api);
        WorldApi.Map(api);
        WorkApi.Map(app, api);
        AccessApi.Map(api);
        AppealApi.Map(api);
        RoomApi.Map(app, api);
        if (app.Services.GetRequiredService<IGame>() is Game)
            InspectApi.Map(app, api);
        HealthApi.Map(app);
        NodeApi.Map(app);
        app.MapOpenApi("/openapi/{documentName}.json");
        var sockets = app.Services.GetRequiredService<SocketEndpoint>();
        var players = app.Services.GetRequiredService<MessageRouter>();
        var helpers = app.Services.GetRequiredService<HelperSockets>();
        app.Map("/work", context => sockets.HandleAsync(context, helpers)).ExcludeFromDescription();
        app.Map("/ws", context =>
                main.World is null && !main.IsAlone
                    ? NodeApi.Elsewhere().ExecuteAsync(context)
                    : sockets.HandleAsync(context, players)
            )
            .ExcludeFromDescription();
        return app;
    }

    // The client is the last address that no known proxy has: what it wrote before itself is believed by nobody.
    private static ForwardedHeadersOptions Forwarded(IReadOnlyList<string> proxies)
    {
        var options = new ForwardedHeadersOptions
        {
            ForwardedHeaders = ForwardedHeaders.XForwardedFor,
            ForwardLimit = null,
        };
        foreach (var proxy in proxies)
        {
            if (IPAddress.TryParse(proxy, out var address))
                options.KnownProxies.Add(address);
            else
                options.KnownIPNetworks.Add(System.Net.IPNetwork.Parse(proxy));
        }

        return options;
    }

    /// <summary>Exports only where an endpoint is named in the environment, as the OTLP exporter reads it.</summary>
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
