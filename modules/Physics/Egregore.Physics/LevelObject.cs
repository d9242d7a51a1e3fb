using System.Globalization;

namespace Egregore.Physics;

/// <summary>A marker or a body in a level's glTF file. Immutable.</summary>
/// <param name="id">Its node.</param>
/// <param name="body">Its pose and shape.</param>
/// <param name="texts">Its name, and then the keys and values of its custom properties in turn.</param>
public sealed class LevelObject(int id, RigidBody body, IReadOnlyList<string> texts)
{
    /// <summary>The index of its node, by which a page finds its model. It can change with each export.</summary>
    public int Id => id;

    /// <summary>Its name without the suffix: <c>Coin.001</c> for <c>Coin-marker.001</c>.</summary>
    public string Name => texts[0];

    /// <summary>Its origin; for a body and an area, the centre.</summary>
    public Position At => body.At;

    /// <summary>For one of <see cref="Level.Bodies"/>, the body for a row. A marker has only a pose.</summary>
    public RigidBody Body => body;

    /// <summary>A custom property as text; null if there is none. A Boolean is <c>true</c> or <c>false</c>.</summary>
    public string? Text(string property) => texts.Skip(1).Chunk(2).FirstOrDefault(pair => pair[0] == property)?[1];

    /// <summary>A custom property as a number; null if there is none, or if it is not a number.</summary>
    public double? Number(string property) =>
        double.TryParse(Text(property), NumberStyles.Float, CultureInfo.InvariantCulture, out var value) ? value : null;
}
