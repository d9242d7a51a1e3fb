using Egregore.Authority.Routing;
using Egregore.Immunity.Detectors;
using Egregore.Wire;

namespace Egregore.Authority.Sessions;

/// <summary>
/// One peer's session: outlives its connection for <see cref="AuthorityOptions.ResumeSeconds"/>, with its subscriptions
/// and its place in the world.
/// </summary>
/// <remarks>Fields below the line belong to the world's loop; the others are set by connections.</remarks>
internal sealed class Session(ulong id, PeerId peer, string name, int stateBytes, long openedMs, int motionRateHz = 20)
{
    private volatile Connection? _connection;
    private volatile ushort[]? _missingPlayers;
    private WaitingPing? _ping;
    private uint _sequence;

    /// <summary>Random, never 0; known to its peer and to truth only.</summary>
    public ulong Id { get; } = id;

    public PeerId Peer { get; } = peer;

    public string Name { get; } = name;

    public long OpenedMs { get; } = openedMs;

    /// <summary>The connection that speaks for the session now, or null while it waits to be resumed.</summary>
    public Connection? Connection
    {
        get => _connection;
        set => _connection = value;
    }

    /// <summary>Holds 1.6 s of movement, and at least 32 states.</summary>
    public MotionQueue MotionStates { get; } = new(stateBytes, Math.Max(32, motionRateHz * 8 / 5));

    /// <summary>Links as the peer reported them last; shown on the dashboard.</summary>
    public MeshLink[] Links { get; set; } = [];

    /// <summary>Round trip to the server as the peer measured it, milliseconds; 0: not yet. For display only.</summary>
    public int RttMs { get; set; }

    /// <summary>
    /// Players in sight that the peer says only the server can show; null: the loop has consumed the list.
    /// </summary>
    public ushort[]? MissingPlayers
    {
        get => _missingPlayers;
        set => _missingPlayers = value;
    }

    /// <summary>A ping that is answered with truth's next words.</summary>
    public WaitingPing Ping
    {
        set => Volatile.Write(ref _ping, value);
    }

    /// <summary>What it signed for neighbours who contradict each other. Under the lock of Conduct.</summary>
    public List<(ChainCheckpoint Signed, byte[] Bytes)>? Contradicted { get; set; }

    /// <summary>When it last showed truth such a checkpoint of somebody else.</summary>
    public long ShowedMs { get; set; }

    // ---- the world's loop ----

    /// <summary>The address that opened it; for limits only, never shown.</summary>
    public required string Address { get; init; }

    /// <summary>When the connection was lost; 0: connected.</summary>
    public long DetachedMs { get; set; }

    /// <summary>Deltas that did not fit the send queue; null: there are none.</summary>
    public DeltaBacklog? Backlog { get; set; }

    /// <summary>When it gets a new login for the TURN servers.</summary>
    public long TurnRenewedMs { get; set; } = long.MaxValue;

    /// <summary>Whether the world knows the session (it was welcomed).</summary>
    public bool IsOpen { get; set; }

    /// <summary>When its client was last told of a zone ahead, and where the player stood then.</summary>
    public (long AtMs, Position Position) Announced { get; set; }

    /// <summary>Whether the player goes to another zone: what it asks for is done there.</summary>
    public bool IsMoving { get; set; }

    /// <summary>Short id in the crowd; 0: none.</summary>
    public ushort Handle { get; set; }

    /// <summary>The last accepted motion state; empty: none yet.</summary>
    public byte[] LastState { get; set; } = [];

    public uint LastTick { get; set; }

    /// <summary>How many movement ticks the session may take now.</summary>
    public TickPace Pace;

    /// <summary>Whether the connection is a new one, whose first state may come long after the last one.</summary>
    public bool WasAway { get; set; }

    /// <summary>When the last state was accepted.</summary>
    public long AcceptedMs { get; set; }

    public bool MovedSinceKept { get; set; }

    /// <summary>When the peer's list of missing players expires, unless the peer sends it again.</summary>
    public long MissingPlayersUntilMs { get; set; }

    /// <summary>Until when the peer was asked for more of its movement.</summary>
    public long LookedAtUntilMs { get; set; }

    /// <summary>Until when the peer was asked for each of its steps.</summary>
    public long WatchedUntilMs { get; set; }

    /// <summary>How many of them it may send at once.</summary>
    public int StatesTogether { get; set; }

    /// <summary>What its steps look like; null: truth does not see each of them.</summary>
    public Watch? Watch { get; set; }

    /// <summary>The detectors that the game's reducers feed; null: none has.</summary>
    public Watch? ActionWatch { get; set; }

    /// <summary>Who checks its steps while truth does not; null: nobody yet.</summary>
    public Witnessed? Witnessed { get; set; }

    /// <summary>Until when truth wants each step, because the player could not account for earlier ones.</summary>
    public long SuspectUntilMs { get; set; }

    /// <summary>How often it could not account for its steps since it became a suspect.</summary>
    public int Lapses { get; set; }

    /// <summary>Answers with forbidden steps that are not forgiven yet, and when the last one came.</summary>
    public int Strikes { get; set; }

    public long StrikeMs { get; set; }

    /// <summary>How far its ticks are ahead of truth's clock, or behind it.</summary>
    public TickLead Lead;

    /// <summary>When one of its steps was last held against it.</summary>
    public long DoubtedMs { get; set; }

    /// <summary>Corrections that are not forgiven yet, and when the last one was.</summary>
    public double Faults { get; set; }

    public long FaultMs { get; set; }

    /// <summary>When its good conduct was last held in its favour.</summary>
    public long CreditedMs { get; set; } = openedMs;

    /// <summary>When the last soft correction was sent.</summary>
    public long CorrectedMs { get; set; }

    /// <summary>Where it was put back to; null: it never was.</summary>
    public SentCorrections? Corrections { get; set; }

    /// <summary>Bytes of the outbox that the crowd's budget has been charged with.</summary>
    public long ChargedBytes { get; set; }

    public long RejectedStates { get; set; }

    /// <summary>When it last heard who is near; 0: not yet.</summary>
    public long LookedAroundMs { get; set; }

    /// <summary>It has moved, or somebody came, since then.</summary>
    public bool LooksSoon { get; set; }

    /// <summary>
    /// Queues a message of truth's; false: no connection, or a consumer too slow, which is then closed.
    /// </summary>
    public bool Send(Kind kind, ReadOnlySpan<byte> payload) =>
        _connection is { } connection && connection.Send(kind, Interlocked.Increment(ref _sequence), payload);

    /// <summary>Answers the ping that waits, if there is one. Any thread.</summary>
    public void AnswerPing(long nowMs)
    {
        if (_ping is null || Interlocked.Exchange(ref _ping, null) is not { } ping)
            return;
        var pong = new Pong
        {
            Id = ping.Id,
            Sent = ping.Sent,
            Received = (ulong)ping.ReceivedMs,
            WaitedMs = (ushort)Math.Clamp(nowMs - ping.ReceivedMs, 0, ushort.MaxValue),
        };
        Span<byte> bytes = stackalloc byte[pong.SizeMax];
        Send(Kind.Pong, bytes[..pong.Write(bytes)]);
    }

    public void Flush() => _connection?.Flush();
}

/// <summary>A ping without an answer.</summary>
/// <param name="Id">Its number.</param>
/// <param name="Sent">The sender's clock.</param>
/// <param name="ReceivedMs">When it came.</param>
internal sealed record WaitingPing(uint Id, ulong Sent, long ReceivedMs);
