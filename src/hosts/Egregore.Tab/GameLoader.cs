using System.Reflection;

namespace Egregore.Tab;

/// <summary>Finds the game in an assembly that this program was not built with.</summary>
internal static class GameLoader
{
    /// <exception cref="InvalidOperationException">There is no game in it, or several.</exception>
    public static Game Load(string assembly)
    {
        var games = Assembly
            .Load(assembly)
            .GetExportedTypes()
            .Where(type => typeof(Game).IsAssignableFrom(type) && !type.IsAbstract)
            .ToArray();
        return games is [var game]
            ? (Game)Activator.CreateInstance(game, nonPublic: true)!
            : throw new InvalidOperationException(
                $"{assembly} has {games.Length} classes that derive from Egregore.Game, and needs one."
            );
    }
}
