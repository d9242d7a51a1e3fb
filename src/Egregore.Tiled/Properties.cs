namespace Egregore.Tiled;

/// <summary>The custom properties of a map, a layer, a tile or an object, as text.</summary>
internal sealed class Properties(Budget budget)
{
    public const char Wall = '#';

    private const int EntryCost = 16;

    public SortedDictionary<string, string> Values { get; } = new(StringComparer.Ordinal);

    /// <summary>The property <c>collides</c>, if there is one.</summary>
    public bool? Collides => Values.TryGetValue("collides", out var text) ? text is "true" or "1" : null;

    /// <summary>The property <c>symbol</c>: the character of the tiles in the <c>TileMap</c>.</summary>
    public char? Symbol(Element place) =>
        Values.GetValueOrDefault("symbol") switch
        {
            null or "" => null,
            [> ' ' and <= '~' and var symbol] => symbol,
            var other => throw place.Error(
                $"The property symbol is {Element.Quote(other)}; it must be one ASCII character, such as + for a door."
            ),
        };

    /// <summary>Adds a list of properties, which replace earlier ones. A class's members become <c>a.b</c>.</summary>
    public Properties Add(Element? list, string prefix = "")
    {
        if (list is null)
            return this;
        // JSON has an object for the members of a class. Before Tiled 1.2, it had one for all properties.
        foreach (var (name, value) in list.Attributes)
            Set(prefix + name, value, list);
        foreach (var child in list.Children)
        {
            var name = prefix + (child.Name == "property" ? child["name"] : child.Name);
            budget.Spend(EntryCost + name.Length, child);
            if ((child.Name == "property" ? child.Child("properties") ?? child.Child("value") : child) is { } members)
                Add(members, name + ".");
            else
                Set(name, child["value"] ?? child.Content ?? "", child);
        }
        return this;
    }

    private void Set(string name, string value, Element place)
    {
        budget.Spend(EntryCost + name.Length + value.Length, place);
        Values[name] = value;
    }
}
