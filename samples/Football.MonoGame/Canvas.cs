using FontStashSharp;
using Microsoft.Xna.Framework;
using Microsoft.Xna.Framework.Graphics;

/// <summary>Draws shapes and text around their centres, in the pitch's units, at any size of the window.</summary>
internal sealed class Canvas : IDisposable
{
    public const float Width = 48;
    public const float Height = 34;

    private readonly GraphicsDevice _device;
    private readonly SpriteBatch _sprites;
    private readonly Texture2D _pixel;
    private readonly FontSystem _fonts = new();
    private readonly Dictionary<(int Radius, int Width), Texture2D> _rings = [];
    private float _pixelsPerUnit;

    public Canvas(GraphicsDevice device)
    {
        _device = device;
        _sprites = new SpriteBatch(device);
        _pixel = new Texture2D(device, 1, 1);
        _pixel.SetData([Color.White]);
        _fonts.AddFont(File.ReadAllBytes(Path.Combine(AppContext.BaseDirectory, "Tuffy_Bold.ttf")));
    }

    public void Begin()
    {
        var pixelsPerUnit = Math.Min(_device.Viewport.Width / Width, _device.Viewport.Height / Height);
        if (pixelsPerUnit != _pixelsPerUnit)
            DropRings();
        _pixelsPerUnit = pixelsPerUnit;
        _device.Clear(Palette.Night);
        _sprites.Begin();
    }

    public void End() => _sprites.End();

    public void Box(Vector2 at, float width, float height, Color colour)
    {
        var size = new Vector2(ToPixels(width), ToPixels(height));
        _sprites.Draw(_pixel, new Rectangle((ToScreen(at) - (size / 2)).ToPoint(), size.ToPoint()), colour);
    }

    public void Disc(Vector2 at, float radius, Color colour) => Ring(at, radius, width: 2 * radius, colour);

    public void Ring(Vector2 at, float radius, float width, Color colour)
    {
        var shape = (Radius: ToPixels(radius), Width: ToPixels(width));
        if (!_rings.TryGetValue(shape, out var ring))
            _rings[shape] = ring = PaintRing(shape.Radius, shape.Width);
        _sprites.Draw(ring, ToScreen(at) - new Vector2(ring.Width / 2), colour);
    }

    public void Text(Vector2 at, string text, float size, Color colour)
    {
        var font = _fonts.GetFont(ToPixels(size));
        var half = new Vector2(font.MeasureString(text).X, font.LineHeight) / 2;
        _sprites.DrawString(font, text, Vector2.Round(ToScreen(at) - half), colour);
    }

    public void Dispose()
    {
        DropRings();
        _fonts.Dispose();
        _pixel.Dispose();
        _sprites.Dispose();
    }

    private int ToPixels(float length) => (int)MathF.Ceiling(length * _pixelsPerUnit);

    private Vector2 ToScreen(Vector2 at) => _device.Viewport.Bounds.Center.ToVector2() + (at * _pixelsPerUnit);

    /// <summary>A white ring with soft edges, and a margin of one pixel.</summary>
    private Texture2D PaintRing(int radius, int width)
    {
        var side = 2 * (radius + 1);
        var centre = new Vector2(side - 1) / 2;
        var pixels = new Color[side * side];
        for (var i = 0; i < pixels.Length; i++)
        {
            var depth = radius - Vector2.Distance(new Vector2(i % side, i / side), centre);
            pixels[i] = Color.White * Math.Clamp(Math.Min(depth, width - depth) + 0.5f, 0, 1);
        }

        var texture = new Texture2D(_device, side, side);
        texture.SetData(pixels);
        return texture;
    }

    private void DropRings()
    {
        foreach (var ring in _rings.Values)
            ring.Dispose();
        _rings.Clear();
    }
}
