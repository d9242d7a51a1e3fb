using Egregore.Authority.Identity;
using Egregore.Authority.Immunity;
using Egregore.Authority.Inputs;
using Egregore.Authority.Movement;
using Egregore.Authority.Routing;
using Egregore.Wire;
using Egregore.World;
using Egregore.World.Immunity;

namespace Egregore.Authority.Sessions;

/// <summary>
/// One peer's session. It outlives its connection by <see cref="WorldAuthority.GraceMs"/>, with its subscriptions and
/// its position.
/// </summary>
/// <remarks>Fields below the line belong to the world's loop; the others are set by connections.</remarks>
internal sealed class Session(ulong id, PeerId peer, string name, long openedMs)
{
    private volatile Connection? _connection;
    private uint _sequence;

    /// <summary>Random and never 0. Only its client and the server know it.</summary>
    public ulong Id { get; set; } = id;

    public PeerId Peer { get; } = peer;

    public string Name { get; set; } = name;

    /// <summary>Whether it only watches: it has no seat, no movement and no links.</summary>
    public bool IsSpectator { get; init; }

    public long OpenedMs { get; } = openedMs;

    /// <summary>Null while the session waits to be resumed.</summary>
    public Connection? Connection
    {
        get => _connection;
        set => _connection = value;
    }

    /// <summary>Links as the peer reported them last; shown in the console.</summary>
    public MeshLink[] Links { get; set; } = [];

    /// <summary>Round trip to the server as the peer measured it, milliseconds; 0: not yet. For display only.</summary>
    public int RttMs
    {
        get => Owner?.RttMs ?? field;
        set;
    }

    /// <summary>
    /// See <see cref="Ping.ViewMs"/>. The client chooses it, so <c>RewindMs</c> has to bound its use.
    /// </summary>
    public int ViewDelayMs
    {
        get => Owner?.ViewDelayMs ?? field;
        set;
    }

    // ---- the world's loop ----

    /// <summary>The address that opened it; for limits only, never shown.</summary>
    public required string Address { get; init; }

    /// <summary>For a further seat on a device, the session of that device's own player; otherwise null.</summary>
    public Session? Owner { get; set; }

    /// <summary>The further seats of its newest connection, by number.</summary>
    public SeatConnection?[] Seats { get; set; } = [];

    /// <summary>Its device and its account; null for a player of another zone. Any thread may read it.</summary>
    public Login? Login { get; set; }

    /// <summary>Whether its player has agreed that strangers learn its address. Any thread may read it.</summary>
    public bool LinksWithStrangers { get; set; }

    /// <summary>Whether <see cref="Login"/> is being looked up again.</summary>
    public bool IsReloadingLogin { get; set; }

    /// <summary>The rate limits of its key; null for a player of another zone.</summary>
    public Allowance? Allowance { get; set; }

    /// <summary>When the connection was lost; 0: connected.</summary>
    public long DetachedMs { get; set; }

    /// <summary>When its client last joined, moved, called or chatted.</summary>
    public long ActiveMs { get; set; }

    /// <summary>When it was last recorded for the player directory.</summary>
    public long VisitRecordedMs { get; set; }

    /// <summary>Deltas that did not fit the send queue; null: there are none.</summary>
    public DeltaBacklog? Backlog { get; set; }

    /// <summary>When it gets a new login for the TURN servers.</summary>
    public long TurnRenewedMs { get; set; } = long.MaxValue;

    /// <summary>Whether the world knows the session (it was welcomed).</summary>
    public bool IsOpen { get; set; }

    /// <summary>When its client was last told of a zone ahead, and where the player stood then.</summary>
    public (long AtMs, Position Position) Announced { get; set; }

    /// <summary>Whether the player is being handed to another zone, which will run its calls.</summary>
    public bool IsMoving { get; set; }

    /// <summary>Its id in snapshots; 0 if it has none.</summary>
    public ushort Handle { get; set; }

    /// <summary>The newest motion state; empty in a game without motion.</summary>
    public byte[] LastState { get; set; } = [];

    /// <summary>Null for a spectator.</summary>
    public Avatar? Avatar { get; set; }

    /// <summary>
    /// The inputs of its newest connection. Null for a spectator, a bot and a player of another zone.
    /// </summary>
    public PlayerInputs? Inputs { get; set; }

    /// <summary>Whether the simulation steps it.</summary>
    public bool IsStepped { get; set; }

    /// <summary>Null in a game without lag compensation.</summary>
    public PositionHistory? History { get; set; }

    /// <summary>Whether other players should exchange inputs with it.</summary>
    public AvatarMarks Reputation { get; set; }

    /// <summary>Counts the changes of its state by reducers, which no viewer can predict.</summary>
    public byte Edits { get; set; }

    /// <summary>The flags that its viewers receive with each state.</summary>
    public AvatarMarks Marks =>
        Reputation | (AvatarMarks)(byte)(Edits << 6) | ((AvatarMarks)(Avatar?.Teleports ?? 0) & AvatarMarks.Teleports);

    /// <summary>When its neighbours' vote against it expires.</summary>
    public long SuspectedUntilMs { get; set; }

    /// <summary>The offset of its periodic work, which spreads that of a crowd over the ticks.</summary>
    public int PhaseMs { get; set; }

    /// <summary>When its snapshot next includes the players who move as predicted.</summary>
    public long RefreshAtMs { get; set; }

    /// <summary>In a crowd or an overloaded world, when its snapshot next includes distant players.</summary>
    public long DistantAtMs { get; set; }

    /// <summary>How much of the match it has asked to watch; null if no request waits.</summary>
    public uint? WantedReplaySeconds { get; set; }

    /// <summary>The earliest time of its next replay.</summary>
    public long NextReplayMs { get; set; }

    /// <summary>Null for a player with a client.</summary>
    public ServerBot? Bot { get; set; }

    /// <summary>Whether its client has no game rules, so that it neither predicts nor is in the mesh.</summary>
    public bool IsThin { get; set; }

    /// <summary>What to take off <see cref="ViewDelayMs"/> for linked players, as its client claims.</summary>
    public SeenPlayer[] DrawnSooner { get; set; } = [];

    /// <summary>How much its client predicts, unless that is thin.</summary>
    public PredictionLevel Prediction
    {
        get => Owner?.Prediction ?? field;
        set;
    }

    /// <summary>When a client without prediction was last due for an update.</summary>
    public long UpdatedMs { get; set; }

    /// <summary>When <see cref="Prediction"/> may rise again.</summary>
    public long PredictionRiseDueMs { get; set; }

    /// <summary>Whether <see cref="LastState"/> has changed since a client without prediction got it.</summary>
    public bool HasUnsentState { get; set; }

    /// <summary>Where a spectator looks; null for a player.</summary>
    public Position? Camera { get; set; }

    /// <summary>When <see cref="LastState"/> last changed.</summary>
    public long MovedMs { get; set; }

    /// <summary>When a reducer last changed it.</summary>
    public long EditedMs { get; set; }

    public bool MovedSinceStored { get; set; }

    /// <summary>Whether a teleport has to be stored, so that a crash does not undo it.</summary>
    public bool NeedsStoring { get; set; }

    /// <summary>The detectors that the game's reducers feed.</summary>
    public (Suspicion Aim, Suspicion Knowledge) Suspicions;

    /// <summary>How often it has recently sent inputs from the future, and when it last did.</summary>
    public (double Count, long CountedMs, long LastMs) FutureInputs { get; set; }

    /// <summary>The end of the last sanction that the game has been notified of.</summary>
    public long SanctionedUntilMs { get; set; }

    /// <summary>When its reputation was last credited for fair play.</summary>
    public long CreditedMs { get; set; } = openedMs;

    /// <summary>The queued bytes that interest management has already charged to its budget.</summary>
    public long ChargedBytes { get; set; }

    /// <summary>How many corrections it was sent.</summary>
    public long Corrections { get; set; }

    /// <summary>When its relevant set was last updated; 0 if never.</summary>
    public long RelevanceUpdatedMs { get; set; }

    /// <summary>The players of its relevant set, in a game whose rows follow players.</summary>
    public List<PeerId> Neighbours => field ??= [];

    /// <summary>Whether this tick sends its connection the first players in sight.</summary>
    public bool IsJoining { get; set; }

    /// <summary>Whether a nearby player has joined or left since the last update of its relevant set.</summary>
    public bool IsRelevanceStale { get; set; }

    /// <summary>
    /// Queues a message. False if there is no connection, or if the client reads too slowly and is disconnected.
    /// </summary>
    public bool Send(Kind kind, ReadOnlySpan<byte> payload) =>
        _connection is { } connection && connection.Send(kind, Interlocked.Increment(ref _sequence), payload);

    /// <summary>The session of one of its device's seats; null unless that has joined and not left.</summary>
    public Session? FindSeat(int number) =>
        number == 0 ? this
        : Seats.ElementAtOrDefault(number)?.Session is { IsOpen: true } seat && seat.DetachedMs == DetachedMs ? seat
        : null;

    /// <summary>When periodic work is due again: an interval after it was done, or earlier to keep its phase.</summary>
    public long NextTurnMs(long doneMs, int intervalMs) =>
        doneMs + intervalMs - (PhaseMs == 0 || intervalMs == 0 ? 0 : (doneMs + PhaseMs) % intervalMs);

    /// <summary>Whether its states and rows wait, because its client gets fewer updates than others.</summary>
    public bool IsPaused(long nowMs) => Prediction == PredictionLevel.None && (Owner ?? this).UpdatedMs != nowMs;

    public void Flush() => _connection?.Flush();
}
