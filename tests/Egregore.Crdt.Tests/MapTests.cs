using System.Text;

namespace Egregore.Crdt.Tests;

public sealed class MapTests
{
    private const long Now = 1_700_000_000_000;
    private static readonly ReplicaId A = new(0x0102030405060708, 0x090A0B0C0D0E0F10);
    private static readonly ReplicaId B = new(0x1112131415161718, 0x191A1B1C1D1E1F20);
    private static readonly ReplicaId C = new(0x2122232425262728, 0x292A2B2C2D2E2F30);

    private static LwwMap Map(ReplicaId id, CrdtLimits? limits = null) => new(new HybridLogicalClock(id), limits);

    private static byte[] Bytes(string text) => Encoding.UTF8.GetBytes(text);

    private static void Sync(LwwMap from, LwwMap to) =>
        Assert.Equal(MergeResult.Merged, to.Merge(from.DeltaSince(to.Version), Now + 200));

    // As the shared map of a world that has had many players: 1,024 replicas, in messages of 24 KiB.
    [Theory]
    [InlineData(1_022, 1)]
    [InlineData(1_023, 1)]
    [InlineData(1_022, 2_000)]
    public void A_newcomer_gets_the_writes_of_as_many_replicas_as_a_map_can_know(int writers, int keys)
    {
        var (old, newcomer) = (Map(A), Map(B));
        for (var i = 1; i <= writers; i++)
        {
            var writer = Map(new ReplicaId(9, (ulong)i));
            writer.Set($"{i % keys}", Bytes($"{i}"), Now + i);
            Assert.Equal(MergeResult.Merged, old.Merge(writer.TakeDelta(), Now + writers));
        }

        var more = true;
        for (var round = 0; more && round < 20; round++)
        {
            var delta = old.DeltaSince(newcomer.Version, 24 * 1024, out more);
            Assert.Equal(MergeResult.Merged, newcomer.Merge(delta, Now + writers));
        }

        Assert.False(more);
        Assert.True(newcomer.Version.Covers(old.Version));
        Assert.Equal(old.Keys().Select(old.WriteOf), newcomer.Keys().Select(newcomer.WriteOf));

        var late = Map(C);
        late.Set("late", Bytes("x"), Now);
        Assert.Equal(writers < 1_023 ? MergeResult.Merged : MergeResult.ReplicasFull, old.Merge(late.TakeDelta(), Now));
    }

    [Fact]
    public void The_bytes_of_a_delta_are_pinned()
    {
        var map = Map(A);
        map.Set("door", Bytes("open"), Now);
        map.Set("lamp", default, Now);
        map.Remove("door", Now);
        Assert.Equal(
            "4D010001"
                + "0102030405060708090A0B0C0D0E0F10"
                + "01000003"
                + "02"
                + "02000068E5CF8B01"
                + "000201"
                + "046C616D70"
                + "01"
                + "000300"
                + "04646F6F72"
                + "00",
            Convert.ToHexString(map.TakeDelta())
        );
        Assert.Empty(map.TakeDelta());
        Assert.False(map.HasDelta);
    }

    [Fact]
    public void What_is_read_and_written_again_is_the_same()
    {
        var a = Map(A);
        for (var i = 0; i < 300; i++)
            a.Set($"k{i % 40}", Bytes($"{i}"), Now + i / 7);
        a.Remove("k3", Now);
        var b = Map(B);
        var delta = a.DeltaSince(new VersionVector());
        Assert.Equal(MergeResult.Merged, b.Merge(delta, Now + 100));
        Assert.Equal(delta, b.DeltaSince(new VersionVector()));
        Assert.Equal(a.Keys(), b.Keys());
        var vector = new byte[a.Version.SizeMax];
        var written = a.Version.Write(vector);
        Assert.Equal(VectorError.None, VersionVector.TryRead(vector.AsSpan(0, written), out var read));
        Assert.Equal(a.Version, read);
        Assert.Equal(VectorError.Length, VersionVector.TryRead(vector.AsSpan(0, written - 1), out _));
        Assert.Equal(
            VectorError.TooManyReplicas,
            VersionVector.TryRead(vector.AsSpan(0, written), out _, replicasMax: 0)
        );
    }

    [Fact]
    public void A_delta_with_a_gap_is_taken_and_says_so()
    {
        var a = Map(A);
        var b = Map(B);
        a.Set("x", Bytes("1"), Now);
        a.TakeDelta();
        a.Set("y", Bytes("2"), Now);
        Assert.Equal(MergeResult.MergedWithGap, b.Merge(a.TakeDelta(), Now));
        Assert.Equal(["y"], b.Keys());
        Assert.Equal(0, b.Version.Count);
        Sync(a, b);
        Assert.Equal(["x", "y"], b.Keys());
        Assert.Equal(a.Version, b.Version);
        Assert.Equal(new MergeCounters(2, 1, 0, 2, 1), b.Counters);
    }

    [Fact]
    public void Skew_is_refused_at_the_bound_and_nothing_changes()
    {
        var a = new LwwMap(new HybridLogicalClock(A));
        var b = new LwwMap(new HybridLogicalClock(B, 1000));
        a.Set("x", Bytes("1"), Now + 1001);
        var delta = a.TakeDelta();
        Assert.Equal(MergeResult.TimeTooFarAhead, b.Merge(delta, Now));
        Assert.Equal(0, b.Count);
        Assert.Equal(MergeResult.Merged, b.Merge(delta, Now + 1));
        // A write over what came from ahead still wins, though this host's clock is behind.
        b.Set("x", Bytes("2"), Now);
        Assert.Equal(MergeResult.Merged, a.Merge(b.TakeDelta(), Now));
        Assert.True(a.TryGet("x", out var value));
        Assert.Equal("2", Encoding.UTF8.GetString(value));
    }

    [Fact]
    public void The_higher_replica_wins_a_tie()
    {
        var a = Map(A);
        var b = Map(B);
        a.Set("x", Bytes("a"), Now);
        b.Set("x", Bytes("b"), Now);
        Sync(a, b);
        Sync(b, a);
        Assert.Equal(B, a.WriteOf("x")!.Value.Writer);
        Assert.Equal(B, b.WriteOf("x")!.Value.Writer);
    }

    // Flag 1 once announced a compaction. A peer could claim one, and the map then refused older writes.
    [Fact]
    public void A_delta_with_flags_is_refused()
    {
        byte[] cutTime = [1, 0, 0, 0, 0, 0, 0, 0];
        Assert.Equal(MergeResult.UnknownFormat, Map(A).Merge([(byte)'M', 1, 1, .. cutTime, 0, 0, 0, 0], Now));
    }

    [Fact]
    public void Writes_in_this_replicas_name_that_it_never_made_are_refused()
    {
        var before = Map(A);
        before.Set("x", Bytes("1"), Now);
        var delta = before.TakeDelta();
        var lost = Map(A);
        Assert.Equal(MergeResult.OwnWritesUnknown, lost.Merge(delta, Now));
        Assert.Equal(MergeResult.Merged, before.Merge(delta, Now));
        Assert.Equal(1, lost.Counters.Refused);
    }

    [Fact]
    public void Every_bound_is_kept()
    {
        var limits = new CrdtLimits
        {
            EntriesMax = 2,
            KeyBytesMax = 4,
            ValueBytesMax = 3,
            ReplicasMax = 2,
            DeltaBytesMax = 100,
        };
        var small = Map(A, limits);
        Assert.Equal(WriteResult.KeyInvalid, small.Set("", default, Now));
        Assert.Equal(WriteResult.KeyInvalid, small.Set("12345", default, Now));
        Assert.Equal(WriteResult.KeyInvalid, small.Set("\u00e9\u00e9x", default, Now));
        Assert.Equal(WriteResult.KeyInvalid, small.Set("\ud800", default, Now));
        Assert.Equal(WriteResult.ValueTooLarge, small.Set("a", new byte[4], Now));
        Assert.Equal(WriteResult.NothingThere, small.Remove("a", Now));
        Assert.Equal(WriteResult.Written, small.Set("\u00e9\u00e9", new byte[3], Now));
        Assert.Equal(WriteResult.Written, small.Set("b", default, Now));
        Assert.Equal(WriteResult.Full, small.Set("c", default, Now));
        Assert.Equal(2UL, small.Version[A]);

        var big = Map(B);
        MergeResult Try(string key, int valueBytes)
        {
            big.Set(key, new byte[valueBytes], Now);
            return small.Merge(big.TakeDelta(), Now);
        }
        Assert.Equal(MergeResult.Merged, Try("b", 3));
        Assert.Equal(MergeResult.EntriesFull, Try("c", 0));
        Assert.Equal(MergeResult.KeyInvalid, Try("12345", 0));
        Assert.Equal(MergeResult.ValueTooLarge, Try("b", 4));
        Assert.Equal(MergeResult.TooLarge, Try("b", 200));
        var third = Map(C);
        third.Set("b", default, Now + 1);
        Assert.Equal(MergeResult.ReplicasFull, small.Merge(third.TakeDelta(), Now));
        Assert.Equal(["b", "\u00e9\u00e9"], small.Keys());
        Assert.Equal(5, small.Counters.Refused);
    }

    [Fact]
    public void A_small_buffer_takes_the_writes_in_parts()
    {
        var a = Map(A);
        var b = Map(B);
        for (var i = 0; i < 50; i++)
            a.Set($"key{i}", new byte[20], Now);
        var buffer = new byte[400];
        var parts = 0;
        for (var more = true; more; parts++)
        {
            var written = a.TakeDelta(buffer, out more);
            Assert.Equal(MergeResult.Merged, b.Merge(buffer.AsSpan(0, written), Now));
        }
        Assert.InRange(parts, 5, 25);
        Assert.Equal(a.Keys(), b.Keys());
        Assert.Equal(a.Version, b.Version);
        Assert.Throws<ArgumentException>(() =>
        {
            a.Set("x", default, Now);
            a.TakeDelta(new byte[10], out _);
        });
    }

    [Fact]
    public void Setting_one_key_for_ever_without_taking_deltas_keeps_nothing_but_the_last()
    {
        var a = Map(A);
        for (var i = 0; i < 1000; i++)
            a.Set("x", Bytes($"{i}"), Now);
        var b = Map(B);
        var delta = a.TakeDelta();
        Assert.True(delta.Length < 60);
        Assert.Equal(MergeResult.Merged, b.Merge(delta, Now));
        Assert.True(b.TryGet("x", out var value));
        Assert.Equal("999", Encoding.UTF8.GetString(value));
        a.Set("y", default, Now);
        Assert.Equal(MergeResult.Merged, b.Merge(a.TakeDelta(), Now));
        Assert.Equal(a.Version, b.Version);
    }

    [Fact]
    public void Merging_a_known_key_allocates_nothing()
    {
        var a = Map(A);
        var b = Map(B);
        var buffer = new byte[256];
        var value = new byte[16];
        long before = 0;
        for (var i = 0; i < 200; i++)
        {
            if (i == 100)
                before = GC.GetAllocatedBytesForCurrentThread();
            a.Set("key", value, Now + i);
            var written = a.TakeDelta(buffer, out _);
            if (b.Merge(buffer.AsSpan(0, written), Now + i) != MergeResult.Merged)
                Assert.Fail("not merged");
        }
        Assert.Equal(before, GC.GetAllocatedBytesForCurrentThread());
    }

    [Fact]
    public void Changes_are_told()
    {
        var a = Map(A);
        var b = Map(B);
        var told = new List<string>();
        b.Changed = told.Add;
        a.Set("x", default, Now);
        a.Set("y", default, Now);
        Sync(a, b);
        a.Remove("x", Now);
        Sync(a, b);
        Sync(a, b);
        Assert.Equal(["x", "y", "x"], told);
        Assert.Equal(3UL, b.Revision);
    }
}
