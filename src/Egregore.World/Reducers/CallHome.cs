namespace Egregore;

/// <summary>
/// Where a scheduled call runs in a game with zones: in the zone that has scheduled it, or wherever a player is by
/// then. A <see cref="PeerId"/> converts to it. Choose the home of the rows that the call writes.
/// </summary>
/// <example><code>ctx.Schedule(Calls.Expire(itemId), atMs, home: ctx.Sender);</code></example>
public readonly struct CallHome
{
    private CallHome(PeerId player) => Player = player;

    /// <summary>The call stays in the zone that has scheduled it.</summary>
    public static CallHome Zone => default;

    /// <summary>No player for <see cref="Zone"/>.</summary>
    internal PeerId Player { get; }

    /// <summary>The call crosses borders with the player, and with its rows.</summary>
    public static implicit operator CallHome(PeerId player) => new(player);
}
