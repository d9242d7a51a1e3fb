using System.Globalization;

namespace Egregore.Tiled;

/// <summary>An XML element or a JSON object. Both formats become the same tree, so one reader serves them.</summary>
internal sealed class Element(string file, int line, string name)
{
    /// <summary>Bounds every size and coordinate, so that products of two fit a long.</summary>
    private const double NumberMax = 1e7;

    // Each tile reads its tileset's numbers again.
    private const int NumberLengthMax = 40;
    private const int QuoteLengthMax = 80;

    private ILookup<string, Element>? _byName;

    public string File => file;

    public string Name { get; set; } = name;

    public Dictionary<string, string> Attributes { get; } = new(StringComparer.Ordinal);

    /// <summary>Do not change it after the first call of <see cref="All"/>.</summary>
    public List<Element> Children { get; } = [];

    /// <summary>An XML element's text, or the numbers of a JSON array <c>data</c> as CSV.</summary>
    public string? Content { get; set; }

    /// <summary>Tiled 1.9 wrote <c>class</c>; other versions write <c>type</c>.</summary>
    public string? Class => this["class"] ?? this["type"];

    /// <summary>An attribute; null if it is missing or empty.</summary>
    public string? this[string attribute] =>
        Attributes.TryGetValue(attribute, out var text) && text is not "" ? text : null;

    /// <summary>Makes a text from a file safe for a one-line message.</summary>
    public static string Quote(string? text) =>
        $"'{string.Concat((text ?? "").Take(QuoteLengthMax).Select(c => char.IsControl(c) ? ' ' : c))}'";

    public IEnumerable<Element> All(string child) => (_byName ??= Children.ToLookup(one => one.Name))[child];

    public Element? Child(string child) => Children.Count == 0 ? null : All(child).FirstOrDefault();

    public double Number(string attribute, double otherwise = 0) =>
        this[attribute] is { } text ? ToNumber(text, attribute) : otherwise;

    public double ToNumber(string text, string subject) =>
        text.Length <= NumberLengthMax
        && double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number)
        && Math.Abs(number) <= NumberMax
            ? number
            : throw Error($"{subject} is {Quote(text)}; it must be a number from {-NumberMax} to {NumberMax}.");

    public int Integer(string attribute, int otherwise = 0) => (int)Number(attribute, otherwise);

    /// <summary>A size, which must be present and at least 1.</summary>
    public int Size(string attribute) =>
        Integer(attribute) is > 0 and var size
            ? size
            : throw Error($"{attribute} is {Quote(this[attribute])}; it must be at least 1.");

    public bool? Flag(string attribute) => this[attribute] is { } text ? text is "1" or "true" : null;

    /// <summary>A colour as AARRGGBB.</summary>
    public uint? Colour(string attribute) =>
        this[attribute]?.TrimStart('#') is not { } digits ? null
        : digits.Length is 6 or 8 && uint.TryParse(digits, NumberStyles.AllowHexSpecifier, null, out var colour)
            ? colour | (digits.Length == 6 ? 0xFF000000 : 0)
        : throw Error($"{attribute} is {Quote(this[attribute])}; it must be a colour such as #ff8000.");

    public TiledException Error(string message) => new(file, line, message);
}
