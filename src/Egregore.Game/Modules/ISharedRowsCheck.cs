using System.ComponentModel;

namespace Egregore.Modules;

/// <summary>
/// For a module whose shared rows hold bytes with a schema of their own. A migration asks it whether this version of
/// the game can read those, and is refused if it cannot.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface ISharedRowsCheck
{
    /// <summary>The registered name of the table whose rows it needs.</summary>
    string Table { get; }

    /// <summary>Describes that schema. The rows are checked only when this text has changed.</summary>
    string Rules { get; }

    /// <summary>Says what cannot be read, and what to do about it.</summary>
    /// <param name="db">It has all rows of the table.</param>
    /// <param name="removed">The names that the game has declared as removed, in snake case.</param>
    IEnumerable<string> FindProblems(Database db, IReadOnlyList<string> removed);
}
