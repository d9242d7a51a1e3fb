using Egregore.Modules;
using Egregore.Protocol;

namespace Egregore.Client.Core;

/// <summary>
/// Performs a client core's I/O: its socket, its peer connections and its signatures. The core calls it only from
/// within a call to the core, and the platform must not call back from there. Spans are valid until the method returns.
/// </summary>
/// <remarks>The link to the peer without an id leads to the server. It needs no STUN or TURN server.</remarks>
public interface IClientPlatform
{
    /// <summary>Sends one message to the server over the open socket.</summary>
    void SendServer(ReadOnlySpan<byte> message);

    /// <summary>Sends one message to a peer over its open direct link.</summary>
    void SendLink(PeerId peer, LinkChannel channel, ReadOnlySpan<byte> message);

    /// <summary>
    /// Makes an offer for a direct link. Local descriptions and candidates come back through
    /// <see cref="ClientCore.LocalSignal"/>.
    /// </summary>
    /// <param name="peer">The peer to dial.</param>
    /// <param name="connection">Tells this attempt from earlier ones; returned with every local signal.</param>
    void Dial(PeerId peer, uint connection);

    /// <summary>
    /// Applies a remote description or candidate. An offer starts an attempt, and a bye ends one.
    /// </summary>
    void RemoteSignal(PeerId peer, uint connection, SignalType type, string data, string mid);

    /// <summary>Closes the peer connection, open or not.</summary>
    void HangUp(PeerId peer);

    /// <summary>Signs with the player's key. The platform must answer with <see cref="ClientCore.Signed"/>.</summary>
    void Sign(uint request, ReadOnlySpan<byte> bytes);

    /// <summary>Verifies a signature. The platform must answer with <see cref="ClientCore.Verified"/>.</summary>
    void Verify(uint request, ReadOnlySpan<byte> publicKey, ReadOnlySpan<byte> signature, ReadOnlySpan<byte> bytes);

    /// <summary>Whether the platform runs kernels for client modules.</summary>
    bool RunsKernels => false;

    /// <summary>As <see cref="IClientModuleContext.RunKernel"/>.</summary>
    byte[]? RunKernel(ReadOnlyMemory<byte> kernel, ReadOnlySpan<byte> input, long fuelMax, int outputBytesMax) => null;
}

/// <summary>The two data channels of a direct link.</summary>
public enum LinkChannel : byte
{
    /// <summary>Ordered, retransmitted.</summary>
    Reliable = 0,

    /// <summary>Unordered, never retransmitted.</summary>
    Motion = 1,
}
