using System.Buffers.Binary;
using System.Net.Sockets;
using Egregore.Testing;
using Egregore.Tools.Bench.Net;

namespace Egregore.Tools.Bench.Phones;

/// <summary><see cref="TestLines"/> on a <see cref="LossyLink"/> between a server, rivals and a phone.</summary>
/// <remarks>The rivals share an address, so each of their ports gets a line of its own.</remarks>
internal sealed class PhoneLines(TestLines lines)
{
    public const string PhoneAddress = "203.0.113.3";
    public const int PhoneMegabits = 9;

    private const int Server = 0;
    private const int Phone = 2;
    private const int QueueUsMax = 50_000;

    // In an IPv4 packet without options, for both TCP and UDP.
    private const int ProtocolAt = 9;
    private const int SourcePortAt = 20;
    private const int DestinationPortAt = 22;

    private readonly Random _random = new(1);
    private readonly VirtualLine _phone = new(lines, seed: 1);
    private readonly Dictionary<int, VirtualLine> _byTcpPort = [];
    private readonly Dictionary<int, VirtualLine> _byUdpPort = [];
    private readonly Dictionary<(VirtualLine?, VirtualLine?), long> _latestUs = [];
    private long _phoneFreeUs;
    private long? _startUs;

    /// <inheritdoc cref="LossyLink.Arrival"/>
    public long? Arrive(int from, int to, ReadOnlySpan<byte> packet, long nowUs)
    {
        var (sender, receiver) = (LineOf(from, packet, SourcePortAt), LineOf(to, packet, DestinationPortAt));
        var route = sender is null || receiver is null ? (sender ?? receiver)?.ToServer : sender.To(receiver);
        if (route is null || _random.NextDouble() < route.Loss || (to == Phone && _phoneFreeUs - nowUs > QueueUsMax))
            return null;

        var ageUs = nowUs - (_startUs ??= nowUs);
        var delayMs = route.LatencyMs + (sender?.QueueMs(ageUs) ?? 0) + (receiver?.QueueMs(ageUs) ?? 0);
        if (to == Phone)
            nowUs = _phoneFreeUs = Math.Max(_phoneFreeUs, nowUs) + (8 * packet.Length / PhoneMegabits);
        // The packets of a route keep their order.
        var earliestUs = _latestUs.GetValueOrDefault((sender, receiver)) + 1;
        return _latestUs[(sender, receiver)] = Math.Max(earliestUs, nowUs + (long)(delayMs * 1_000));
    }

    private VirtualLine? LineOf(int process, ReadOnlySpan<byte> packet, int portAt)
    {
        if (process is Server or Phone)
            return process == Phone ? _phone : null;
        var byPort = packet[ProtocolAt] == (int)ProtocolType.Tcp ? _byTcpPort : _byUdpPort;
        var port = BinaryPrimitives.ReadUInt16BigEndian(packet[portAt..]);
        if (!byPort.TryGetValue(port, out var line))
            byPort[port] = line = new(lines, seed: (ulong)byPort.Count + 2);
        return line;
    }
}
