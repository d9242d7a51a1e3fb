using System.Text.Json;
using Egregore.Accounts.Server.SignIn;
using Egregore.Accounts.Server.Storage;
using Egregore.Server;
using Egregore.Server.Api;
using Egregore.Server.Identity;

namespace Egregore.Accounts.Server.Api;

/// <summary>The body of every request of a device. Each route reads the fields that it needs.</summary>
/// <param name="Ticket">From <c>/api/session/ticket</c>. It names the device, and works once.</param>
/// <param name="PublicKey">The device's key, base64url.</param>
/// <param name="Token">A token of one of the configured issuers.</param>
/// <param name="Id">A device, a login or a provider.</param>
/// <param name="State">A passkey challenge's state, or the code that a provider's sign-in has returned.</param>
/// <param name="Home">The server's URL as the page knows it.</param>
/// <param name="Page">The URL to which a provider's sign-in returns.</param>
/// <param name="Credential">A <c>PublicKeyCredential</c> in its JSON form.</param>
internal sealed record DeviceRequest(
    string? Ticket,
    string? PublicKey = null,
    string? Token = null,
    string? Id = null,
    string? State = null,
    string? Home = null,
    string? Page = null,
    JsonElement? Credential = null
);

/// <summary>The identity of the player on a device.</summary>
/// <param name="Account">The device's account, or its guest account.</param>
/// <param name="Device">The device's id.</param>
/// <param name="Key">The key for its signatures on the mesh, base64url.</param>
/// <param name="Providers">The providers that the server offers.</param>
/// <param name="Name">The name that a platform has given the player; empty if it has none.</param>
internal sealed record LoginResponse(
    AccountInfo Account,
    string Device,
    string Key,
    IReadOnlyList<ProviderInfo> Providers,
    string Name
);

/// <summary>
/// The routes below <c>/api/account</c>. They take no cookies, so other sites cannot make a browser use them.
/// </summary>
internal sealed class PlayerApi(
    AccountStore store,
    EgregoreWorlds worlds,
    SignIns signIns,
    PlayerLogins logins,
    AccountOptions options,
    Tokens tokens,
    Passkeys passkeys,
    OpenIdProviders providers
)
{
    public const int RequestCost = 15;

    /// <summary>Per IP address. With more calls, a provider might block the game for all players.</summary>
    private const int ProviderCallsPerMinuteMax = 120;

    private static readonly string[] Browsers = ["Edg", "Firefox", "Chrome", "Safari"];
    private static readonly string[] Systems = ["Android", "iPhone", "iPad", "Windows", "Mac", "Linux"];

    private delegate Task<object> Handler(PeerId device, DeviceRequest request, HttpContext context);

    public void Map(RouteGroupBuilder api)
    {
        Post("/login", "Returns a device's player, after signing in with the token if there is one", LoginAsync);
        Post("/passkey/add/begin", "The options for creating a passkey", async (device, _, context) =>
            await passkeys.BeginAddAsync(context, device, (await signIns.RequireFreshAsync(device)).ToString())
        );
        Change("/passkey/add", "Adds a passkey", (device, request, context) =>
            passkeys.AddAsync(context, device, LabelOf(context), request.State, $"{request.Credential}")
        );
        Post("/passkey/use/begin", "The options for signing in with a passkey", async (device, _, context) =>
            await passkeys.BeginSignInAsync(context, device)
        );
        Change("/passkey/use", "Signs in with a passkey", (device, request, context) =>
            passkeys.SignInAsync(context, device, LabelOf(context), request.State, $"{request.Credential}")
        );
        Post("/provider/begin", "Begins a sign-in at a provider", async (device, request, context) =>
                new
                {
                    State = await providers.BeginAsync(
                        context.Request,
                        device,
                        request.Id ?? "",
                        request.Home,
                        request.Page
                    ),
                }
            )
            .WithLimitPerMinute(ProviderCallsPerMinuteMax);
        api.MapGet("/start", providers.StartAsync).ExcludeFromDescription();
        api.MapGet("/callback/{name}", providers.FinishAsync)
            .WithLimitPerMinute(ProviderCallsPerMinuteMax)
            .ExcludeFromDescription();
        Change(
            "/provider/redeem",
            "Signs in with the code that a provider's sign-in has returned",
            (device, request, context) =>
                signIns.SignInAsync(device, LabelOf(context), providers.Redeem(device, request.State))
        );
        Change("/sign-out", "Signs this device out", (device, _, _) => signIns.SignOutAsync(device));
        Change("/revoke", "Signs another device out, and ends its sessions", (device, request, _) =>
            signIns.RevokeAsync(device, PeerId.TryParse(request.Id, out var other) ? other : default)
        );
        Change("/remove-login", "Removes a passkey or a provider", (device, request, _) =>
            signIns.RemoveLoginAsync(device, request.Id ?? "")
        );
        Post("/export", "The player's data, and the names of what the game keeps from it", ExportAsync);
        Change("/delete", "Deletes the account and its rows", (device, _, _) => DeleteAsync(device)).WithCost(25);

        RouteHandlerBuilder Post(string path, string summary, Handler handle) =>
            api.MapPost(path, async (DeviceRequest request, HttpContext context) =>
                {
                    var (device, refusal) = await logins.RedeemDeviceAsync(request.Ticket);
                    return refusal ?? await handle(device, request, context);
                })
                .WithSummary(summary);

        RouteHandlerBuilder Change(
            string path,
            string summary,
            Func<PeerId, DeviceRequest, HttpContext, Task> change
        ) => Post(path, summary, async (device, request, context) =>
            {
                await change(device, request, context);
                return new { };
            });
    }

    /// <summary>An endpoint filter that turns refusals and outages into problem details with a code.</summary>
    public async ValueTask<object?> AnswerAsync(EndpointFilterInvocationContext invocation, EndpointFilterDelegate next)
    {
        invocation.HttpContext.Response.Headers.CacheControl = "no-store";
        try
        {
            return await next(invocation);
        }
        catch (AccountRefusal refusal)
        {
            return refusal.ToResponse();
        }
        catch (Exception e) when (AccountStore.IsOutage(e))
        {
            store.ReportOutage(e);
            return AccountRefusal.Unreachable().ToResponse();
        }
    }

    /// <summary>Builds a device's label from fixed words, so that no client-supplied text is stored.</summary>
    private static string LabelOf(HttpContext context)
    {
        var agent = context.Request.Headers.UserAgent.ToString();
        var browser = Array.Find(Browsers, agent.Contains)?.Replace("Edg", "Edge", StringComparison.Ordinal) ?? "App";
        return Array.Find(Systems, agent.Contains) is { } system ? $"{browser} on {system}" : browser;
    }

    private async Task<object> LoginAsync(PeerId device, DeviceRequest request, HttpContext context)
    {
        if (request.Token is { } token)
            await signIns.SignInAsync(device, LabelOf(context), await tokens.VerifyAsync(token, store.NowMs));
        var account = await store.LogInAsync(device) ?? throw AccountRefusal.SignedOut();
        var key = logins.Certify(request.PublicKey, device, account.Player) ?? throw AccountRefusal.WrongKey();
        account = account.WithAllBans(logins, store.NowMs);
        return new LoginResponse(account, device.ToString(), key, providers.All, options.NameOf(account));
    }

    private async Task<object> ExportAsync(PeerId device, DeviceRequest request, HttpContext context)
    {
        var account = await store.FindByDeviceAsync(device) ?? throw AccountRefusal.SignedOut();
        try
        {
            var rows = JsonSerializer.SerializeToElement(
                await worlds.ExportAccountAsync(account.Player),
                GameJson.Options
            );
            return new
            {
                account = account.WithAllBans(logins, store.NowMs),
                rows,
                leftOut = worlds.ExportOmissions,
                sanction = logins.SanctionOf(account.Player, store.NowMs),
            };
        }
        catch (InvalidOperationException)
        {
            const string Text = "Your data cannot be read at the moment. Try again.";
            throw new AccountRefusal(StatusCodes.Status503ServiceUnavailable, "storage-unavailable", Text);
        }
    }

    private async Task DeleteAsync(PeerId device)
    {
        var player = await signIns.DeleteAsync(device);
        try
        {
            await worlds.DeleteAccountRowsAsync(player);
        }
        catch (InvalidOperationException)
        {
            // The account is gone. AccountUpkeep retries erasing the rows, and logs each failure.
        }
    }
}
