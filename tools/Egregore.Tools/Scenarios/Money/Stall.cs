using Egregore.Payments;
using Egregore.Server.Seams;

namespace Egregore.Tools.Scenarios.Money;

/// <summary>A game that counts how often each order reaches it.</summary>
internal sealed partial class Stall : Game
{
    public static readonly Product[] Products =
    [
        new("gems", "Gems", 300) { IsConsumable = true },
        new("polish", "Rejected unless the buyer owns gems", 100),
    ];

    [Table(Scope = Scope.Game, Private = true)]
    public sealed partial record Arrival([Key] string Order, int Purchases, int Refunds);

    public override IReadOnlyList<Module> Modules =>
        [
            new PaymentsModule
            {
                Products = Products,
                OnPurchase = (ctx, purchase) =>
                {
                    if (purchase.Item == "polish" && !ctx.Owns(purchase.Player, "gems"))
                        throw ctx.Reject("Buy gems first.");
                    Count(purchase, 1, 0);
                },
                OnRefund = (_, purchase) => Count(purchase, 0, 1),
            },
        ];

    private void Count(Purchase purchase, int purchases, int refunds)
    {
        var old = Arrivals.Find(purchase.Order) ?? new(purchase.Order, 0, 0);
        Arrivals.Put(new(old.Order, old.Purchases + purchases, old.Refunds + refunds));
    }
}

/// <summary>Stands in for the content module.</summary>
internal sealed class MemoryCatalog : IAssetCatalog
{
    private readonly List<CatalogAsset> _assets = [];

    public HashSet<string> Removed { get; } = [];

    public List<ContestResult> Contests { get; } = [];

    public string Add(PeerId author, string original = "")
    {
        var id = $"{_assets.Count:x16}".PadRight(64, 'a');
        _assets.Add(new(id, author, "map", $"Map {_assets.Count}") { Original = original });
        return id;
    }

    public CatalogAsset? Find(string id) => Removed.Contains(id) ? null : _assets.Find(one => one.Id == id);

    public IReadOnlyList<string> MadeBy(PeerId author) =>
        [.. _assets.Where(one => one.Author == author).Select(one => one.Id)];

    public IReadOnlyList<string> TakenDown() => [.. Removed.Select(id => id[..IAssetCatalog.ShortIdLength])];

    public Task RestoreAsync(ReadOnlyMemory<byte> upload) => throw new NotSupportedException("It loses no asset.");

    public IReadOnlyList<ContestResult> ContestsEndedBy(long timeMs) => Contests;
}
