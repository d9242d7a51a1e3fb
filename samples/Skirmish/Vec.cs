using Egregore;

/// <summary>A point or a direction, in units. Every machine gets the same results, so replays match.</summary>
public readonly record struct Vec(float X, float Y)
{
    /// <summary>Adds two vectors.</summary>
    public static Vec operator +(Vec a, Vec b) => new(a.X + b.X, a.Y + b.Y);

    /// <summary>Subtracts a vector.</summary>
    public static Vec operator -(Vec a, Vec b) => new(a.X - b.X, a.Y - b.Y);

    /// <summary>Scales a vector.</summary>
    public static Vec operator *(Vec a, float factor) => new(a.X * factor, a.Y * factor);

    internal static Vec Of(Position position) => new((float)position.X, (float)position.Y);

    internal static Vec OfAngle(ushort angle) => new Vec(IntegerMath.Cos(angle), IntegerMath.Sin(angle)).Unit();

    /// <summary>The stick that moves in this direction, at a share of the full speed.</summary>
    internal Stick ToStick(float pace)
    {
        var (x, y) = Unit() * pace;
        return Stick.Of(x, y);
    }

    internal Position ToPosition() => Position.At(X, Y);

    internal float Dot(Vec other) => (X * other.X) + (Y * other.Y);

    internal float Length() => MathF.Sqrt(Dot(this));

    internal float DistanceTo(Vec other) => (other - this).Length();

    internal Vec Unit() => Length() > 0 ? this * (1 / Length()) : default;

    internal Vec Sideways() => new(-Y, X);
}
