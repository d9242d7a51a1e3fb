using System.ComponentModel.DataAnnotations;
using Egregore.Authority.Effects;
using Egregore.Authority.Interest;
using Egregore.Authority.Matchmaking;
using Egregore.Authority.Movement;
using Egregore.Authority.Shared;
using Egregore.Authority.Zones;
using Egregore.Wire;
using static Egregore.Authority.OptionBounds;

namespace Egregore.Authority;

/// <summary>The options of a world that do not depend on its host.</summary>
public record AuthorityOptions : IValidatableObject
{
    /// <summary>The world's name, which clients receive when they join.</summary>
    [Length(1, 64)]
    public string World { get; init; } = "main";

    /// <summary>
    /// Whether players link to each other. Links show their moves sooner and save the server traffic, but reveal their
    /// addresses. They never change what happens in the game.
    /// </summary>
    public bool DirectLinks { get; init; } = true;

    /// <summary>
    /// The seed for procedural terrain. <c>serve</c> stores it with a new world, and refuses a different one later.
    /// </summary>
    public ulong Seed { get; init; } = 1;

    /// <summary>
    /// The memory for data that the game can regenerate, such as terrain, in bytes. Each room has a cache of 4 MiB
    /// instead.
    /// </summary>
    [Range(65_536, 1_073_741_824)]
    public int GameCacheBytesMax { get; init; } = 67_108_864;

    /// <summary>
    /// The growth of the journal that triggers a snapshot, in bytes. Records older than the previous snapshot are then
    /// deleted.
    /// </summary>
    [Range(65_536, 17_179_869_184d)]
    public long SnapshotEveryBytes { get; init; } = 67_108_864;

    /// <summary>
    /// The size limit of each world's and room's SQLite journal, in bytes. Above it, reducer calls are refused. Either
    /// 0 for no limit, or at least 1,048,576.
    /// </summary>
    public long JournalBytesMax { get; init; }

    /// <summary>
    /// How often a second the server sends changes. A game with a motion ticks at the motion's rate, which caps this
    /// one. A game without one ticks at this rate.
    /// </summary>
    [Range(1, 60)]
    public int TickRateHz { get; init; } = 20;

    /// <summary>What happens to a player's movement when its connection or the server fails.</summary>
    public MovementOptions Movement { get; init; } = new();

    /// <summary>The retries and bounds of effects.</summary>
    public EffectOptions Effects { get; init; } = new();

    /// <summary>
    /// The rate limit of <c>ctx.Log</c> in one world, room or zone. It allows bursts of ten seconds' worth. The number
    /// of dropped lines is logged.
    /// </summary>
    [Range(1, 1_000_000)]
    public int LogLinesPerSecond { get; init; } = 100;

    /// <summary>Account-scoped and game-scoped tables, and leaderboards.</summary>
    public SharedOptions Shared { get; init; } = new();

    /// <summary>The bounds of matchmaking.</summary>
    public MatchmakingOptions Matchmaking { get; init; } = new();

    /// <summary>Interest management.</summary>
    public InterestOptions Crowd { get; init; } = new();

    /// <summary>
    /// The STUN and TURN servers for WebRTC, each <c>stun:HOST[:PORT]</c> or <c>turn:HOST[:PORT]</c>. If it has a STUN
    /// server, clients are not told of the server's own.
    /// </summary>
    [MaxLength(8)]
    public IReadOnlyList<string> IceServers { get; init; } = [];

    /// <summary>
    /// The secret shared with the TURN servers (coturn's <c>static-auth-secret</c>). Each player then gets temporary
    /// credentials. If it is empty, all players use <see cref="TurnUsername"/>.
    /// </summary>
    public string TurnSecret { get; init; } = "";

    /// <summary>
    /// The lifetime of temporary TURN credentials, in seconds. Players get new ones after half of it. Open connections
    /// are not affected.
    /// </summary>
    [Range(60, 86_400)]
    public int TurnLoginSeconds { get; init; } = 3_600;

    /// <summary>A static user name for the TURN servers. Every client receives it.</summary>
    public string TurnUsername { get; init; } = "";

    /// <summary>
    /// The password of <see cref="TurnUsername"/>. Every client receives it, so use it for nothing else.
    /// </summary>
    public string TurnPassword { get; init; } = "";

    /// <summary>The lifetime of a login challenge and of a ticket, in seconds.</summary>
    [Range(1, 300)]
    public int TicketSeconds { get; init; } = 30;

    /// <summary>
    /// How many used challenges, and how many used tickets, are remembered until they expire. While the cache is full,
    /// logins are refused.
    /// </summary>
    [Range(64, 1_000_000)]
    public int ReplayCacheMax { get; init; } = 65_536;

    /// <summary>The time that a new connection has to send its hello, in milliseconds.</summary>
    [Range(100, 60_000)]
    public int HelloTimeoutMs { get; init; } = 5_000;

    /// <summary>The grace period of a dropped player, in seconds, unless the game sets its own.</summary>
    [Range(0, 3_600)]
    public int ResumeSeconds { get; init; } = 30;

    /// <summary>A player whose connection is silent for this many seconds drops. Clients ping every five.</summary>
    [Range(10, 3_600)]
    public int SilenceSeconds { get; init; } = 15;

    /// <summary>The idle timeout of a helper's connection, and of a client that reads no rows, in seconds.</summary>
    [Range(10, 3_600)]
    public int IdleSeconds { get; init; } = 60;

    /// <summary>The limit of concurrent sessions, including those that can still be resumed.</summary>
    [Range(1, ushort.MaxValue)]
    public int SessionsMax { get; init; } = 1024;

    /// <summary>
    /// The limit of concurrent sessions and WebSockets from one IP address. With 0, an address may hold as many as are
    /// still free: at most half of an empty world, and never the last slots.
    /// </summary>
    [Range(0, ushort.MaxValue)]
    public int ConnectionsPerAddressMax { get; init; }

    /// <summary>
    /// How far players see across a zone's border, in cells of 16 units. Rows within this distance exist in both zones.
    /// See <see cref="Game.ZoneCells"/>.
    /// </summary>
    [Range(1, 16)]
    public int BorderCells { get; init; } = 12;

    /// <summary>Load shedding in zones.</summary>
    public LoadOptions ZoneLoad { get; init; } = new();

    /// <summary>
    /// The size limit of the rows that move when a quadrant is split off or merged, in bytes. A larger quadrant stays
    /// in its zone.
    /// </summary>
    [Range(1_024, ZoneRegions.BytesMax)]
    public int RegionBytesMax { get; init; } = 4 * 1024 * 1024;

    /// <summary>Largest message on a socket, bytes. Only helpers' sockets have another bound.</summary>
    internal int MessageBytesMax { get; init; } = ProtocolLimits.MessageBytesMax;

    /// <summary>The rate limit for one player's messages. It allows bursts of two seconds' worth.</summary>
    [Range(1, 100_000)]
    public int MessagesPerSecond { get; init; } = 200;

    /// <summary>The rate limit for one player's incoming bytes. It allows bursts of four seconds' worth.</summary>
    [Range(1_024, 100_000_000)]
    public int BytesPerSecond { get; init; } = 65_536;

    /// <summary>The rate limit for one player's reducer calls. It allows bursts of two seconds' worth.</summary>
    [Range(1, 100_000)]
    public int CallsPerSecond { get; init; } = 30;

    /// <summary>
    /// The rate limit for one player's subscription changes and catch-ups after a reconnect, in bytes sent. Each row or
    /// cell that the server reads for them adds 16 bytes. It allows bursts of 16 seconds' worth. Above it, they wait.
    /// Updates of subscribed rows do not count.
    /// </summary>
    [Range(1_024, 100_000_000)]
    public int SubscriptionBytesPerSecond { get; init; } = 131_072;

    /// <summary>
    /// How often a player may load each table, and catch up after a reconnect, without counting against
    /// <see cref="SubscriptionBytesPerSecond"/>, in seconds. A first join therefore never waits.
    /// </summary>
    [Range(0, 86_400)]
    public int FreeLoadSeconds { get; init; } = 30;

    /// <summary>
    /// How often a player may move its area of each table by up to three cells without counting against
    /// <see cref="SubscriptionBytesPerSecond"/>, in milliseconds. The default covers 20 units a second.
    /// </summary>
    [Range(0, 3_600_000)]
    public int FreeAreaStepMs { get; init; } = 1_500;

    /// <summary>
    /// The rate limit for the chat of one world, room or zone, in bytes sent: a message counts once for each player. It
    /// allows bursts of two seconds' worth. Above it, a message is refused and its sender is told.
    /// </summary>
    [Range(1_024, 1_000_000_000)]
    public int ChatBytesPerSecond { get; init; } = 1_048_576;

    /// <summary>Whether to refuse chat messages with offensive words, and to rename such players to Guest.</summary>
    public bool FiltersLanguage { get; init; } = true;

    /// <summary>
    /// The number of malformed or rate-limited messages that closes a session. The count falls by one each second.
    /// </summary>
    [Range(1, 1_000_000)]
    public int OffencesMax { get; init; } = 400;

    /// <summary>The length of a ban for cheating, in minutes.</summary>
    [Range(1, 10_000)]
    public int RemovalMinutes { get; init; } = 60;

    /// <summary>
    /// The size of one session's send queue, in bytes. A client that falls further behind is disconnected.
    /// </summary>
    [Range(65_536, 1_073_741_824)]
    public int SendQueueBytesMax { get; init; } = 4_194_304;

    /// <summary>
    /// The bytes of rows that may wait behind the send queues of all sessions of a world. Above it, the session with
    /// the largest backlog is closed.
    /// </summary>
    [Range(65_536, int.MaxValue)]
    public int BacklogBytesMax { get; init; } = 536_870_912;

    /// <summary>
    /// The length of a world's queue of reducer calls, subscriptions and joins. When it is full, more are refused as
    /// overload.
    /// </summary>
    [Range(64, 1_000_000)]
    public int CommandsMax { get; init; } = 8_192;

    /// <summary>How far a message's timestamp may be ahead of the server's clock, in milliseconds.</summary>
    [Range(100, 3_600_000)]
    public int ClockSkewMaxMs { get; init; } = 5_000;

    /// <summary>Describes the first invalid option, or returns null if all are valid.</summary>
    public string? Problem() => OptionBounds.Check(this)?.Message;

    /// <summary>Returns the type's name, so that no secret reaches a log.</summary>
    public sealed override string ToString() => GetType().Name;

    /// <inheritdoc/>
    public virtual IEnumerable<ValidationResult> Validate(ValidationContext validationContext)
    {
        var hasTurnLogin = TurnSecret.Length > 0 || (TurnUsername.Length > 0 && TurnPassword.Length > 0);
        foreach (var server in IceServers)
        {
            if (IceAddress.Problem(server, hasTurnLogin) is { } ice)
                yield return new(ice, [nameof(IceServers)]);
        }

        if (JournalBytesMax is not 0 and < 1_048_576)
            yield return Invalid(JournalBytesMax, "0 or at least 1048576");
    }
}
