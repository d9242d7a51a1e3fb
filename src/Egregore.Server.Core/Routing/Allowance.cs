using Egregore.Protocol;
using Egregore.World;
using Egregore.World.Replication;

namespace Egregore.Server.Core.Routing;

/// <summary>
/// The state of a client's rate limits. A connection starts with its own. After the hello it uses its key's,
/// which outlives connections and sessions, so neither reconnecting nor crossing a border refills anything.
/// </summary>
/// <remarks>
/// The buckets belong to the reading thread of the key's one connection. A replaced connection is closed first, so it
/// can race for one last message at most.
/// </remarks>
internal sealed class Allowance(AuthorityOptions limits, long nowMs)
{
    private const int ReportsPerSecond = 30;
    private const int JoinBurst = 20;

    public TokenBucket Messages = new(limits.MessagesPerSecond, 2 * limits.MessagesPerSecond, nowMs);
    public TokenBucket Bytes = new(
        limits.BytesPerSecond,
        Math.Max(4 * limits.BytesPerSecond, limits.MessageBytesMax),
        nowMs
    );
    public TokenBucket Calls = new(limits.CallsPerSecond, 2 * limits.CallsPerSecond, nowMs);

    /// <summary>Votes and accusations. Neighbours provoke them, so they do not count as reducer calls.</summary>
    public TokenBucket Reports = new(ReportsPerSecond, 2 * ReportsPerSecond, nowMs);
    public TokenBucket Chat = new(ProtocolLimits.ChatPerSecond, ProtocolLimits.ChatBurst, nowMs);
    public TokenBucket Offences = new(1, limits.OffencesMax, nowMs);

    /// <summary>Each join costs the server and every neighbour. For the world's loop only.</summary>
    public TokenBucket Joins = new(1, JoinBurst, nowMs);

    /// <summary>The half of <see cref="Bytes"/> that large calls may use. For the world's loop only.</summary>
    public TokenBucket Pieces = new(limits.BytesPerSecond / 2, 2 * limits.BytesPerSecond, nowMs);

    /// <summary>The steps of its reducer calls. For the world's loop only.</summary>
    public StepThrottle Steps { get; } = new();

    /// <summary>When it may next be introduced to distant players. For the world's loop only.</summary>
    public long IntroductionsDueMs { get; set; }

    /// <summary>For the world's loop only.</summary>
    public RowBudget Rows { get; } = new(limits.RowBytesPerSecond);
}
