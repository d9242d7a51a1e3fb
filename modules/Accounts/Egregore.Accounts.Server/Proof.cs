using System.Security.Claims;
using System.Security.Cryptography;
using System.Text;

namespace Egregore.Accounts.Server;

/// <summary>A verified claim of identity: a passkey's signature, a provider's answer or a token.</summary>
/// <param name="Provider">As in <see cref="LoginInfo"/>.</param>
/// <param name="Subject">As in <see cref="LoginInfo"/>.</param>
/// <param name="Label">As in <see cref="LoginInfo"/>.</param>
/// <param name="Roles">The roles that the provider grants.</param>
internal sealed record Proof(string Provider, string Subject, string Label, IReadOnlyList<string> Roles)
{
    public const string Passkey = "passkey";
    public const string Token = "token";

    /// <summary>The maximum number of roles from one source: the operator, or one login.</summary>
    public const int RolesMax = 32;

    private const int SubjectLengthMax = 255;
    private const int LabelLengthMax = 64;

    /// <summary>A single-use value, and the time until which it must be remembered; null if there is none.</summary>
    public (string Text, long EndsMs)? Once { get; init; }

    /// <summary>A passkey's public key and counter, as JSON.</summary>
    public string PasskeyJson { get; init; } = "";

    public static string IdOf(string provider, string subject) => Hash($"{provider}\n{subject}");

    public static string Hash(string text) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)));

    public static bool IsRole(string role) =>
        role.Length is > 0 and <= 64 && role.All(c => char.IsAsciiLetterOrDigit(c) || c is '_' or '.' or ':' or '-');

    /// <summary>Reads verified claims; null if they have no valid subject. Invalid role names are ignored.</summary>
    public static Proof? Of(string provider, ClaimsIdentity claims, string rolesClaim)
    {
        var subject = claims.FindFirst("sub")?.Value;
        if (subject is not { Length: > 0 and <= SubjectLengthMax } || subject.Any(char.IsControl))
            return null;
        var label = (claims.FindFirst("name") ?? claims.FindFirst("preferred_username"))?.Value ?? "";
        var roles = claims.Claims.Where(claim => rolesClaim.Length > 0 && claim.Type == rolesClaim);
        return new Proof(
            provider,
            subject,
            Clean(label, LabelLengthMax),
            [.. roles.Select(claim => claim.Value).Where(IsRole).Distinct().Take(RolesMax)]
        );
    }

    /// <summary>Truncates a text, and removes its control characters.</summary>
    public static string Clean(string text, int lengthMax) =>
        string.Concat(text.EnumerateRunes().Where(rune => !Rune.IsControl(rune)).Take(lengthMax));
}
