namespace Egregore.Server.Core.Lifecycle;

/// <summary>What the server knows of a room or a zone without opening its journal.</summary>
/// <remarks>
/// Only <paramref name="Origin"/> cannot be learned again from the journal. Without the other properties, a room
/// counts as one that was running, so it is woken and examined.
/// </remarks>
/// <param name="Name">Its name, also its code.</param>
/// <param name="Origin">A short hash of the site that has asked for it, <see cref="ServerAddress"/>, or empty.</param>
public sealed record StoredRoom(string Name, string Origin)
{
    /// <summary>The address of the rooms that the server's own code creates. They are kept.</summary>
    public const string ServerAddress = "(server)";

    /// <summary>The first player, in whose share of rooms it is; none if no player has created it.</summary>
    public PeerId Creator { get; init; }

    /// <summary>
    /// When it has to run next, for a scheduled call or to expire; null: only a player wakes it. It is 0 while the
    /// room runs, so that it is woken after a crash.
    /// </summary>
    public long? DueMs { get; init; } = 0;

    /// <summary>Whether it had scheduled calls when it fell asleep.</summary>
    public bool HasCalls { get; init; }

    /// <summary>When it was last used, or its calls ran out; 0 while it runs.</summary>
    public long IdleSinceMs { get; init; }

    /// <summary>Whether players have only joined it, and only when it was new.</summary>
    public bool IsUnplayed { get; init; }

    /// <summary>Why it cannot open, end or be deleted, for the operator; null if nothing is wrong.</summary>
    public string? Problem { get; init; }

    /// <summary>When <see cref="Problem"/> began.</summary>
    public long ProblemSinceMs { get; init; }
}
