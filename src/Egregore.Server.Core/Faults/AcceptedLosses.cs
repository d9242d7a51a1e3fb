using System.Collections.Concurrent;

namespace Egregore.Server.Core.Faults;

/// <summary>
/// The closed worlds whose lost transactions an operator has just given up. The consent ends soon, so that it cannot
/// cover a later loss. Thread-safe.
/// </summary>
internal sealed class AcceptedLosses
{
    private const int ValidMs = 60_000;

    private readonly ConcurrentDictionary<string, long> _untilMs = new(StringComparer.Ordinal);

    /// <param name="world">A <see cref="WorldSettings.RoomName"/>.</param>
    /// <param name="nowMs">The server's clock.</param>
    public void Add(string world, long nowMs) => _untilMs[world] = nowMs + ValidMs;

    /// <summary>Whether the world may open with a loss now. It may only once.</summary>
    public bool TryTake(string world, long nowMs) => _untilMs.TryRemove(world, out var untilMs) && nowMs < untilMs;
}
