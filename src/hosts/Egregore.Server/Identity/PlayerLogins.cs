using Egregore.Authority.Identity;
using Egregore.Authority.Routing;

namespace Egregore.Server.Identity;

/// <summary>Finds the player behind a ticket, for HTTP routes. A ticket itself names only a device.</summary>
internal sealed class PlayerLogins(Tickets tickets, AccountDirectory? accounts = null)
{
    /// <summary>Takes a ticket, once.</summary>
    /// <returns>The player, who may be banned, or else the response that says why there is none.</returns>
    public async Task<(PeerId Player, IResult? Refusal)> RedeemAsync(string? ticket)
    {
        if (tickets.TryRedeem(ticket, out var device) is var result and not IdentityResult.Ok)
            return Refuse(StatusCodes.Status401Unauthorized, "refused", Texts.OfTicket(result));
        if (accounts is null)
            return (device, null);
        var found = new TaskCompletionSource<Login?>();
        accounts.Find(device, found.SetResult);
        return await found.Task switch
        {
            null => Refuse(StatusCodes.Status503ServiceUnavailable, "unreachable", Texts.NoAccounts),
            { Refusal.Code: Wire.RefusalCode.SignedOut } => Refuse(
                StatusCodes.Status403Forbidden,
                "signed-out",
                Login.Revoked
            ),
            var login => (login.Player, null),
        };
    }

    private static (PeerId, IResult?) Refuse(int status, string code, string text) =>
        (default, TypedResults.Problem(text, statusCode: status, extensions: [new("code", code)]));
}
