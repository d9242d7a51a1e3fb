using System.ComponentModel.DataAnnotations;
using Egregore.Protocol;
using Egregore.Server.Core;
using Egregore.Server.Core.Zones;
using static Egregore.Server.Core.OptionBounds;

namespace Egregore.Server;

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
    /// How many times per second the server sends changes. A game with a motion ticks at the motion's rate, which caps
    /// this one. A game without one ticks at this rate.
    /// </summary>
    [Range(1, 60)]
    public int TickRateHz { get; init; } = 20;

    /// <summary>
    /// How long a player who has lost its connection stays in the world, in seconds. Meanwhile its input is released,
    /// and rules can see and hit it, so disconnecting is no escape. A player who leaves on purpose is gone at once.
    /// </summary>
    [Range(0, 60)]
    public int LingerSeconds { get; init; } = 5;

    /// <summary>
    /// The maximum number of stored rooms, awake or asleep, for each node. At the limit, new rooms are refused.
    /// </summary>
    [Range(0, 10_000_000)]
    public int RoomsMax { get; init; } = 1_000_000;

    /// <summary>The maximum number of stored rooms that one player has created. Matches do not count.</summary>
    [Range(1, 1_000_000)]
    public int RoomsPerPlayerMax { get; init; } = 1_000;

    /// <summary>How many rooms one IP address may create in a day, and how many matches in an hour.</summary>
    [Range(1, 1_000_000)]
    public int RoomsPerAddressMax { get; init; } = 5_000;

    /// <summary>How long an empty room stays in memory, in seconds.</summary>
    [Range(1, 86_400)]
    public int RoomSleepSeconds { get; init; } = 30;

    /// <summary>The longest time after which an unvisited room expires, in days. A kept room never does.</summary>
    [Range(1, 36_500)]
    public int RoomKeepDays { get; init; } = 90;

    /// <summary>
    /// For how long after its last player a room with scheduled calls stays open at least, in hours; a match for at
    /// most one. Calls that are pending when it expires still run.
    /// </summary>
    [Range(0, 876_000)]
    public int RoomWakeHours { get; init; } = 168;

    /// <summary>The limits for effects.</summary>
    public EffectOptions Effects { get; init; } = new();

    /// <summary>Account-scoped and game-scoped tables, and leaderboards.</summary>
    public SharedOptions Shared { get; init; } = new();

    /// <summary>The limits for matchmaking.</summary>
    public MatchmakingOptions Matchmaking { get; init; } = new();

    /// <summary>Interest management.</summary>
    public InterestOptions Interest { get; init; } = new();

    /// <summary>
    /// The STUN and TURN servers for WebRTC, each <c>stun:HOST[:PORT]</c> or <c>turn:HOST[:PORT]</c>. If it has a STUN
    /// server, clients are not told of the server's own.
    /// </summary>
    [MaxLength(8)]
    public IReadOnlyList<string> IceServers { get; init; } = [];

    /// <summary>
    /// The secret shared with the TURN servers (coturn's <c>static-auth-secret</c>). Each player then gets credentials
    /// that last an hour, and are renewed. If it is empty, all players use <see cref="TurnUsername"/>.
    /// </summary>
    public string TurnSecret { get; init; } = "";

    /// <summary>A static user name for the TURN servers. Every client receives it.</summary>
    public string TurnUsername { get; init; } = "";

    /// <summary>
    /// The password of <see cref="TurnUsername"/>. Every client receives it, so use it for nothing else.
    /// </summary>
    public string TurnPassword { get; init; } = "";

    /// <summary>The time that a new connection has to send its hello, in milliseconds.</summary>
    [Range(100, 60_000)]
    public int HelloTimeoutMs { get; init; } = 5_000;

    /// <summary>
    /// A player whose connection is silent for this many seconds is disconnected. Clients ping every five.
    /// </summary>
    [Range(10, 3_600)]
    public int SilenceSeconds { get; init; } = 15;

    /// <summary>The idle timeout of a helper's connection, and of a client that reads no rows, in seconds.</summary>
    [Range(10, 3_600)]
    public int IdleSeconds { get; init; } = 60;

    /// <summary>The maximum number of concurrent sessions, including those that can still be resumed.</summary>
    [Range(1, ushort.MaxValue)]
    public int SessionsMax { get; init; } = 1024;

    /// <summary>
    /// The maximum number of concurrent sessions and WebSockets from one IP address. With 0, an address may hold as
    /// many as are still free: at most half of an empty world, and never the last slots.
    /// </summary>
    [Range(0, ushort.MaxValue)]
    public int ConnectionsPerAddressMax { get; init; }

    /// <summary>
    /// How far players see across a zone's border, in cells of 16 units. Rows within this distance exist in both zones.
    /// See <see cref="Game.ZoneCells"/>.
    /// </summary>
    [Range(1, 16)]
    public int BorderCells { get; init; } = 12;

    /// <summary>Load shedding in the main world, in rooms and in zones.</summary>
    public LoadOptions ZoneLoad { get; init; } = new();

    /// <summary>The largest message on a socket, in bytes. A module's own endpoint may have another bound.</summary>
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
    /// One player's budget for changes of rows and for events, in bytes. Above it, rows compete by priority, and
    /// updates are merged. Rows that are loaded at a join or come into range have a second budget of this size, with
    /// bursts of 16 seconds' worth.
    /// </summary>
    [Range(1_024, 100_000_000)]
    public int RowBytesPerSecond { get; init; } = 262_144;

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
