using System.Reflection;
using System.Xml.Linq;
using Egregore.World;

namespace Egregore.Server.Pages;

/// <summary>
/// Tells the trimmer which properties are false in all worlds of a game, so that it removes the code which they guard.
/// </summary>
internal static class UnusedFeatures
{
    /// <summary>The trimmer's file of substitutions.</summary>
    public static XElement Of(Game game, WorldDefinition[] worlds) =>
        new("linker", new XElement("assembly", NameOf("Egregore.World"), Find(game, worlds)));

    private static IEnumerable<XElement> Find(Game game, WorldDefinition[] worlds)
    {
        var netcode = game.GetType().GetProperty(nameof(Netcode), BindingFlags.Instance | BindingFlags.NonPublic);
        if (netcode?.DeclaringType == typeof(Game))
            yield return False<WorldDefinition>(nameof(WorldDefinition.IsRollback));
        if (!worlds.Any(world => world is { UsesMesh: true, HidesPositions: not { Value: true } }))
            yield return False<WorldDefinition>(nameof(WorldDefinition.UsesMesh));
        if (!worlds.Any(world => world.HasControlledRows))
            yield return False<WorldDefinition>(nameof(WorldDefinition.HasControlledRows));
        if (!worlds.Any(world => world.HasSeatRules))
            yield return False<WorldDefinition>(nameof(WorldDefinition.HasSeatRules));
        if (!worlds.Any(world => world.Tables.Any(table => table.Name == LeaderboardViews.TableName)))
            yield return False<WorldBuilder>(nameof(WorldBuilder.HasLeaderboards));
    }

    private static XElement False<T>(string property)
    {
        var signature = new XAttribute("signature", $"System.Boolean get_{property}()");
        var method = new XElement("method", signature, new XAttribute("body", "stub"), new XAttribute("value", false));
        return new XElement("type", NameOf(typeof(T).FullName!), method);
    }

    private static XAttribute NameOf(string name) => new("fullname", name);
}
