using System.ComponentModel;

namespace Egregore.World;

/// <summary>What a module adds to one of the game's tables; see <see cref="TableDefinition.Extension"/>.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface ITableExtension
{
    /// <summary>Called once, when the game and its modules have registered everything.</summary>
    /// <param name="world">The game's definition.</param>
    /// <param name="motion">The game's motion.</param>
    /// <param name="modules">The game's modules; null in a browser that has not created them yet.</param>
    void Complete(WorldBuilder world, IMotionRules motion, IReadOnlyList<object>? modules);

    /// <summary>Called for each new database, on the server and on clients, while its tables are empty.</summary>
    void Attach(Database db);

    /// <summary>Called before a reducer inserts or replaces a row. An exception fails the reducer.</summary>
    void Validate(Database db, object row, bool isNew);
}
