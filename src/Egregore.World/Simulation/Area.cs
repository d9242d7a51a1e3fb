namespace Egregore;

/// <summary>
/// A trigger: a box that runs the game's <c>OnEnter</c> and <c>OnExit</c> when a player's position crosses its
/// boundary. The server tests the whole path of every step, so a fast player cannot skip a thin area.
/// </summary>
/// <param name="Name">Identifies the area in the journal. It must be unique in the game.</param>
/// <param name="Min">The corner with the lowest coordinates, as in <c>Position.At(2, 3)</c>. It is inclusive.</param>
/// <param name="Max">The corner with the highest coordinates. It is inclusive.</param>
public sealed record Area(string Name, Position Min, Position Max)
{
    /// <summary>
    /// Whether <c>OnEnter</c> also runs for a player who is teleported into the area. Set it if the game counts the
    /// occupants, since <c>OnExit</c> runs in either case. Default false, so that a pair of doors does not bounce.
    /// </summary>
    public bool IsEnteredByTeleport { get; init; }

    /// <summary>Whether a position is inside.</summary>
    public bool Contains(Position position) =>
        position.RawX >= Min.RawX
        && position.RawX <= Max.RawX
        && position.RawY >= Min.RawY
        && position.RawY <= Max.RawY
        && position.RawZ >= Min.RawZ
        && position.RawZ <= Max.RawZ;

    /// <summary>
    /// The part of a segment that is inside, by the slab method, as fractions. It is empty if enter exceeds exit.
    /// </summary>
    internal (double Enter, double Exit) Intersect(Position from, Position to)
    {
        (double Enter, double Exit) part = (0, 1);
        Clip(from.X, to.X, Min.X, Max.X);
        Clip(from.Y, to.Y, Min.Y, Max.Y);
        Clip(from.Z, to.Z, Min.Z, Max.Z);
        return part;

        void Clip(double start, double end, double min, double max)
        {
            if (start != end)
            {
                var (one, other) = ((min - start) / (end - start), (max - start) / (end - start));
                part = (Math.Max(part.Enter, Math.Min(one, other)), Math.Min(part.Exit, Math.Max(one, other)));
            }
            else if (start < min || start > max)
            {
                part.Exit = -1;
            }
        }
    }
}
