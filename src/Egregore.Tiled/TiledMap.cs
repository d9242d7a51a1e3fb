using System.Numerics;

namespace Egregore.Tiled;

/// <summary>A map with its tilesets, templates and groups resolved. An infinite map is cut to its tiles.</summary>
internal sealed class TiledMap(Element source)
{
    /// <summary>A cell is a tile's number, shifted left by this, and its flips: 4 x, 2 y, 1 diagonal.</summary>
    public const int FlipBits = 3;

    public Element Source => source;

    public int TileWidth { get; } = source.Size("tilewidth");

    public int TileHeight { get; } = source.Size("tileheight");

    /// <summary>The map's extent in Tiled's tile coordinates. A finite map starts at 0, 0.</summary>
    public (int Left, int Top, int Width, int Height) Bounds { get; set; }

    /// <summary>From bottom to top, without the groups.</summary>
    public List<Layer> Layers { get; } = [];

    public List<Tile> Tiles { get; } = [];

    public List<TiledException> Warnings { get; } = [];

    public Tile? TileOf(int cell) => cell >> FlipBits is > 0 and var number ? Tiles[number - 1] : null;

    /// <summary>An object's outline in the game's units.</summary>
    public Point[] OutlineOf(Layer layer, TiledObject shape) =>
        Array.ConvertAll(shape.Outline, point => new Point(
            ((layer.Offset.X + point.X) / TileWidth) - Bounds.Left,
            ((layer.Offset.Y + point.Y) / TileHeight) - Bounds.Top
        ));
}

internal readonly record struct Point(double X, double Y);

/// <summary>A layer, combined with the groups around it.</summary>
/// <param name="Source">Its element.</param>
/// <param name="Names">The names of its groups, and its own.</param>
/// <param name="IsVisible">Whether it is drawn. Hidden layers still count for the rules.</param>
/// <param name="Offset">In pixels.</param>
/// <param name="Parallax">How fast it scrolls; 1 is as fast as the map.</param>
/// <param name="Tint">Factors for red, green and blue, and the opacity.</param>
/// <param name="Symbol">The character that its tiles and objects put into the <c>TileMap</c>.</param>
internal sealed record Layer(
    Element Source,
    string[] Names,
    bool IsVisible,
    Point Offset,
    Point Parallax,
    Vector4 Tint,
    char? Symbol
)
{
    /// <summary>For a tile layer: the map's cells, row by row. See <see cref="TiledMap.FlipBits"/>.</summary>
    public int[]? Cells { get; set; }

    public TiledObject[] Objects { get; init; } = [];
}

/// <summary>An object, combined with its template and its tile. Lengths are in pixels.</summary>
/// <param name="Source">Its element, with the template's attributes.</param>
/// <param name="Class">Its own class, or its tile's.</param>
/// <param name="Properties">Its custom properties.</param>
/// <param name="Cell">Its tile and flips; 0 if it is a plain shape.</param>
/// <param name="Box">Its rectangle before the rotation, relative to its position.</param>
/// <param name="Outline">Its corners in the layer, after the rotation. A point has one.</param>
/// <param name="IsClosed">False for a point and a polyline.</param>
internal sealed record TiledObject(
    Element Source,
    string Class,
    Properties Properties,
    int Cell,
    (double Left, double Top, double Width, double Height) Box,
    Point[] Outline,
    bool IsClosed
);
