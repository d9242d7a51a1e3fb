using System.Numerics;
using Xunit;

namespace Egregore.Physics.Tests;

public sealed class BodyGapTests
{
    private static readonly Quaternion Turned = Quaternion.CreateFromAxisAngle(Vector3.UnitY, MathF.PI / 4);

    [Fact]
    public void The_gap_between_unrotated_boxes_is_the_distance_of_their_faces()
    {
        Assert.True(BodyGap.IsWithin(Bench.At(1, 0, 0, 0), Bench.At(2, 1, 0, 0), 0.11f));
        Assert.False(BodyGap.IsWithin(Bench.At(1, 0, 0, 0), Bench.At(2, 1, 0, 0), 0.09f));
        Assert.True(BodyGap.IsWithin(Bench.At(1, 0, 0, 0), Bench.At(2, 0.3f, 0.3f, -0.3f), 0));
    }

    [Fact]
    public void A_rotated_box_reaches_farther_along_its_diagonal()
    {
        var turned = Bench.At(1, 0, 0, 0) with { Rotation = Turned };
        Assert.True(BodyGap.IsWithin(turned, Bench.At(2, 1.07f, 0, 0), 0));
        Assert.False(BodyGap.IsWithin(turned, Bench.At(2, 1.1f, 0, 0), 0));
        Assert.False(BodyGap.IsWithin(turned, Bench.At(2, 0.85f, 0, 0.85f), 0));
    }

    [Fact]
    public void Crossing_edges_have_a_gap_although_no_face_separates_them()
    {
        var rod = Bench.At(1, 0, 0, 0) with
        {
            Half = new Vector3(2, 0.2f, 0.2f),
            Rotation = Quaternion.CreateFromAxisAngle(Vector3.UnitX, MathF.PI / 4),
        };
        var other = Bench.At(2, 0, 0.6f, 0) with
        {
            Half = new Vector3(0.2f, 0.2f, 2),
            Rotation = Quaternion.CreateFromAxisAngle(Vector3.UnitZ, MathF.PI / 4),
        };
        Assert.False(BodyGap.IsWithin(rod, other, 0.03f));
        Assert.True(BodyGap.IsWithin(rod, other, 0.04f));
    }

    [Fact]
    public void The_gap_to_a_ball_is_measured_from_the_other_bodys_nearest_point()
    {
        var ball = Bench.At(1, 0, 0, 0) with { Shape = BodyShape.Sphere };
        Assert.True(BodyGap.IsWithin(ball, Bench.At(2, 1, 0, 0) with { Shape = BodyShape.Sphere }, 0.11f));
        Assert.False(BodyGap.IsWithin(ball, Bench.At(2, 1, 0, 0) with { Shape = BodyShape.Sphere }, 0.09f));
        // The corner of the box is 0.3 * sqrt 3 from the ball's centre.
        var box = Bench.At(2, 0.75f, 0.75f, 0.75f);
        Assert.True(BodyGap.IsWithin(ball, box, 0.08f));
        Assert.False(BodyGap.IsWithin(box, ball, 0.06f));
    }

    [Fact]
    public void The_gap_is_just_as_exact_far_from_the_origin()
    {
        BodyState Far(ulong id, float x) => Bench.At(id, x, 0, 0) with { X = 2_000_000_000 + (int)(x * Bench.Unit) };
        Assert.True(BodyGap.IsWithin(Far(1, 0), Far(2, 1), 0.101f));
        Assert.False(BodyGap.IsWithin(Far(1, 0), Far(2, 1), 0.099f));
    }
}
