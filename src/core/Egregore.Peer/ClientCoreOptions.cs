using System.Collections.Immutable;
using Egregore.Mesh;
using Egregore.Wire;
using Egregore.World.Client;

namespace Egregore.Peer;

/// <summary>Parameters of a client core, with units and defaults.</summary>
public sealed record ClientCoreOptions
{
    /// <summary>The type's name: pages would load the compiler's text, with all values, for nobody.</summary>
    public override string ToString() => nameof(ClientCoreOptions);

    /// <summary>The mesh's own parameters.</summary>
    public MeshOptions Mesh { get; init; } = new();

    /// <summary>Bounds of the rows and of the calls that wait.</summary>
    public ClientCacheOptions Cache { get; init; } = new();

    /// <summary>
    /// The game's <see cref="World.Journal.SchemaDigest"/>, by which the server refuses an outdated program. Default
    /// empty, for pages: they load their rules from the server.
    /// </summary>
    public ImmutableArray<ulong> Schemas { get; init; } = [];

    /// <summary>The interval between pings to the server, in milliseconds. Default 5,000.</summary>
    public int PingMs { get; init; } = 5_000;

    /// <summary>
    /// After a ping has gone unanswered for this many milliseconds, the host reconnects. Default 6,500: TCP may take
    /// 6.2 s to get over a stall of five.
    /// </summary>
    public int TruthSilenceMs { get; init; } = 6_500;

    /// <summary>
    /// After so long without a session, chat goes over the mesh, and the client links to players that the server has
    /// not introduced. Milliseconds, default 2,000.
    /// </summary>
    public int OutageMs { get; init; } = 2_000;

    /// <summary>Whether to join as a spectator, without a seat, a position or links. Default false.</summary>
    public bool IsSpectator { get; init; }

    /// <summary>The serialized options for the game's <c>OnCreate</c>, if this client creates the room.</summary>
    public ReadOnlyMemory<byte> RoomOptions { get; init; }

    /// <summary>
    /// How often truth is told of links, for its dashboard. Milliseconds, default 30,000.
    /// </summary>
    public int ReportMs { get; init; } = 30_000;

    /// <summary>Neighbours whose states are kept. Default 256.</summary>
    public int NeighboursMax { get; init; } = 256;

    /// <summary>A neighbour not heard of for this long is no longer shown. Milliseconds, default 10,000.</summary>
    public int NeighbourForgetMs { get; init; } = 10_000;

    /// <summary>Signatures and verifications under way. Default 64; more are refused.</summary>
    public int CryptoPendingMax { get; init; } = 64;

    /// <summary>Signals (offers, answers, candidates) waiting for a signature. Default 64.</summary>
    public int SignalsPendingMax { get; init; } = 64;

    /// <summary>
    /// Attempts at direct links under way, ours and others', open links not counted. Default 16; offers above it are
    /// answered with a bye, own dials fail and are repeated later.
    /// </summary>
    public int AttemptsMax { get; init; } = 16;

    /// <summary>
    /// Of these, such as others began: half, so that strangers' offers do not keep the mesh from dialling. Default 8.
    /// </summary>
    public int AttemptsFromOthersMax { get; init; } = 8;

    /// <summary>
    /// An attempt that did not open by then is given up, whatever the host says of it. Milliseconds, default 20,000.
    /// </summary>
    public int AttemptTimeoutMs { get; init; } = 20_000;

    /// <summary>
    /// Messages that one peer may have truth relay to us, a second, averaged; bursts of two seconds pass. Default 100:
    /// a neighbour at full rate needs 25.
    /// </summary>
    public int RelayedMessagesPerSecond { get; init; } = 100;

    /// <summary>Bytes of them, a second, averaged; bursts of two seconds pass. Default 32 KiB.</summary>
    public int RelayedBytesPerSecond { get; init; } = 32 * 1024;

    /// <summary>The same over all peers, messages a second. Default 600.</summary>
    public int RelayedMessagesPerSecondMax { get; init; } = 600;

    /// <summary>The same over all peers, bytes a second. Default 192 KiB.</summary>
    public int RelayedBytesPerSecondMax { get; init; } = 192 * 1024;

    /// <summary>
    /// Bytes a second that we have truth relay to all peers together; a message counts as 340 at least, and bursts of
    /// two seconds pass. More is dropped. Default 48 KiB: three quarters of what a server takes from one session.
    /// </summary>
    public int RelaySendBytesPerSecond { get; init; } = 48 * 1024;

    /// <summary>
    /// Peers whose relayed messages are counted one by one; the least recent is evicted. Default 256.
    /// </summary>
    public int RelayedPeersMax { get; init; } = 256;

    /// <summary>Longest text that a player may say, bytes in UTF-8. Default 1,024.</summary>
    public int SayBytesMax { get; init; } = ProtocolLimits.ChatBytesMax;

    /// <summary>How often a player may say something, a second, averaged. Default 2.</summary>
    public int SaysPerSecond { get; init; } = ProtocolLimits.ChatPerSecond;

    /// <summary>
    /// How often a player's page may broadcast something, or write to the shared map, a second, averaged. Default 10;
    /// bursts of two seconds pass.
    /// </summary>
    public int BroadcastsPerSecond { get; init; } = 10;

    /// <summary>
    /// Messages to all that client modules may send for one player, a second, averaged. Default 20; bursts of four
    /// seconds pass, and who sends more is muted.
    /// </summary>
    public int ModuleMessagesPerSecond { get; init; } = 20;

    /// <summary>The same of all others together. Default 500; bursts of two seconds pass.</summary>
    public int ModuleMessagesPerSecondMax { get; init; } = 500;

    /// <summary>Texts of one player that are heard at once. Default 8; this player says half as many at once.</summary>
    public int SayBurst { get; init; } = ProtocolLimits.ChatBurst;

    /// <summary>How long a player who says more is neither heard nor passed on. Default 10,000 ms.</summary>
    public int MuteMs { get; init; } = 10_000;

    /// <summary>Texts that are heard of all others, a second; bursts of two seconds pass. Default 50.</summary>
    public int HeardPerSecondMax { get; init; } = 50;

    /// <summary>Speakers who are counted one by one; who spoke longest ago makes room. Default 256.</summary>
    public int SpeakersMax { get; init; } = 256;
}
