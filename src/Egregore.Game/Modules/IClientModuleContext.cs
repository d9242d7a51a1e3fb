using Egregore.Protocol;
using Egregore.World;

namespace Egregore.Modules;

/// <summary>A client, as one <see cref="ClientModule"/> sees it. Use it on the client's thread only.</summary>
public interface IClientModuleContext
{
    /// <summary>The player's id.</summary>
    PeerId Self { get; }

    /// <summary>
    /// The key to send with a signature: 65 bytes, or 145 on an additional device of an account.
    /// <see cref="PeerId.FromPublicKey"/> turns it into <see cref="Self"/>.
    /// </summary>
    ReadOnlyMemory<byte> PublicKey { get; }

    /// <summary>The client's estimate of the server's clock, in milliseconds since the Unix epoch.</summary>
    long NowMs { get; }

    /// <summary>The other members of the mesh, near or far; at most 1,024.</summary>
    IReadOnlyList<PeerId> Players { get; }

    /// <summary>The players with a link to this client, direct or relayed by the server.</summary>
    IReadOnlyList<PeerId> Linked { get; }

    /// <summary>The server's latest snapshot of reputations, or null if none has arrived.</summary>
    TrustSnapshot? Trust => null;

    /// <summary>The game's tables, reducers and motion; null on a client without a game.</summary>
    WorldDefinition? Definition => null;

    /// <summary>Whether this client can run kernels. Browsers can.</summary>
    bool RunsKernels => false;

    /// <summary>The weight of a player's vote: 0 if this client has seen it cheat recently, otherwise 1.</summary>
    int WeightOf(PeerId player);

    /// <summary>A random number from 0 to <paramref name="exclusiveMax"/> - 1. Do not use it for secrets.</summary>
    int Random(int exclusiveMax);

    /// <summary>
    /// Sends a message of at most 60,000 bytes to this module's <see cref="WorldModule"/>. Messages arrive in order,
    /// and share the rate limit of reducer calls. Unlike calls, they are not repeated after a lost connection.
    /// </summary>
    /// <returns>False if there is no session, the message is too long, or the rate limit is reached.</returns>
    bool SendToServer(ReadOnlySpan<byte> message) => false;

    /// <summary>Sends a signed message of at most 16,000 bytes to all players, by gossip.</summary>
    /// <returns>
    /// False if it is too long, the rate limit is reached, or there is no mesh (see <see cref="Module.NeedsMesh"/>).
    /// </returns>
    bool Publish(ReadOnlySpan<byte> message);

    /// <summary>Sends a message of at most 30,000 bytes to a linked player.</summary>
    /// <returns>False if it is too long, or the player is not linked.</returns>
    bool Send(PeerId player, ReadOnlySpan<byte> message);

    /// <summary>Sends a message of at most 30,000 bytes to any player, through other peers. It may be lost.</summary>
    /// <returns>False if it is too long, or this client has no link.</returns>
    bool Route(PeerId player, ReadOnlySpan<byte> message);

    /// <summary>Signs with the player's key. The callback gets 64 bytes, or none if signing failed.</summary>
    void Sign(ReadOnlySpan<byte> bytes, Action<ReadOnlyMemory<byte>> then);

    /// <summary>Verifies a signature. The callback also gets false if too many verifications are pending.</summary>
    void Verify(
        ReadOnlySpan<byte> publicKey,
        ReadOnlySpan<byte> signature,
        ReadOnlySpan<byte> bytes,
        Action<bool> then
    );

    /// <summary>
    /// Runs a kernel (docs/guides/kernels.md) synchronously. Returns its output, or null if it failed.
    /// </summary>
    /// <param name="kernel">Metered WebAssembly. Pass the same array each time, so that it is compiled once.</param>
    /// <param name="input">The kernel's input.</param>
    /// <param name="fuelMax">The fuel limit. Every machine counts fuel the same way.</param>
    /// <param name="outputBytesMax">The maximum size of the output.</param>
    byte[]? RunKernel(ReadOnlyMemory<byte> kernel, ReadOnlySpan<byte> input, long fuelMax, int outputBytesMax) => null;

    /// <summary>
    /// Stores at most 16 MiB on the player's machine, in place of the previous state, for
    /// <see cref="ClientModule.Restore"/>. A client without storage ignores it.
    /// </summary>
    void Save(ReadOnlySpan<byte> state);

    /// <summary>Sends an event to the page's <c>world.module(name).onEvent</c>.</summary>
    void Emit(ReadOnlySpan<byte> data);
}
