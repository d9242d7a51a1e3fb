using Egregore.Immunity;
using Egregore.Mesh;
using Egregore.Wire;
using Egregore.World;
using Egregore.World.Client;
using Egregore.World.Crowds;

namespace Egregore.Peer;

/// <summary>
/// One participant of a world: its session with truth, its cache with predicted actions, its part of the mesh and its
/// judgement of neighbours, behind one façade. Sans-I/O: the host (a tab, a bot, the simulator) brings sockets, peer
/// connections, keys and time, and carries out what <see cref="IParticipantHost"/> asks.
/// </summary>
/// <remarks>
/// Not thread-safe: one host thread. Times are the host's clock in milliseconds since the Unix epoch and never go back.
/// See docs/peer.md.
/// </remarks>
public sealed partial class Participant
{
    private const int PeersYieldMs = 1_500;

    private readonly IParticipantHost _host;
    private readonly IReflexRules _rules;
    private readonly ICrowdStates _crowd;
    private readonly CrowdReader _crowdReader;
    private readonly byte[] _crowdState;
    private readonly ParticipantOptions _options;
    private readonly RelayGuard _relayed;
    private readonly MeshOutput _output;
    private readonly MeshNode _mesh;
    private readonly byte[] _scratch = new byte[ProtocolLimits.MessageBytesMax + 512];
    private uint _request;

    /// <param name="publicKey">The raw P-256 point, 65 bytes; its hash is the participant's id.</param>
    /// <param name="name">What others may show, at most 64 UTF-8 bytes.</param>
    /// <param name="world">The game's definition.</param>
    /// <param name="options">Parameters and bounds.</param>
    /// <param name="seed">Seeds every random choice; take it from a cryptographic source.</param>
    /// <param name="host">Carries out what the participant decides.</param>
    /// <param name="nowMs">The host's clock.</param>
    /// <exception cref="ArgumentException">The game has no reflex rules, or the key is no key.</exception>
    public Participant(
        ReadOnlyMemory<byte> publicKey,
        string name,
        WorldDefinition world,
        ParticipantOptions options,
        ulong seed,
        IParticipantHost host,
        long nowMs
    )
    {
        _rules = world.Reflex
            ?? throw new ArgumentException($"the game {world.Name} has no reflex rules", nameof(world));
        _host = host;
        _options = options;
        PublicKey = publicKey.ToArray();
        Self = PeerId.FromPublicKey(publicKey.Span);
        Name = name;
        World = world;
        Cache = new ClientCache(world, Self, options.Cache);
        _crowd = WholeCrowdStates.Of(_rules);
        _crowdReader = new CrowdReader(_crowd.LookBytes);
        _crowdState = new byte[_rules.StateSizeBytes];
        _digestReader = new CrowdReader(_crowd.LookBytes + TickBytes);
        _digestLook = new byte[_crowd.LookBytes + TickBytes];
        _signedState = new byte[_rules.StateSizeBytes];
        _gatheredStates = new byte[ProtocolLimits.StatesTogetherMax * _rules.StateSizeBytes];
        _relayed = new RelayGuard(options, _rules.TickRateHz);
        _output = new MeshOutput(this) { NowMs = nowMs };
        _speakers = SpeakersOf(options.SaysPerSecond, options.SayBurst, options.HeardPerSecondMax);
        _broadcasters = SpeakersOf(
            options.BroadcastsPerSecond,
            4 * options.BroadcastsPerSecond,
            options.HeardPerSecondMax
        );
        _partSpeakers = SpeakersOf(
            options.PartMessagesPerSecond,
            4 * options.PartMessagesPerSecond,
            options.PartMessagesPerSecondMax
        );
        _mesh = new MeshNode(Self, name, options.Mesh, seed, _output, nowMs);
        _chain = (ulong)nowMs;
        _past = new SignedPast(Self, _chain, _rules);
        _connection = (uint)(seed >> 32) | 1;
        _partsRandom = new DeterministicRandom(seed);
    }

    private Speakers SpeakersOf(int perSecond, int burst, int allPerSecond) =>
        new(_options, perSecond, burst, allPerSecond, _output.NowMs);

    /// <summary>This participant's id.</summary>
    public PeerId Self { get; }

    /// <summary>The raw public key that <see cref="Self"/> is the hash of.</summary>
    public ReadOnlyMemory<byte> PublicKey { get; }

    /// <summary>The name others see.</summary>
    public string Name { get; }

    /// <summary>The game.</summary>
    public WorldDefinition World { get; }

    /// <summary>The rows this participant subscribes to, with its own actions applied ahead of truth.</summary>
    public ClientCache Cache { get; }

    /// <summary>The mesh, for its figures, its shared state and its gossip.</summary>
    public MeshNode Mesh => _mesh;

    /// <summary>Counters.</summary>
    public ParticipantStats Stats { get; } = new();

    /// <summary>Timers: heartbeats, pings, timeouts. Call it at least once a movement tick.</summary>
    public void Tick(long nowMs)
    {
        _output.NowMs = nowMs;
        _rules.BeginTick(nowMs + TruthOffsetMs);
        AwaitTurn(nowMs);
        _mesh.Tick(nowMs);
        OpenRelays(nowMs);
        FailDials(nowMs);
        Listen(nowMs);
        // Not in Act: the caller must know the request's number before it is settled.
        Cache.RejectTooLarge();
        SendPaced(nowMs);
        if (nowMs - _pingAtMs >= _options.PingMs + _options.PlaceMs)
            PingTruth(nowMs);
        foreach (var part in _parts)
            part.Part.Tick();
        if (Authority != AuthorityMode.Server)
        {
            Probe(nowMs);
            PassOn(nowMs);
        }

        if (!_isTurnNew)
            return;
        ForgetNeighbours(nowMs);
        ForgetSignals(nowMs);
        RepeatOffers(nowMs);
        ForgetAttempts(nowMs);
        AskForUnseen(nowMs);
    }

    /// <summary>One message from a direct link.</summary>
    public void ReceiveLink(PeerId from, ReadOnlySpan<byte> message, long nowMs)
    {
        _output.NowMs = nowMs;
        if (IsDirect(from))
            _mesh.Receive(from, message, nowMs);
    }

    /// <summary>
    /// The host signed what <see cref="IParticipantHost.Sign"/> asked for; an empty signature: it could not.
    /// </summary>
    public void Signed(uint request, ReadOnlySpan<byte> signature, long nowMs)
    {
        _output.NowMs = nowMs;
        var usable = signature.Length == EnvelopeCodec.SignatureBytes;
        if (_signalsToSign.Remove(request, out var signal) && usable)
            SignalSigned(signal, signature);
        else if (_checkpointsToSign.Remove(request, out var closed) && usable)
            CheckpointSigned(closed.Past, closed.Checkpoint, signature);
        else if (_gossipToSign.Remove(request, out var gossip))
            _mesh.GossipSigned(gossip, signature, nowMs);
        else if (_partsToSign.Remove(request, out var then))
            then(signature.ToArray());
    }

    /// <summary>The host verified what <see cref="IParticipantHost.Verify"/> asked for.</summary>
    public void Verified(uint request, bool valid, long nowMs)
    {
        _output.NowMs = nowMs;
        if (_signalsToVerify.Remove(request, out var signal))
            SignalVerified(signal, valid, nowMs);
        else if (_gossipToVerify.Remove(request, out var gossip))
            _mesh.GossipVerified(gossip, valid, nowMs);
        else if (_checkpointsToVerify.Remove(request, out var then) || _partsToVerify.Remove(request, out then))
            then(valid);
    }

    private static byte[] Encode<T>(T table)
        where T : class, IFlatTable<T> => table.ToArray();

    private uint NextRequest() => ++_request;
}
