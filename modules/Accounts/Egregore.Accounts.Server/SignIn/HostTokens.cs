using System.Text;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Protocols;
using Microsoft.IdentityModel.Protocols.OpenIdConnect;
using Microsoft.IdentityModel.Tokens;

namespace Egregore.Accounts.Server.SignIn;

/// <summary>Verifies the host's own JSON Web Tokens (RFC 7519).</summary>
internal sealed class HostTokens
{
    private const int LengthMax = 8 * 1024;
    private const int ClockSkewMs = 60_000;

    /// <summary>A used token is remembered until it expires, so its lifetime must be short.</summary>
    private const int LifetimeHoursMax = 24;

    private readonly JsonWebTokenHandler _handler = new() { MaximumTokenSizeInBytes = LengthMax };
    private readonly TokenOptions _options;
    private readonly TokenValidationParameters _rules;
    private readonly ProviderHttp _http;

    public HostTokens(AccountOptions options, ProviderHttp http)
    {
        _options = options.Token;
        _http = http;
        _rules = new TokenValidationParameters
        {
            ValidAudience = _options.Audience,
            ValidateIssuer = _options.Authority.Length > 0,
            // VerifyAsync checks the times, on the server's own clock.
            LifetimeValidator = (_, _, _, _) => true,
        };
        if (_options.Secret.Length > 0)
        {
            _rules.IssuerSigningKey = new SymmetricSecurityKey(Encoding.UTF8.GetBytes(_options.Secret));
        }
        else if (_options.IsSet)
        {
            _rules.ConfigurationManager = new ConfigurationManager<OpenIdConnectConfiguration>(
                ProviderHttp.DiscoveryOf(_options.Authority).AbsoluteUri,
                new OpenIdConnectConfigurationRetriever(),
                new HttpDocumentRetriever(http.Client) { RequireHttps = !new Uri(_options.Authority).IsLoopback }
            );
        }
    }

    /// <exception cref="AccountRefusal">The token is not valid, or its issuer does not answer.</exception>
    public async Task<Proof> VerifyAsync(string token, long nowMs)
    {
        if (!_options.IsSet)
            throw AccountRefusal.BadToken("This server accepts no tokens. Set Accounts:Token:Secret or Authority.");
        if (_rules.ConfigurationManager is { } keys)
            await _http.CallAsync("The issuer of the token", () => keys.GetBaseConfigurationAsync(default));
        var result = await _handler.ValidateTokenAsync(token, _rules);
        if (!result.IsValid || result.SecurityToken is not JsonWebToken jwt)
            throw AccountRefusal.BadToken(TextOf(result.Exception));
        var (beginsMs, endsMs) = (MsOf(jwt.ValidFrom), MsOf(jwt.ValidTo));
        var problem =
            jwt.ValidTo == default ? "The token has no expiry (exp)."
            : endsMs + ClockSkewMs < nowMs ? "The token has expired. Ask for a new one."
            : beginsMs - ClockSkewMs > nowMs ? "The token is not valid yet (nbf)."
            : endsMs - ClockSkewMs > nowMs + (LifetimeHoursMax * 3_600_000L)
                ? $"The token must expire within {LifetimeHoursMax} hours."
            : null;
        if (problem is not null)
            throw AccountRefusal.BadToken(problem);
        var proof = Proof.Of(Proof.Token, result.ClaimsIdentity, _options.RolesClaim)
            ?? throw AccountRefusal.BadToken("The token needs a subject (sub) of 1 to 255 characters.");
        // Identify the token by its payload: a valid signature can be re-encoded by anyone.
        return proof with { Once = (jwt.EncodedPayload, endsMs + ClockSkewMs) };
    }

    private static long MsOf(DateTime utc) => (long)(utc - DateTime.UnixEpoch).TotalMilliseconds;

    private static string TextOf(Exception? exception) =>
        exception switch
        {
            SecurityTokenInvalidAudienceException => "The token is for another service (aud).",
            SecurityTokenInvalidIssuerException => "The token is from another issuer (iss).",
            SecurityTokenInvalidSignatureException => "The token's signature is not valid.",
            _ => $"The token is not a signed JSON Web Token of at most {LengthMax} characters.",
        };
}
