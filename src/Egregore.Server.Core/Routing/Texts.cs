using Egregore.Protocol;
using Egregore.Server.Core.Identity;

namespace Egregore.Server.Core.Routing;

/// <summary>The texts of refusals.</summary>
internal static class Texts
{
    public const string NoAccounts = "Accounts cannot be reached at the moment. Try again.";

    private const string NoLogins = "the cluster's database does not answer: try again";

    private static readonly string[] Errors =
    [
        .. Enum.GetValues<VerifyError>().Select(error => "not a valid message: " + error),
    ];

    /// <summary>The refusal code for an invalid challenge or ticket.</summary>
    public static RefusalCode CodeOf(IdentityResult result) =>
        result switch
        {
            IdentityResult.Ok => RefusalCode.None,
            IdentityResult.Malformed => RefusalCode.Malformed,
            IdentityResult.Replayed => RefusalCode.Replayed,
            IdentityResult.Overloaded => RefusalCode.Overloaded,
            IdentityResult.Unavailable => RefusalCode.StorageUnavailable,
            _ => RefusalCode.Unauthenticated,
        };

    public static string OfTicket(IdentityResult result) =>
        result switch
        {
            IdentityResult.Expired => "the ticket has expired: request a new one",
            IdentityResult.Replayed => "the ticket was used before",
            IdentityResult.Overloaded => "too many tickets in use",
            IdentityResult.Unavailable => NoLogins,
            IdentityResult.Malformed => "not a ticket",
            _ => "the ticket was not issued here",
        };

    public static string OfChallenge(IdentityResult result) =>
        result switch
        {
            IdentityResult.Expired => "the challenge has expired: request a new one",
            IdentityResult.Replayed => "the challenge was used before",
            IdentityResult.Unavailable => NoLogins,
            IdentityResult.Overloaded => "too many challenges in use",
            IdentityResult.Malformed =>
                "publicKey is a raw P-256 point of 65 bytes, signature 64 bytes r||s, challenge as it was given; "
                    + "all base64url",
            _ => "the signature does not match the key and the challenge",
        };

    public static string Of(VerifyError error) =>
        (int)error < Errors.Length ? Errors[(int)error] : "not a valid message";
}
