using Egregore.Authority.Identity;
using Egregore.Authority.Routing;

namespace Egregore.Server.Identity;

/// <summary>Finds the player behind a ticket, for HTTP routes. A ticket itself names only a device.</summary>
internal sealed class PlayerLogins(Tickets tickets, AccountDirectory? accounts = null)
{
    /// <summary>Takes a ticket, once.</summary>
    /// <returns>The player, who may be banned, and its device; or the response that says why not.</returns>
    public async Task<(PeerId Player, PeerId Device, IResult? Refusal)> RedeemAsync(string? ticket)
    {
        var (result, device) = await tickets.RedeemAsync(ticket);
        if (result == IdentityResult.Unavailable)
            return Refuse(StatusCodes.Status503ServiceUnavailable, "unreachable", Texts.OfTicket(result));
        if (result != IdentityResult.Ok)
            return Refuse(StatusCodes.Status401Unauthorized, "refused", Texts.OfTicket(result));
        if (accounts is null)
            return (device, device, null);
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
            var login => (login.Player, device, null),
        };
    }

    private static (PeerId, PeerId, IResult?) Refuse(int status, string code, string text) =>
        (default, default, TypedResults.Problem(text, statusCode: status, extensions: [new("code", code)]));
}
