namespace Egregore.World.Tests;

public sealed class OrderedMapTests
{
    [Theory]
    [InlineData(1, 50)]
    [InlineData(2, 2000)]
    [InlineData(3, 100000)]
    public void Behaves_like_a_sorted_dictionary(int seed, int range)
    {
        var random = new DeterministicRandom((ulong)seed);
        var map = new OrderedMap<int, string>(KeyCodec.For<int>());
        var model = new SortedDictionary<int, string>();
        for (var i = 0; i < 20_000; i++)
        {
            var key = random.Next(range);
            if (random.Chance(2, 5))
            {
                map.Set(key, null);
                model.Remove(key);
            }
            else
            {
                var value = $"{key}:{i}";
                map.Set(key, value);
                model[key] = value;
            }
            Assert.Equal(model.Count, map.Count);
            Assert.Equal(model.GetValueOrDefault(key), map.Find(key));
            Assert.Equal(model.GetValueOrDefault(i % range), map.Find(i % range));
        }
        Assert.Equal(model.Values, map);
        Assert.Equal(model.Values, map.ToArray());
        Assert.Equal(model.Where(pair => pair.Key >= range / 2).Select(pair => pair.Value), map.From(range / 2));
    }

    [Theory]
    [InlineData(1, 5)]
    [InlineData(2, 300)]
    [InlineData(3, 3000)]
    public void Snapshots_keep_their_entries_and_differ_by_the_net_changes(int seed, int range)
    {
        var random = new DeterministicRandom((ulong)seed);
        var (map, model) = (new OrderedMap<int, string>(KeyCodec.For<int>()), new Dictionary<int, string>());
        List<(OrderedMap<int, string> Map, Dictionary<int, string> Model)> snapshots = [];
        for (var round = 0; round < 300; round++)
        {
            snapshots.Add((map.Snapshot(), new(model)));
            Assert.Same(snapshots[^1].Map, map.Snapshot());
            // Runs of adjacent keys fill, split and empty whole chunks.
            var (start, deletes) = (random.Next(range), random.Chance(1, 3));
            foreach (var key in Enumerable.Range(start, random.Next(random.Chance(1, 2) ? 3 : 300)))
            {
                Assert.Same(model.GetValueOrDefault(key), map.Find(key));
                model.Remove(key);
                map.Set(key, deletes ? null : model[key] = $"{key}:{round}");
            }

            var (then, was) = snapshots[random.Next(snapshots.Count)];
            List<(int, string?, string?)> differences = [];
            then.Diff(map, (key, before, after) => differences.Add((key, before, after)));
            Assert.Equal(
                was.Keys.Union(model.Keys)
                    .Order()
                    .Select(key => (key, Before: was.GetValueOrDefault(key), After: model.GetValueOrDefault(key)))
                    .Where(one => one.Before != one.After),
                differences
            );
            if (random.Chance(1, 5))
            {
                map.Restore(then);
                model = new(was);
            }

            Assert.Equal(model.Count, map.Count);
            Assert.Equal(model.OrderBy(pair => pair.Key).Select(pair => pair.Value), map);
        }
    }

    [Fact]
    public void Rising_keys_keep_chunks_full_and_in_order()
    {
        var map = new OrderedMap<long, string>(KeyCodec.For<long>());
        for (long i = 0; i < 10_000; i++)
        {
            map.Set(i, i.ToString());
        }
        Assert.Equal(Enumerable.Range(0, 10_000).Select(i => i.ToString()), map);
    }

    [Fact]
    public void Iteration_continues_after_the_last_key_when_the_map_changes()
    {
        var map = new OrderedMap<int, string>(KeyCodec.For<int>());
        for (var i = 0; i < 1000; i++)
        {
            map.Set(i, i.ToString());
        }
        var seen = new List<int>();
        foreach (var value in map)
        {
            var key = int.Parse(value);
            seen.Add(key);
            map.Set(key, null);
            map.Set(key + 1, null);
            map.Set(key - 500, "back");
        }
        Assert.Equal(Enumerable.Range(0, 500).Select(i => i * 2), seen);
    }

    [Fact]
    public void Strings_are_ordered_by_code_unit()
    {
        var map = new OrderedMap<string, string>(KeyCodec.For<string>());
        foreach (var key in new[] { "b", "B", "a", "\u00e9", "", "ab" })
        {
            map.Set(key, key);
        }
        Assert.Equal(["", "B", "a", "ab", "b", "\u00e9"], map);
    }
}
