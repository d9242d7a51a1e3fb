namespace Egregore;

/// <summary>
/// <see cref="DeterministicMath"/> for <c>float</c>. Use it in rules instead of <see cref="MathF"/>.
/// </summary>
public static class DeterministicMathF
{
    /// <inheritdoc cref="DeterministicMath.Sin(double)"/>
    public static float Sin(float radians) => (float)DeterministicMath.Sin(radians);

    /// <inheritdoc cref="DeterministicMath.Cos"/>
    public static float Cos(float radians) => (float)DeterministicMath.Cos(radians);

    /// <inheritdoc cref="DeterministicMath.Atan2"/>
    public static float Atan2(float y, float x) => (float)DeterministicMath.Atan2(y, x);

    /// <inheritdoc cref="DeterministicMath.Exp(double)"/>
    public static float Exp(float power) => (float)DeterministicMath.Exp(power);

    /// <inheritdoc cref="DeterministicMath.Log"/>
    public static float Log(float x) => (float)DeterministicMath.Log(x);

    /// <summary>A number raised to a power. Integer results up to 2^24, such as <c>Pow(10, 3)</c>, are exact.</summary>
    public static float Pow(float x, float power) => (float)DeterministicMath.Pow(x, power);

    /// <inheritdoc cref="DeterministicMath.Lerp(double, double, double)"/>
    public static float Lerp(float from, float to, float amount) => (from * (1 - amount)) + (to * amount);
}
