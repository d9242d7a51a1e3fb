using Egregore;
using Egregore.Physics;

/// <summary>A floor as a bot sees it from above. A moving one is where it will be in the middle of a jump.</summary>
internal sealed class Floor(RigidBody body)
{
    /// <summary>The value of the property <c>layer</c> that marks a floor in the level.</summary>
    public const int Layer = 1;

    private const double HalfJumpSeconds = 0.3;
    private const double SafeShare = 0.6;

    private readonly double _centreX = body.At.X + (body.Velocity.X * HalfJumpSeconds);
    private readonly double _halfWidth = body.Size.X / 2;

    public double NearZ { get; } = body.At.Z + (body.Size.Z / 2);
    public double FarZ { get; } = body.At.Z - (body.Size.Z / 2);

    /// <summary>The nearest x that keeps clear of the floor's sides.</summary>
    public double SafeX(double x)
    {
        var leeway = _halfWidth * SafeShare;
        return Math.Clamp(x, _centreX - leeway, _centreX + leeway);
    }

    public double DistanceTo(Position at)
    {
        var across = Math.Abs(at.X - _centreX) - _halfWidth;
        var along = Math.Max(at.Z - NearZ, FarZ - at.Z);
        return Math.Max(0, across) + Math.Max(0, along);
    }
}
