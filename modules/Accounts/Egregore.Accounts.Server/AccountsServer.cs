using System.CommandLine;
using Egregore.Accounts.Server.Api;
using Egregore.Accounts.Server.Regions;
using Egregore.Accounts.Server.SignIn;
using Egregore.Accounts.Server.Storage;
using Egregore.Server;
using Egregore.Server.Core.Identity;
using Egregore.Server.Identity;
using Egregore.Server.Regions;
using Egregore.Server.Seams;

namespace Egregore.Accounts.Server;

/// <summary>The server part of <c>AccountsModule</c>, configured by <see cref="AccountOptions"/>.</summary>
public sealed class AccountsServer : ServerModule
{
    /// <inheritdoc/>
    public override IEnumerable<Command> Commands => [new AccountsCommand()];

    /// <inheritdoc/>
    public override IReadOnlyList<string> ProtectedPages => ["account"];

    /// <inheritdoc/>
    public override void ConfigureServices(IServiceCollection services)
    {
        services
            .AddModuleOptions<AccountOptions>("Accounts")
            .AddSingleton(s => s.GetRequiredService<AccountOptions>().Discord)
            .AddSingleton(CreateDiscordTokens)
            .AddSingleton<IProxiedPlayers>(s => s.GetService<DiscordTokens>()!);
        if (services.IsDistantRegion())
        {
            services
                .AddSingleton<HomeAccounts>()
                .AddSingleton<AccountDirectory>(s => s.GetRequiredService<HomeAccounts>())
                .AddHostedService<HomeFollower>()
                .AddSingleton<DistantApi>();
            return;
        }

        services
            .AddSingleton(s => new AccountStore(
                s.OpenDatabase(AccountStore.Format.Name),
                s.GetRequiredService<AccountOptions>(),
                s.GetRequiredService<ILogger<AccountStore>>()
            ))
            .AddSingleton(AccountStore.Format)
            .AddSingleton<SignIns>()
            .AddSingleton<AccountDirectory>(s => s.GetRequiredService<AccountStore>())
            .AddSingleton(s => new EgregoreAccounts(
                s.GetRequiredService<AccountStore>(),
                s.GetRequiredService<PlayerLogins>(),
                s.GetRequiredService<Game>()
            ))
            .AddSingleton<IPlayerData, AccountData>()
            .AddSingleton(s => new Seal(s.GetRequiredService<LoginKeys>()))
            .AddSingleton<ProviderHttp>()
            .AddSingleton<Tokens>()
            .AddSingleton<DiscordApi>()
            .AddSingleton<SignInPages>()
            .AddSingleton<Passkeys>()
            .AddSingleton<OpenIdProviders>()
            .AddSingleton<PlayerApi>()
            .AddSingleton<RegionApi>()
            .AddHostedService<AccountUpkeep>();
    }

    /// <inheritdoc/>
    public override void Map(IEndpointRouteBuilder routes)
    {
        if (routes.ServiceProvider.GetService<DistantApi>() is { } distant)
        {
            distant.Map(routes);
            return;
        }

        if (routes.ServiceProvider.GetService<GameRegions>() is not null)
            routes.ServiceProvider.GetRequiredService<RegionApi>().Map(routes);
        var players = routes.ServiceProvider.GetRequiredService<PlayerApi>();
        var api = routes
            .MapGroup("/api")
            .WithTags("accounts")
            .WithCost(PlayerApi.RequestCost)
            .AddEndpointFilter(players.AnswerAsync);
        players.Map(api.MapGroup("/account"));
        if (routes.ServiceProvider.GetRequiredService<DiscordOptions>().IsSet)
            routes.ServiceProvider.GetRequiredService<DiscordApi>().Map(api.MapGroup("/account"));
        OperatorApi.Map(api.MapGroup("/accounts"), routes.ServiceProvider.GetRequiredService<EgregoreAccounts>());
    }

    /// <summary>The service is null unless the game is an Activity, so other games check no passes.</summary>
    private static DiscordTokens CreateDiscordTokens(IServiceProvider services) =>
        services.GetRequiredService<DiscordOptions>() is { IsSet: true } options
            ? new DiscordTokens(options, services.GetRequiredService<TimeProvider>())
            : null!;
}
