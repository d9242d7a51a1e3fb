namespace Egregore.Tests;

public sealed class RandomTests
{
    private readonly DeterministicRandom _random = new(1);

    [Fact]
    public void Fractions_are_uniform_and_below_one()
    {
        Assert.InRange(Enumerable.Range(0, 10_000).Average(_ => _random.NextDouble()), 0.49, 0.51);
        Assert.InRange(Enumerable.Range(0, 10_000).Average(_ => _random.NextSingle()), 0.49, 0.51);
        _random.Source = () => ulong.MaxValue;
        Assert.True(_random.NextDouble() < 1 && _random.NextSingle() < 1);
    }

    [Fact]
    public void Long_integers_cover_their_range()
    {
        Assert.Equal([-2L, -1, 0], Enumerable.Range(0, 100).Select(_ => _random.NextInt64(-2, 1)).Distinct().Order());
        Assert.NotEqual(long.MaxValue, _random.NextInt64(long.MinValue, long.MaxValue));
    }

    [Fact]
    public void Code_that_takes_a_System_Random_draws_from_the_generator()
    {
        Assert.Equal(Shuffled(_random), Shuffled(new DeterministicRandom(1)));
        Assert.NotEqual(Shuffled(_random), Shuffled(_random));
        Assert.Equal(0, ((Random)_random).Next(0));

        static int[] Shuffled(Random random)
        {
            var cards = Enumerable.Range(0, 52).ToArray();
            random.Shuffle(cards);
            return cards;
        }
    }
}
