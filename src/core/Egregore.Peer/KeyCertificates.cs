using Egregore.Wire;

namespace Egregore.Peer;

/// <summary>
/// Has the host verify players' signatures. A certified key (<see cref="PlayerKeys"/>) takes two steps the first time:
/// the server's signature in it, and then the device's. The callers bound the number of requests that wait.
/// </summary>
internal sealed class KeyCertificates(ClientCore client)
{
    private const int KnownMax = 256;

    // Whole keys: one with a damaged certificate must not be passed on to peers that would blame this client for it.
    private readonly Dictionary<PeerId, byte[]> _known = [];
    private readonly Dictionary<uint, Waiting> _waiting = [];

    /// <summary>From the server's welcome. While it is empty, no certified key is valid.</summary>
    public ReadOnlyMemory<byte> ServerKey { get; set; }

    /// <summary>As <see cref="IClientCoreHost.Verify"/>, for either kind of key.</summary>
    public void Verify(uint request, ReadOnlySpan<byte> key, ReadOnlySpan<byte> signature, ReadOnlySpan<byte> bytes)
    {
        if (
            key.Length != PlayerKeys.CertifiedBytes
            || (_known.TryGetValue(PeerId.FromPublicKey(key), out var known) && key.SequenceEqual(known))
        )
        {
            client.Host.Verify(request, PlayerKeys.Point(key), signature, bytes);
            return;
        }

        var own = client.NextRequest();
        _waiting[own] = new Waiting(request, key.ToArray(), signature.ToArray(), bytes.ToArray());
        client.Host.Verify(own, ServerKey.Span, PlayerKeys.Signature(key), PlayerKeys.SigningBytes(key));
    }

    /// <summary>Takes the second step, if the request was for a certificate.</summary>
    public void OnVerified(uint request, bool isValid)
    {
        if (!_waiting.Remove(request, out var waiting))
            return;
        if (!isValid)
        {
            client.Verified(waiting.Request, valid: false, client.NowMs);
            return;
        }

        if (_known.Count >= KnownMax)
            _known.Clear();
        _known[PeerId.FromPublicKey(waiting.Key)] = waiting.Key;
        Verify(waiting.Request, waiting.Key, waiting.Signature, waiting.Bytes);
    }

    private sealed record Waiting(uint Request, byte[] Key, byte[] Signature, byte[] Bytes);
}
