using Egregore;

namespace VoxelArena;

/// <summary>A player's id, under the type name that the arena's stored rows have always used.</summary>
public readonly record struct PeerRef(ulong High, ulong Low)
{
    /// <summary>Converts to the engine's id type.</summary>
    public static implicit operator PeerId(PeerRef id) => new(id.High, id.Low);

    /// <summary>Converts from the engine's id type.</summary>
    public static implicit operator PeerRef(PeerId id) => new(id.High, id.Low);
}
