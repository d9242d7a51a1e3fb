using System.Text.Json;
using Egregore.Payments.Server.Api;
using Egregore.Payments.Server.Views;
using Egregore.Server.Seams;

namespace Egregore.Payments.Server;

/// <summary>The payments' part in an export or a deletion of a player. The ledger keeps its entries.</summary>
internal sealed class WalletData(PaymentSystem payments) : IPlayerData
{
    public string Name => "wallet";

    public Task<JsonElement> ExportAsync(PeerId player) =>
        payments.Database.ReadAsync(sql =>
            JsonSerializer.SerializeToElement(new Wallet(sql, payments, player, isWhole: true), ResponseFilter.Json)
        );

    public Task EraseAsync(PeerId player) => payments.Market.WithdrawAllAsync(player);
}
