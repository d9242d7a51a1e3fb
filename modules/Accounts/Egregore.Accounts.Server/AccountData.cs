using System.Text.Json;
using Egregore.Accounts.Server.Storage;
using Egregore.Server.Seams;

namespace Egregore.Accounts.Server;

/// <summary>The accounts' part in an operator's export or deletion of a player.</summary>
internal sealed class AccountData(EgregoreAccounts accounts, SignIns signIns) : IPlayerData
{
    public string Name => "account";

    public async Task<JsonElement> ExportAsync(PeerId player) =>
        JsonSerializer.SerializeToElement(await accounts.FindAsync(player), JsonSerializerOptions.Web);

    public Task CloseAsync(PeerId player) => signIns.DeletePlayerAsync(player);
}
