using System.CommandLine;
using Egregore.Accounts.Server.Api;
using Egregore.Accounts.Server.SignIn;
using Egregore.Accounts.Server.Storage;
using Egregore.Server;
using Egregore.Server.Core.Identity;

namespace Egregore.Accounts.Server;

/// <summary>The server part of <c>AccountsModule</c>, configured by <see cref="AccountOptions"/>.</summary>
public sealed class AccountsServer : ServerModule
{
    /// <inheritdoc/>
    public override IEnumerable<Command> Commands => [new AccountsCommand()];

    /// <inheritdoc/>
    public override IReadOnlyList<string> ProtectedPages => ["account"];

    /// <inheritdoc/>
    public override void ConfigureServices(IServiceCollection services) =>
        services
            .AddModuleOptions<AccountOptions>("Accounts")
            .AddSingleton(s => new AccountStore(
                s.OpenDatabase(AccountStore.Format.Name),
                s.GetRequiredService<ILogger<AccountStore>>()
            ))
            .AddSingleton(AccountStore.Format)
            .AddSingleton<SignIns>()
            .AddSingleton<AccountDirectory>(s => s.GetRequiredService<AccountStore>())
            .AddSingleton(s => new EgregoreAccounts(s.GetRequiredService<AccountStore>(), s.GetRequiredService<Game>()))
            .AddSingleton(s => new Seal(s.GetRequiredService<LoginKeys>()))
            .AddSingleton<ProviderHttp>()
            .AddSingleton<HostTokens>()
            .AddSingleton<SignInPages>()
            .AddSingleton<Passkeys>()
            .AddSingleton<OpenIdProviders>()
            .AddSingleton<PlayerApi>()
            .AddHostedService<AccountUpkeep>();

    /// <inheritdoc/>
    public override void Map(IEndpointRouteBuilder routes)
    {
        var players = routes.ServiceProvider.GetRequiredService<PlayerApi>();
        var api = routes.MapGroup("/api").WithTags("accounts").WithCost(15).AddEndpointFilter(players.AnswerAsync);
        players.Map(api.MapGroup("/account"));
        OperatorApi.Map(api.MapGroup("/accounts"), routes.ServiceProvider.GetRequiredService<EgregoreAccounts>());
    }
}
