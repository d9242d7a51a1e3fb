namespace Egregore.Bench;

/// <summary>A part of <see cref="RoomArea"/> that can run alone, without Colyseus.</summary>
public enum RoomPart
{
    /// <summary>The lines <c>room.hybrid_*</c>.</summary>
    Hybrid,

    /// <summary>The line <c>room.fight_cpu</c>.</summary>
    Fight,
}
