namespace Egregore.Bench;

/// <summary>A part of <see cref="RoomArea"/> that can run alone, without Colyseus.</summary>
public enum RoomPart
{
    /// <summary>The lines <c>room.links_*</c>.</summary>
    Links,

    /// <summary>The line <c>room.fight_cpu</c>.</summary>
    Fight,
}
