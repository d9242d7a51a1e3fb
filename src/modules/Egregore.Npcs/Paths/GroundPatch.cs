using Egregore.Modules;

namespace Egregore.Npcs;

/// <summary>The squares at which a path starts and ends, and the floor on which it runs.</summary>
internal readonly record struct Trip((int X, int Z) From, (int X, int Z) To, int Level);

/// <summary>A copy of the rectangle of ground that one search has covered.</summary>
/// <param name="origin">Its lowest square.</param>
/// <param name="width">Its number of columns.</param>
/// <param name="level">The floor that was sampled.</param>
/// <param name="heights">Row by row: 0 for a wall, or 128 plus the height above that floor.</param>
internal sealed class GroundPatch((int X, int Z) origin, int width, int level, byte[] heights)
{
    public bool Covers(Trip trip) => trip.Level == level && IsWalkable(trip.From) && IsWalkable(trip.To);

    public bool IsWalkable((int X, int Z) square) =>
        CellOf(square) is var (x, y)
        && (uint)x < width
        && (uint)y < heights.Length / width
        && heights[(y * width) + x] != 0;

    public (int X, int Y) CellOf((int X, int Z) square) => (square.X - origin.X, square.Z - origin.Z);

    public IHelperGrid ToGrid(IPathHelpers helpers)
    {
        var weights = Array.ConvertAll(heights, static height => Math.Min(height, (byte)1));
        return helpers.CreateGrid(width, weights, heights, Navigator.ClimbMax, Navigator.DropMax);
    }
}
