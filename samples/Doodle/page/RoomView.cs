using Egregore;
using Egregore.Blazor;
using static Doodle;

namespace DoodlePage;

/// <summary>Short names for the tables. A component renders again only for those that it has read.</summary>
public abstract class RoomView : GameComponent
{
    protected Turn Turn => Table<Turn, int>().Find(0)!;
    protected Table<Seat, PeerId> Seats => Table<Seat, PeerId>();
    protected Table<Secret, PeerId> Secrets => Table<Secret, PeerId>();
    protected Table<Stroke, int> Strokes => Table<Stroke, int>();
    protected Table<Attempt, int> Attempts => Table<Attempt, int>();
}
