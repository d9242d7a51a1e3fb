using System.Globalization;
using System.Security.Claims;
using System.Security.Cryptography;
using System.Text.Encodings.Web;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authentication.OpenIdConnect;
using Microsoft.Extensions.Options;
using Microsoft.IdentityModel.Protocols.OpenIdConnect;

namespace Egregore.Accounts.Server.SignIn;

/// <summary>The name and title for a provider's sign-in button.</summary>
internal sealed record ProviderInfo(string Name, string Title);

/// <summary>
/// Signs in with OpenID Connect, by the authorization code flow with PKCE. ASP.NET Core's handler speaks the protocol.
/// It is not registered as a scheme, so the authentication of a host's own application stays as it is.
/// </summary>
/// <remarks>
/// A device begins a sign-in with its ticket. The result returns to one of the <see cref="SignInPages"/>, as a sealed
/// code in the fragment of its address, and only that device can redeem it. So a code from an attacker's link reaches a
/// page that discards it, and a stolen or planted code signs nobody in.
/// </remarks>
internal sealed class OpenIdProviders : IOptionsMonitor<OpenIdConnectOptions>
{
    public const string CallbackPath = "/api/account/callback/";

    private const int CodeLifetimeMs = 300_000;
    private const int StartLifetimeMs = 60_000;
    private const string DeviceKey = "egregore.device";
    private const string HomeKey = "egregore.home";

    private readonly Dictionary<string, OpenIdConnectOptions> _handlers = [];
    private readonly ProviderHttp _http;
    private readonly Seal _codes;
    private readonly Seal _starts;
    private readonly SignInPages _pages;
    private readonly TimeProvider _time;
    private readonly ILoggerFactory _logs;

    public OpenIdProviders(
        AccountOptions options,
        ProviderHttp http,
        Seal seal,
        SignInPages pages,
        TimeProvider time,
        ILoggerFactory logs
    )
    {
        _http = http;
        _pages = pages;
        _time = time;
        _logs = logs;
        (_codes, _starts) = (seal.For("code"), seal.For("start"));
        All =
        [
            .. options.Providers.Keys.Select(name => new ProviderInfo(
                name,
                CultureInfo.InvariantCulture.TextInfo.ToTitleCase(name)
            )),
        ];
        foreach (var info in All)
        {
            var handler = _handlers[info.Name] = Configure(info, options.Providers[info.Name]);
            new OpenIdConnectPostConfigureOptions(seal).PostConfigure(info.Name, handler);
        }
    }

    public IReadOnlyList<ProviderInfo> All { get; }

    OpenIdConnectOptions IOptionsMonitor<OpenIdConnectOptions>.CurrentValue => throw new NotSupportedException();

    private long NowMs => _time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Begins a sign-in, and makes sure that the provider answers before the page leaves the game.</summary>
    /// <returns>The state for <see cref="StartAsync"/>.</returns>
    /// <exception cref="AccountRefusal">
    /// The provider is unknown or does not answer, or the page may not sign in.
    /// </exception>
    public async Task<string> BeginAsync(HttpRequest request, PeerId device, string name, string? home, string? page)
    {
        var title = Find(name).Title;
        (home, page) = _pages.RequirePage(request, home, page);
        await _http.CallAsync(title, () =>
            _http.Client.GetByteArrayAsync(ProviderHttp.DiscoveryOf(_handlers[name].Authority!))
        );
        return _starts.Close(new Start(device.ToString(), name, home, page), NowMs + StartLifetimeMs);
    }

    /// <summary>Sends the browser to the provider.</summary>
    /// <exception cref="AccountRefusal">
    /// The state is forged or has expired, or a link on another site led here.
    /// </exception>
    public async Task StartAsync(HttpContext context, string state)
    {
        var (device, name, home, page) = _starts.Open<Start>(state, NowMs).Value;
        // The request that began the sign-in could name any host, but this one comes from the player's browser.
        _pages.RequirePage(context.Request, home, page);
        // Browsers report a navigation's origin. A link on another site must not pass for the server's own page.
        var isOwnPage = page.StartsWith(home + "/", StringComparison.Ordinal);
        if (isOwnPage && context.Request.Headers["Sec-Fetch-Site"] is [not "same-origin"])
            throw AccountRefusal.Failed("This sign-in did not begin here. Go to the game, and sign in there.");
        var title = Find(name).Title;
        var properties = new AuthenticationProperties { RedirectUri = page };
        (properties.Items[DeviceKey], properties.Items[HomeKey]) = (device, home);
        try
        {
            await (await HandlerAsync(context, name)).ChallengeAsync(properties);
        }
        catch (Exception e)
            when (ProviderHttp.IsOutage(e) || e is InvalidOperationException or OpenIdConnectProtocolException)
        {
            Fail(context, properties, title, e);
        }
    }

    /// <summary>Handles the provider's response, and sends the browser back to its page.</summary>
    public async Task FinishAsync(HttpContext context, string name) =>
        await (await HandlerAsync(context, Find(name).Name)).HandleRequestAsync();

    /// <exception cref="AccountRefusal">The code is forged, has expired, or belongs to another device.</exception>
    public Proof Redeem(PeerId device, string? code)
    {
        var (grant, endsMs) = _codes.Open<Grant>(code, NowMs);
        return grant.Device == device.ToString()
            ? grant.Proof with
            {
                Once = (grant.Nonce, endsMs),
            }
            : throw AccountRefusal.Failed("This sign-in began in another browser. Try again.");
    }

    OpenIdConnectOptions IOptionsMonitor<OpenIdConnectOptions>.Get(string? name) => _handlers[name!];

    IDisposable? IOptionsMonitor<OpenIdConnectOptions>.OnChange(Action<OpenIdConnectOptions, string?> listener) => null;

    private ProviderInfo Find(string name) =>
        All.FirstOrDefault(provider => provider.Name == name)
        ?? throw AccountRefusal.Bad(
            $"Accounts:Providers has no such name; it has {string.Join(", ", _handlers.Keys.DefaultIfEmpty("none"))}."
        );

    private async Task<OpenIdConnectHandler> HandlerAsync(HttpContext context, string name)
    {
        var handler = new OpenIdConnectHandler(this, _logs, HtmlEncoder.Default, UrlEncoder.Default);
        await handler.InitializeAsync(new AuthenticationScheme(name, name, typeof(OpenIdConnectHandler)), context);
        return handler;
    }

    private OpenIdConnectOptions Configure(ProviderInfo info, ProviderOptions provider)
    {
        var options = new OpenIdConnectOptions
        {
            Authority = provider.Authority,
            ClientId = provider.ClientId,
            ClientSecret = provider.ClientSecret.Length > 0 ? provider.ClientSecret : null,
            CallbackPath = CallbackPath + info.Name,
            ResponseType = OpenIdConnectResponseType.Code,
            ResponseMode = OpenIdConnectResponseMode.Query,
            RequireHttpsMetadata = !new Uri(provider.Authority).IsLoopback,
            MapInboundClaims = false,
            DisableTelemetry = true,
            Backchannel = _http.Client,
        };
        options.Scope.Clear();
        foreach (var scope in provider.Scopes.Split(' ', StringSplitOptions.RemoveEmptyEntries).Prepend("openid"))
            options.Scope.Add(scope);
        // The provider's response is a top-level GET. Behind a proxy, the server knows neither its scheme nor its path
        // prefix.
        foreach (var cookie in new[] { options.CorrelationCookie, options.NonceCookie })
        {
            (cookie.SameSite, cookie.Path) = (SameSiteMode.Lax, "/");
            cookie.SecurePolicy = CookieSecurePolicy.SameAsRequest;
        }

        options.Events.OnRedirectToIdentityProvider = redirect =>
        {
            redirect.ProtocolMessage.RedirectUri = redirect.Properties.Items[HomeKey] + CallbackPath + info.Name;
            return Task.CompletedTask;
        };
        options.Events.OnTicketReceived = ticket =>
        {
            ticket.HandleResponse();
            // The handler has moved the address out of the properties.
            var properties = ticket.Properties!;
            properties.RedirectUri = ticket.ReturnUri;
            if (Proof.Of(info.Name, (ClaimsIdentity)ticket.Principal!.Identity!, provider.RolesClaim) is { } proof)
            {
                var grant = new Grant(proof, properties.Items[DeviceKey]!, RandomNumberGenerator.GetHexString(32));
                var code = _codes.Close(grant, NowMs + CodeLifetimeMs);
                ticket.Response.Redirect($"{properties.RedirectUri}#egregore-code={code}");
            }
            else
            {
                Fail(ticket.HttpContext, properties, info.Title, new InvalidDataException("its subject is not valid"));
            }

            return Task.CompletedTask;
        };
        options.Events.OnRemoteFailure = failure =>
        {
            failure.HandleResponse();
            if (failure.Properties?.RedirectUri is null)
                throw AccountRefusal.Failed("This sign-in did not begin here. Go back to the game, and try again.");
            Fail(failure.HttpContext, failure.Properties, info.Title, failure.Failure!);
            return Task.CompletedTask;
        };
        return options;
    }

    private void Fail(HttpContext context, AuthenticationProperties properties, string title, Exception cause)
    {
        _http.LogFailure(title, cause);
        var text = ProviderHttp.IsOutage(cause)
            ? AccountRefusal.Unavailable(title).Message
            : $"{title} did not sign you in. Nothing has changed.";
        context.Response.Redirect($"{properties.RedirectUri}#egregore-problem={Uri.EscapeDataString(text)}");
    }

    private sealed record Start(string Device, string Provider, string Home, string Page);

    private sealed record Grant(Proof Proof, string Device, string Nonce);
}
