using System.ComponentModel;
using System.Globalization;

namespace Egregore.World.Zones;

/// <summary>A square of one world, and the zone that is named after it. The default is the main world's.</summary>
/// <param name="X">Counted in squares of its own size.</param>
/// <param name="Z">The same.</param>
/// <param name="Depth">0 for a square of the game's grid, 1 for a quadrant of one, and so on.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct ZoneId(int X, int Z, int Depth = 0)
{
    /// <summary>How often a square can be quadranted.</summary>
    public const int DepthMax = 8;

    /// <summary>Parts of a square.</summary>
    public const int Quadrants = 4;

    private const string Prefix = "z-";
    private const char Minus = 'n';

    /// <summary>The square of which this one is a quadrant; only where <see cref="Depth"/> is 1 or more.</summary>
    public ZoneId Parent => new(X >> 1, Z >> 1, Depth - 1);

    /// <summary>One of its quadrants, 0 to 3.</summary>
    public ZoneId Quadrant(int index) => new((2 * X) + (index & 1), (2 * Z) + (index >> 1), Depth + 1);

    /// <summary>Its world's name: <c>z-1-n2</c> for (1, -2), and <c>z-2-n4-1</c> for one of its quadrants.</summary>
    public override string ToString() => $"{Prefix}{Part(X)}-{Part(Z)}{(Depth == 0 ? "" : "-" + Part(Depth))}";

    /// <summary>Whether a world's name is that of a zone.</summary>
    public static bool TryParse(string name, out ZoneId zone)
    {
        zone = default;
        var depth = 0;
        var parts = name.StartsWith(Prefix, StringComparison.Ordinal) ? name[Prefix.Length..].Split('-') : [];
        if (
            parts.Length < 2
            || !TryPart(parts[0], out var x)
            || !TryPart(parts[1], out var z)
            || (parts.Length > 2 && !TryPart(parts[2], out depth))
            || depth is < 0 or > DepthMax
        )
        {
            return false;
        }
        zone = new ZoneId(x, z, depth);
        // Each zone has one name.
        return zone.ToString() == name;
    }

    private static string Part(int number) =>
        number < 0
            ? Minus + (-(long)number).ToString(CultureInfo.InvariantCulture)
            : number.ToString(CultureInfo.InvariantCulture);

    private static bool TryPart(string text, out int number) =>
        int.TryParse(text.Replace(Minus, '-'), NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out number);
}

/// <summary>Says which zone has a quadrant.</summary>
/// <param name="Quadrant">The region.</param>
/// <param name="Number">
/// How often it has changed hands. Odd: it is a zone of its own. Even: its parent has it. The higher number is newer.
/// </param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct Ownership(ZoneId Quadrant, uint Number)
{
    /// <summary>The zone that owns the region, or is about to.</summary>
    public ZoneId Holder => Number % 2 == 1 ? Quadrant : Quadrant.Parent;
}

/// <summary>A quadrant on its way between its own zone and its parent.</summary>
/// <param name="Ownership">The region, and the number of this handoff.</param>
/// <param name="Rows">Its rows and scheduled calls, and copies of the rows in sight of it.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct RegionHandoff(Ownership Ownership, ReadOnlyMemory<byte> Rows);
