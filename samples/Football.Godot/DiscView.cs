using Godot;
using static Movement;

/// <summary>Draws a player or the ball. The player's own disc has a ring.</summary>
public partial class DiscView : Node2D
{
    private const float RingPixels = 3;

    private float _radiusPixels;
    private Color _colour;
    private bool _isOwn;

    public void Display(Disc disc, bool isOwn)
    {
        Position = disc.At.ToGodot() * PitchView.PixelsPerUnit;
        _radiusPixels = RadiusOf(disc) * PitchView.PixelsPerUnit;
        _colour = ColourOf(disc);
        _isOwn = isOwn;
        QueueRedraw();
    }

    public override void _Draw()
    {
        if (_isOwn)
            DrawCircle(Vector2.Zero, _radiusPixels + RingPixels, Colors.Gold);
        DrawCircle(Vector2.Zero, _radiusPixels, _colour);
    }

    private static Color ColourOf(Disc disc)
    {
        if (disc.Id == BallId)
            return Colors.White;
        return Seating.IsBlue(disc.Id) ? Colors.RoyalBlue : Colors.Tomato;
    }
}
