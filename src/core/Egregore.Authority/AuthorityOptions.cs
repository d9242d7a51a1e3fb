using Egregore.Authority.Zones;
using Egregore.Wire;
using Egregore.World.Crowds;
using Egregore.World.Zones;
using static Egregore.Authority.OptionBounds;

namespace Egregore.Authority;

/// <summary>The settings of a world that do not depend on its host, with units, bounds and defaults.</summary>
public record AuthorityOptions
{
    /// <summary>Name of the world, as the welcome gives it; 1 to 64 characters. Default <c>main</c>.</summary>
    public string World { get; init; } = "main";

    /// <summary>
    /// Who decides reflex states: truth (server), their owners with truth watching (hybrid), or their owners alone
    /// (mesh). Default hybrid.
    /// </summary>
    public AuthorityMode Authority { get; init; } = AuthorityMode.Hybrid;

    /// <summary>The world's seed, for a game that makes land of it. Default 1.</summary>
    public ulong Seed { get; init; } = 1;

    /// <summary>
    /// Memory that the game may use for what it can make again, such as land, bytes, 65,536 to 1,073,741,824. Default
    /// 67,108,864; each room has 4,194,304.
    /// </summary>
    public int GameCacheBytesMax { get; init; } = 67_108_864;

    /// <summary>
    /// Bytes of journal after which a snapshot is made and what lies before the one before is dropped. 65,536 to
    /// 17,179,869,184. Default 67,108,864.
    /// </summary>
    public long SnapshotEveryBytes { get; init; } = 67_108_864;

    /// <summary>
    /// Largest journal file, bytes; above it actions are refused as on a full disk. 0, the default: no bound but the
    /// disk's; else at least 1,048,576.
    /// </summary>
    public long JournalBytesMax { get; init; }

    /// <summary>Ticks of the world a second, 1 to 60. Default 20.</summary>
    public int TickRateHz { get; init; } = 20;

    /// <summary>
    /// Crowd frames a second of those whom a player cannot see otherwise, where movement goes from peer to peer; 1 to
    /// 60, and at most one each tick. Default 2.
    /// </summary>
    public int HybridCrowdRateHz { get; init; } = 2;

    /// <summary>
    /// Attention and bytes of crowd frames. <see cref="CrowdOptions.TickRateHz"/>, <see cref="CrowdOptions.LookBytes"/>
    /// are set by the server.
    /// </summary>
    public CrowdOptions Crowd { get; init; } = new();

    /// <summary>
    /// Ice servers that clients are told, <c>stun:HOST[:PORT]</c> or <c>turn:HOST[:PORT]</c>; at most 8. Default none.
    /// </summary>
    public IReadOnlyList<string> IceServers { get; init; } = [];

    /// <summary>
    /// Secret that the TURN servers among <see cref="IceServers"/> share with this one (coturn's
    /// <c>static-auth-secret</c>): every player gets a login of its own, which expires. Default empty: all have
    /// <see cref="TurnUsername"/>.
    /// </summary>
    public string TurnSecret { get; init; } = "";

    /// <summary>
    /// How long such a login is good, seconds, 60 to 86,400; players get a new one at half that time. Links that were
    /// made before go on. Default 3,600.
    /// </summary>
    public int TurnLoginSeconds { get; init; } = 3_600;

    /// <summary>User name for the TURN servers among <see cref="IceServers"/>; every client is told it.</summary>
    public string TurnUsername { get; init; } = "";

    /// <summary>Password for the same; every client is told it, so it is good for nothing else.</summary>
    public string TurnPassword { get; init; } = "";

    /// <summary>
    /// Key that signs tickets, at least 32 bytes; share it among servers of one world. Default: a new random one for
    /// each process.
    /// </summary>
    public ReadOnlyMemory<byte> TicketKey { get; init; }

    /// <summary>How long a challenge and a ticket are good, seconds, 1 to 300. Default 30.</summary>
    public int TicketSeconds { get; init; } = 30;

    /// <summary>
    /// Used challenges and used tickets remembered until they expire, each; when it is full, new ones are refused. 64
    /// to 1,000,000. Default 65,536.
    /// </summary>
    public int ReplayCacheMax { get; init; } = 65_536;

    /// <summary>Time for a connection to say hello, milliseconds, 100 to 60,000. Default 5,000.</summary>
    public int HelloTimeoutMs { get; init; } = 5_000;

    /// <summary>
    /// How long a session without a connection is kept for its peer, seconds, 0 to 3,600. Default 30.
    /// </summary>
    public int ResumeSeconds { get; init; } = 30;

    /// <summary>
    /// A connection that is silent for so long is closed, seconds, 5 to 3,600. Default 60; clients ping.
    /// </summary>
    public int IdleSeconds { get; init; } = 60;

    /// <summary>Sessions at once, with those that wait to be resumed, 1 to 65,535. Default 1,024.</summary>
    public int SessionsMax { get; init; } = 1024;

    /// <summary>
    /// Sessions, and WebSockets, at once from one address, 0 to 65,535. Default 0: as many as are still free, so that a
    /// crowd behind one address gets in, but never takes more than half of an empty world, nor the last places.
    /// </summary>
    public int ConnectionsPerAddressMax { get; init; }

    /// <summary>
    /// How far players see over the border of a zone, in cells of 16 units, 1 to 16. Default 12. Where a game has zones
    /// (<see cref="Game.ZoneCells"/>), rows within this distance are in both.
    /// </summary>
    public int BorderCells { get; init; } = 12;

    /// <summary>When a zone sheds load, and when it recovers.</summary>
    public LoadOptions ZoneLoad { get; init; } = new();

    /// <summary>
    /// The rows in and around a quarter that is split off or merged, bytes, 1,024 to 8,388,608; a quarter with more
    /// stays where it is. Default 4 MiB.
    /// </summary>
    public int LandBytesMax { get; init; } = 4 * 1024 * 1024;

    /// <summary>Largest message on a socket, bytes. Only helpers' sockets have another bound.</summary>
    internal int MessageBytesMax { get; init; } = ProtocolLimits.MessageBytesMax;

    /// <summary>
    /// Messages a second from one session, 1 to 100,000; bursts of two seconds' worth pass. Default 200.
    /// </summary>
    public int MessagesPerSecond { get; init; } = 200;

    /// <summary>
    /// Bytes a second from one session, 1,024 to 100,000,000; bursts of four seconds' worth pass. Default 65,536.
    /// </summary>
    public int BytesPerSecond { get; init; } = 65_536;

    /// <summary>
    /// Actions a second from one session, 1 to 100,000; bursts of two seconds' worth pass. Default 30.
    /// </summary>
    public int ActionsPerSecond { get; init; } = 30;

    /// <summary>
    /// Refused messages (malformed, over a rate) after which a session is closed; they are forgiven at one a second. 1
    /// to 1,000,000. Default 400.
    /// </summary>
    public int OffencesMax { get; init; } = 400;

    /// <summary>For how long a player is removed, minutes, 1 to 10,000. Default 60.</summary>
    public int RemovalMinutes { get; init; } = 60;

    /// <summary>
    /// How long a player keeps its witnesses in the mean, seconds, 16 to 3,600. Each term is half to one and a half
    /// times as long. Default 20.
    /// </summary>
    public int WitnessSeconds { get; init; } = 20;

    /// <summary>
    /// How long truth waits for the attestations of a step before it asks the player, seconds, 1 to 15. Default 9.
    /// </summary>
    public int AttestationSeconds { get; init; } = 9;

    /// <summary>
    /// Mean time between two spot checks of a player, in which truth checks steps that witnesses have attested,
    /// seconds, 1 to 86,400; 0: never. Default 300.
    /// </summary>
    public int SpotCheckSeconds { get; init; } = 300;

    /// <summary>
    /// Bytes that may wait to be sent to one session; a slower consumer is closed. 65,536 to 1,073,741,824. Default
    /// 4,194,304.
    /// </summary>
    public int SendQueueBytesMax { get; init; } = 4_194_304;

    /// <summary>
    /// Bytes of rows that may wait behind the send queues of one world's sessions together; above it, the session with
    /// the most is closed. 65,536 to 2,147,483,647. Default 536,870,912.
    /// </summary>
    public int BacklogBytesMax { get; init; } = 536_870_912;

    /// <summary>
    /// Commands (actions, subscriptions, arrivals) that may wait for the world's loop; more are refused as overload. 64
    /// to 1,000,000. Default 8,192.
    /// </summary>
    public int CommandsMax { get; init; } = 8_192;

    /// <summary>
    /// How far ahead of truth's clock an envelope's time may be, milliseconds, 100 to 3,600,000. Default 5,000.
    /// </summary>
    public int ClockSkewMaxMs { get; init; } = 5_000;

    /// <summary>Describes the first option that is out of its bounds; null if all are valid.</summary>
    public virtual string? Problem()
    {
        if (World.Length is 0 or > 64)
            return $"World has {World.Length} characters; it must have 1 to 64";
        if (!Enum.IsDefined(Authority))
            return $"Authority is {Authority}; it must be Server, Hybrid or Mesh";
        if (TicketKey.Length is > 0 and < 32)
            return $"TicketKey has {TicketKey.Length} bytes; it must have 32 or more";
        if (IceServers.Count > 8)
            return $"IceServers has {IceServers.Count} entries; it may have 8";
        var hasTurnLogin = TurnSecret.Length > 0 || (TurnUsername.Length > 0 && TurnPassword.Length > 0);
        foreach (var server in IceServers)
        {
            if (IceAddress.Problem(server, hasTurnLogin) is { } ice)
                return ice;
        }

        if (SnapshotEveryBytes is < 65_536 or > 17_179_869_184)
            return $"SnapshotEveryBytes is {SnapshotEveryBytes}; it must be 65536 to 17179869184";
        if (JournalBytesMax is not 0 and < 1_048_576)
            return $"JournalBytesMax is {JournalBytesMax}; it must be 0 or at least 1048576";

        return Range(TickRateHz, 1, 60, nameof(TickRateHz))
            ?? Range(GameCacheBytesMax, 65_536, 1_073_741_824, nameof(GameCacheBytesMax))
            ?? Range(HybridCrowdRateHz, 1, 60, nameof(HybridCrowdRateHz))
            ?? Range(TicketSeconds, 1, 300, nameof(TicketSeconds))
            ?? Range(TurnLoginSeconds, 60, 86_400, nameof(TurnLoginSeconds))
            ?? Range(ReplayCacheMax, 64, 1_000_000, nameof(ReplayCacheMax))
            ?? Range(HelloTimeoutMs, 100, 60_000, nameof(HelloTimeoutMs))
            ?? Range(ResumeSeconds, 0, 3_600, nameof(ResumeSeconds))
            ?? Range(IdleSeconds, 5, 3_600, nameof(IdleSeconds))
            ?? Range(SessionsMax, 1, ushort.MaxValue, nameof(SessionsMax))
            ?? Range(ConnectionsPerAddressMax, 0, ushort.MaxValue, nameof(ConnectionsPerAddressMax))
            ?? Range(BorderCells, 1, 16, nameof(BorderCells))
            ?? Range(LandBytesMax, 1_024, Zones.ZoneLand.BytesMax, nameof(LandBytesMax))
            ?? Range(ZoneLoad.BusyPercent, 2, 100, "ZoneLoad.BusyPercent")
            ?? Range(ZoneLoad.CalmPercent, 1, ZoneLoad.BusyPercent / 2, "ZoneLoad.CalmPercent")
            ?? Range(ZoneLoad.BusyPlayers, 0, ushort.MaxValue, "ZoneLoad.BusyPlayers")
            ?? Range(ZoneLoad.BusySeconds, 1, 3_600, "ZoneLoad.BusySeconds")
            ?? Range(ZoneLoad.CalmSeconds, 1, 3_600, "ZoneLoad.CalmSeconds")
            ?? Range(ZoneLoad.LagSecondsMax, 0, 3_600, "ZoneLoad.LagSecondsMax")
            ?? Range(MessagesPerSecond, 1, 100_000, nameof(MessagesPerSecond))
            ?? Range(BytesPerSecond, 1_024, 100_000_000, nameof(BytesPerSecond))
            ?? Range(ActionsPerSecond, 1, 100_000, nameof(ActionsPerSecond))
            ?? Range(OffencesMax, 1, 1_000_000, nameof(OffencesMax))
            ?? Range(RemovalMinutes, 1, 10_000, nameof(RemovalMinutes))
            ?? Range(WitnessSeconds, 16, 3_600, nameof(WitnessSeconds))
            ?? Range(AttestationSeconds, 1, 15, nameof(AttestationSeconds))
            ?? Range(SpotCheckSeconds, 0, 86_400, nameof(SpotCheckSeconds))
            ?? Range(SendQueueBytesMax, 65_536, 1_073_741_824, nameof(SendQueueBytesMax))
            ?? Range(BacklogBytesMax, 65_536, int.MaxValue, nameof(BacklogBytesMax))
            ?? Range(CommandsMax, 64, 1_000_000, nameof(CommandsMax))
            ?? Range(ClockSkewMaxMs, 100, 3_600_000, nameof(ClockSkewMaxMs))
            ?? (Crowd.Problem() is { } crowd ? "Crowd: " + crowd : null);
    }
}
