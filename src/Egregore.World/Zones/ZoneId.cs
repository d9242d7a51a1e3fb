using System.ComponentModel;
using System.Globalization;

namespace Egregore.World.Zones;

/// <summary>Identifies a zone by its square in the world's grid. The default is the main world's zone.</summary>
/// <param name="X">The X coordinate, in squares.</param>
/// <param name="Z">The Z coordinate, in squares.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct ZoneId(int X, int Z)
{
    private const string Prefix = "z-";
    private const char Minus = 'n';

    /// <summary>The zone's world name: <c>z-1-n2</c> for (1, -2).</summary>
    public override string ToString() => $"{Prefix}{FormatPart(X)}-{FormatPart(Z)}";

    /// <summary>Parses a world name. Returns false if it is not a zone's name.</summary>
    public static bool TryParse(string name, out ZoneId zone)
    {
        zone = default;
        var parts = name.StartsWith(Prefix, StringComparison.Ordinal) ? name[Prefix.Length..].Split('-') : [];
        if (parts.Length != 2 || !TryParsePart(parts[0], out var x) || !TryParsePart(parts[1], out var z))
            return false;
        zone = new ZoneId(x, z);
        // Each zone has one name.
        return zone.ToString() == name;
    }

    private static string FormatPart(int number) =>
        number < 0
            ? Minus + (-(long)number).ToString(CultureInfo.InvariantCulture)
            : number.ToString(CultureInfo.InvariantCulture);

    private static bool TryParsePart(string text, out int number) =>
        int.TryParse(text.Replace(Minus, '-'), NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out number);
}
