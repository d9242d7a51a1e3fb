using System.ComponentModel.DataAnnotations;
using System.Text;

namespace Egregore.Accounts.Server;

/// <summary>The configuration section <c>Accounts</c>. Guests and passkeys work without any of it.</summary>
public sealed record AccountOptions : IValidatableObject
{
    /// <summary>
    /// OpenID Connect providers by name, each with <c>Authority</c>, <c>ClientId</c> and <c>ClientSecret</c>. A name
    /// has 1 to 32 lower-case letters, digits and hyphens. Logins are stored under it, so never reuse it for another
    /// provider.
    /// </summary>
    public IReadOnlyDictionary<string, ProviderOptions> Providers { get; init; } =
        new Dictionary<string, ProviderOptions>();

    /// <summary>
    /// The exact URLs of further pages on which players may use a provider or a passkey, without a query. The server's
    /// own <c>/</c> and <c>/account</c> are always allowed. Never list a page that shares its origin with third-party
    /// pages, as on most portals: each of them could take accounts over.
    /// </summary>
    public IReadOnlyList<string> SignInPages { get; init; } = [];

    /// <summary>The host's own tokens.</summary>
    public TokenOptions Token { get; init; } = new();

    /// <summary>
    /// The domain that passkeys belong to, such as <c>example.com</c> for all its subdomains. Changing it makes
    /// existing passkeys useless. With it, the server's own subdomain must be in <c>HostNames</c>. Empty: the host name
    /// of the page.
    /// </summary>
    public string PasskeyDomain { get; init; } = "";

    /// <inheritdoc/>
    public IEnumerable<ValidationResult> Validate(ValidationContext validationContext)
    {
        foreach (var page in SignInPages.Where(page => SignIn.SignInPages.Parse(page) is null))
        {
            yield return new(
                $"SignInPages has '{page}'; use an absolute URL without a query, such as https://play.example/",
                [nameof(SignInPages)]
            );
        }

        foreach (var (name, provider) in Providers)
        {
            var isName =
                name is { Length: > 0 and <= 32 } and not (Proof.Passkey or Proof.Token)
                && name.All(c => char.IsAsciiLetterLower(c) || char.IsAsciiDigit(c) || c == '-');
            var problem =
                !isName ? " needs a name of 1 to 32 lower-case letters, digits and hyphens, not passkey or token"
                : !IsAuthority(provider.Authority) ? ":Authority must be the provider's address, https://…"
                : provider.ClientId.Length == 0 ? ":ClientId must be the id that the provider gave you"
                : null;
            if (problem is not null)
                yield return new($"Providers:{name}{problem}", [nameof(Providers)]);
        }
    }

    /// <summary>Signing keys come from the authority, so plain HTTP is allowed only for this machine.</summary>
    internal static bool IsAuthority(string text) =>
        Uri.TryCreate(text, UriKind.Absolute, out var url)
        && url is { Scheme: "https" } or { Scheme: "http", IsLoopback: true };
}

/// <summary>An OpenID Connect provider. Its redirect URI is <c>SERVER/api/account/callback/NAME</c>.</summary>
public sealed record ProviderOptions
{
    /// <summary>The issuer's address, below which <c>.well-known/openid-configuration</c> is found.</summary>
    public string Authority { get; init; } = "";

    /// <summary>The id that the provider gave the game.</summary>
    public string ClientId { get; init; } = "";

    /// <summary>The game's secret at the provider. Empty for a public client.</summary>
    public string ClientSecret { get; init; } = "";

    /// <summary>The scopes to ask for, separated by spaces.</summary>
    public string Scopes { get; init; } = "openid profile";

    /// <summary>The claim of the ID token that lists roles, read at each sign-in. Empty: it grants none.</summary>
    public string RolesClaim { get; init; } = "";
}

/// <summary>JSON Web Tokens with which the host's own site signs players in: <c>join({ token })</c>.</summary>
public sealed record TokenOptions : IValidatableObject
{
    /// <summary>The key of tokens that are signed with HS256: at least 32 bytes of text.</summary>
    public string Secret { get; init; } = "";

    /// <summary>
    /// An alternative to a secret: the address of an issuer that publishes its keys by OpenID discovery.
    /// </summary>
    public string Authority { get; init; } = "";

    /// <summary>
    /// The value that the <c>aud</c> claim must contain. Required, so that tokens for other services are refused.
    /// </summary>
    public string Audience { get; init; } = "";

    /// <summary>The claim that lists roles, read from each token. Empty: tokens grant none.</summary>
    public string RolesClaim { get; init; } = "roles";

    internal bool IsSet => Secret.Length + Authority.Length > 0;

    /// <inheritdoc/>
    public IEnumerable<ValidationResult> Validate(ValidationContext validationContext)
    {
        if (Secret.Length > 0 && Authority.Length > 0)
            yield return new("Secret and Authority are both set; use only one", [nameof(Secret)]);
        if (Secret.Length > 0 && Encoding.UTF8.GetByteCount(Secret) < 32)
            yield return new("Secret must have at least 32 bytes", [nameof(Secret)]);
        if (Authority.Length > 0 && !AccountOptions.IsAuthority(Authority))
            yield return new("Authority must be the issuer's address, https://…", [nameof(Authority)]);
        if (IsSet && Audience.Length == 0)
            yield return new("Audience must match the aud claim of the tokens", [nameof(Audience)]);
    }
}
