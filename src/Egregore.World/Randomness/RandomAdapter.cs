#pragma warning disable RS0030 // No number comes from the base class.

namespace Egregore.World;

/// <summary>
/// A <see cref="DeterministicRandom"/> as a <see cref="Random"/>, which also accepts empty ranges. It is a separate
/// class so that other games do not download <see cref="Random"/>.
/// </summary>
internal sealed class RandomAdapter(DeterministicRandom source) : Random(0)
{
    public override int Next() => source.Next();

    public override int Next(int maxValue) => Next(0, maxValue);

    public override int Next(int minValue, int maxValue) => (int)Draw(minValue, maxValue);

    public override long NextInt64() => source.NextInt64();

    public override long NextInt64(long maxValue) => Draw(0, maxValue);

    public override long NextInt64(long minValue, long maxValue) => Draw(minValue, maxValue);

    public override double NextDouble() => source.NextDouble();

    public override float NextSingle() => source.NextSingle();

    public override void NextBytes(byte[] buffer) => source.NextBytes(buffer);

    public override void NextBytes(Span<byte> buffer) => source.NextBytes(buffer);

    protected override double Sample() => source.NextDouble();

    private long Draw(long min, long exclusiveMax) => min == exclusiveMax ? min : source.NextInt64(min, exclusiveMax);
}
