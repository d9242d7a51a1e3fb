using Egregore.Accounts.Server;
using Egregore.Payments.Server.Trade;
using Egregore.Payments.Server.Views;
using Egregore.Server;
using Egregore.Server.Identity;

namespace Egregore.Payments.Server.Api;

/// <summary>The body of every request of a player. Each route reads the fields that it needs.</summary>
/// <param name="Ticket">From <c>/api/session/ticket</c>. It names the device, and works once.</param>
/// <param name="Id">Chosen by the caller. A request that is repeated with the same id has its effect once.</param>
/// <param name="Item">A product or an asset.</param>
/// <param name="Order">An order of the player.</param>
/// <param name="Credits">The price that the player has seen or set, or the size of a deposit or a payout.</param>
/// <param name="Stars">1 to 5.</param>
/// <param name="Text">A search, or the destination of manual payouts.</param>
/// <param name="View">The order or the selection of a search.</param>
/// <param name="Page">The page of a search, from 0.</param>
/// <param name="Before">The number of the last entry of the history that the caller has.</param>
/// <param name="PayTo">The player who gets a helper's earnings.</param>
internal sealed record WalletRequest(
    string? Ticket,
    string? Id = null,
    string? Item = null,
    string? Order = null,
    long Credits = -1,
    long Stars = 0,
    string? Text = null,
    string? View = null,
    int Page = 0,
    long Before = long.MaxValue,
    string? PayTo = null
);

/// <summary>Players' routes. They take no cookies, so other sites cannot make a browser use them.</summary>
internal sealed class WalletApi(
    PaymentSystem payments,
    PlayerLogins logins,
    EgregoreAccounts accounts,
    Game game,
    EgregoreWorlds worlds
)
{
    private const int PagesMax = 10_000;

    /// <summary>Per IP address. The provider has one rate limit for the whole game.</summary>
    private const int ProviderCallsPerMinuteMax = 120;

    private delegate Task<object?> Handler(Caller caller, WalletRequest request);

    [Flags]
    private enum Needs
    {
        Key = 0,
        NoBan = 1,

        /// <summary>Requires a signed-in player, except with play money.</summary>
        SignIn = 2 | NoBan,
        FreshSignIn = 4 | SignIn,

        /// <summary>Requires the game's provider and account age. Withdrawing money never requires them.</summary>
        Admission = 8 | NoBan,
        Member = SignIn | Admission,
    }

    public void Map(RouteGroupBuilder api)
    {
        var (shop, market, database) = (payments.Shop, payments.Market, payments.Database);
        Post("/wallet", "Balances, history, purchases, sales and payouts", Needs.Key, async (caller, _) =>
        {
            await payments.Payroll.CollectAsync(caller.Device, caller.Player);
            return await database.ReadAsync(sql => new Wallet(sql, payments, caller.Player));
        });
        Post("/history", "Older entries of the history", Needs.Key, async (caller, request) =>
            await database.ReadAsync(sql => Wallet.ReadHistory(sql, caller.Player, request.Before))
        );
        Post("/search", "Products and listings", Needs.Key, SearchAsync);
        Post("/helper", "A helper's earnings; with payTo, names the player who gets them", Needs.Key, HelperAsync);
        Post("/buy", "Buys a product or an asset", Needs.Admission, async (caller, request) =>
        {
            var isConfirmed = await IsConfirmedAsync(caller);
            return new OrderView(
                await shop.BuyAsync(caller.Player, request.Id, request.Item, request.Credits, isConfirmed)
            );
        });
        Post("/return", "Returns an asset", Needs.Key, async (caller, request) =>
            new OrderView(await shop.RefundAsync(request.Order, caller.Player))
        );
        Post("/deposit", "Begins a purchase of credits", Needs.Member, async (caller, request) =>
                await payments.Deposits.BeginAsync(caller.Player, request.Id, request.Credits)
            )
            .WithLimitPerMinute(ProviderCallsPerMinuteMax);
        Post("/onboard", "Sets where payouts go", Needs.FreshSignIn, async (caller, request) =>
                new { Url = await payments.Payouts.OnboardAsync(caller.Player, request.Text) }
            )
            .WithLimitPerMinute(ProviderCallsPerMinuteMax);
        Post("/payout", "Pays out earnings", Needs.SignIn, async (caller, request) =>
            await payments.Payouts.RequestAsync(caller.Player, request.Id, request.Credits)
        );
        Change("/claim", "Claims today's free credits", (caller, _) => shop.ClaimAsync(caller.Player));
        Change("/rate", "Rates a purchased asset", (caller, request) =>
            market.RateAsync(caller.Player, request.Order, request.Stars)
        );
        Change("/list", "Lists an asset, or changes its price", (caller, request) => ListAsync(caller, request, true));
        Change("/withdraw", "Withdraws an asset from sale", (caller, request) => ListAsync(caller, request, false));

        RouteHandlerBuilder Post(string path, string summary, Needs needs, Handler handle) =>
            api.MapPost(path, (WalletRequest request) => AnswerAsync(request, needs, handle)).WithSummary(summary);

        void Change(string path, string summary, Func<Caller, WalletRequest, Task> change) =>
            Post(path, summary, Needs.Member, async (caller, request) =>
            {
                await change(caller, request);
                return null;
            });
    }

    private async Task<object?> AnswerAsync(WalletRequest request, Needs needs, Handler handle)
    {
        var (player, device, refusal) = await logins.RedeemAsync(request.Ticket);
        if (refusal is not null)
            return refusal;
        if (needs.HasFlag(Needs.NoBan))
            Require(await accounts.FindAsync(player), needs);
        if (needs == Needs.FreshSignIn)
            await RequireFreshAsync(new(player, device));
        return await handle(new(player, device), request);
    }

    private async Task RequireFreshAsync(Caller caller)
    {
        if (!await accounts.IsFreshAsync(caller.Device, caller.Player))
            throw PaymentRefusal.SignInRequired("Changing who gets your earnings");
    }

    private async Task<bool> IsConfirmedAsync(Caller caller) =>
        payments.Options.Provider == PaymentProvider.PlayMoney
        || await accounts.IsFreshAsync(caller.Device, caller.Player);

    private void Require(AccountInfo account, Needs needs)
    {
        if (account.Ban is { } ban)
            throw new PaymentRefusal(StatusCodes.Status403Forbidden, "banned", $"You are banned: {ban.Reason}");
        if (needs.HasFlag(Needs.Admission) && accounts.RefusalOf(account) is { } refusal)
            throw new PaymentRefusal(StatusCodes.Status403Forbidden, "not-admitted", refusal);
        if (needs.HasFlag(Needs.SignIn) && account.IsGuest && payments.Options.Provider != PaymentProvider.PlayMoney)
        {
            const string GuestMessage =
                "Sign in or add a passkey on your account page first. A guest's money is lost with its browser's data.";
            throw new PaymentRefusal(StatusCodes.Status403Forbidden, "guest", GuestMessage);
        }
    }

    private async Task<object?> SearchAsync(Caller caller, WalletRequest request)
    {
        var (text, view) = (
            Input.Text(request.Text, "search", lengthMin: 0),
            Input.Text(request.View ?? "popular", "view")
        );
        Input.Number(request.Page, "page", 0, PagesMax);
        var storefront = await payments.Database.ReadAsync(sql =>
            Storefront.Read(sql, payments, caller.Player, text, view, request.Page)
        );
        var account = await accounts.FindAsync(caller.Player);
        return storefront with { PlayMinutes = PlayMinutesOf(caller.Player), Ban = account.Ban };
    }

    private int? PlayMinutesOf(PeerId player) =>
        game.Modules.OfType<PaymentsModule>().Single() is { SellsPlayTime: true } module
            ? worlds.ReadShared(db => db.Table<PaymentsModule.PlayTime, PeerId>().Find(player))?.Minutes
                ?? module.FreePlayMinutes
            : null;

    private async Task<object?> HelperAsync(Caller caller, WalletRequest request)
    {
        if (request.PayTo is { Length: > 0 })
        {
            // A mistyped id would send money to nobody.
            var player = Input.Player(request.PayTo);
            if (payments.Options.Provider != PaymentProvider.PlayMoney && (await accounts.FindAsync(player)).IsGuest)
                throw PaymentRefusal.Unknown("signed-in player. Sign in at /account, and copy the id from there");
            // A stolen device must not redirect its account's earnings.
            var payee = await payments.Database.ReadAsync(sql => Payroll.PayeeOf(sql, caller.Device));
            if (player != caller.Player && player != payee)
                await RequireFreshAsync(caller);
            await payments.Payroll.LinkAsync(caller.Device, player);
        }
        return await payments.Database.ReadAsync(sql => HelperEarnings.Read(sql, payments, caller.Device));
    }

    private async Task ListAsync(Caller seller, WalletRequest request, bool isForSale)
    {
        var isConfirmed = await IsConfirmedAsync(seller);
        await payments.Market.ListAsync(seller.Player, request.Item, request.Credits, isForSale, isConfirmed);
        await payments.Failures.TryAsync("sending listings", payments.Deliveries.SendListingsAsync);
    }

    private readonly record struct Caller(PeerId Player, PeerId Device);
}
