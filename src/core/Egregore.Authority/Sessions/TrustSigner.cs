using Egregore.Wire;

namespace Egregore.Authority.Sessions;

/// <summary>Signs one snapshot of trust for all players, every ten minutes if somebody asks. Any thread.</summary>
internal sealed class TrustSigner(EcdsaP256 key, Conduct conduct) : IDisposable
{
    private readonly Lock _lock = new();
    private TrustSnapshot? _signed;

    public TrustSnapshot Current(long nowMs)
    {
        lock (_lock)
        {
            if (_signed?.IsOld(nowMs) == false)
                return _signed;
            var snapshot = conduct.Snapshot(nowMs);
            return _signed = snapshot with { PublicKey = key.PublicKey, Signature = key.Sign(snapshot.SigningBytes()) };
        }
    }

    public void Dispose() => key.Dispose();
}
