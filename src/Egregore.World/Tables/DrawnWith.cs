namespace Egregore.World;

/// <summary>When clients show a change, from the soonest to the latest.</summary>
internal enum DrawnWith : byte
{
    /// <summary>When it arrives.</summary>
    Arrival,

    /// <summary>When the other players are drawn at its time.</summary>
    Players,

    /// <summary>When smoothed fields are drawn at its time.</summary>
    Interpolation,
}
