using System.Diagnostics;
using Egregore.WebRtc.Sctp;
using Xunit.Abstractions;

namespace Egregore.WebRtc.Tests.Sctp;

/// <summary>Two associations joined without a network: what a message costs once buffers have grown.</summary>
[Collection(nameof(AloneCollection))]
public sealed class SctpSteadyStateTests(ITestOutputHelper output)
{
    /// <summary>Packets in a preallocated ring; a sink that counts.</summary>
    private sealed class Pipe : ISctpSink
    {
        private const int Slots = 4_096;
        private readonly byte[][] _packets = [.. Enumerable.Range(0, Slots).Select(_ => new byte[1_200])];
        private readonly int[] _lengths = new int[Slots];
        private int _head;
        private int _tail;

        public long Messages { get; private set; }

        public long Bytes { get; private set; }

        public long Packets { get; private set; }

        public void Drain(SctpAssociation to, long now, int batch)
        {
            var inBatch = 0;
            while (_head != _tail)
            {
                to.Receive(_packets[_head].AsSpan(0, _lengths[_head]), now);
                _head = (_head + 1) % Slots;
                if (++inBatch % batch == 0)
                    to.Flush(now);
            }
            to.Flush(now);
        }

        public void SendPacket(ReadOnlySpan<byte> packet)
        {
            packet.CopyTo(_packets[_tail]);
            _lengths[_tail] = packet.Length;
            _tail = (_tail + 1) % Slots;
            Packets++;
        }

        public void OnMessage(ushort stream, uint protocolId, ReadOnlySpan<byte> message)
        {
            Messages++;
            Bytes += message.Length;
        }

        public void OnStateChanged(SctpState state) { }

        public void OnRestarted() { }

        public void OnOutgoingStreamReset(ushort stream, bool performed) { }

        public void OnIncomingStreamReset(ushort stream) { }

        public void OnBufferedAmountLow(ushort stream) { }
    }

    [Theory]
    [InlineData(64, 60_000, false)]
    [InlineData(64, 60_000, true)]
    [InlineData(1_024, 40_000, false)]
    [InlineData(65_536, 1_000, false)]
    [InlineData(262_144, 200, true)]
    public void A_message_allocates_nothing(int size, int count, bool unordered)
    {
        var random = new Random(1);
        var fromA = new Pipe();
        var fromB = new Pipe();
        var a = new SctpAssociation(fromA, SctpOptions.Default, random.NextBytes);
        var b = new SctpAssociation(fromB, SctpOptions.Default, random.NextBytes);
        long now = 1_000_000;
        a.Start(now);
        var message = new byte[size];
        var options = new SctpMessageOptions { Unordered = unordered };
        void Step(int messages)
        {
            var batch = Math.Max(1, 65_536 / size);
            for (var sent = 0; sent < messages; )
            {
                now += 50;
                for (
                    var i = 0;
                    i < batch
                        && sent < messages
                        && a.BufferedBytes < 400_000
                        && a.Send((ushort)(sent & 3), 53, message, options, now) == SctpSendResult.Queued;
                    i++
                )
                {
                    sent++;
                }

                a.Flush(now);
                fromA.Drain(b, now, 2);
                fromB.Drain(a, now, 2);
                if (now >= a.NextDeadline)
                    a.Tick(now);
                if (now >= b.NextDeadline)
                    b.Tick(now);
            }
        }
        for (var i = 0; i < 4; i++)
        {
            fromA.Drain(b, now, 1);
            fromB.Drain(a, now, 1);
        }
        Assert.Equal(SctpState.Established, a.State);
        Step(count);
        var least = long.MaxValue;
        // The least of three: a garbage collection for other tests empties the shared pool, which then allocates once
        // more.
        for (var round = 0; round < 3 && least > 0; round++)
        {
            var deliveredBefore = fromB.Messages;
            var allocatedBefore = GC.GetAllocatedBytesForCurrentThread();
            var started = Stopwatch.GetTimestamp();
            Step(count);
            var seconds = Stopwatch.GetElapsedTime(started).TotalSeconds;
            var allocated = GC.GetAllocatedBytesForCurrentThread() - allocatedBefore;
            var delivered = fromB.Messages - deliveredBefore;
            output.WriteLine(
                $"{size} bytes: {delivered / seconds / 1e3:F0} k messages/s, "
                    + $"{delivered * size / seconds / 1e6:F0} MB/s, {allocated} bytes allocated"
            );
            Assert.True(delivered > count * 9 / 10, $"{delivered}");
            least = Math.Min(least, allocated);
        }
        Assert.Equal(0, least);
    }

    [Fact]
    public void An_idle_association_is_small_and_has_one_timer()
    {
        const int Count = 200;
        List<SctpEnd> kept = [];
        var before = LiveHeap.Bytes();
        for (var i = 0; i < Count; i++)
        {
            (var network, var a, var b) = SctpHandshakeTests.Connect(i);
            a.Send(0, new byte[100_000]);
            a.Flush();
            Assert.True(network.Run(() => b.BytesReceived == 100_000));
            network.RunFor(65_000_000);
            b.Messages.Clear();
            b.Messages.TrimExcess();
            kept.Add(a);
            kept.Add(b);
        }
        var each = (LiveHeap.Bytes() - before) / (2 * Count);
        GC.KeepAlive(kept);
        Assert.InRange(each, 0, 20_000);
    }
}
