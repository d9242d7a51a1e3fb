using Egregore.WebRtc.Sctp;

namespace Egregore.WebRtc.Tests.Sctp;

/// <summary>What the network does to packets. Times are in microseconds, and rates from 0 to 1.</summary>
internal sealed record LinkConditions(long Delay = 10_000, double Loss = 0, long Jitter = 0, double Duplication = 0)
{
    /// <summary>Bytes per second; 0 for no limit.</summary>
    public long Bandwidth { get; init; }

    /// <summary>The bytes that may wait at the bottleneck.</summary>
    public long QueueBytes { get; init; } = 1 << 20;
}

/// <summary>Two associations on a seeded network, in virtual time.</summary>
internal sealed class SctpNetwork
{
    public const uint TagOfA = 0x01010101;
    public const uint TagOfB = 0x02020202;

    // Close to the maximum, so that every test wraps around.
    public const uint TsnOfA = 0xFFFFFFF0;
    public const uint TsnOfB = 0x22222222;

    private readonly PriorityQueue<(End To, byte[] Packet), (long At, long Order)> _flying = new();
    private readonly Random _random;
    private long _order;

    public SctpNetwork(int seed = 1, LinkConditions? conditions = null)
    {
        (_random, Conditions) = (new Random(seed), conditions ?? new LinkConditions());
        (A, B) = (new End(this, TagOfA, TsnOfA), new End(this, TagOfB, TsnOfB));
    }

    public End A { get; }

    public End B { get; }

    public LinkConditions Conditions { get; set; }

    public long Now { get; private set; } = 1_000_000;

    /// <summary>Sees each packet as it is sent, and drops it by returning false.</summary>
    public Func<End, byte[], bool>? Filter { get; set; }

    public bool IsEstablished => A.State == SctpState.Established && B.State == SctpState.Established;

    public SctpNetwork Connect(bool bothStart = true)
    {
        A.Association.Start(Now);
        if (bothStart)
            B.Association.Start(Now);
        Assert.True(Run(() => IsEstablished));
        return this;
    }

    /// <summary>Runs until a condition holds or a time has passed, and returns whether it holds.</summary>
    public bool Run(Func<bool> until, long microsecondsMax = 600_000_000)
    {
        var stop = Now + microsecondsMax;
        while (!until())
        {
            var arrival = _flying.TryPeek(out _, out var first) ? first.At : long.MaxValue;
            var next = Math.Min(arrival, Math.Min(A.Association.NextDeadlineUs, B.Association.NextDeadlineUs));
            Now = Math.Clamp(next, Now, stop);
            if (next > stop)
                return false;
            if (arrival <= Now && _flying.Dequeue() is var (to, packet))
                to.Receive(packet);
            else
                (A.Association.NextDeadlineUs <= Now ? A : B).Association.Flush(Now);
        }

        return true;
    }

    public void RunFor(long microseconds) => Run(() => false, microseconds);

    private void Transmit(End from, byte[] packet)
    {
        from.Packets.Add(packet);
        if (Filter?.Invoke(from, packet) == false || _random.NextDouble() < Conditions.Loss)
            return;
        var at = Now;
        if (Conditions.Bandwidth > 0)
        {
            var start = Math.Max(from.BusyUntil, Now);
            if ((start - Now) * Conditions.Bandwidth / 1_000_000 > Conditions.QueueBytes)
                return;
            at = from.BusyUntil = start + (packet.Length * 1_000_000L / Conditions.Bandwidth);
        }

        for (var copies = _random.NextDouble() < Conditions.Duplication ? 2 : 1; copies > 0; copies--)
        {
            var arrival = at + Conditions.Delay + _random.NextInt64(Conditions.Jitter);
            _flying.Enqueue((from == A ? B : A, packet), (arrival, _order++));
        }
    }

    /// <summary>An association that records what it sends and delivers.</summary>
    internal sealed class End
    {
        private readonly SctpNetwork _network;

        public End(SctpNetwork network, uint tag, uint initialTsn)
        {
            _network = network;
            Association = new SctpAssociation(
                tag,
                initialTsn,
                packet => network.Transmit(this, packet.ToArray()),
                (stream, message) => (stream == SctpStream.Reliable ? Reliable : Unreliable).Add(message.ToArray())
            );
        }

        public SctpAssociation Association { get; }

        public SctpState State => Association.State;

        public SctpSender Sender => Association.Sender!;

        public List<byte[]> Packets { get; } = [];

        public List<byte[]> Reliable { get; } = [];

        public List<byte[]> Unreliable { get; } = [];

        public long BusyUntil { get; set; }

        public void Receive(ReadOnlySpan<byte> packet)
        {
            Association.Receive(packet, _network.Now);
            Association.Flush(_network.Now);
        }

        public void Send(ushort stream, ReadOnlySpan<byte> message)
        {
            Assert.True(Sender.TryEnqueue(stream, message));
            Association.Flush(_network.Now);
        }
    }
}
