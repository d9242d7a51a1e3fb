using System.Collections.Immutable;
using Egregore;
using Egregore.Physics;
using static Machinery;

/// <summary>One round's part of the level. The courses lie side by side along x, and run towards -z.</summary>
internal sealed class Course
{
    public const int Count = 3;

    private const double Spacing = 100;

    // The starting grid at each checkpoint.
    private const int SeatsPerRow = 6;
    private const double LaneWidth = 1.8;
    private const double FrontRowZ = 0.5;
    private const double SecondRowZ = 2;
    private const double RowSpacing = 0.6;
    private const double DropHeight = 1.5;

    private static readonly Course[] All = [.. Enumerable.Range(0, Count).Select(round => new Course(round))];

    private readonly Floor[] _fixedFloors;

    private Course(int round)
    {
        CentreX = round * Spacing;
        var checkpoints = Levels.Courses.Areas.Where(area => area.Name.StartsWith("Check", StringComparison.Ordinal));
        Checkpoints = [.. checkpoints.Where(area => Contains(area.Min)).OrderByDescending(area => area.Min.Z)];
        var floors = Levels.Courses.Solids.Where(solid => solid.Layer == Floor.Layer && Contains(solid.At));
        _fixedFloors = [.. floors.Select(solid => new Floor(solid))];
    }

    public double CentreX { get; }

    /// <summary>The first is the start, and the last is the finish.</summary>
    public ImmutableArray<Area> Checkpoints { get; }

    public IEnumerable<LevelObject> Bodies => Levels.Courses.Bodies.Where(model => Contains(model.At));

    public static Course Of(int round) => All[round];

    /// <summary>A seat's offset from the centre line. Seats fill staggered rows, from the middle out.</summary>
    public static double LaneOf(int seat)
    {
        var side = seat % 2 == 0 ? -1 : 1;
        var pair = seat % SeatsPerRow / 2;
        var stagger = seat / SeatsPerRow % 2 == 0 ? 0.5 : 1;
        return side * LaneWidth * (pair + stagger);
    }

    public bool IsFinish(int checkpoint) => checkpoint == Checkpoints.Length - 1;

    public Position SpawnPoint(int checkpoint, int seat)
    {
        var area = Checkpoints[checkpoint];
        var middleX = (area.Min.X + area.Max.X) / 2;
        var row = seat / SeatsPerRow;
        var rowZ = row == 0 ? FrontRowZ : SecondRowZ + ((row - 1) * RowSpacing);
        return Position.At(middleX + LaneOf(seat), area.Min.Y + DropHeight, area.Min.Z + rowZ);
    }

    /// <summary>The fixed floors, and those among the obstacles.</summary>
    public List<Floor> FloorsWith(IEnumerable<Obstacle> obstacles)
    {
        var floors = _fixedFloors.ToList();
        foreach (var obstacle in obstacles)
        {
            if (obstacle.Body.Layer == Floor.Layer)
                floors.Add(new Floor(obstacle.Body));
        }

        return floors;
    }

    private bool Contains(Position at) => at.X >= CentreX - (Spacing / 2) && at.X < CentreX + (Spacing / 2);
}
