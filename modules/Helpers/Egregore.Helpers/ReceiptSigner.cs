using Egregore.Kernels.Work;
using Egregore.Protocol;
using Egregore.Tasks.Work;

namespace Egregore.Helpers;

/// <summary>Signs receipts for pay with the server's key, which it owns.</summary>
internal sealed class ReceiptSigner(EcdsaP256 key) : IDisposable
{
    // A signature takes about 30 µs. Further receipts are sent unsigned, but their pay counts.
    private const int SignedPerSecond = 500;

    private TokenBucket _signatures = new(SignedPerSecond, SignedPerSecond, nowMs: 0);

    public ReadOnlyMemory<byte> PublicKey => key.PublicKey;

    public WorkReceipt Sign(PeerId owner, Receipt receipt, long nowMs)
    {
        Span<byte> signed = stackalloc byte[ReceiptBytes.Size];
        ReceiptBytes.Write(signed, owner, receipt, (ulong)nowMs);
        return new WorkReceipt
        {
            Lease = receipt.Lease,
            Kernel = receipt.Kernel.IsNone ? null : receipt.Kernel.ToArray(),
            Verdict = receipt.Verdict,
            Fuel = receipt.Fuel,
            Credits = receipt.Credits,
            Time = (ulong)nowMs,
            Text = receipt.Text ?? "",
            Signature = receipt.Credits != 0 && _signatures.TryTake(1, nowMs) ? key.Sign(signed) : null,
        };
    }

    public void Dispose() => key.Dispose();
}
