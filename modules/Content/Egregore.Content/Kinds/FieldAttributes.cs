namespace Egregore.Content;

/// <summary>
/// Bounds a field of an asset, both ends included: a number, or the length of a text, a list or bytes. Without it, a
/// text has 1 to 80 characters, a list up to 32 elements, and a number the range of its type.
/// </summary>
/// <param name="min">The lowest value or length.</param>
/// <param name="max">The highest.</param>
[AttributeUsage(AttributeTargets.Parameter | AttributeTargets.Property)]
public sealed class BetweenAttribute(double min, double max) : Attribute
{
    /// <summary>The lowest value or length.</summary>
    public double Min => min;

    /// <summary>The highest value or length.</summary>
    public double Max => max;
}

/// <summary>
/// Makes a string a grid that players paint: one line for each row, as for a <see cref="TileMap"/>. With
/// <see cref="BetweenAttribute"/>, they can also resize it within those bounds.
/// </summary>
/// <param name="width">The number of columns, 1 to 100.</param>
/// <param name="height">The number of rows, 1 to 100.</param>
/// <param name="palette">
/// For each tile, its character, a CSS colour and a label, as in <c>"# #556 Wall"</c>. The first fills a new grid.
/// </param>
[AttributeUsage(AttributeTargets.Parameter | AttributeTargets.Property)]
public class TilesAttribute(int width, int height, params string[] palette) : Attribute
{
    /// <summary>The number of columns.</summary>
    public int Width => width;

    /// <summary>The number of rows.</summary>
    public int Height => height;

    /// <summary>The tiles.</summary>
    public IReadOnlyList<string> Palette => palette;
}

/// <summary>Makes a string a small image in 12 colours, which players paint or import from a PNG file.</summary>
/// <param name="width">In pixels, 1 to 100.</param>
/// <param name="height">In pixels, 1 to 100.</param>
[AttributeUsage(AttributeTargets.Parameter | AttributeTargets.Property)]
public sealed class SpriteAttribute(int width, int height)
    : TilesAttribute(
        width,
        height,
        ". #0000 Clear",
        "k #111 Black",
        "d #567 Slate",
        "s #bbc Silver",
        "w #fff White",
        "r #d33 Red",
        "o #f82 Orange",
        "y #fd4 Yellow",
        "g #4a4 Green",
        "b #37d Blue",
        "v #94c Violet",
        "n #853 Brown"
    );
