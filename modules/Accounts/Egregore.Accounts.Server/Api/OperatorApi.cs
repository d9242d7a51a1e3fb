using Egregore.Server.Access;

namespace Egregore.Accounts.Server.Api;

/// <summary>The request body for a ban.</summary>
/// <param name="Days">How long it lasts; fractions are allowed.</param>
/// <param name="Reason">The reason shown to the player.</param>
internal sealed record BanRequest(double Days, string? Reason);

/// <summary>The routes below <c>/api/accounts</c>, for holders of an API key. Each returns the account.</summary>
internal static class OperatorApi
{
    public static void Map(RouteGroupBuilder api, EgregoreAccounts accounts)
    {
        api.MapGet("/{player}", (string player) => ChangeAsync(player, _ => Task.CompletedTask))
            .WithSummary("A player's account")
            .RequireApiKey(ApiRoles.Auditor);
        api.MapPut("/{player}/roles/{role}", (string player, string role) =>
                ChangeAsync(player, id => accounts.GrantAsync(id, role))
            )
            .WithSummary("Grants a role")
            .RequireApiKey(ApiRoles.Host);
        api.MapDelete("/{player}/roles/{role}", (string player, string role) =>
                ChangeAsync(player, id => accounts.RevokeAsync(id, role))
            )
            .WithSummary("Revokes a role")
            .RequireApiKey(ApiRoles.Host);
        api.MapPut("/{player}/ban", (string player, BanRequest ban) =>
                ChangeAsync(player, id =>
                    accounts.BanAsync(id, TimeSpan.FromDays(Math.Clamp(ban.Days, 0, 1e6)), ban.Reason ?? "")
                )
            )
            .WithSummary("Bans a player from all worlds")
            .RequireApiKey(ApiRoles.Host);
        api.MapDelete("/{player}/ban", (string player) => ChangeAsync(player, accounts.UnbanAsync))
            .WithSummary("Ends a ban")
            .RequireApiKey(ApiRoles.Host);

        async Task<AccountInfo> ChangeAsync(string id, Func<PeerId, Task> change)
        {
            if (!PeerId.TryParse(id, out var player))
                throw AccountRefusal.Bad("A player's id has 32 hexadecimal digits. Players find theirs at /account.");
            try
            {
                await change(player);
            }
            catch (ArgumentException e)
            {
                throw AccountRefusal.Bad(e.Message);
            }

            return await accounts.FindAsync(player);
        }
    }
}
