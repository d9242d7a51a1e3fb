using Egregore.Protocol;

namespace Egregore.World.Replication;

/// <summary>Runs the game's <c>SightOf</c>.</summary>
/// <remarks>
/// It reads the newest state of the tables, as viewpoints read the newest positions. Showing it the durable state
/// would undo and redo all changes in flight at every flush.
/// </remarks>
internal sealed class SightRule(Database db, ITransactorOutput output)
{
    private readonly StepThrottle _throttle = new();

    /// <summary>Null if the game gives the seat none. A bug in its rule must not stop the world.</summary>
    public Sight? Of(PeerId seat)
    {
        if (db.Definition.SightOf is not { } rule)
            return null;
        try
        {
            db.BeginReading();
            using var reading = db.EnterReading();
            using var scope = db.Meter.BeginShort(_throttle);
            return rule(seat);
        }
        catch (Exception exception) when (exception is not OutOfMemoryException)
        {
            output.SightFailed(exception);
            return null;
        }
    }
}
