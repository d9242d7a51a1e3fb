using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using Egregore.Accounts;
using Egregore.Modules;

namespace Egregore.Payments;

/// <summary>
/// Credits, a shop, a marketplace for players' assets, and payouts; see docs/guides/payments.md. Without a payment
/// provider, it uses play money. It adds <see cref="AccountsModule"/> unless the game lists it.
/// </summary>
[ServerModule("Egregore.Accounts.Server.AccountsServer, Egregore.Accounts.Server")]
[ServerModule("Egregore.Payments.Server.PaymentsServer, Egregore.Payments.Server")]
[Experimental("EGPREVIEW001", Message = "Payments have never run against Stripe's servers.")]
public sealed partial class PaymentsModule : Module
{
    /// <summary>The item that the winner of a contest receives. Its entitlement counts the wins.</summary>
    public const string ContestBadge = "badge:contest";

    internal const int MinuteMs = 60_000;
    internal const string NoPlayTime = "Your play time is used up. Get more in the shop, at /market.";

    /// <summary>What a player owns, and how many times. A page receives its own player's rows.</summary>
    [Table(Scope = Scope.Game)]
    public sealed partial record Entitlement([Key] string Id, [Owner, Index] PeerId Player, string Item, int Count);

    /// <summary>
    /// A player's remaining minutes. The current minute ends at <c>PaidUntilMs</c>, and is paid for <c>Rooms</c> and
    /// for <c>SpareRooms</c> more.
    /// </summary>
    [Table(Scope = Scope.Game)]
    public sealed partial record PlayTime(
        [Key, Owner] PeerId Player,
        int Minutes,
        long PaidUntilMs,
        ImmutableArray<string> Rooms,
        int SpareRooms
    );

    /// <summary>Makes deliveries idempotent. A revoked or cancelled order has an inactive row.</summary>
    [Table(Scope = Scope.Game, Private = true)]
    public sealed partial record DeliveredOrder([Key] string Order, bool IsActive, int PlayMinutes);

    /// <summary>An asset of the marketplace, for <see cref="PaymentRules.MayUse"/>.</summary>
    [Table(Scope = Scope.Game, Private = true)]
    public sealed partial record ListedAsset([Key] string Asset, PeerId Seller, bool HasPrice, long Version);

    /// <summary>What the game sells. Default: nothing.</summary>
    public IReadOnlyList<Product> Products { get; init; } = [];

    /// <summary>The play time that each player starts with, if a product sells some. Default 0.</summary>
    public int FreePlayMinutes { get; init; }

    /// <summary>
    /// How many rooms at once one minute of play time covers, 1 to 32. Further rooms cost further minutes, so a group
    /// cannot share one account's time. The main world counts as one room. Default 2: a lobby and a match.
    /// </summary>
    public int RoomsPerPlayMinute { get; init; } = 2;

    /// <summary>
    /// Runs exactly once for each purchase, as a reducer of the main world, so write shared tables. If it
    /// rejects, the buyer is refunded. If it throws, it is retried, and the operator gets an alert.
    /// </summary>
    public Action<ReducerContext, Purchase>? OnPurchase { get; init; }

    /// <summary>
    /// Runs exactly once when a delivered purchase is refunded or charged back. Rejecting does not stop the refund.
    /// </summary>
    public Action<ReducerContext, Purchase>? OnRefund { get; init; }

    /// <inheritdoc/>
    public override bool PaysAuthors => true;

    /// <summary>Whether a product adds play time, so that players need some to join.</summary>
    public bool SellsPlayTime => Products.Any(product => product.PlayMinutes > 0);

    /// <inheritdoc/>
    public override WorldModule? CreateWorld(IWorldModuleContext world)
    {
        if (SellsPlayTime && world.IsHostedByPlayer)
        {
            throw new EgregoreEnvironmentException(
                "This game sells play time, which needs a server. Join the game's server, or remove PlayMinutes from "
                    + "its products."
            );
        }
        return SellsPlayTime ? new PlayMeter(world) : null;
    }

    /// <inheritdoc/>
    public override IReadOnlyList<Module> Complete(IReadOnlyList<Module> modules)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(FreePlayMinutes);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(RoomsPerPlayMinute);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(RoomsPerPlayMinute, 32);
        var ids = new HashSet<string>();
        foreach (var product in Products)
        {
            if ((product.Problem ?? (ids.Add(product.Id) ? null : "its id is used twice")) is { } problem)
                throw new ArgumentException($"The product '{product.Id}' of PaymentsModule is invalid: {problem}.");
        }
        return modules.Any(module => module is AccountsModule) ? modules : [.. modules, new AccountsModule()];
    }

    /// <inheritdoc/>
    protected override void OnJoin(ReducerContext ctx)
    {
        if (!SellsPlayTime || ctx.IsBot(ctx.Sender))
            return;
        if (ctx.Db.Definition.Modules.OfType<Module>().Any(one => one.Controls(ctx, ctx.Sender)))
            return;
        if (!ctx.IsRebuild && PayMinute(ctx, ctx.Sender) == 0)
            throw ctx.Reject(NoPlayTime);
    }

    /// <inheritdoc/>
    protected override void OnLeave(ReducerContext ctx)
    {
        var room = ctx.Db.Definition.Options.Room;
        if (SellsPlayTime && PlayTimes.Find(ctx.Sender) is { } time && time.Rooms.Contains(room))
            Store(ctx, time with { Rooms = time.Rooms.Remove(room), SpareRooms = time.SpareRooms + 1 });
    }

    /// <summary>Returns the result of <see cref="PaymentRules.MayUse"/> for the calling player.</summary>
    [Reducer]
    private bool MayUseAsset(ReducerContext ctx, string asset) => ctx.MayUse(ctx.Sender, asset);

    /// <summary>Gives a player an item, once for each order. Tests can call it in place of a purchase.</summary>
    [Reducer(Internal = true)]
    private void DeliverPurchase(ReducerContext ctx, string order, PeerId player, string item)
    {
        if (DeliveredOrders.Find(order) is { IsActive: false })
            throw ctx.Reject("The game has declined this purchase.");
        if (DeliveredOrders.Contains(order))
            return;
        var minutes = Products.FirstOrDefault(product => product.Id == item)?.PlayMinutes ?? 0;
        DeliveredOrders.Insert(new(order, IsActive: true, minutes));
        Add(player, item, 1, minutes);
        OnPurchase?.Invoke(ctx, new(order, player, item));
    }

    /// <summary>Rules out the delivery of an order. It rejects if that has happened already.</summary>
    [Reducer(Internal = true)]
    private void CancelPurchase(ReducerContext ctx, string order)
    {
        if (DeliveredOrders.Find(order) is { IsActive: true })
            throw ctx.Reject("This purchase has been delivered.");
        DeliveredOrders.Put(new(order, IsActive: false, PlayMinutes: 0));
    }

    /// <summary>Takes an order's item back, once.</summary>
    [Reducer(Internal = true)]
    private void RevokePurchase(ReducerContext ctx, string order, PeerId player, string item, bool runsOnRefund)
    {
        var delivered = DeliveredOrders.Find(order);
        DeliveredOrders.Put(new(order, IsActive: false, PlayMinutes: 0));
        if (delivered is not { IsActive: true })
            return;
        Add(player, item, -1, -delivered.PlayMinutes);
        if (runsOnRefund)
            OnRefund?.Invoke(ctx, new(order, player, item));
    }

    /// <summary>Records whether an asset has a price. An older version is ignored.</summary>
    [Reducer(Internal = true)]
    private void SetAssetListing(ReducerContext ctx, string asset, PeerId seller, bool hasPrice, long version)
    {
        if (version >= (ListedAssets.Find(asset)?.Version ?? 0))
            ListedAssets.Put(new(asset, seller, hasPrice, version));
    }

    /// <summary>Returns the time up to which a player has paid, or removes the player and returns 0.</summary>
    [Reducer(Internal = true)]
    private long UsePlayTime(ReducerContext ctx, PeerId player)
    {
        var paidUntilMs = PayMinute(ctx, player);
        if (paidUntilMs == 0)
            ctx.Kick(player, NoPlayTime);
        return paidUntilMs;
    }

    // Each minute is paid in advance, so leaving early saves nothing.
    private long PayMinute(ReducerContext ctx, PeerId player)
    {
        var (time, room) = (PlayTimeOf(player), ctx.Db.Definition.Options.Room);
        if (time.PaidUntilMs <= ctx.WorldTimeMs)
            time = time with { PaidUntilMs = ctx.WorldTimeMs + MinuteMs, Rooms = [], SpareRooms = 0 };
        if (time.Rooms.Contains(room))
            return time.PaidUntilMs;
        if (time.SpareRooms == 0)
            time = time with { Minutes = time.Minutes - 1, SpareRooms = RoomsPerPlayMinute };
        if (time.Minutes < 0)
            return 0;
        Store(ctx, time with { Rooms = time.Rooms.Add(room), SpareRooms = time.SpareRooms - 1 });
        return time.PaidUntilMs;
    }

    private void Store(ReducerContext ctx, PlayTime time)
    {
        ctx.AllowInLoadedRoom<PlayTime>();
        PlayTimes.Put(time);
    }

    private PlayTime PlayTimeOf(PeerId player) => PlayTimes.Find(player) ?? new(player, FreePlayMinutes, 0, [], 0);

    private void Add(PeerId player, string item, int count, int minutes)
    {
        var id = PaymentRules.KeyOf(player, item);
        count += Entitlements.Find(id)?.Count ?? 0;
        if (count > 0)
            Entitlements.Put(new(id, player, item, count));
        else
            Entitlements.Delete(id);
        if (minutes != 0 && PlayTimeOf(player) is var time)
            PlayTimes.Put(time with { Minutes = int.CreateSaturating((long)time.Minutes + minutes) });
    }
}
