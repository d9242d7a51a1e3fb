namespace Egregore.Simulator.Checkers;

/// <summary>What one seat must be sent at least.</summary>
/// <param name="At">Its position, or a spectator's camera.</param>
/// <param name="Lens">Null if the game gives it no sight.</param>
internal readonly record struct SeatSight(Position At, Optics.Lens? Lens)
{
    // Positions are sent with less precision.
    private const double Margin = 2;

    public bool SeesRow(Position row, int range, int radius)
    {
        var centre = Lens?.Centre ?? At;
        return Math.Abs(row.X - centre.X) < Math.Min(Lens?.HalfWidth ?? range, range) + radius - Margin
            && Math.Abs(row.Y - centre.Y) < Math.Min(Lens?.HalfHeight ?? range, range) + radius - Margin;
    }

    public bool SeesBody(Position body, int range) =>
        At.DistanceTo(body) < range - Margin && (Lens is null || SeesRow(body, int.MaxValue, radius: 0));
}
