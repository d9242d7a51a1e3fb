using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Egregore.Bench.Net;

/// <summary>
/// The only link between two processes, each in a network namespace of its own. It carries IP packets between their tun
/// devices, delays each, and drops some at random. Unlike netem, it needs no kernel module.
/// </summary>
/// <remarks>The namespaces have no names, so they end with their processes and this link.</remarks>
internal sealed class LossyLink : IDisposable
{
    public const int DelayMs = 30;
    public const double Loss = 0.02;

    private const string Device = "tun0";
    private const int Seed = 1;
    private const int PacketBytesMax = 1_500;
    private const int IdleUs = 100_000;

    private readonly SafeFileHandle[] _ends;
    private readonly Thread _thread;
    private volatile bool _isStopped;

    /// <summary>Connects two processes of <see cref="Start"/>, once both have written a line.</summary>
    public LossyLink(ChildProcess one, ChildProcess other)
    {
        _ends = [OpenDevice(one), OpenDevice(other)];
        _thread = new Thread(Run) { IsBackground = true, Name = "lossy link" };
        _thread.Start();
    }

    /// <summary>Starts the CLI in a new network namespace, with an address in a /24.</summary>
    public static ChildProcess Start(string address, params string[] arguments)
    {
        var script =
            $"ip link set lo up; ip tuntap add {Device} mode tun; ip address add {address}/24 dev {Device}; "
            + $"ip link set {Device} up; exec \"$@\"";
        return ChildProcess.Start("unshare", ["--net", "sh", "-ec", script, "sh", .. ChildProcess.Cli, .. arguments]);
    }

    public void Dispose()
    {
        _isStopped = true;
        _thread.Join();
        foreach (var end in _ends)
            end.Dispose();
    }

    /// <summary>A thread that enters a namespace stays there, so this takes one of its own.</summary>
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

    private void Run()
    {
        var random = new Random(Seed);
        var buffer = new byte[PacketBytesMax];
        var files = new Libc.PollFile[_ends.Length];
        // All packets have the same delay, so the oldest is due first.
        var flying = new Queue<(long DueUs, SafeFileHandle To, byte[] Packet)>();
        while (!_isStopped)
        {
            for (var i = 0; i < files.Length; i++)
                files[i] = new((int)_ends[i].DangerousGetHandle(), Libc.PollIn);
            Libc.WaitUntil(flying.TryPeek(out var next) ? next.DueUs : Libc.NowUs + IdleUs, files);
            for (var i = 0; i < files.Length; i++)
            {
                var length = files[i].Ready == 0 ? 0 : (int)Libc.read(_ends[i], buffer, buffer.Length);
                if (length > 0 && random.NextDouble() >= Loss)
                    flying.Enqueue((Libc.NowUs + (DelayMs * 1_000), _ends[1 - i], buffer[..length]));
            }

            for (; flying.TryPeek(out next) && next.DueUs <= Libc.NowUs; flying.Dequeue())
                _ = Libc.write(next.To, next.Packet, next.Packet.Length);
        }
    }
}
