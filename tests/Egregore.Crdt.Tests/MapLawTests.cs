using FsCheck;
using FsCheck.Fluent;

namespace Egregore.Crdt.Tests;

/// <summary>
/// The laws of the map, over schedules of writes, deltas lost, doubled and reordered, and pages of anti-entropy.
/// </summary>
public sealed class MapLawTests
{
    private const int Replicas = 4;

    /// <summary>A run that always tries the same schedules.</summary>
    internal static Config Fixed(ulong seed, int count) =>
        Config.QuickThrowOnFailure.WithMaxTest(count).WithEndSize(250).WithReplay(seed, 1);

    /// <summary>
    /// Steps over their whole range: FsCheck's own integers are small ones, and would name few replicas, keys and
    /// deltas.
    /// </summary>
    internal static Arbitrary<int[]> Schedules() =>
        Arb.From(Gen.Choose(0, 0xFFFFFF).ArrayOf(), steps =>
            ArbMap.Default.ArbFor<int[]>().Shrinker(steps).Where(s => s.All(step => step >= 0))
        );

    private static void Run(MapCluster cluster, int[] schedule)
    {
        foreach (var step in schedule)
        {
            var i = step / 16 % Replicas;
            var j = step / 64 % Replicas;
            var rest = step / 256;
            switch (step % 16)
            {
                case < 5:
                    cluster.Set(i, rest % 6);
                    break;
                case 5 or 6:
                    cluster.Remove(i, rest % 6);
                    break;
                case 7 or 8:
                    cluster.Take(i);
                    break;
                case < 12:
                    cluster.Deliver(rest, i);
                    break;
                case 12:
                    cluster.Pull(i, j, 4096);
                    break;
                case 13:
                    cluster.Pull(i, j, 420 + rest % 100);
                    break;
            }
        }
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Any_schedule_converges_to_the_last_writes(ulong seed) =>
        Prop.ForAll(Schedules(), schedule =>
            {
                var cluster = new MapCluster(Replicas);
                Run(cluster, schedule);
                cluster.Heal();
                cluster.AssertConverged();
            })
            .Check(Fixed(seed, 300));

    [Theory]
    [InlineData(7)]
    public void Merge_is_commutative_associative_and_idempotent(ulong seed) =>
        Prop.ForAll(Schedules(), schedule =>
            {
                var cluster = new MapCluster(Replicas);
                Run(cluster, schedule);
                byte[][] states = [.. cluster.Maps.Select(m => m.DeltaSince(new VersionVector()))];
                var abc = Merged(states[0], states[1], states[2]);
                Assert.Equal(abc, Merged(states[2], states[1], states[0]));
                Assert.Equal(abc, Merged(states[1], states[0], states[1], states[2], states[2], states[0]));
                var bc = Observer(states[1], states[2]).DeltaSince(new VersionVector());
                Assert.Equal(abc, Merged(states[0], bc));
                Assert.Equal(abc, Merged(bc, states[0], bc));
            })
            .Check(Fixed(seed, 300));

    [Fact]
    public void Every_order_of_six_deltas_of_three_replicas_gives_the_same()
    {
        // Each replica writes, hears of another's first write, and writes again: concurrent and causal writes on two
        // keys.
        for (var shape = 0; shape < 8; shape++)
        {
            var cluster = new MapCluster(3);
            for (var round = 0; round < 2; round++)
            {
                for (var i = 0; i < 3; i++)
                {
                    if (round == 1 && ((shape >> i) & 1) != 0)
                        cluster.Deliver((i + 1) % 3, i);
                    if (round == 1 && shape % 3 == i)
                        cluster.Remove(i, 0);
                    cluster.Set(i, (i + shape) % 2);
                    cluster.Take(i);
                }
            }
            Assert.Equal(6, cluster.Sent.Count);
            string? expected = null;
            foreach (var order in Permutations(6))
            {
                var observer = Observer([.. order.Select(o => cluster.Sent[o])]);
                expected ??= MapCluster.Show(observer);
                Assert.Equal(expected, MapCluster.Show(observer));
            }
            cluster.Heal();
            cluster.AssertConverged();
            Assert.Equal(expected, MapCluster.Show(cluster.Maps[0]));
        }
    }

    [Fact]
    [Trait("Suite", "Full")]
    public void Every_schedule_of_five_steps_of_three_replicas_converges()
    {
        // Twelve steps: a write and a removal at each, and each pull from one to another; one key.
        var schedules = 12 * 12 * 12 * 12 * 12;
        for (var schedule = 0; schedule < schedules; schedule++)
        {
            var cluster = new MapCluster(3);
            for (int rest = schedule, step = 0; step < 5; step++, rest /= 12)
            {
                var letter = rest % 12;
                if (letter < 3)
                    cluster.Set(letter, 0);
                else if (letter < 6)
                    cluster.Remove(letter - 3, 0);
                else
                    cluster.Pull((letter - 6) / 2, ((letter - 6) / 2 + 1 + letter % 2) % 3, 4096);
            }
            cluster.Heal();
            cluster.AssertConverged();
        }
    }

    internal static IEnumerable<int[]> Permutations(int count)
    {
        int[] order = [.. Enumerable.Range(0, count)];
        return Permute(order, 0);

        static IEnumerable<int[]> Permute(int[] order, int at)
        {
            if (at == order.Length)
                yield return order;
            for (var i = at; i < order.Length; i++)
            {
                (order[at], order[i]) = (order[i], order[at]);
                foreach (var permutation in Permute(order, at + 1))
                    yield return permutation;
                (order[at], order[i]) = (order[i], order[at]);
            }
        }
    }

    private static LwwMap Observer(params byte[][] deltas)
    {
        var map = new LwwMap(new HybridLogicalClock(new ReplicaId(9, 9)));
        foreach (var delta in deltas)
            Assert.True(map.Merge(delta, MapCluster.NowMs + 1000) <= MergeResult.MergedWithGap);
        return map;
    }

    private static string Merged(params byte[][] deltas)
    {
        var map = Observer(deltas);
        return MapCluster.Show(map) + " " + string.Join(',', map.Version.Counters.ToArray());
    }
}
