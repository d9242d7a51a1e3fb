using System.Net.Sockets;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Egregore.Tools.Bench.Net;

/// <summary>
/// The only link between some processes, each in a network namespace of its own. It carries IP packets between their
/// tun devices, delays each, and drops some at random. Unlike netem, it needs no kernel module.
/// </summary>
/// <remarks>
/// Packets that a process sends to its own address cross the link too, so one process can hold several players with a
/// delay between them. The namespaces have no names, so they end with their processes and this link.
/// </remarks>
internal sealed class LossyLink : IDisposable
{
    public const int DelayMs = 30;
    public const string ServerAddress = "203.0.113.1";
    public const string PlayersAddress = "203.0.113.2";
    public const string Url = $"http://{ServerAddress}:5170";

    private const string Device = "tun0";
    private const int Seed = 1;
    private const int PacketBytesMax = 1_500;
    private const int IdleUs = 100_000;

    private readonly SafeFileHandle[] _ends;
    private readonly Thread _thread;
    private volatile bool _isStopped;
    private long _directBytes;
    private volatile Egress _sent = new(0, 0, 0);

    /// <summary>Connects two processes of <see cref="Start"/>, once both have written a line.</summary>
    /// <param name="server">The process at <see cref="ServerAddress"/>.</param>
    /// <param name="players">The process at <see cref="PlayersAddress"/>.</param>
    /// <param name="loss">The share of packets to drop.</param>
    /// <param name="directMs">The delay between two players, one way.</param>
    /// <param name="jitterMs">The largest random addition to a delay. Packets keep their order.</param>
    public LossyLink(ChildProcess server, ChildProcess players, double loss = 0, int directMs = 0, int jitterMs = 0)
        : this([server, players], Uniform(loss, directMs, jitterMs)) { }

    /// <summary>Connects processes whose addresses count up from <see cref="ServerAddress"/>.</summary>
    public LossyLink(ChildProcess[] processes, Arrival arrival)
    {
        _ends = [.. processes.Select(OpenDevice)];
        _thread = new Thread(() => Run(arrival)) { IsBackground = true, Name = "lossy link" };
        _thread.Start();
    }

    /// <summary>When a packet from one process reaches another, in microseconds; null if it is lost.</summary>
    public delegate long? Arrival(int from, int to, ReadOnlySpan<byte> packet, long nowUs);

    /// <summary>The traffic that the server's kernel has sent so far.</summary>
    public Egress Sent => _sent;

    /// <summary>The IP bytes that players have sent to each other so far.</summary>
    public long DirectBytes => Volatile.Read(ref _directBytes);

    /// <exception cref="BenchException">This machine cannot make such a link.</exception>
    public static async Task RequireAsync(CancellationToken cancellation)
    {
        if (!OperatingSystem.IsLinux() || !Environment.IsPrivilegedProcess || !File.Exists("/dev/net/tun"))
            throw new BenchException("this area creates network namespaces with tun devices: run it as root on Linux.");
        await using var ip = ChildProcess.Start("ip", ["-Version"]);
        await ip.EndsAsync(cancellation).ConfigureAwait(false);
    }

    /// <summary>Runs a command in a new network namespace.</summary>
    public static ChildProcess Start(string address, params string[] command)
    {
        // Linux looks up local addresses first. The rules put the route through the device before that.
        var script = $"""
            ip link set lo up; ip tuntap add {Device} mode tun; ip address add {address}/24 dev {Device}
            ip link set {Device} up; ip route add default dev {Device}
            ip rule add pref 2 lookup local; ip rule del pref 0; ip rule add pref 1 iif lo to {address} lookup main
            echo 1 > /proc/sys/net/ipv4/conf/{Device}/accept_local
            exec "$@"
            """;
        return ChildProcess.Start("unshare", ["--net", "sh", "-ec", script, "sh", .. command]);
    }

    public void Dispose()
    {
        _isStopped = true;
        _thread.Join();
        foreach (var end in _ends)
            end.Dispose();
    }

    /// <summary>A thread that enters a namespace stays there, so this uses a dedicated thread.</summary>
    private static SafeFileHandle OpenDevice(ChildProcess process) =>
        Task.Factory.StartNew(() => EnterAndOpen(process.Id), TaskCreationOptions.LongRunning).GetAwaiter().GetResult();

    private static SafeFileHandle EnterAndOpen(int process)
    {
        const int NetworkNamespace = 0x40000000; // CLONE_NEWNET
        const uint SetInterface = 0x400454CA; // TUNSETIFF
        const short BarePackets = 0x1001; // IFF_TUN | IFF_NO_PI

        using var space = File.OpenHandle($"/proc/{process}/ns/net");
        if (Libc.setns(space, NetworkNamespace) != 0)
            throw new BenchException($"a network namespace cannot be entered: {Marshal.GetLastPInvokeErrorMessage()}");
        var device = File.OpenHandle("/dev/net/tun", FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
        // struct ifreq: a name of 16 bytes, then the flags.
        var request = new byte[40];
        System.Text.Encoding.ASCII.GetBytes(Device, request);
        MemoryMarshal.Write(request.AsSpan(16), BarePackets);
        return Libc.ioctl(device, SetInterface, request) == 0
            ? device
            : throw new BenchException($"a tun device cannot be opened: {Marshal.GetLastPInvokeErrorMessage()}");
    }

    private static Arrival Uniform(double loss, int directMs, int jitterMs)
    {
        var random = new Random(Seed);
        var drainedUs = 0L;
        return (from, to, _, nowUs) =>
        {
            drainedUs = Math.Max(drainedUs + 1, nowUs + random.Next(jitterMs * 1_000));
            return random.NextDouble() < loss ? null : drainedUs + ((from == to ? directMs : DelayMs) * 1_000);
        };
    }

    private void Run(Arrival arrival)
    {
        var buffer = new byte[PacketBytesMax];
        var files = new Libc.PollFile[_ends.Length];
        var flying = new PriorityQueue<(SafeFileHandle To, byte[] Packet), long>();
        while (!_isStopped)
        {
            for (var i = 0; i < files.Length; i++)
                files[i] = new((int)_ends[i].DangerousGetHandle(), Libc.PollIn);
            Libc.WaitUntil(flying.TryPeek(out _, out var dueUs) ? dueUs : Libc.NowUs + IdleUs, files);
            for (var i = 0; i < files.Length; i++)
            {
                var length = files[i].Ready == 0 ? 0 : (int)Libc.read(_ends[i], buffer, buffer.Length);
                // An IPv4 header has the version at 0, the protocol at 9, the source at 12 and the destination at 16.
                if (length <= 0 || buffer[0] >> 4 != 4)
                    continue;
                if (i == 0)
                    _sent = _sent.Add(length, isTcp: buffer[9] == (int)ProtocolType.Tcp);
                var to = buffer[19] - 1;
                Interlocked.Add(ref _directBytes, to == i ? length : 0);
                if ((uint)to < _ends.Length && arrival(i, to, buffer.AsSpan(0, length), Libc.NowUs) is { } atUs)
                    flying.Enqueue((_ends[to], buffer[..length]), atUs);
            }

            for (; flying.TryPeek(out var next, out dueUs) && dueUs <= Libc.NowUs; flying.Dequeue())
                _ = Libc.write(next.To, next.Packet, next.Packet.Length);
        }
    }
}

/// <summary>A count of IP packets, with their headers.</summary>
internal sealed record Egress(long Packets, long Bytes, long TcpBytes)
{
    public Egress Add(int bytes, bool isTcp) => new(Packets + 1, Bytes + bytes, TcpBytes + (isTcp ? bytes : 0));
}
