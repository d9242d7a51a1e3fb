namespace Egregore.Payments.Server.Providers;

/// <summary>Leaves each deposit and payout open until the operator records it.</summary>
internal sealed class ManualProvider : IPaymentProvider
{
    public PaymentProvider Name => PaymentProvider.Manual;

    public Task<ProviderLink> BeginCheckoutAsync(string deposit, string tag, long credits) =>
        Task.FromResult(new ProviderLink(deposit, ""));

    public Task<PaymentStatus?> GetPaymentAsync(string checkout, IReadOnlyList<string> disputes) =>
        Task.FromResult<PaymentStatus?>(null);

    public Task<string?> RefundAsync(string payment) =>
        Task.FromResult<string?>("Send the money back yourself, and record the deposit with 0 credits.");

    public Task<ProviderLink> OnboardAsync(PeerId player, string? payee, string? details) =>
        Task.FromResult(new ProviderLink(Input.Text(details?.Trim(), "bank account or wallet address"), ""));

    public Task<string?> FindTransferAsync(string payout) => Task.FromResult<string?>(null);

    public Task<PayoutResult?> PayAsync(string payout, string tag, string payee, long credits) =>
        Task.FromResult<PayoutResult?>(null);

    public Notice? ReadWebhook(string body, IHeaderDictionary headers, long nowMs) =>
        throw PaymentRefusal.Unknown("webhook");

    public Task<List<Notice>> ListNoticesAsync(long sinceMs) => Task.FromResult<List<Notice>>([]);

    public Task<List<Movement>?> ListMovementsAsync(long sinceMs) => Task.FromResult<List<Movement>?>(null);
}
