using System.Collections.Immutable;

namespace Egregore.Tests;

/// <summary>Shuffling and picking with <see cref="DeterministicRandom"/>.</summary>
public sealed class ShuffleTests
{
    private readonly DeterministicRandom _random = new(seed: 1);

    [Fact]
    public void Every_order_is_equally_likely_and_the_source_is_unchanged()
    {
        char[] letters = ['a', 'b', 'c'];
        var counts = Enumerable.Range(0, 60_000).CountBy(_ => string.Concat(_random.Shuffle(letters))).ToArray();
        Assert.Equal(6, counts.Length);
        // A shuffle that swaps with any position gives 8,889 or 11,111.
        Assert.All(counts, count => Assert.InRange(count.Value, 9_600, 10_400));
        Assert.Equal("abc", new string(letters));
        Assert.Empty(_random.Shuffle(ImmutableArray<int>.Empty));
    }

    [Fact]
    public void Every_item_is_picked_equally_often()
    {
        List<int> items = [1, 2, 3];
        var counts = Enumerable.Range(0, 30_000).CountBy(_ => _random.Pick(items)).ToArray();
        Assert.Equal(3, counts.Length);
        Assert.All(counts, count => Assert.InRange(count.Value, 9_600, 10_400));
    }

    [Fact]
    public void Picking_from_nothing_says_so()
    {
        var error = Assert.Throws<ArgumentException>(() => _random.Pick(ImmutableArray<int>.Empty));
        Assert.StartsWith("Cannot pick from an empty collection.", error.Message, StringComparison.Ordinal);
    }
}
