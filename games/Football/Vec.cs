/// <summary>A point or a direction, in units. These operations give the same bits on every machine.</summary>
public readonly record struct Vec(float X, float Y)
{
    /// <summary>Adds two vectors.</summary>
    public static Vec operator +(Vec a, Vec b) => new(a.X + b.X, a.Y + b.Y);

    /// <summary>Subtracts a vector.</summary>
    public static Vec operator -(Vec a, Vec b) => new(a.X - b.X, a.Y - b.Y);

    /// <summary>Scales a vector.</summary>
    public static Vec operator *(Vec a, float factor) => new(a.X * factor, a.Y * factor);

    internal float Dot(Vec other) => (X * other.X) + (Y * other.Y);

    internal float Length() => MathF.Sqrt(Dot(this));

    internal Vec Unit() => Length() > 0 ? this * (1 / Length()) : default;
}
