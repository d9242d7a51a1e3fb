using System.ComponentModel.DataAnnotations;

namespace Egregore.Server;

/// <summary>Load shedding: when a world, a room or a zone counts as overloaded, and when it recovers.</summary>
public sealed record LoadOptions
{
    /// <summary>The load from which a zone is busy, in percent of its thread's time.</summary>
    [Range(3, 100)]
    public int BusyPercent { get; init; } = 80;

    /// <summary>
    /// The number of players that makes a zone busy, whatever its load. With 0, only the load counts.
    /// </summary>
    [Range(0, ushort.MaxValue)]
    public int BusyPlayers { get; init; }

    /// <summary>How long a zone stays busy before it takes the next step of load shedding, in seconds.</summary>
    [Range(1, 3_600)]
    public int BusySeconds { get; init; } = 3;

    /// <summary>How long a zone stays calm before it undoes a step, in seconds.</summary>
    [Range(1, 3_600)]
    public int CalmSeconds { get; init; } = 10;

    /// <summary>The load below which a zone is calm. Undoing a step can double the load.</summary>
    internal int CalmPercent => BusyPercent * 7 / 16;
}
