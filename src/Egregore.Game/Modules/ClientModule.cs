using Egregore.Protocol;

namespace Egregore.Modules;

/// <summary>
/// The part of a <see cref="Module"/> that runs on every client, also while the server is down. It exchanges messages
/// with the same module on other clients, with its <see cref="WorldModule"/>, and with the game's page.
/// </summary>
/// <remarks>
/// All members are called on the client's thread, and spans are valid until the method returns. Use
/// <see cref="Context"/> for time, randomness, the network and storage. An exception from <see cref="Start"/> or
/// <see cref="HandleRequest"/> goes to the caller. Any other is reported in the browser's console or by
/// <c>GameClient.ModuleFailed</c>, and the client keeps running; a message that caused it is not forwarded. In a
/// <c>TestWorld</c>, it fails the test.
/// </remarks>
public abstract class ClientModule
{
    private IClientModuleContext? _context;

    /// <summary>The client that runs this module.</summary>
    /// <exception cref="InvalidOperationException"><see cref="Start"/> has not been called.</exception>
    protected IClientModuleContext Context =>
        _context ?? throw new InvalidOperationException("The client module has not started.");

    /// <summary>Called once, before any other member. An override must call the base method.</summary>
    public virtual void Start(IClientModuleContext context) => _context = context;

    /// <summary>Called at least ten times a second.</summary>
    public virtual void Tick() { }

    /// <summary>Handles a message from this module's <see cref="WorldModule"/> on the server.</summary>
    public virtual void ReceiveFromServer(ReadOnlySpan<byte> message) { }

    /// <summary>Handles a message from this module on another client.</summary>
    /// <param name="from">The authenticated sender.</param>
    /// <param name="message">Untrusted bytes: any player can modify its client.</param>
    /// <param name="isDirect">
    /// True for <see cref="IClientModuleContext.Send"/>, false for a message to all players.
    /// </param>
    /// <returns>Whether to forward a message to all players. Default false.</returns>
    public virtual bool Receive(PeerId from, ReadOnlySpan<byte> message, bool isDirect) => false;

    /// <summary>Handles a message that other peers have forwarded (<see cref="IClientModuleContext.Route"/>).</summary>
    /// <param name="from">The claimed sender, which is not authenticated.</param>
    /// <param name="message">Untrusted bytes.</param>
    public virtual void ReceiveRouted(PeerId from, ReadOnlySpan<byte> message) { }

    /// <summary>Answers the page's <c>world.module(name).request(bytes)</c>. Default: no bytes.</summary>
    public virtual byte[] HandleRequest(ReadOnlySpan<byte> request) => [];

    /// <summary>
    /// Called soon after <see cref="Start"/> with the state of the last <see cref="IClientModuleContext.Save"/>, if
    /// there is one. The state may be damaged, or from another version.
    /// </summary>
    public virtual void Restore(ReadOnlySpan<byte> state) { }

    /// <summary>Called when the client detects a cheater while the server is down.</summary>
    /// <param name="vote">The FlatBuffer of the <see cref="Vote"/> that the server would have received.</param>
    public virtual void OnViolation(ReadOnlySpan<byte> vote) { }
}
