using System.Collections.Concurrent;
using System.Text.Json.Serialization;

namespace Egregore.Server.Core.Sessions;

/// <summary>What an operator can do to a player. The names are stored.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<SanctionKind>))]
internal enum SanctionKind : byte
{
    Kick,
    Mute,
    Ban,
}

/// <summary>
/// The operators' bans and mutes, which hold in all worlds. The host stores them, and bounds their number. Thread-safe.
/// </summary>
internal sealed class OperatorSanctions
{
    private readonly ConcurrentDictionary<(PeerId, SanctionKind), (long EndsMs, string Reason)> _active = new();

    /// <summary>Replaces a player's sanction of that kind. One that has ended lifts it.</summary>
    public void Set(PeerId player, SanctionKind kind, long endsMs, string reason, long nowMs)
    {
        if (endsMs > nowMs)
            _active[(player, kind)] = (endsMs, reason);
        else
            _active.TryRemove((player, kind), out _);
    }

    public void RemoveEnded(long nowMs)
    {
        foreach (var entry in _active.Where(entry => entry.Value.EndsMs <= nowMs))
            _active.TryRemove(entry);
    }

    /// <summary>The message for a banned player; null if the player is not banned.</summary>
    public string? FindBan(PeerId player, long nowMs) => Find(player, SanctionKind.Ban, "banned", nowMs);

    /// <summary>A player's last ban, which may have just ended; the default value if it has none.</summary>
    public (long EndsMs, string Reason) BanOf(PeerId player) => _active.GetValueOrDefault((player, SanctionKind.Ban));

    /// <summary>The message for a muted player; null if the player is not muted.</summary>
    public string? FindMute(PeerId player, long nowMs) => Find(player, SanctionKind.Mute, "muted", nowMs);

    private string? Find(PeerId player, SanctionKind kind, string state, long nowMs) =>
        _active.TryGetValue((player, kind), out var sanction) && sanction.EndsMs > nowMs
            ? $"You are {state} for {Sanctions.Duration(sanction.EndsMs - nowMs)}: {sanction.Reason}"
            : null;
}
