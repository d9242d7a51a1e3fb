using Godot;

/// <summary>Draws the ground and the goals, with the measurements of the rules.</summary>
public partial class PitchView : Node2D
{
    public const float PixelsPerUnit = 20;

    public override void _Draw()
    {
        DrawBox(Pitch.HalfWidth + Pitch.GoalDepth, Pitch.HalfGoal, Colors.LightGray);
        DrawBox(Pitch.HalfWidth, Pitch.HalfHeight, Colors.ForestGreen);
    }

    private void DrawBox(float halfWidth, float halfHeight, Color colour)
    {
        var corner = new Vector2(halfWidth, halfHeight) * PixelsPerUnit;
        DrawRect(new Rect2(-corner, 2 * corner), colour);
    }
}
