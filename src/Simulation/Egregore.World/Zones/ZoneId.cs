using System.ComponentModel;
using System.Globalization;

namespace Egregore.World.Zones;

/// <summary>Identifies a zone by its square in the world's grid. The default is the main world's zone.</summary>
/// <param name="X">The X coordinate, in squares of this depth.</param>
/// <param name="Z">The Z coordinate, in squares of this depth.</param>
/// <param name="Depth">0 for a square of the game's grid, 1 for a quadrant of one, and so on.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct ZoneId(int X, int Z, int Depth = 0)
{
    /// <summary>The maximum number of times that a square can be subdivided.</summary>
    public const int DepthMax = 8;

    /// <summary>The number of quadrants in a square.</summary>
    public const int Quadrants = 4;

    private const string Prefix = "z-";
    private const char Minus = 'n';

    /// <summary>The square that contains this quadrant. Valid only if <see cref="Depth"/> is 1 or more.</summary>
    public ZoneId Parent => new(X >> 1, Z >> 1, Depth - 1);

    /// <summary>One of its quadrants, 0 to 3.</summary>
    public ZoneId Quadrant(int index) => new((2 * X) + (index & 1), (2 * Z) + (index >> 1), Depth + 1);

    /// <summary>
    /// The zone's world name: <c>z-1-n2</c> for (1, -2), and <c>z-2-n4-1</c> for one of its quadrants.
    /// </summary>
    public override string ToString() =>
        $"{Prefix}{FormatPart(X)}-{FormatPart(Z)}{(Depth == 0 ? "" : "-" + FormatPart(Depth))}";

    /// <summary>Parses a world name. Returns false if it is not a zone's name.</summary>
    public static bool TryParse(string name, out ZoneId zone)
    {
        zone = default;
        var depth = 0;
        var parts = name.StartsWith(Prefix, StringComparison.Ordinal) ? name[Prefix.Length..].Split('-') : [];
        if (
            parts.Length < 2
            || !TryParsePart(parts[0], out var x)
            || !TryParsePart(parts[1], out var z)
            || (parts.Length > 2 && !TryParsePart(parts[2], out depth))
            || depth is < 0 or > DepthMax
        )
        {
            return false;
        }
        zone = new ZoneId(x, z, depth);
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

/// <summary>Records which zone owns a quadrant.</summary>
/// <param name="Quadrant">The region.</param>
/// <param name="Number">
/// The number of handoffs so far. If odd, the quadrant is a separate zone; if even, its parent owns it.
/// </param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct Ownership(ZoneId Quadrant, uint Number)
{
    /// <summary>The zone that owns the region, or is about to.</summary>
    public ZoneId Holder => Number % 2 == 1 ? Quadrant : Quadrant.Parent;
}

/// <summary>The handoff of a quadrant between its own zone and its parent.</summary>
/// <param name="Ownership">The region, and the number of this handoff.</param>
/// <param name="Rows">Its rows and scheduled calls, and copies of the rows visible from it.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct RegionHandoff(Ownership Ownership, ReadOnlyMemory<byte> Rows);
