using Egregore.Server.Core.Replication;
using Egregore.World.Replication;

namespace Egregore.Server.Core.Tests.Interest;

public sealed class InterestManagerTests
{
    private const int Block = 256;
    private const int OverheadBytes = 46;

    [Fact]
    [Trait("Suite", "Full")]
    public void A_crowd_larger_than_a_viewer_may_see_costs_it_no_more() =>
        A_viewer_in_a_moving_crowd_stays_within_its_byte_budget(200, 10_240);

    [Theory]
    [InlineData(21, 4_096)]
    [InlineData(101, 10_240)]
    public void A_viewer_in_a_moving_crowd_stays_within_its_byte_budget(int bodies, int bytesPerSecondMax)
    {
        // The worst case: every body can see every other, and all move in every tick.
        var crowd = new Crowd(new InterestOptions { Radius = 64 }, bodies, radiusBlocks: 20);
        crowd.Run(ticks: 40);
        var bytes = crowd.Run(ticks: 20 * 20);
        foreach (var viewer in crowd.Handles)
        {
            Assert.Equal(Math.Min(bodies - 1, 128), crowd.Broadcaster.RelevantCount(viewer));
            Assert.InRange(bytes[viewer] / 20.0, 1, bytesPerSecondMax);
        }
    }

    [Fact]
    public void The_five_nearest_are_sent_at_every_tick_and_the_others_by_distance()
    {
        var options = new InterestOptions();
        var broadcaster = Create(options);
        Assert.True(broadcaster.TryJoin(out var viewer));
        broadcaster.SetBody(viewer, 0, 0, 0, new byte[6]);
        var others = new ushort[20];
        for (var i = 0; i < others.Length; i++)
            Assert.True(broadcaster.TryJoin(out others[i]));
        var counts = new int[64];
        var buffer = new byte[2048];
        var reader = new SnapshotReader(lookBytes: 6);
        for (var tick = 0; tick < 400; tick++)
        {
            for (var i = 0; i < others.Length; i++)
            {
                broadcaster.SetBody(others[i], (i + 1) * 3 * Block, tick, 0, new byte[6]);
                broadcaster.MarkUnpredictable(others[i]);
            }

            broadcaster.UpdateRelevance(viewer);
            var written = broadcaster.Compose(viewer, OverheadBytes, buffer);
            broadcaster.EndSnapshots();
            foreach (var record in Read(reader, buffer.AsSpan(0, written)))
                counts[record.Handle]++;
        }

        for (var i = 0; i < options.Focus; i++)
            Assert.InRange(counts[others[i]], 395, 400);
        // No body is starved: at the edge of the radius, the rate is just over 1 Hz.
        for (var i = options.Focus; i < others.Length; i++)
            Assert.InRange(counts[others[i]], 20, 100);
        Assert.True(counts[others[5]] > 2 * counts[others[19]]);
    }

    [Fact]
    public void A_stationary_body_is_sent_once()
    {
        var crowd = new Crowd(new InterestOptions(), 10, radiusBlocks: 10) { Moving = false };
        crowd.Run(ticks: 40);
        Assert.All(crowd.Run(ticks: 100), bytes => Assert.Equal(0, bytes));
    }

    [Fact]
    public void Other_traffic_reduces_the_budget_for_snapshots()
    {
        var crowd = new Crowd(new InterestOptions(), 21, radiusBlocks: 20) { OtherBytesPerTick = 150 };
        crowd.Run(ticks: 40);
        var bytes = crowd.Run(ticks: 400);
        foreach (var viewer in crowd.Handles)
            Assert.InRange((bytes[viewer] + (400 * 150)) / 20.0, 3_000, 4_096);
    }

    [Fact]
    public void Snapshots_keep_a_quarter_of_the_budget_however_much_else_is_sent()
    {
        var crowd = new Crowd(new InterestOptions(), 21, radiusBlocks: 20) { OtherBytesPerTick = 1_000 };
        crowd.Run(ticks: 40);
        var bytes = crowd.Run(ticks: 400);
        Assert.All(crowd.Handles, viewer => Assert.InRange(bytes[viewer] / 20.0, 900, 1_050));
    }

    [Theory]
    [InlineData(0, 0)]
    [InlineData(3, 0)]
    [InlineData(3, 30)]
    [InlineData(40, 10)]
    public void Each_record_gives_the_true_state_and_the_last_one_arrives_whatever_is_lost(
        int delayTicks,
        int lossPercent
    )
    {
        var random = new Random(11);
        var broadcaster = new InterestManager(new() { RelevantMax = 30 }, capacity: 700, rateHz: 20, packedBytes: 11);
        var reader = new SnapshotReader(lookBytes: 11);
        var states = new Dictionary<ushort, string>();
        var (seen, packedStates) = (new Dictionary<ushort, string>(), new Dictionary<ushort, byte[]>());
        // Some handles are further apart than one byte can encode.
        for (var i = 0; broadcaster.TryJoin(out var handle); i++)
        {
            if (i is < 20 or 400 or 699)
                packedStates[handle] = new byte[11];
        }

        var viewer = packedStates.Keys.First();
        var (applied, acked, acks) = (default(SnapshotSet), default(SnapshotSet), new Queue<SnapshotSet>());
        var (buffer, records, quietTicks) = (new byte[4096], 0, 0);
        for (var tick = 0; tick < 1_200; tick++)
        {
            foreach (
                var (handle, packedState) in packedStates.Where(_ => tick == 0 || (tick < 600 && random.Next(4) == 0))
            )
            {
                // Few values, so that bytes often change back.
                packedState[random.Next(11)] = (byte)random.Next(2);
                var position = Position.FromRaw(
                    1_000_000 + random.Next(-2, 2),
                    random.Next(-2, 2) << 20,
                    255 + random.Next(2)
                );
                broadcaster.SetBody(handle, position.RawX, position.RawY, position.RawZ, packedState);
                broadcaster.MarkUnpredictable(handle);
                states[handle] = $"{position} {Convert.ToHexString(packedState)}";
            }

            broadcaster.UpdateRelevance(viewer);
            foreach (var handle in broadcaster.Entered)
                reader.Add(handle);
            var written = broadcaster.Compose(viewer, 0, buffer, false, delayTicks == 0 ? null : acked, delayTicks + 1);
            quietTicks = written == 0 ? quietTicks + 1 : 0;
            if (written > 0 && random.Next(100) >= lossPercent)
            {
                applied = applied.With(broadcaster.Number);
                foreach (var (handle, state) in Read(reader, buffer.AsSpan(0, written)))
                {
                    Assert.Equal(states[handle], seen[handle] = state);
                    records++;
                }
            }

            broadcaster.EndSnapshots();
            acks.Enqueue(applied);
            if (acks.Count > delayTicks && acks.Dequeue() is var ack && random.Next(100) >= lossPercent)
                acked = ack;
        }

        Assert.InRange(records, 500, 100_000);
        Assert.Equal(
            states.Where(body => body.Key != viewer).OrderBy(body => body.Key),
            seen.OrderBy(body => body.Key)
        );
        Assert.InRange(quietTicks, 100, 600);
    }

    [Fact]
    public void A_step_costs_the_bytes_that_have_changed_since_the_acknowledged_snapshot()
    {
        var broadcaster = Create(new InterestOptions());
        broadcaster.TryJoin(out var viewer);
        broadcaster.TryJoin(out var walker);
        broadcaster.SetBody(viewer, 0, 0, 0, new byte[6]);
        SnapshotSet first = new(1, 1);

        // The handle, three bytes of the mask, and the changes.
        int[] sizes = [Step(1, 0, default), Step(2, 0, default), Step(2, 1, first), Step(2, 2, first.With(3))];

        Assert.Equal([4 + 18, 4 + 18, 4 + 2, 4 + 1], sizes);

        int Step(int x, int z, SnapshotSet acked)
        {
            broadcaster.SetBody(walker, x, 0, z, new byte[6]);
            broadcaster.MarkUnpredictable(walker);
            broadcaster.UpdateRelevance(viewer);
            var written = broadcaster.Compose(viewer, 0, new byte[64], false, acked, ackTicks: 5);
            broadcaster.EndSnapshots();
            return written;
        }
    }

    [Fact]
    public void Arbitrary_bytes_are_parsed_safely()
    {
        var random = new Random(12);
        var bytes = new byte[200];
        var reader = new SnapshotReader(lookBytes: 6);
        var count = 0;
        for (var i = 0; i < 20_000; i++)
        {
            random.NextBytes(bytes);
            ReadOnlySpan<byte> records = bytes.AsSpan(0, random.Next(bytes.Length));
            for (ushort handle = 0; reader.TryRead(ref records, ref handle, out _, out _); )
                count++;
        }

        Assert.NotEqual(0, count);
    }

    [Fact]
    public void A_body_that_goes_out_of_sight_or_leaves_is_reported_once()
    {
        var broadcaster = Create(new InterestOptions { Radius = 64 });
        broadcaster.TryJoin(out var viewer);
        broadcaster.TryJoin(out var walker);
        broadcaster.TryJoin(out var leaver);
        broadcaster.SetBody(viewer, 0, 0, 0, new byte[6]);
        broadcaster.SetBody(walker, 60 * Block, 0, 0, new byte[6]);
        broadcaster.SetBody(leaver, 0, 0, Block, new byte[6]);
        Assert.True(broadcaster.UpdateRelevance(viewer));
        Assert.Equal([leaver, walker], broadcaster.Entered.ToArray());

        // The body stays visible just outside the radius, and is removed an eighth of the radius further out.
        broadcaster.SetBody(walker, 70 * Block, 0, 0, new byte[6]);
        Assert.False(broadcaster.UpdateRelevance(viewer));
        broadcaster.SetBody(walker, 73 * Block, 0, 0, new byte[6]);
        broadcaster.Leave(leaver);
        Assert.True(broadcaster.UpdateRelevance(viewer));
        Assert.Equal([walker, leaver], broadcaster.Left.ToArray().Order());
        Assert.Empty(broadcaster.Entered.ToArray());
        Assert.False(broadcaster.UpdateRelevance(viewer));
    }

    [Fact]
    public void A_reused_handle_is_a_different_body()
    {
        var broadcaster = Create(new(), capacity: 2);
        broadcaster.TryJoin(out var viewer);
        broadcaster.TryJoin(out var first);
        Assert.False(broadcaster.TryJoin(out _));
        broadcaster.SetBody(viewer, 0, 0, 0, new byte[6]);
        broadcaster.SetBody(first, 0, 0, 0, new byte[6]);
        broadcaster.UpdateRelevance(viewer);
        broadcaster.Leave(first);
        broadcaster.TryJoin(out var second);
        Assert.Equal(first, second);
        broadcaster.SetBody(second, 0, 0, 0, new byte[6]);
        Assert.Equal(0, broadcaster.Compose(viewer, 0, new byte[64]));
        Assert.True(broadcaster.UpdateRelevance(viewer));
        Assert.Equal([second], broadcaster.Entered.ToArray());
        Assert.Equal([second], broadcaster.Left.ToArray());
        Assert.NotEqual(0, broadcaster.Compose(viewer, 0, new byte[64]));
    }

    [Fact]
    public void The_steady_state_does_not_allocate()
    {
        var crowd = new Crowd(new InterestOptions(), 60, radiusBlocks: 30);
        crowd.Run(ticks: 100);
        var before = GC.GetAllocatedBytesForCurrentThread();
        crowd.Step(200);
        Assert.Equal(0, GC.GetAllocatedBytesForCurrentThread() - before);
    }

    [Fact]
    public void The_same_input_gives_the_same_bytes() =>
        Assert.Equal(
            new Crowd(new InterestOptions(), 50, 30).Run(200),
            new Crowd(new InterestOptions(), 50, 30).Run(200)
        );

    private static InterestManager Create(InterestOptions options, int capacity = 1_024) =>
        new(options, capacity, rateHz: 20, packedBytes: 6);

    private static List<(ushort Handle, string State)> Read(SnapshotReader reader, ReadOnlySpan<byte> records)
    {
        var bodies = new List<(ushort, string)>();
        for (ushort handle = 0; reader.TryRead(ref records, ref handle, out var position, out var packedState); )
            bodies.Add((handle, $"{position} {Convert.ToHexString(packedState)}"));
        Assert.True(records.IsEmpty);
        return bodies;
    }

    [Fact]
    public void A_lost_state_is_repeated_as_soon_as_a_later_snapshot_is_acknowledged()
    {
        var broadcaster = Create(new InterestOptions());
        broadcaster.TryJoin(out var viewer);
        broadcaster.TryJoin(out var walker);
        broadcaster.SetBody(viewer, 0, 0, 0, new byte[6]);
        broadcaster.SetBody(walker, 1, 0, 0, new byte[6]);
        broadcaster.UpdateRelevance(viewer);

        Assert.Equal([true, false, true], [Sends(default), Sends(default), Sends(new(2, 1))]);

        bool Sends(SnapshotSet acked)
        {
            var written = broadcaster.Compose(viewer, 0, new byte[64], false, acked, ackTicks: 5);
            broadcaster.EndSnapshots();
            return written > 0;
        }
    }

    /// <summary>Bodies that walk in circles, and so steer in every tick; each is a viewer.</summary>
    private sealed class Crowd
    {
        private readonly byte[] _packedState = new byte[6];
        private readonly byte[] _buffer = new byte[4096];
        private readonly long[] _bytes = new long[70_000];
        private readonly int _radius;
        private int _tick;

        public Crowd(InterestOptions options, int bodies, int radiusBlocks)
        {
            Broadcaster = Create(options, capacity: 256);
            _radius = radiusBlocks * Block;
            Handles = new ushort[bodies];
            for (var i = 0; i < bodies; i++)
                Assert.True(Broadcaster.TryJoin(out Handles[i]));
        }

        public InterestManager Broadcaster { get; }

        public ushort[] Handles { get; }

        public bool Moving { get; init; } = true;

        public int OtherBytesPerTick { get; init; }

        /// <summary>Bytes on the wire for each handle.</summary>
        public long[] Run(int ticks)
        {
            Array.Clear(_bytes);
            Step(ticks);
            return _bytes[..300];
        }

        public void Step(int ticks)
        {
            for (var end = _tick + ticks; _tick < end; _tick++)
            {
                for (var i = 0; i < Handles.Length; i++)
                {
                    var angle = ((i * 37) + (Moving ? _tick : 0)) * 0.01;
                    Broadcaster.SetBody(
                        Handles[i],
                        (int)(_radius * Math.Cos(angle)),
                        0,
                        (int)(_radius * Math.Sin(angle) * (i % 7) / 7.0),
                        _packedState
                    );
                    Broadcaster.MarkUnpredictable(Handles[i]);
                }

                foreach (var viewer in Handles)
                {
                    Broadcaster.UpdateRelevance(viewer);
                    Broadcaster.Charge(viewer, OtherBytesPerTick);
                    var written = Broadcaster.Compose(viewer, OverheadBytes, _buffer);
                    _bytes[viewer] += written == 0 ? 0 : written + OverheadBytes;
                }

                Broadcaster.EndSnapshots();
            }
        }
    }
}
