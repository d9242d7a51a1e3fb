namespace Egregore.Protocol.Tests;

/// <summary>Compares with closed forms: the moments of a Beta distribution, and exponential decay.</summary>
public sealed class TrustPosteriorTests
{
    private const long Hour = 3_600_000_000;

    [Theory]
    [InlineData(0, 0, 0.5)]
    [InlineData(8, 0, 0.9)]
    [InlineData(98, 0, 0.99)]
    [InlineData(3, 5, 0.4)]
    public void The_mean_is_that_of_the_distribution(double right, double wrong, double mean)
    {
        var trust = default(TrustPosterior);
        trust.Add(right, wrong, 1, Hour);
        Assert.Equal(mean, trust.Mean, 12);
    }

    [Fact]
    public void Evidence_halves_with_the_half_life_and_trust_returns_to_the_prior()
    {
        var trust = default(TrustPosterior);
        trust.Add(64, 16, 1, Hour);
        for (var i = 1; i <= 6; i++)
        {
            trust.Age(1 + (i * Hour), Hour);
            Assert.Equal(1 + (64.0 / (1 << i)), trust.Alpha, 6);
            Assert.Equal(1 + (16.0 / (1 << i)), trust.Beta, 6);
        }

        trust.Age(100 * Hour, Hour);
        Assert.Equal(0.5, trust.Mean, 12);
    }

    [Fact]
    public void Decay_is_two_to_the_minus_x()
    {
        var random = new Random(3);
        for (var i = 0; i < 10_000; i++)
        {
            var halfLife = random.NextInt64(1, 1L << 50);
            var elapsed = (long)(halfLife * random.NextDouble() * 20);
            var expected = Math.Pow(2, -elapsed / (double)halfLife);
            Assert.InRange(Decay.Factor(elapsed, halfLife) / expected, 0.9999, 1.0002);
        }

        Assert.Equal(1, Decay.Factor(-5, 10));
        Assert.Equal(0, Decay.Factor(long.MaxValue, 1));
    }

    [Fact]
    public void The_order_of_simultaneous_evidence_is_irrelevant_and_only_correct_results_raise_trust()
    {
        var random = new Random(5);
        for (var run = 0; run < 200; run++)
        {
            var answers = Enumerable.Range(0, random.Next(50)).Select(_ => random.Next(2) == 0).ToArray();
            TrustPosterior forward = default,
                backward = default;
            foreach (var right in answers)
            {
                var before = forward.Mean;
                forward.Add(right ? 1 : 0, right ? 0 : 1, 5, Hour);
                Assert.Equal(right, forward.Mean > before);
            }

            foreach (var right in answers.Reverse())
                backward.Add(right ? 1 : 0, right ? 0 : 1, 5, Hour);
            Assert.Equal(forward.Mean, backward.Mean, 12);
        }
    }
}
