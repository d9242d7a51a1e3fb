using System.Buffers.Text;
using Egregore.Protocol;
using Egregore.Server.Core.Identity;
using Egregore.Server.Core.Immunity;
using Egregore.Server.Core.Routing;
using Egregore.Server.Core.Sessions;
using Egregore.Server.Core.Telemetry;
using Egregore.Server.Regions;

namespace Egregore.Server.Identity;

/// <summary>
/// Authenticates players in HTTP routes, by a ticket from <c>/api/session/ticket</c>. A ticket names a device, and
/// works once. Get it by dependency injection. Thread-safe.
/// </summary>
public sealed class PlayerLogins
{
    private readonly Tickets _tickets;
    private readonly TrustSigner _signer;
    private readonly ReputationService _reputation;
    private readonly Lazy<OperatorSanctions> _sanctions;
    private readonly AccountDirectory? _accounts;
    private readonly RegionKey? _regions;

    internal PlayerLogins(
        Tickets tickets,
        TrustSigner signer,
        ReputationService reputation,
        Lazy<OperatorSanctions> sanctions,
        AccountDirectory? accounts,
        RegionKey? regions
    )
    {
        _regions = regions;
        _tickets = tickets;
        _signer = signer;
        _reputation = reputation;
        _sanctions = sanctions;
        _accounts = accounts;
    }

    /// <summary>Problem details with a <c>code</c>. It is counted in the metric of refusals.</summary>
    public static IResult Refuse(int status, string code, string text)
    {
        ServerMeter.Refused(RefusalCode.Unauthenticated);
        return TypedResults.Problem(text, statusCode: status, extensions: [new("code", code)]);
    }

    /// <summary>Redeems a ticket.</summary>
    /// <returns>Its device, which may be revoked; or the response that says why not.</returns>
    public async Task<(PeerId Device, IResult? Refusal)> RedeemDeviceAsync(string? ticket)
    {
        if (_regions is not null && _regions.TryRedeemVoucher(ticket, out var vouched))
            return (vouched, null);
        var (result, device) = await _tickets.RedeemAsync(ticket);
        return result switch
        {
            IdentityResult.Ok => (device, null),
            IdentityResult.Unavailable => (default, Unreachable(Texts.OfTicket(result))),
            _ => (default, Refuse(StatusCodes.Status401Unauthorized, "refused", Texts.OfTicket(result))),
        };
    }

    /// <summary>Redeems a ticket, and finds the player of its device.</summary>
    /// <returns>The player, who may be banned, and its device; or the response that says why not.</returns>
    public async Task<(PeerId Player, PeerId Device, IResult? Refusal)> RedeemAsync(string? ticket)
    {
        var (device, refusal) = await RedeemDeviceAsync(ticket);
        if (refusal is not null || _accounts is null)
            return (device, device, refusal);
        var found = new TaskCompletionSource<Login?>();
        _accounts.Find(device, found.SetResult);
        return await found.Task switch
        {
            null => (default, default, Unreachable(Texts.NoAccounts)),
            { Refusal.Code: RefusalCode.SignedOut } => (
                default,
                default,
                Refuse(StatusCodes.Status403Forbidden, "signed-out", Login.Revoked)
            ),
            var login => (login.Player, device, null),
        };
    }

    /// <summary>Certifies that a device's key signs for a player; see <see cref="PlayerKeys"/>.</summary>
    /// <returns>The certified key as base64url, or null if <paramref name="publicKey"/> is not the device's.</returns>
    public string? Certify(string? publicKey, PeerId device, PeerId player)
    {
        var point = new byte[EcdsaP256.PublicKeyBytes];
        return FixedBase64.TryDecode(publicKey, point) && PeerId.FromPublicKey(point) == device
            ? Base64Url.EncodeToString(_signer.Certify(point, player))
            : null;
    }

    /// <summary>A player's current sanction, and the state of its appeal.</summary>
    public PenaltyInfo SanctionOf(PeerId player, long nowMs) => _reputation.Describe(player, nowMs);

    /// <summary>A player's ban by the console or by the anti-cheat, whichever ends last; null if it has none.</summary>
    public (long EndsMs, string Reason)? BanOf(PeerId player, long nowMs)
    {
        var ban = _sanctions.Value.BanOf(player);
        if (_reputation.FindPenalty(player, nowMs) is { Step: PenaltyStep.Removal } cheat && cheat.UntilMs > ban.EndsMs)
            ban = (cheat.UntilMs, cheat.Reason);
        return ban.EndsMs > nowMs ? ban : null;
    }

    private static IResult Unreachable(string text) =>
        Refuse(StatusCodes.Status503ServiceUnavailable, "unreachable", text);
}
