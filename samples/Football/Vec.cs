/// <summary>A point or a direction, in units. Results are bit-identical on every machine.</summary>
public readonly record struct Vec(float X, float Y)
{
    public static Vec operator +(Vec a, Vec b) => new(a.X + b.X, a.Y + b.Y);

    public static Vec operator -(Vec a, Vec b) => new(a.X - b.X, a.Y - b.Y);

    public static Vec operator *(Vec a, float factor) => new(a.X * factor, a.Y * factor);

    internal float Dot(Vec other) => (X * other.X) + (Y * other.Y);

    internal float Length() => MathF.Sqrt((X * X) + (Y * Y));

    internal Vec Unit() => Length() is > 0 and var length ? new(X / length, Y / length) : default;

    internal Vec Clamp(float x, float y) => new(Math.Clamp(X, -x, x), Math.Clamp(Y, -y, y));
}
