using System.ComponentModel;
using Egregore.World;

namespace Egregore.Internal;

/// <summary>Connects <see cref="Game"/> to <see cref="WorldDefinition"/>, whose assembly does not know games.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class GameDefinition
{
    extension(WorldDefinition)
    {
        /// <summary>Collects the tables, reducers, queries and motion of a game and of its modules.</summary>
        /// <exception cref="ArgumentException">A module or a name is invalid, or a name is used twice.</exception>
        public static WorldDefinition Of(Game game, WorldOptions? options = null) =>
            WorldBuilder.Define(game.Name, game.Version, game.Define, options);
    }
}
