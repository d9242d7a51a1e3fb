using Egregore.Payments.Server.Accounting;
using Egregore.Payments.Server.Money;
using Egregore.Payments.Server.Trade;
using Egregore.Payments.Server.Views;
using Egregore.Server.Access;

namespace Egregore.Payments.Server.Api;

/// <summary>The request body of the operator's POST routes. Each route reads the fields that it needs.</summary>
/// <param name="Credits">The amount of a grant or payout, or the total received for a manual deposit.</param>
/// <param name="Reference">A bank's or a blockchain's reference, a reason, or the id that makes a grant unique.</param>
/// <param name="Force">Overrides the refusals <c>spent</c>, <c>reference</c> and <c>unpaid</c>.</param>
/// <param name="SentMs">When a lost payout was sent, in milliseconds since 1970.</param>
internal sealed record BooksRequest(long Credits = -1, string? Reference = null, bool Force = false, long SentMs = 0);

/// <summary>The routes for holders of an API key. The audit log records each change with its target.</summary>
internal static class BooksApi
{
    public static void Map(RouteGroupBuilder api, PaymentSystem payments)
    {
        var database = payments.Database;
        Get("/overview", "Liabilities, disputes, mismatches and alerts", () =>
            database.ReadAsync(sql => Overview.Read(sql, payments))
        );
        Get("/verify", "Checks every invariant of the ledger", () => database.ReadAsync(Audit.Verify));
        Get("/ledger.csv", "All entries of the ledger", () => ExportAsync(payments));
        Get("/players/{id}", "The wallet of a player, or of a deposit's owner", (string id) =>
            database.ReadAsync(sql => new Wallet(sql, payments, Deposits.OwnerOf(sql, id) ?? Input.Player(id)))
        );
        Post("/reconcile", "Compares the books with the provider's statement now", () => payments.ReconcileAsync());
        Post("/pause", "Stops purchases, releases and payouts", () => database.WriteAsync(Pauses.Pause));
        Post("/resume", "Reconciles, and ends a pause", () => payments.ResumeAsync());
        Post("/references/block", "Blocks the reference of a returned manual payment", (BooksRequest? body) =>
            database.WriteAsync(sql => Recovery.BlockReference(sql, body?.Reference))
        );

        Change("/players/{id}/grant", "Grants free credit", (id, body) =>
            payments.Shop.GrantAsync(Input.Player(id), Input.Text(body.Reference, "reference"), body.Credits)
        );
        Change("/players/{id}/payout", "Books a manual payout that a restored ledger lacks", (id, body) =>
            database.WriteAsync(sql =>
                Recovery.BookManualPayout(sql, Input.Player(id), body.Credits, body.Reference, body.SentMs)
            )
        );
        Change("/players/{id}/freeze", "Freezes a wallet", (id, _) =>
            database.WriteAsync(sql => sql.Freeze(Input.Player(id), Freezes.ByOperator))
        );
        Change("/players/{id}/unfreeze", "Unfreezes a wallet", (id, _) =>
            payments.Shop.UnfreezeAsync(Input.Player(id))
        );
        Change("/orders/{id}/refund", "Refunds a purchase in credits", (id, _) =>
            payments.Shop.RefundAsync(id, buyer: null)
        );
        Change("/orders/{id}/release", "Releases a prize or a blocked order", (id, _) =>
            payments.Shop.ReleaseAsync(id)
        );
        Change("/orders/{id}/repay", "Returns the withheld part of a refund", (id, body) =>
            database.WriteAsync(sql => Withholding.Repay(sql, id, body.Force))
        );
        Change("/deposits/{id}/refund", "Refunds a deposit through Stripe", (id, body) =>
            payments.Deposits.RefundAsync(id, body.Force)
        );
        Change("/deposits/{id}/record", "Records a manual deposit", (id, body) =>
            payments.Deposits.RecordAsync(id, body.Credits, body.Reference, body.Force)
        );
        Change("/payouts/{id}/record", "Records a manual payout", (id, body) =>
            payments.Payouts.RecordAsync(id, body.Reference)
        );
        Change("/payouts/{id}/decline", "Declines a payout that was not sent", (id, body) =>
            payments.Payouts.DeclineAsync(id, body.Reference)
        );
        Change("/mismatches/{id}/dismiss", "Dismisses a mismatch", (id, _) =>
            database.WriteAsync(sql => Reconciliation.Dismiss(sql, id))
        );

        void Get(string path, string summary, Delegate handle) =>
            api.MapGet(path, handle).WithSummary(summary).RequireApiKey(ApiRoles.Auditor);

        void Post(string path, string summary, Delegate handle) =>
            api.MapPost(path, handle).WithSummary(summary).RequireApiKey(ApiRoles.Host);

        void Change(string path, string summary, Func<string, BooksRequest, Task> change) =>
            Post(path, summary, (string id, BooksRequest? body) => change(Input.Text(id, "id"), body ?? new()));
    }

    /// <summary>Through a temporary file, so that a slow download does not hold a snapshot open.</summary>
    private static async Task<IResult> ExportAsync(PaymentSystem payments)
    {
        var options = new FileStreamOptions { Access = FileAccess.ReadWrite, Options = FileOptions.DeleteOnClose };
        var file = new FileStream(Path.GetTempFileName(), options);
        try
        {
            await using (var csv = new StreamWriter(file, leaveOpen: true))
                await payments.Database.ReadAsync(sql => Audit.Export(sql, csv));
            file.Position = 0;
            return Results.File(file, "text/csv", "ledger.csv");
        }
        catch
        {
            await file.DisposeAsync();
            throw;
        }
    }
}
