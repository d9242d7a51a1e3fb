using System.Text.Json;
using Egregore.Accounts.Server.Api;
using Egregore.Server;
using Egregore.Server.Identity;
using Egregore.Server.Regions;

namespace Egregore.Accounts.Server.Regions;

/// <summary>
/// In a distant region: passes all account routes on to the home region, except for a login without a token. A page
/// that reloads needs that one to return to its match, also while home is unreachable.
/// </summary>
internal sealed class DistantApi(HomeAccounts accounts, PlayerLogins logins, TimeProvider time)
{
    public void Map(IEndpointRouteBuilder routes)
    {
        routes.MapToHome("/api/account").WithCost(PlayerApi.RequestCost);
        routes.MapToHome("/api/accounts").WithCost(PlayerApi.RequestCost);
        routes.MapPost("/api/account/login", LoginAsync).WithCost(PlayerApi.RequestCost).ExcludeFromDescription();
    }

    private async Task<object> LoginAsync(DeviceRequest request, HttpContext context)
    {
        if (request.Token is not null)
        {
            context.Request.Body = new MemoryStream(
                JsonSerializer.SerializeToUtf8Bytes(request, JsonSerializerOptions.Web)
            );
            await context.ForwardToHomeAsync();
            return Results.Empty;
        }

        context.Response.Headers.CacheControl = "no-store";
        var (device, refusal) = await logins.RedeemDeviceAsync(request.Ticket);
        if (refusal is not null)
            return refusal;
        try
        {
            var found = await accounts.FindAsync(device) ?? throw AccountRefusal.Unreachable();
            var account = found.Account ?? throw AccountRefusal.SignedOut();
            var key = logins.Certify(request.PublicKey, device, account.Player) ?? throw AccountRefusal.WrongKey();
            account = account.WithAllBans(logins, time.GetUtcNow().ToUnixTimeMilliseconds());
            return new LoginResponse(account, device.ToString(), key, found.Providers, found.Name);
        }
        catch (AccountRefusal e)
        {
            return e.ToResponse();
        }
    }
}
