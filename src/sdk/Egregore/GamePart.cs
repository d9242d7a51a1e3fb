using Egregore.Wire;

namespace Egregore;

/// <summary>
/// Something that players' machines do among themselves, also while the server is away. A game brings it along
/// (<see cref="Game.Parts"/>); it runs on every player's machine and speaks with itself on the others.
/// </summary>
/// <remarks>
/// One thread, the participant's. It has no clock, socket or file of its own: <see cref="Host"/> brings all of that.
/// </remarks>
public abstract class GamePart
{
    private IPartHost? _host;

    /// <summary>Its name on the wire, 1 to 32 letters.</summary>
    public abstract string Name { get; }

    /// <summary>The player's machine.</summary>
    /// <exception cref="InvalidOperationException">It has not begun.</exception>
    protected IPartHost Host => _host ?? throw new InvalidOperationException($"{Name} has not begun.");

    /// <summary>Called once, before everything else.</summary>
    public virtual void Begin(IPartHost host) => _host = host;

    /// <summary>
    /// A message from the same part of another player. The sender is certain, the content is not: anybody can change
    /// their program.
    /// </summary>
    /// <param name="from">Who sent it.</param>
    /// <param name="message">Any bytes.</param>
    /// <param name="isDirect">Whether it came for this player alone, and not for all.</param>
    /// <returns>Whether it is worth passing on to others.</returns>
    public abstract bool Receive(PeerId from, ReadOnlySpan<byte> message, bool isDirect);

    /// <summary>
    /// A message that others passed on (<see cref="IPartHost.Route"/>). Nothing proves who sent it.
    /// </summary>
    /// <param name="from">Who is said to have sent it.</param>
    /// <param name="message">Any bytes.</param>
    public virtual void ReceiveRouted(PeerId from, ReadOnlySpan<byte> message) { }

    /// <summary>Called at least ten times a second.</summary>
    public virtual void Tick() { }

    /// <summary>
    /// What it last kept (<see cref="IPartHost.Keep"/>), once it is found; not called if there is nothing. It may be
    /// damaged, or of another version.
    /// </summary>
    public virtual void Restore(ReadOnlySpan<byte> kept) { }

    /// <summary>
    /// The machine is sure that another player breaks the rules, and no server is there to hear it.
    /// </summary>
    /// <param name="kind">What it would tell the server: an accusation with a proof, or a vote.</param>
    /// <param name="message">The FlatBuffer of that kind.</param>
    public virtual void Notice(Kind kind, ReadOnlySpan<byte> message) { }

    /// <summary>The game's page asks something. It answers at once.</summary>
    public virtual byte[] Ask(ReadOnlySpan<byte> question) => [];
}

/// <summary>What a <see cref="GamePart"/> has of the player's machine.</summary>
public interface IPartHost
{
    /// <summary>The player.</summary>
    PeerId Self { get; }

    /// <summary>The player's public key, 65 bytes; its hash is <see cref="Self"/>.</summary>
    ReadOnlyMemory<byte> PublicKey { get; }

    /// <summary>The world's time as this machine knows it, milliseconds since the Unix epoch.</summary>
    long NowMs { get; }

    /// <summary>All players of whom the machine knows, near or far, without its own.</summary>
    IReadOnlyList<PeerId> Players { get; }

    /// <summary>Players with a direct link, or one by way of the server.</summary>
    IReadOnlyList<PeerId> Linked { get; }

    /// <summary>What a player's word weighs, as far as this machine knows; 0: nothing, since it breaks rules.</summary>
    int WeightOf(PeerId player);

    /// <summary>Whom the server trusts, as it last told this machine; null: it has not since the start.</summary>
    TrustSnapshot? Trust => null;

    /// <summary>A random number. Not for secrets.</summary>
    /// <param name="exclusiveMax">Above the largest one.</param>
    int Random(int exclusiveMax);

    /// <summary>
    /// Sends a message to all players, at most 16,000 bytes, signed by this one. False: too long, or too much.
    /// </summary>
    bool Publish(ReadOnlySpan<byte> message);

    /// <summary>Sends a message to a linked player, at most 30,000 bytes. False: too long, or not linked.</summary>
    bool Send(PeerId player, ReadOnlySpan<byte> message);

    /// <summary>
    /// Sends a message to a player who need not be linked, at most 30,000 bytes: others pass it on. It may get lost.
    /// False: too long, or nobody is linked.
    /// </summary>
    bool Route(PeerId player, ReadOnlySpan<byte> message);

    /// <summary>Signs with the player's key; calls back soon, with nothing if it cannot.</summary>
    void Sign(ReadOnlySpan<byte> bytes, Action<ReadOnlyMemory<byte>> then);

    /// <summary>Verifies a signature; calls back soon.</summary>
    void Verify(
        ReadOnlySpan<byte> publicKey,
        ReadOnlySpan<byte> signature,
        ReadOnlySpan<byte> bytes,
        Action<bool> then
    );

    /// <summary>Whether this machine runs kernels. Tabs do.</summary>
    bool RunsKernels => false;

    /// <summary>Runs a kernel (docs/kernels.md) at once; gives its answer, or null if it failed.</summary>
    /// <param name="kernel">A metered module. The same object each time, since it is compiled once.</param>
    /// <param name="input">The task.</param>
    /// <param name="fuelMax">What it may use; every machine counts alike.</param>
    /// <param name="outputBytesMax">What it may answer.</param>
    byte[]? RunKernel(ReadOnlyMemory<byte> kernel, ReadOnlySpan<byte> input, long fuelMax, int outputBytesMax) => null;

    /// <summary>
    /// Keeps something on the player's machine in place of what was kept before, at most 16 MiB. Not every machine can.
    /// </summary>
    void Keep(ReadOnlySpan<byte> state);

    /// <summary>Tells the game's page something.</summary>
    void Tell(ReadOnlySpan<byte> news);
}
