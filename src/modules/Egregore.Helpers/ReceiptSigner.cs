using Egregore.Server;
using Egregore.Server.Identity;
using Egregore.Wire;
using Egregore.Work;

namespace Egregore.Helpers;

/// <summary>
/// Signs receipts with truth's key, so many a second: a signature costs some 30 us, and helpers that do thousands of
/// tasks a second have the ledger.
/// </summary>
internal sealed class ReceiptSigner(ServerOptions server, HelpersOptions options) : IDisposable
{
    private readonly EcdsaP256 _key = TruthKey.Load(server);
    private long _second;
    private int _signed;

    public ReadOnlyMemory<byte> PublicKey => _key.PublicKey;

    /// <summary>The signature; empty: none is due, or there were enough this second.</summary>
    public byte[] Sign(PeerId owner, in Receipt receipt, long nowMs)
    {
        if (nowMs / 1_000 != _second)
            (_second, _signed) = (nowMs / 1_000, 0);
        if (receipt.Credits == 0 || _signed >= options.ReceiptsSignedPerSecond)
            return [];
        _signed++;
        Span<byte> bytes = stackalloc byte[ReceiptBytes.Size];
        ReceiptBytes.Write(bytes, owner, receipt, (ulong)nowMs);
        return _key.Sign(bytes);
    }

    public void Dispose() => _key.Dispose();
}
