using System.Text;
using Egregore.Modules;
using Egregore.Protocol;

namespace Egregore.Client.Core;

/// <summary>
/// Runs the client parts of a game's modules, and carries modules' messages: between the same module on different
/// clients, and between a client and the module's part on the server.
/// </summary>
public sealed class ClientModules
{
    // Modules poll their timers, which in each frame would cost a browser 0.2 ms.
    private const int TickMs = 50;

    private long _tick;
    private readonly ClientContext _context;
    private readonly ServerSession _server;
    private readonly RequestPacer _pacer;
    private readonly PeerNetwork? _network;
    private readonly NeighbourTable _neighbours;
    private readonly List<ClientModuleContext> _hosts = [];
    private TrustSnapshot? _trust;
    private TokenBucket _failures = new(1, 10, 0);

    internal ClientModules(
        ClientContext context,
        ServerSession server,
        RequestPacer pacer,
        PeerNetwork? network,
        NeighbourTable neighbours,
        CryptoQueue crypto,
        ulong seed
    )
    {
        _context = context;
        _server = server;
        _pacer = pacer;
        _network = network;
        _neighbours = neighbours;
        (Crypto, Random) = (crypto, new DeterministicRandom(seed));
    }

    /// <summary>
    /// Raised with a module's name and a message from its part on the server, whether or not it has a client part.
    /// </summary>
    public event Action<string, ReadOnlyMemory<byte>>? MessageReceived;

    /// <summary>Raised with a module's name when it calls <see cref="IClientModuleContext.Emit"/>.</summary>
    public event Action<string, ReadOnlyMemory<byte>>? Emitted;

    /// <summary>Raised with a module's name when it calls <see cref="IClientModuleContext.Save"/>.</summary>
    public event Action<string, ReadOnlyMemory<byte>>? Saved;

    /// <summary>
    /// Raised with a module's name when its client part throws, at most 10 times at once and then once a second.
    /// Without a handler, the exception is not caught.
    /// </summary>
    public event Action<string, Exception>? Failed;

    /// <summary>The names of the modules whose client parts run, in the order in which they were added.</summary>
    public string[] Names => [.. _hosts.ConvertAll(static platform => platform.Name)];

    internal TrustSnapshot? Trust => _trust;

    internal DeterministicRandom Random { get; }

    internal CryptoQueue Crypto { get; }

    /// <summary>All modules of a player share it.</summary>
    internal GossipLimiter Limiter { get; } = new(perSecond: 20, burst: 80, allPerSecond: 500);

    /// <summary>Creates and starts the client part of each of a game's modules that has one. Call it once.</summary>
    public void Start(Game game)
    {
        foreach (var module in game.ActiveModules)
        {
            if (module.CreateClient() is { } client)
                Add(module.Name, client);
        }
    }

    /// <summary>Starts one client part under its module's name.</summary>
    public void Add(string name, ClientModule module)
    {
        var platform = new ClientModuleContext(_context, _server, _network, _neighbours, this, name, module);
        _hosts.Add(platform);
        module.Start(platform);
        RequestTrust();
    }

    /// <summary>The running client part of a module, or null.</summary>
    public ClientModule? Find(string name) => Find(Encoding.UTF8.GetBytes(name))?.Module;

    /// <summary>Calls <see cref="ClientModule.HandleRequest"/> of a module.</summary>
    /// <exception cref="ArgumentException">No client part of that name runs.</exception>
    public byte[] Request(string name, ReadOnlySpan<byte> request, long nowMs) =>
        Enter(name, nowMs).Module.HandleRequest(request);

    /// <summary>Calls <see cref="ClientModule.Restore"/> of a module.</summary>
    /// <exception cref="ArgumentException">No client part of that name runs.</exception>
    public void Restore(string name, ReadOnlySpan<byte> state, long nowMs) =>
        Enter(name, nowMs).Guard(0, state, static (module, _, state) => module.Restore(state));

    /// <summary>
    /// Sends a message to a module's part on the server, as <see cref="IClientModuleContext.SendToServer"/>.
    /// </summary>
    /// <returns>False if there is no session, the message is too long, or the rate limit is reached.</returns>
    public bool SendToServer(string name, ReadOnlySpan<byte> message, long nowMs)
    {
        _context.NowMs = nowMs;
        if (!_server.IsLive || message.Length > ProtocolLimits.ModuleBytesMax || !_pacer.TryCharge(message.Length))
        {
            return false;
        }

        _server.Send(Kind.Module, new ModuleMessage { Name = name, Body = message.ToArray() }.ToArray());
        return true;
    }

    internal void Tick()
    {
        if (_context.NowMs / TickMs == _tick)
            return;
        _tick = _context.NowMs / TickMs;
        foreach (var platform in _hosts)
            platform.Guard(0, [], static (module, _, _) => module.Tick());
    }

    internal void OnViolation(ReadOnlySpan<byte> vote)
    {
        foreach (var platform in _hosts)
            platform.Guard(0, vote, static (module, _, vote) => module.OnViolation(vote));
    }

    internal void ReceiveFromServer(in ModuleMessageView message)
    {
        Find(message.NameUtf8)?.Guard(0, message.Body, static (module, _, body) => module.ReceiveFromServer(body));
        MessageReceived?.Invoke(Encoding.UTF8.GetString(message.NameUtf8), message.Body.ToArray());
    }

    /// <summary>Returns whether to forward the message.</summary>
    internal bool ReceiveGossip(PeerId origin, ReadOnlySpan<byte> message) =>
        Limiter.Admits(origin, _context.NowMs, message.Length) && ReceiveFromPeer(origin, message, isDirect: false);

    /// <summary>Returns whether to forward the message. Only a module that runs here can vouch for it.</summary>
    internal bool ReceiveFromPeer(PeerId from, ReadOnlySpan<byte> message, bool isDirect) =>
        ContentShareView.TryRead(message, out var share) == VerifyError.None
        && (Find(share.IdUtf8)?.Receive(from, share.Body, isDirect) ?? false);

    internal void ReceiveRouted(PeerId from, ReadOnlySpan<byte> message)
    {
        if (ContentShareView.TryRead(message, out var share) == VerifyError.None)
        {
            Find(share.IdUtf8)
                ?.Guard(from, share.Body, static (module, from, body) => module.ReceiveRouted(from, body));
        }
    }

    /// <summary>Only client modules use the trust snapshot, so a client without them does not request it.</summary>
    internal void RequestTrust()
    {
        if (_server.IsLive && _hosts.Count > 0)
            _server.Send(Kind.Trust, new TrustSnapshot { Time = _trust?.Time ?? 0 }.ToArray());
    }

    internal void RenewTrust()
    {
        if (_trust?.IsOld(_server.TimeMs) == true)
            RequestTrust();
    }

    internal VerifyError ReceiveTrust(ReadOnlySpan<byte> payload) => TrustSnapshot.TryRead(payload, out _trust);

    internal void RaiseEmitted(string name, ReadOnlySpan<byte> data) => Emitted?.Invoke(name, data.ToArray());

    internal void RaiseSaved(string name, ReadOnlySpan<byte> state) => Saved?.Invoke(name, state.ToArray());

    internal bool ShouldCatch(Exception exception) => Failed is not null && exception is not OutOfMemoryException;

    internal void RaiseFailed(string name, Exception exception)
    {
        if (_failures.TryTake(1, _context.NowMs))
            Failed?.Invoke(name, exception);
    }

    private ClientModuleContext? Find(ReadOnlySpan<byte> nameUtf8)
    {
        foreach (var platform in _hosts)
        {
            if (nameUtf8.SequenceEqual(platform.NameUtf8))
                return platform;
        }

        return null;
    }

    private ClientModuleContext Enter(string name, long nowMs)
    {
        _context.NowMs = nowMs;
        return Find(Encoding.UTF8.GetBytes(name))
            ?? throw new ArgumentException($"The module {name} has no client part running.");
    }
}
