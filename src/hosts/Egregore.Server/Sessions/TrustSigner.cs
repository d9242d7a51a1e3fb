using Egregore.Server.Identity;
using Egregore.Wire;

namespace Egregore.Server.Sessions;

/// <summary>Signs one snapshot of trust for all players, every ten minutes if somebody asks. Any thread.</summary>
internal sealed class TrustSigner(ServerOptions options, Conduct conduct) : IDisposable
{
    private readonly Lock _lock = new();
    private readonly EcdsaP256 _key = TruthKey.Load(options);
    private TrustSnapshot? _signed;

    public TrustSnapshot Current(long nowMs)
    {
        lock (_lock)
        {
            if (_signed?.IsOld(nowMs) == false)
                return _signed;
            var snapshot = conduct.Snapshot(nowMs);
            return _signed = snapshot with
            {
                PublicKey = _key.PublicKey,
                Signature = _key.Sign(snapshot.SigningBytes()),
            };
        }
    }

    public void Dispose() => _key.Dispose();
}
