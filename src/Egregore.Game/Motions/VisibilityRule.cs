namespace Egregore;

/// <summary>Says whether the server may send one player's position to another.</summary>
/// <param name="viewer">The player who would receive it.</param>
/// <param name="from">The viewer's position.</param>
/// <param name="target">The other player.</param>
/// <param name="to">The other player's position.</param>
public delegate bool VisibilityRule(PeerId viewer, Position from, PeerId target, Position to);
