using System.Globalization;
using System.Security.Claims;
using System.Text.Encodings.Web;
using Egregore.Server.Security;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authentication.OpenIdConnect;
using Microsoft.Extensions.Options;
using Microsoft.IdentityModel.Protocols.OpenIdConnect;

namespace Egregore.Accounts.Server.SignIn;

/// <summary>A provider, as a sign-in button needs it.</summary>
internal sealed record ProviderInfo(string Name, string Title);

/// <summary>
/// Signs in with OpenID Connect, by the authorization code flow with PKCE. ASP.NET Core's handler speaks the protocol.
/// It is not registered as a scheme, so the authentication of a host's own application stays as it is.
/// </summary>
/// <remarks>
/// The result returns to the page as a sealed code in the fragment of its address. Redeeming the code takes a secret
/// that the page chose before it left. So a link from an attacker signs in neither the attacker's device as the
/// victim, nor the victim's device as the attacker.
/// </remarks>
internal sealed class OpenIdProviders : IOptionsMonitor<OpenIdConnectOptions>
{
    public const string CallbackPath = "/api/account/callback/";

    private const int CodeMs = 300_000;
    private const int AddressLengthMax = 1_000;
    private const string Challenge = "egregore.challenge";
    private const string Home = "egregore.home";

    private readonly Dictionary<string, OpenIdConnectOptions> _handlers = [];
    private readonly ProviderHttp _http;
    private readonly Seal _codes;
    private readonly OriginPolicy _origins;
    private readonly TimeProvider _time;
    private readonly ILoggerFactory _logs;

    public OpenIdProviders(
        AccountOptions options,
        ProviderHttp http,
        Seal seal,
        OriginPolicy origins,
        TimeProvider time,
        ILoggerFactory logs
    )
    {
        (_http, _codes, _origins, _time, _logs) = (http, seal.For("code"), origins, time, logs);
        All = [.. options.Providers.Select(one => new ProviderInfo(one.Key, TitleOf(one.Key, one.Value)))];
        foreach (var info in All)
        {
            var handler = _handlers[info.Name] = Configure(info, options.Providers[info.Name]);
            new OpenIdConnectPostConfigureOptions(seal).PostConfigure(info.Name, handler);
        }
    }

    public IReadOnlyList<ProviderInfo> All { get; }

    OpenIdConnectOptions IOptionsMonitor<OpenIdConnectOptions>.CurrentValue => throw new NotSupportedException();

    private long NowMs => _time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Makes sure that a provider answers, before the page leaves the game for it.</summary>
    /// <exception cref="AccountRefusal">It is unknown, or does not answer.</exception>
    public Task ProbeAsync(string name) =>
        _http.AskAsync(Find(name).Title, () =>
            _http.Client.GetByteArrayAsync(ProviderHttp.DiscoveryOf(_handlers[name].Authority!))
        );

    /// <summary>Sends the browser to the provider.</summary>
    /// <param name="context">The browser's navigation.</param>
    /// <param name="name">The provider.</param>
    /// <param name="home">This server's address as the browser knows it, with any path prefix.</param>
    /// <param name="page">Where the browser returns to.</param>
    /// <param name="challenge">The SHA-256 of the page's secret, in hexadecimal.</param>
    /// <exception cref="AccountRefusal">The provider is unknown, or an address is not of an allowed origin.</exception>
    public async Task StartAsync(HttpContext context, string name, string home, string page, string challenge)
    {
        var title = Find(name).Title;
        var (server, back) = (Parse(home), Parse(page));
        var (own, other) = (server.GetLeftPart(UriPartial.Authority), back.GetLeftPart(UriPartial.Authority));
        if (!_origins.IsAllowed(own, context.Request.Host) || (other != own && !_origins.IsAllowed(other)))
        {
            throw AccountRefusal.Bad(
                "A sign-in returns only to this server's pages, and to origins set with --origin."
            );
        }

        if (challenge.Length != 64)
            throw AccountRefusal.Bad("The challenge is a SHA-256 hash in hexadecimal.");
        var properties = new AuthenticationProperties { RedirectUri = back.GetLeftPart(UriPartial.Query) };
        properties.Items[Challenge] = challenge;
        properties.Items[Home] = server.GetLeftPart(UriPartial.Path).TrimEnd('/');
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

    /// <summary>Takes the provider's answer, and sends the browser back to its page.</summary>
    public async Task FinishAsync(HttpContext context, string name) =>
        await (await HandlerAsync(context, Find(name).Name)).HandleRequestAsync();

    /// <exception cref="AccountRefusal">The code is forged, has expired, or belongs to another secret.</exception>
    public Proof Redeem(string? code, string? secret)
    {
        var (grant, endsMs) = _codes.Open<Grant>(code, NowMs);
        return Proof.Hash(secret ?? "") == grant.Challenge
            ? grant.Proof with
            {
                Once = (grant.Challenge, endsMs),
            }
            : throw AccountRefusal.Failed("This sign-in began in another browser. Try again.");
    }

    OpenIdConnectOptions IOptionsMonitor<OpenIdConnectOptions>.Get(string? name) => _handlers[name!];

    IDisposable? IOptionsMonitor<OpenIdConnectOptions>.OnChange(Action<OpenIdConnectOptions, string?> listener) => null;

    private static string TitleOf(string name, ProviderOptions provider) =>
        provider.Title.Length > 0 ? provider.Title : CultureInfo.InvariantCulture.TextInfo.ToTitleCase(name);

    private static Uri Parse(string address) =>
        address.Length <= AddressLengthMax
        && Uri.TryCreate(address, UriKind.Absolute, out var url)
        && url is { Host.Length: > 0, UserInfo: "" }
            ? url
            : throw AccountRefusal.Bad(
                $"An address of the sign-in is no URL of at most {AddressLengthMax} characters."
            );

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
        // The answer is a top-level GET. Behind a proxy, the server knows neither its scheme nor its path prefix.
        foreach (var cookie in new[] { options.CorrelationCookie, options.NonceCookie })
        {
            (cookie.SameSite, cookie.Path) = (SameSiteMode.Lax, "/");
            cookie.SecurePolicy = CookieSecurePolicy.SameAsRequest;
        }

        options.Events.OnRedirectToIdentityProvider = redirect =>
        {
            redirect.ProtocolMessage.RedirectUri = redirect.Properties.Items[Home] + CallbackPath + info.Name;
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
                var code = _codes.Close(new Grant(proof, properties.Items[Challenge]!), NowMs + CodeMs);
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
        _http.Note(title, cause);
        var text = ProviderHttp.IsOutage(cause)
            ? AccountRefusal.Unavailable(title).Message
            : $"{title} did not sign you in. Nothing has changed.";
        context.Response.Redirect($"{properties.RedirectUri}#egregore-problem={Uri.EscapeDataString(text)}");
    }

    private sealed record Grant(Proof Proof, string Challenge);
}
