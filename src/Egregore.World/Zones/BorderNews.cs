using System.ComponentModel;
using Egregore.Protocol;

namespace Egregore.World.Zones;

/// <summary>The rows and players near a border, which one zone replicates to its neighbour.</summary>
/// <param name="Cells">Cells that are sent in full. The receiver deletes their other rows.</param>
/// <param name="Rows">Rows with a cell, as the journal writes changes.</param>
/// <param name="Players">Players who have appeared, changed or left.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record BorderNews(
    IReadOnlyList<Cell> Cells,
    ReadOnlyMemory<byte> Rows,
    IReadOnlyList<BorderPlayer> Players
);

/// <summary>A player near a border.</summary>
/// <param name="Peer">The player.</param>
/// <param name="Number">How many borders the player has crossed.</param>
/// <param name="IsThere">Whether the player is visible from the neighbour.</param>
/// <param name="Rows">The rows that belong to the player.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct BorderPlayer(PeerId Peer, uint Number, bool IsThere, ReadOnlyMemory<byte> Rows);

/// <summary>The zone that a player is in.</summary>
/// <param name="Zone">The zone's name; empty for this zone.</param>
/// <param name="Number">How many borders the player had crossed then.</param>
/// <param name="Handoff">The handoff in transit to that zone; empty once it has arrived.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct Whereabouts(string Zone, uint Number, ReadOnlyMemory<byte> Handoff);
