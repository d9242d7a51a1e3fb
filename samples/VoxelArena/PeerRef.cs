using Egregore;

namespace VoxelArena;

/// <summary>A player's id, under the name that rows have had for it since the arena's first world.</summary>
public readonly record struct PeerRef(ulong High, ulong Low)
{
    /// <summary>The engine's id.</summary>
    public static implicit operator PeerId(PeerRef id) => new(id.High, id.Low);

    /// <summary>The same in rows.</summary>
    public static implicit operator PeerRef(PeerId id) => new(id.High, id.Low);
}
