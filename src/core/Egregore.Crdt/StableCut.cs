namespace Egregore.Crdt;

/// <summary>
/// A point that every member of a store has passed: each covers <see cref="Vector"/>, and every write of a time up to
/// <see cref="Time"/> is in it. Removed entries up to there can be forgotten.
/// </summary>
/// <param name="Time">No write of this time or before is still to come.</param>
/// <param name="Vector">What all members cover.</param>
public sealed record StableCut(HlcTimestamp Time, VersionVector Vector);
