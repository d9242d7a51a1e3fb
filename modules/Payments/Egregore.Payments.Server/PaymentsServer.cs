using System.CommandLine;
using Egregore.Payments.Server.Api;
using Egregore.Payments.Server.Storage;
using Egregore.Payments.Server.Trade;
using Egregore.Server;
using Egregore.Server.Identity;
using Egregore.Server.Regions;
using Egregore.Server.Seams;
using Microsoft.AspNetCore.Mvc;

namespace Egregore.Payments.Server;

/// <summary>The server part of <see cref="PaymentsModule"/>, configured by <see cref="PaymentOptions"/>.</summary>
public sealed class PaymentsServer : ServerModule
{
    private const int RequestCost = 25;
    private const int WebhookBytesMax = 256 * 1_024;
    private const int ProviderTimeoutSeconds = 20;

    /// <inheritdoc/>
    public override IEnumerable<Command> Commands => [new LedgerCommand()];

    /// <inheritdoc/>
    public override IReadOnlyList<string> ProtectedPages => ["market"];

    /// <inheritdoc/>
    public override void ConfigureServices(IServiceCollection services)
    {
        services.AddModuleOptions<PaymentOptions>("Payments");
        if (services.IsDistantRegion())
        {
            services.AddSingleton<IHelperPayroll, HomePayroll>();
            return;
        }

        services
            .AddSingleton(Schema.Format)
            .AddSingleton(Create)
            .AddSingleton<IHelperPayroll>(s => s.GetRequiredService<PaymentSystem>().Payroll)
            .AddSingleton<IPlayerData, WalletData>()
            .AddSingleton<WalletApi>()
            .AddHostedService<Upkeep>();
    }

    /// <inheritdoc/>
    public override void Map(IEndpointRouteBuilder routes)
    {
        if (routes.ServiceProvider.GetService<PaymentSystem>() is not { } payments)
        {
            routes.MapToHome("/api/payments").WithCost(RequestCost);
            return;
        }

        if (routes.ServiceProvider.GetService<GameRegions>() is not null)
            HomePayroll.Map(routes, payments.Payroll);
        var api = routes
            .MapGroup("/api/payments")
            .WithTags("payments")
            .WithCost(RequestCost)
            .AddEndpointFilter(new ResponseFilter(payments.Failures));
        routes.ServiceProvider.GetRequiredService<WalletApi>().Map(api);
        BooksApi.Map(api, payments);
        api.MapPost("/webhook", async (HttpRequest request) =>
            {
                using var body = new StreamReader(request.Body);
                await payments.Deposits.ReceiveWebhookAsync(await body.ReadToEndAsync(), request.Headers);
            })
            .WithMetadata(new RequestSizeLimitAttribute(WebhookBytesMax))
            .WithSummary("Receives the provider's signed events");
    }

    /// <returns>
    /// An empty object: the panel reads the books itself, so that the world's thread never waits. A distant region has
    /// no books, and so no panel.
    /// </returns>
    /// <inheritdoc/>
    public override object? Report(IServiceProvider services, int players, long nowMs) =>
        services.GetService<HomeRegion>() is null ? new { } : null;

    private static PaymentSystem Create(IServiceProvider services)
    {
        var (options, server, time) = (Get<PaymentOptions>(), Get<ServerOptions>(), Get<TimeProvider>());
        if (services.GetService<HelpersMarker>() is null)
            options = options with { HelperPercent = 0, WorldHelperPercent = 0 };
        using var key = SigningKey.Load(server);
        var host = new PaymentEnvironment(
            services.OpenDatabase(Schema.Name),
            new(new SocketsHttpHandler { PooledConnectionLifetime = TimeSpan.FromMinutes(5) })
            {
                Timeout = TimeSpan.FromSeconds(ProviderTimeoutSeconds),
            },
            new GameLink(services),
            services.GetService<IAssetCatalog>(),
            key.PublicKey,
            new(time, Get<ILogger<PaymentSystem>>())
        );
        return new(options, Get<Game>().Modules.OfType<PaymentsModule>().Single().Products, host);

        T Get<T>()
            where T : notnull => services.GetRequiredService<T>();
    }

    /// <summary>Resolves the worlds late, because they need the helpers, which need the payroll.</summary>
    private sealed class GameLink(IServiceProvider services) : IGameLink
    {
        public Task CallAsync(ReducerCall call) => services.GetRequiredService<EgregoreWorlds>().CallAsync(call);

        public IReadOnlyList<TRow> Rows<TRow>()
            where TRow : class, Protocol.IFlatTable<TRow> =>
            services.GetRequiredService<EgregoreWorlds>().ReadShared(db => db.Rows<TRow>());
    }
}
