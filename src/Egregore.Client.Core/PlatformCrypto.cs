using Egregore.Protocol;

namespace Egregore.Client.Core;

/// <summary>
/// Has the platform sign and verify, and runs a callback with each answer. Callers bound the requests that wait.
/// </summary>
/// <remarks>
/// A certified key (<see cref="PlayerKeys"/>) takes two verifications the first time: the server's signature in it, and
/// then the device's.
/// </remarks>
internal sealed class PlatformCrypto(IClientPlatform platform)
{
    private const int CertifiedMax = 256;

    // Whole keys: one with a damaged certificate must not be forwarded to peers that would blame this client for it.
    private readonly Dictionary<PeerId, byte[]> _certified = [];
    private readonly Dictionary<uint, Delegate> _callbacks = [];
    private uint _request;

    /// <summary>From the server's welcome. While it is empty, no certified key is valid.</summary>
    public ReadOnlyMemory<byte> ServerKey { get; set; }

    /// <summary>The callback gets no bytes if the platform cannot sign.</summary>
    public void Sign(ReadOnlySpan<byte> bytes, Action<ReadOnlyMemory<byte>> then) => platform.Sign(Add(then), bytes);

    public void Verify(
        ReadOnlySpan<byte> key,
        ReadOnlySpan<byte> signature,
        ReadOnlySpan<byte> bytes,
        Action<bool> then
    )
    {
        if (
            key.Length != PlayerKeys.CertifiedBytes
            || (_certified.TryGetValue(PeerId.FromPublicKey(key), out var known) && key.SequenceEqual(known))
        )
        {
            platform.Verify(Add(then), PlayerKeys.Point(key), signature, bytes);
        }
        else
        {
            VerifyCertificate(key.ToArray(), signature.ToArray(), bytes.ToArray(), then);
        }
    }

    public void OnSigned(uint request, ReadOnlySpan<byte> signature)
    {
        if (_callbacks.Remove(request, out var then))
            ((Action<ReadOnlyMemory<byte>>)then)(signature.ToArray());
    }

    public void OnVerified(uint request, bool isValid)
    {
        if (_callbacks.Remove(request, out var then))
            ((Action<bool>)then)(isValid);
    }

    private void VerifyCertificate(byte[] key, byte[] signature, byte[] bytes, Action<bool> then)
    {
        var request = Add(new Action<bool>(OnCertificate));
        platform.Verify(request, ServerKey.Span, PlayerKeys.Signature(key), PlayerKeys.SigningBytes(key));

        void OnCertificate(bool isValid)
        {
            if (!isValid)
            {
                then(false);
                return;
            }

            if (_certified.Count >= CertifiedMax)
                _certified.Clear();
            _certified[PeerId.FromPublicKey(key)] = key;
            Verify(key, signature, bytes, then);
        }
    }

    private uint Add(Delegate then)
    {
        _callbacks[++_request] = then;
        return _request;
    }
}
