using System.Globalization;
using System.Text;

namespace Egregore.Crdt.Tests;

/// <summary>A handful of replicas of one map, with a model beside them that knows every write.</summary>
internal sealed class MapCluster
{
    public const long NowMs = 1_000_000;

    public readonly List<LwwMap> Maps = [];
    public readonly List<HybridLogicalClock> Clocks = [];
    public readonly List<byte[]> Sent = [];
    private readonly Dictionary<string, (HlcTimestamp Time, ReplicaId Writer, string? Value)> _model = [];
    private int _writes;

    public MapCluster(int replicas)
    {
        for (var i = 0; i < replicas; i++)
            Add();
    }

    public static ReplicaId IdOf(int index) => new(7, (ulong)(100 - index));

    public void Add()
    {
        Clocks.Add(new HybridLogicalClock(IdOf(Maps.Count)));
        Maps.Add(new LwwMap(Clocks[^1]));
    }

    /// <summary>
    /// Host clocks differ by a few milliseconds and hardly move, so that ties and counters are common.
    /// </summary>
    public long NowOf(int replica) => NowMs + replica % 3 + _writes / 8;

    public void Set(int replica, int key)
    {
        var value = (++_writes).ToString(CultureInfo.InvariantCulture);
        Assert.Equal(WriteResult.Written, Maps[replica].Set(Key(key), Encoding.UTF8.GetBytes(value), NowOf(replica)));
        Note(replica, Key(key), value);
    }

    public void Remove(int replica, int key)
    {
        _writes++;
        if (Maps[replica].Remove(Key(key), NowOf(replica)) == WriteResult.Written)
            Note(replica, Key(key), null);
    }

    public void Take(int replica)
    {
        var delta = Maps[replica].TakeDelta();
        if (delta.Length > 0)
            Sent.Add(delta);
    }

    public void Deliver(int delta, int replica)
    {
        if (Sent.Count == 0)
            return;
        var result = Maps[replica].Merge(Sent[delta % Sent.Count], NowOf(replica));
        Assert.True(result <= MergeResult.MergedWithGap, result.ToString());
    }

    /// <summary>One round of anti-entropy, of one page.</summary>
    public bool Pull(int from, int to, int bytesMax)
    {
        var delta = Maps[from].DeltaSince(Maps[to].Version, bytesMax, out var more);
        Assert.True(delta.Length <= bytesMax);
        var result = Maps[to].Merge(delta, NowOf(to));
        Assert.Equal(MergeResult.Merged, result);
        return more;
    }

    public void Heal()
    {
        for (var round = 0; round < Maps.Count; round++)
        {
            for (var i = 0; i < Maps.Count; i++)
            {
                var to = (i + 1) % Maps.Count;
                while (Pull(i, to, 4096)) { }
            }
        }
    }

    /// <summary>All replicas hold what the model says, and cover the same.</summary>
    public void AssertConverged()
    {
        var expected = string.Join(
            ';',
            _model
                .Where(p => p.Value.Value is not null)
                .OrderBy(p => p.Key, StringComparer.Ordinal)
                .Select(p => $"{p.Key}={p.Value.Value}")
        );
        foreach (var map in Maps)
        {
            Assert.Equal(expected, Show(map));
            Assert.Equal(Maps[0].Version, map.Version);
        }
    }

    public static string Show(LwwMap map)
    {
        var parts = new List<string>();
        foreach (var key in map.Keys())
        {
            Assert.True(map.TryGet(key, out var value));
            parts.Add($"{key}={Encoding.UTF8.GetString(value)}");
        }
        Assert.Equal(map.Count, parts.Count);
        return string.Join(';', parts);
    }

    private static string Key(int key) => $"k{key}";

    private void Note(int replica, string key, string? value)
    {
        var write = (Maps[replica].WriteOf(key)!.Value.Time, Maps[replica].Replica, value);
        if (
            !_model.TryGetValue(key, out var old)
            || write.Time > old.Time
            || (write.Time == old.Time && write.Replica > old.Writer)
        )
        {
            _model[key] = write;
        }
    }
}
