namespace Egregore.Peer;

/// <summary>
/// Signatures and verifications that wait for the host, with their callbacks. Each user has its own queue, so a flood
/// of one kind cannot block another.
/// </summary>
/// <param name="client">Numbers the requests.</param>
/// <param name="pendingMax">The most signatures that may wait, and the most verifications.</param>
internal sealed class CryptoQueue(ClientCore client, int pendingMax)
{
    private readonly Dictionary<uint, Pending> _signing = [];
    private readonly Dictionary<uint, Pending> _verifying = [];

    public bool CanSign => _signing.Count < pendingMax;

    public bool CanVerify => _verifying.Count < pendingMax;

    /// <summary>Check <see cref="CanSign"/> first. The callback gets no bytes if the host cannot sign.</summary>
    public void Sign(ReadOnlySpan<byte> bytes, Action<ReadOnlyMemory<byte>> then) =>
        client.Host.Sign(Add(_signing, then), bytes);

    /// <summary>Check <see cref="CanVerify"/> first.</summary>
    public void Verify(
        ReadOnlySpan<byte> publicKey,
        ReadOnlySpan<byte> signature,
        ReadOnlySpan<byte> bytes,
        Action<bool> then
    ) => client.Certificates.Verify(Add(_verifying, then), publicKey, signature, bytes);

    /// <summary>Completes the request, if it is in this queue.</summary>
    public void OnSigned(uint request, ReadOnlySpan<byte> signature)
    {
        if (_signing.Remove(request, out var pending))
            ((Action<ReadOnlyMemory<byte>>)pending.Then)(signature.ToArray());
    }

    /// <summary>Completes the request, if it is in this queue.</summary>
    public void OnVerified(uint request, bool isValid)
    {
        if (_verifying.Remove(request, out var pending))
            ((Action<bool>)pending.Then)(isValid);
    }

    /// <summary>Drops the requests that were made before a time, without calling back.</summary>
    public void DropBefore(long timeMs)
    {
        Drop(_signing);
        Drop(_verifying);

        void Drop(Dictionary<uint, Pending> requests)
        {
            foreach (var (request, pending) in requests)
            {
                if (pending.AtMs < timeMs)
                    requests.Remove(request);
            }
        }
    }

    private uint Add(Dictionary<uint, Pending> requests, Delegate then)
    {
        var request = client.NextRequest();
        requests[request] = new Pending(then, client.NowMs);
        return request;
    }

    private sealed class Pending(Delegate then, long atMs)
    {
        public Delegate Then => then;

        public long AtMs => atMs;
    }
}
