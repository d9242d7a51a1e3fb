using System.Numerics;
using Egregore;
using Egregore.Physics;

/// <summary>The moving parts of a course: platforms, spinning bars, seesaws and rolling balls.</summary>
public sealed partial class Machinery : GameSystem
{
    private const int PacePercentMin = 80;
    private const int PacePercentMax = 120;
    private const float SeesawDamping = 2;
    private const float BallFallMax = 25;
    private const float BallSpeed = 3;
    private const int BallDriftTenthsMax = 20;

    /// <summary>A body of the current course. A platform travels <c>Reach</c> units to each side of its home.</summary>
    [Table(Durable = false)]
    public partial record Obstacle([Key] int Node, RigidBody Body, Position Home, double Reach);

    [Table(Durable = false)]
    public partial record Hinge([Key] int Node, Joint Joint);

    /// <summary>Sets up a course. The direction and the speed of its obstacles vary.</summary>
    internal static void Build(ReducerContext ctx, Course course)
    {
        var direction = ctx.PredictableRandom.Pick([-1, 1]);
        var pace = direction * ctx.PredictableRandom.Next(PacePercentMin, PacePercentMax + 1) / 100.0;
        Obstacles.Clear();
        foreach (var model in course.Bodies)
            Add(model, pace);
    }

    protected override void OnTick(ReducerContext ctx)
    {
        foreach (var obstacle in Obstacles.Rows)
        {
            if (IsSpentBall(obstacle))
                DropAgain(ctx, obstacle);
            else if (IsAtEndOfTrack(obstacle))
                TurnAround(obstacle);
        }
    }

    private static void Add(LevelObject model, double pace)
    {
        var speed = (float)(pace * (model.Number("speed") ?? 0));
        var spin = (float)(pace * (model.Number("spin") ?? 0));
        var body = model.Body with { Velocity = Vector3.UnitX * speed, Spin = Vector3.UnitY * spin };
        if (model.Number("stiffness") is { } stiffness)
        {
            // A joint finds its body by a tag other than 0.
            body = body with { Tag = model.Id + 1 };
            var joint = Joint.Hinge(body, body.At, axis: Vector3.UnitZ);
            Hinges.Put(new Hinge(model.Id, joint with { Stiffness = (float)stiffness, Damping = SeesawDamping }));
        }

        Obstacles.Put(new Obstacle(model.Id, body, Home: body.At, Reach: model.Number("reach") ?? 0));
    }

    /// <summary>Whether it is a ball that has stopped, or left its hill.</summary>
    private static bool IsSpentBall(Obstacle obstacle)
    {
        var body = obstacle.Body;
        return body.Shape == BodyShape.Sphere && (body.IsAsleep || body.At.Y <= obstacle.Home.Y - BallFallMax);
    }

    private static void DropAgain(ReducerContext ctx, Obstacle ball)
    {
        var drift = ctx.PredictableRandom.Next(-BallDriftTenthsMax, BallDriftTenthsMax + 1) / 10f;
        var body = ball.Body with { At = ball.Home, Velocity = new Vector3(drift, 0, BallSpeed), Spin = Vector3.Zero };
        Obstacles.Put(ball with { Body = body });
    }

    private static bool IsAtEndOfTrack(Obstacle obstacle)
    {
        if (obstacle.Reach <= 0)
            return false;
        var fromHome = obstacle.Body.At.X - obstacle.Home.X;
        return Math.Sign(obstacle.Body.Velocity.X) * fromHome >= obstacle.Reach;
    }

    private static void TurnAround(Obstacle platform)
    {
        Vector3 velocity = platform.Body.Velocity;
        Obstacles.Put(platform with { Body = platform.Body with { Velocity = -velocity } });
    }
}
