using System.ComponentModel;

namespace Egregore.World.Replication;

/// <summary>
/// Quantizes the parts of a motion state other than its position, for snapshots: velocity, heading and flags. A game's
/// <see cref="IMotionRules"/>
/// may implement it. Otherwise, snapshots carry whole states (<see cref="UncompressedStates"/>).
/// </summary>
/// <remarks>
/// Implementations must be pure, allocate nothing, and give the same result on every host. A thin client has no rules,
/// and takes each bit of a state from the packed bit that sets it. So only drop and move bits, and extend signs.
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IStateCompression
{
    /// <summary>The constant size of the packed part, 0 to 64 bytes.</summary>
    int PackedBytes { get; }

    /// <summary>Packs everything except the position.</summary>
    /// <param name="state">A state that the rules accepted, <see cref="IMotionRules.StateSizeBytes"/> long.</param>
    /// <param name="look">Receives <see cref="PackedBytes"/> bytes.</param>
    void Pack(ReadOnlySpan<byte> state, Span<byte> look);

    /// <summary>Restores a state. The bytes are untrusted, and any content must give some state.</summary>
    /// <param name="position">The player's position.</param>
    /// <param name="look">The packed part, <see cref="PackedBytes"/> long.</param>
    /// <param name="state">Receives <see cref="IMotionRules.StateSizeBytes"/> bytes.</param>
    void Unpack(Position position, ReadOnlySpan<byte> look, Span<byte> state);
}

/// <summary>
/// The default for games without compression: a record carries the whole state after its handle and position.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class UncompressedStates(int stateSizeBytes) : IStateCompression
{
    /// <inheritdoc/>
    public int PackedBytes { get; } = stateSizeBytes;

    /// <summary>Returns the rules' own compression if they implement it, and otherwise uncompressed states.</summary>
    public static IStateCompression Of(IMotionRules rules) =>
        rules as IStateCompression ?? new UncompressedStates(rules.StateSizeBytes);

    /// <inheritdoc/>
    public void Pack(ReadOnlySpan<byte> state, Span<byte> look) => state.CopyTo(look);

    /// <inheritdoc/>
    public void Unpack(Position position, ReadOnlySpan<byte> look, Span<byte> state) => look.CopyTo(state);
}
