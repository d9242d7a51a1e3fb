using System.ComponentModel;

namespace Egregore.World;

/// <summary>A table's extension that checks the game's definition, or adds to it.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IRegisteringExtension : ITableExtension
{
    /// <summary>Called once, when the game and its modules have registered everything.</summary>
    /// <param name="world">The game's definition.</param>
    /// <param name="motion">The game's motion.</param>
    /// <param name="modules">The game's modules; null in a browser that has not created them yet.</param>
    void Complete(WorldBuilder world, IMotionRules motion, IReadOnlyList<object>? modules);
}
