namespace Egregore.World.Replication;

/// <summary>The viewpoints of one viewer's seats, as of the current flush.</summary>
internal sealed class Viewpoints
{
    private Viewpoint?[] _seats = [];

    /// <summary>Its own player's comes first. Null for a seat that is nowhere. The list never shrinks.</summary>
    public ReadOnlySpan<Viewpoint?> Seats => _seats;

    /// <summary>Whether the viewer's views still have to follow them.</summary>
    public bool HaveMoved { get; set; }

    public void Set(int seat, Viewpoint? viewpoint)
    {
        if (seat >= _seats.Length)
            Array.Resize(ref _seats, seat + 1);
        HaveMoved |= _seats[seat] != viewpoint;
        _seats[seat] = viewpoint;
    }

    /// <summary>Whether there are any, and all are beyond a distance in 1/256 unit.</summary>
    public bool AreFarFrom(Position at, int distanceRaw)
    {
        var isFar = false;
        foreach (var seat in _seats)
        {
            if (seat?.Centre.IsWithinRaw(distanceRaw, at) == true)
                return false;
            isFar |= seat is not null;
        }

        return isFar;
    }

    /// <summary>The distance from the nearest to a place with a cell, in cells of 16 units; 0 without any.</summary>
    public long CellsTo(Place place, bool isFlat)
    {
        long? nearest = null;
        foreach (var seat in _seats)
        {
            if (seat is not { Centre: var centre })
                continue;
            var cells = LooseGrid.CellOn(place.Level, Cell.Of(centre, isFlat)).DistanceTo(place.Cell) << place.Level;
            nearest = Math.Min(nearest ?? cells, cells);
        }

        return nearest ?? 0;
    }
}
