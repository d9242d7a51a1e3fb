using System.Diagnostics;
using System.Threading.Channels;
using Egregore.Client.Internal;
using Egregore.Helpers.Lend;
using Egregore.Kernels.Work;
using Egregore.Protocol;
using Egregore.Sandbox;
using Egregore.Tasks;
using Egregore.Tasks.Work;

namespace Egregore.Helpers;

/// <summary>A helper for demonstrations and tests against a real server. It can be slow, lie or fall silent.</summary>
/// <remarks>It runs one task at a time in this process, so connect it only to a server that you trust.</remarks>
/// <param name="name">Its name in the server's reports.</param>
public sealed class HelperBot(string name)
{
    private const int LeasesMax = 8;
    private const int PingMs = 5_000;

    // All bots of a process share the compiled kernels.
    private static readonly KernelSandbox Sandbox = new(null, TimeProvider.System);

    /// <summary>With a key that has the role <c>worker</c>, it is a cloud worker.</summary>
    public string? ApiKey { get; init; }

    /// <summary>How it answers from now on. A lie overwrites the second half of the output.</summary>
    public TestHelperKind Kind { get; set; }

    /// <summary>The factor by which it is slower than this machine. Default 1.</summary>
    public double Slowdown { get; set; } = 1;

    /// <summary>The delay of each answer, in milliseconds.</summary>
    public int LatencyMs { get; set; }

    /// <summary>Whether it is connected, and has compiled the kernels that the server expects to need.</summary>
    public bool IsReady { get; private set; }

    /// <summary>Logs in with a new key, and helps until it is cancelled. Throws if the connection fails.</summary>
    public async Task RunAsync(Uri server, CancellationToken cancel)
    {
        using var http = ServerLogin.CreateHttpClient(server);
        using var key = EcdsaP256.Create();
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        var hello = new HelperHello
        {
            Ticket = "",
            Name = name,
            Slots = 1,
            Tier = ApiKey is null ? HelperTier.Peer : HelperTier.Cloud,
            ApiKey = ApiKey ?? "",
        };
        try
        {
            await using var socket = await LendSocket.OpenAsync(http, key, hello, cancel);
            var kernels = new KernelStore(http);
            var tasks = Channel.CreateBounded<WorkAssign>(LeasesMax);
            await await Task.WhenAny(
                ReceiveAsync(socket, kernels, tasks, stop.Token),
                ComputeAsync(socket, kernels, tasks, stop.Token),
                PingAsync(socket, stop.Token)
            );
        }
        catch (OperationCanceledException) when (cancel.IsCancellationRequested)
        {
            // The server reassigns its tasks.
        }
        finally
        {
            await stop.CancelAsync();
            IsReady = false;
        }
    }

    private static async Task PingAsync(LendSocket socket, CancellationToken stop)
    {
        do await Task.Delay(PingMs, stop);
        while (socket.Send(Protocol.Kind.Ping, new Ping()));
    }

    private async Task ReceiveAsync(
        LendSocket socket,
        KernelStore kernels,
        ChannelWriter<WorkAssign> tasks,
        CancellationToken stop
    )
    {
        while (true)
        {
            foreach (var (kind, payload) in await socket.ReceiveAsync())
            {
                switch (kind)
                {
                    case Protocol.Kind.HelperWelcome:
                        await kernels.PreloadAsync(LendSocket.Parse<HelperWelcome>(payload).Kernels);
                        foreach (var kernel in kernels.Held.ToArray())
                            Sandbox.Load(kernel, (await kernels.GetAsync(kernel)).Span);
                        stop.ThrowIfCancellationRequested();
                        IsReady = socket.Send(Protocol.Kind.WorkPark, new WorkPark { Slots = LeasesMax });
                        break;
                    case Protocol.Kind.WorkAssign:
                        await tasks.WriteAsync(LendSocket.Parse<WorkAssign>(payload), stop);
                        break;
                    case Protocol.Kind.Refusal:
                        throw new IOException(LendSocket.Parse<Refusal>(payload).Text);
                }
            }
        }
    }

    private async Task ComputeAsync(
        LendSocket socket,
        KernelStore kernels,
        ChannelReader<WorkAssign> tasks,
        CancellationToken stop
    )
    {
        var blocks = new BlobCache(countMax: 48, bytesMax: 64 << 20);
        await foreach (var task in tasks.ReadAllAsync(stop))
        {
            var kernel = KernelHash.Read(task.Kernel.Span);
            Sandbox.Load(kernel, (await kernels.GetAsync(kernel)).Span);
            var shared = task.Shared.IsEmpty
                ? default
                : blocks.GetOrAdd(KernelHash.Read(task.Shared.Span), task.SharedBytes);
            var started = Stopwatch.GetTimestamp();
            var run =
                shared.IsEmpty && !task.Shared.IsEmpty
                    ? new KernelRun(WorkFault.Missing, [], 0, null)
                    : Sandbox.Run(kernel, shared.Span, task.Input.Span, task.Fuel, (int)task.OutputMax, stop);
            await Task.Delay(Stopwatch.GetElapsedTime(started) * Math.Max(0, Slowdown - 1), stop);
            _ = AnswerAsync(socket, task.Lease, run, Stopwatch.GetElapsedTime(started), stop);
        }
    }

    private async Task AnswerAsync(LendSocket socket, ulong lease, KernelRun run, TimeSpan took, CancellationToken stop)
    {
        await Task.Delay(LatencyMs, stop);
        if (Kind == TestHelperKind.Lying)
            run.Output.AsSpan(run.Output.Length / 2).Fill(byte.MaxValue);
        var result = new WorkResult
        {
            Lease = lease,
            Output = run.Output,
            Hash = KernelHash.Of(run.Output).ToArray(),
            Fuel = run.Fuel,
            RunUs = (uint)took.TotalMicroseconds,
        };
        if (run.Fault != WorkFault.None)
            socket.Send(Protocol.Kind.WorkFailure, new WorkFailure { Lease = lease, Code = run.Fault });
        else if (Kind != TestHelperKind.Silent)
            socket.Send(Protocol.Kind.WorkResult, result);
        socket.Send(Protocol.Kind.WorkPark, new WorkPark { Slots = 1 });
    }
}
