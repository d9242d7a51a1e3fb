namespace Egregore.Client.Core;

/// <summary>
/// Bounds the signatures and verifications that wait for the platform. Each user has its own queue, so a flood of one
/// kind cannot block another.
/// </summary>
internal sealed class CryptoQueue(PlatformCrypto crypto)
{
    public const int PendingMax = 64;

    private int _signing;
    private int _verifying;

    public bool CanSign => _signing < PendingMax;

    public bool CanVerify => _verifying < PendingMax;

    /// <summary>Check <see cref="CanSign"/> first. The callback gets no bytes if the platform cannot sign.</summary>
    public void Sign(ReadOnlySpan<byte> bytes, Action<ReadOnlyMemory<byte>> then)
    {
        _signing++;
        crypto.Sign(bytes, signature =>
        {
            _signing--;
            then(signature);
        });
    }

    /// <summary>Check <see cref="CanVerify"/> first.</summary>
    public void Verify(
        ReadOnlySpan<byte> key,
        ReadOnlySpan<byte> signature,
        ReadOnlySpan<byte> bytes,
        Action<bool> then
    )
    {
        _verifying++;
        crypto.Verify(key, signature, bytes, isValid =>
        {
            _verifying--;
            then(isValid);
        });
    }
}
