using Egregore.Wire;
using Egregore.Work;

namespace Egregore.Helpers.Lend;

/// <summary>Holds receipts against the key that the server named when it took this helper.</summary>
internal static class ReceiptSignature
{
    /// <summary>Null where the receipt is not signed.</summary>
    public static bool? IsValid(WorkReceipt receipt, HelperWelcome welcome)
    {
        if (receipt.Signature.IsEmpty)
            return null;
        if (receipt.Kernel.Length != KernelHash.Size || welcome.Peer is not { } owner)
            return false;
        Span<byte> bytes = stackalloc byte[ReceiptBytes.Size];
        ReceiptBytes.Write(
            bytes,
            owner,
            new Receipt(
                receipt.Lease,
                KernelHash.Read(receipt.Kernel.Span),
                receipt.Verdict,
                receipt.Fuel,
                receipt.Credits,
                null
            ),
            receipt.Time
        );
        return EcdsaP256.Verify(welcome.PublicKey.Span, bytes, receipt.Signature.Span);
    }
}
