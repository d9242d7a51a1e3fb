using Egregore;
using Egregore.Client;
using Microsoft.Xna.Framework;
using static Movement;

/// <summary>Draws the ground, the players and the ball, with the measurements of the rules.</summary>
internal sealed class PitchView
{
    private const float LineWidth = 0.12f;
    private const float StripeWidth = 5;
    private const float VergeWidth = 2.5f;
    private const float PenaltySpotX = Pitch.HalfWidth - 3.5f;
    private const float NetMesh = 0.5f;
    private const int KickRingMs = 250;
    private const int TrailTicks = 8;
    private const int BallPatches = 5;

    private static readonly Vector2 ShadowOffset = new(0.1f, 0.15f);

    private readonly GameClient _world;
    private readonly double[] _kickedAtMs = new double[Seating.Seats];

    public PitchView(GameClient world)
    {
        _world = world;
        world.On<Kick>(kick => _kickedAtMs[kick.Seat] = world.TimeMs);
    }

    public void Draw(Canvas canvas, IReadOnlyDictionary<PeerId, Color> markers)
    {
        DrawGround(canvas);
        foreach (var disc in _world.Smoothed<Disc, int>())
        {
            canvas.Disc(disc.At + ShadowOffset, RadiusOf(disc), Palette.Shadow);
            if (disc.Id == BallId)
                DrawBall(canvas, disc);
            else
                DrawPlayer(canvas, disc, outline: markers.GetValueOrDefault(disc.Player, Palette.Shadow));
        }
    }

    private void DrawPlayer(Canvas canvas, Disc disc, Color outline)
    {
        var radius = RadiusOf(disc);
        if (disc.Power != Powers.Power.None)
            canvas.Disc(disc.At, 1.6f * radius, Palette.Glow);
        canvas.Disc(disc.At, radius, Seating.IsBlue(disc.Id) ? Palette.Blue : Palette.Red);
        canvas.Disc(disc.At, radius / 2, Palette.Gloss);
        canvas.Ring(disc.At, radius, width: 0.18f, outline);

        var kickAge = (float)(_world.TimeMs - _kickedAtMs[disc.Id]) / KickRingMs;
        if (kickAge is >= 0 and < 1)
            canvas.Ring(disc.At, radius + kickAge, LineWidth, Color.White * (1 - kickAge));

        var isPerson = _world.Table<Seating.Member, PeerId>().Contains(disc.Player);
        var below = disc.At + new Vector2(0, radius + 0.6f);
        canvas.Text(below, _world.NameOf(disc.Player), size: 0.85f, isPerson ? Color.White : Palette.Faint);
    }

    private static void DrawBall(Canvas canvas, Disc ball)
    {
        for (var ticks = 1; ticks <= TrailTicks; ticks++)
            canvas.Disc(ball.At - (ticks * ball.Velocity), BallRadius - (ticks * 0.03f), Palette.Trail);
        canvas.Disc(ball.At, BallRadius, Color.White);
        canvas.Disc(ball.At, radius: 0.14f, Palette.Night);
        // The patches turn as the ball moves.
        for (var patch = 0; patch < BallPatches; patch++)
        {
            var angle = ball.At.X + ball.At.Y + (patch * MathF.Tau / BallPatches);
            canvas.Disc(ball.At + Vector2.Rotate(new(0.8f * BallRadius, 0), angle), radius: 0.09f, Palette.Night);
        }
    }

    private static void DrawGround(Canvas canvas)
    {
        const float Width = 2 * Pitch.HalfWidth;
        const float Height = 2 * Pitch.HalfHeight;
        canvas.Box(Vector2.Zero, Width + (2 * VergeWidth), Height + (2 * VergeWidth), Palette.Verge);
        for (var stripe = 0; stripe < Width / StripeWidth; stripe++)
        {
            var at = new Vector2(((stripe + 0.5f) * StripeWidth) - Pitch.HalfWidth, 0);
            canvas.Box(at, StripeWidth, Height, stripe % 2 == 0 ? Palette.LightGrass : Palette.DarkGrass);
        }

        DrawEnd(canvas, -Vector2.UnitX, Palette.Blue, Palette.LightGrass);
        DrawEnd(canvas, Vector2.UnitX, Palette.Red, Palette.DarkGrass);
        DrawFrame(canvas, Vector2.Zero, Width, Height);
        canvas.Box(Vector2.Zero, LineWidth, Height, Palette.Chalk);
        canvas.Ring(Vector2.Zero, radius: 3.5f, LineWidth, Palette.Chalk);
        canvas.Disc(Vector2.Zero, radius: 0.2f, Palette.Chalk);
    }

    /// <summary>A goal and its penalty area, which hides all of a circle but its arc.</summary>
    private static void DrawEnd(Canvas canvas, Vector2 side, Color team, Color grass)
    {
        const float AreaHeight = 12;
        var area = side * (Pitch.HalfWidth - (StripeWidth / 2));
        canvas.Ring(side * PenaltySpotX, radius: 3, LineWidth, Palette.Chalk);
        canvas.Box(area, StripeWidth, AreaHeight, grass);
        DrawFrame(canvas, area, StripeWidth, AreaHeight);
        canvas.Disc(side * PenaltySpotX, radius: 0.15f, Palette.Chalk);

        const float Depth = Pitch.GoalDepth + BallRadius;
        const float Mouth = 2 * (Pitch.HalfGoal + BallRadius);
        var goal = side * (Pitch.HalfWidth + (Depth / 2));
        canvas.Box(goal, Depth, Mouth, team * 0.7f);
        for (var y = -Mouth / 2; y < Mouth / 2; y += NetMesh)
            canvas.Box(goal + new Vector2(0, y), Depth, LineWidth / 3, Palette.Gloss);
        for (var x = -Depth / 2; x < Depth / 2; x += NetMesh)
            canvas.Box(goal + new Vector2(x, 0), LineWidth / 3, Mouth, Palette.Gloss);
        DrawFrame(canvas, goal, Depth, Mouth);
    }

    private static void DrawFrame(Canvas canvas, Vector2 at, float width, float height)
    {
        foreach (var side in (ReadOnlySpan<float>)[-0.5f, 0.5f])
        {
            canvas.Box(at + new Vector2(side * width, 0), LineWidth, height + LineWidth, Palette.Chalk);
            canvas.Box(at + new Vector2(0, side * height), width + LineWidth, LineWidth, Palette.Chalk);
        }
    }
}
