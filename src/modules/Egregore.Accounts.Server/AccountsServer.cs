using System.CommandLine;
using Egregore.Accounts.Server.Api;
using Egregore.Accounts.Server.SignIn;
using Egregore.Accounts.Server.Storage;
using Egregore.Authority.Identity;
using Egregore.Server;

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
            .AddSingleton<AccountDatabase>()
            .AddSingleton<AccountStore>()
            .AddSingleton<AccountDirectory>(s => s.GetRequiredService<AccountStore>())
            .AddSingleton(s => new EgregoreAccounts(s.GetRequiredService<AccountStore>()))
            .AddSingleton(s => new Seal(s.GetRequiredService<LoginKeys>()))
            .AddSingleton<ProviderHttp>()
            .AddSingleton<HostTokens>()
            .AddSingleton<Passkeys>()
            .AddSingleton<OpenIdProviders>()
            .AddSingleton<PlayerApi>()
            .AddHostedService<AccountUpkeep>();

    /// <inheritdoc/>
    public override void Map(IEndpointRouteBuilder routes)
    {
        var players = routes.ServiceProvider.GetRequiredService<PlayerApi>();
        var api = routes.MapGroup("/api").WithTags("accounts").AddEndpointFilter(players.AnswerAsync);
        players.Map(api.MapGroup("/account").AddEndpointFilter(ClaimTicketAsync));
        OperatorApi.Map(api.MapGroup("/accounts"), routes.ServiceProvider.GetRequiredService<EgregoreAccounts>());
    }

    /// <summary>Uses a request's ticket up in the cluster. Its route then redeems it on this node.</summary>
    private static async ValueTask<object?> ClaimTicketAsync(
        EndpointFilterInvocationContext invocation,
        EndpointFilterDelegate next
    )
    {
        var tickets = invocation.HttpContext.RequestServices.GetRequiredService<Tickets>();
        var result = await tickets.ClaimAsync(invocation.Arguments.OfType<DeviceRequest>().FirstOrDefault()?.Ticket);
        return result switch
        {
            IdentityResult.Replayed => throw Refusal(StatusCodes.Status401Unauthorized, "refused"),
            IdentityResult.Unavailable => throw Refusal(StatusCodes.Status503ServiceUnavailable, "unreachable"),
            _ => await next(invocation),
        };

        AccountRefusal Refusal(int status, string code) => new(status, code, Authority.Routing.Texts.OfTicket(result));
    }
}
