using Microsoft.Xna.Framework;

internal static class Palette
{
    public static readonly Color Night = new(0x12, 0x1a, 0x24);
    public static readonly Color Verge = new(0x27, 0x69, 0x3f);
    public static readonly Color DarkGrass = new(0x2f, 0x7d, 0x4b);
    public static readonly Color LightGrass = new(0x34, 0x87, 0x53);
    public static readonly Color Chalk = new(0xb8, 0xd8, 0xc2);
    public static readonly Color Blue = new(0x4c, 0x9a, 0xff);
    public static readonly Color Red = new(0xff, 0x5f, 0x54);
    public static readonly Color Shadow = Color.Black * 0.27f;
    public static readonly Color Gloss = Color.White * 0.22f;
    public static readonly Color Trail = Color.White * 0.1f;
    public static readonly Color Glow = Color.Gold * 0.4f;
    public static readonly Color Faint = Color.White * 0.6f;
    public static readonly Color Veil = Night * 0.85f;

    private static readonly Color[] Markers = [Color.Gold, Color.Aquamarine, Color.Violet, Color.GreenYellow];

    public static Color Marker(int number) => Markers[number % Markers.Length];
}
