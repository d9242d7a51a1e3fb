using System.Runtime.InteropServices;
using System.Security.Cryptography;
using Egregore.Helpers.Lend;
using Egregore.Kernels.Work;
using Egregore.Protocol;
using Egregore.Sandbox;
using Egregore.Tasks.Work;

namespace Egregore.Lend.Tests;

/// <summary>
/// A test helper that uses the real protocol and really computes, but then answers as the test wants: wrongly, too
/// late, twice, or under another helper's lease. It runs one task at a time, on its own low-priority thread, which
/// stands in for another machine.
/// </summary>
internal sealed partial class LyingHelper : IAsyncDisposable
{
    private const int PriorityOfProcess = 0,
        Nice = 10;

    private readonly LendSocket _socket;
    private readonly HttpClient _http;
    private readonly Queue<(Kind Kind, byte[] Payload)> _read = new();
    private readonly Queue<(Kind Kind, byte[] Payload)> _batch = new();

    // All instances share one sandbox, so that each kernel is compiled once.
    private static readonly KernelSandbox Sandbox = new(new SandboxOptions(), TimeProvider.System);

    private readonly Dictionary<KernelHash, ReadOnlyMemory<byte>> _blocks = [];

    private LyingHelper(LendSocket socket, HttpClient http, EcdsaP256 key)
    {
        _socket = socket;
        _http = http;
        Key = key;
    }

    public EcdsaP256 Key { get; }

    public HelperWelcome Welcome { get; private set; } = new();

    public WorkStanding Reputation { get; private set; } = new();

    public List<WorkReceipt> Receipts { get; } = [];

    /// <summary>Logs in, says hello and waits for the welcome.</summary>
    /// <exception cref="InvalidOperationException">
    /// The server refused the helper; the message has the reason.
    /// </exception>
    public static async Task<LyingHelper> JoinAsync(
        Uri url,
        string name,
        EcdsaP256? key = null,
        byte slots = 1,
        HelperTier tier = HelperTier.Peer,
        string apiKey = ""
    )
    {
        key ??= EcdsaP256.Create();
        var http = new HttpClient { BaseAddress = url };
        var hello = new HelperHello
        {
            Ticket = "",
            Name = name,
            Tier = tier,
            ApiKey = apiKey,
            Slots = slots,
        };
        var helper = new LyingHelper(await LendSocket.OpenAsync(http, key, hello, CancellationToken.None), http, key);
        var (kind, payload) = await helper.NextAsync(kind => kind is Kind.HelperWelcome or Kind.Refusal);
        if (kind == Kind.Refusal)
        {
            await helper.DisposeAsync();
            throw new InvalidOperationException(LendSocket.Parse<Refusal>(payload).Text);
        }

        helper.Welcome = LendSocket.Parse<HelperWelcome>(payload);
        return helper;
    }

    public void Park(int slots) => Send(Kind.WorkPark, new WorkPark { Slots = (ushort)slots });

    /// <summary>Compiles the kernels that the server expects to need, as helpers do before they offer slots.</summary>
    public async Task TryKernelsAsync()
    {
        for (var left = Welcome.Kernels; left.Length >= KernelHash.Size; left = left[KernelHash.Size..])
        {
            var kernel = KernelHash.Read(left.Span[..KernelHash.Size]);
            Sandbox.Load(kernel, await _http.GetByteArrayAsync($"kernels/{kernel}.wasm"));
            var sample = await _http.GetByteArrayAsync($"kernels/{kernel}.sample");
            Sandbox.Run(kernel, [], sample, 2_000_000_000, 1 << 20);
        }
    }

    /// <summary>Waits for the next task.</summary>
    public async Task<WorkAssign> TaskAsync()
    {
        var assign = LendSocket.Parse<WorkAssign>((await NextAsync(kind => kind == Kind.WorkAssign)).Payload);
        if (!assign.SharedBytes.IsEmpty)
            _blocks[KernelHash.Read(assign.Shared.Span)] = assign.SharedBytes;
        return assign;
    }

    /// <summary>Computes the kernel's true result.</summary>
    public async Task<KernelRun> ComputeAsync(WorkAssign assign)
    {
        var kernel = KernelHash.Read(assign.Kernel.Span);
        if (!Sandbox.Holds(kernel))
            Sandbox.Load(kernel, await _http.GetByteArrayAsync($"kernels/{kernel}.wasm"));
        var shared = assign.Shared.IsEmpty ? default : _blocks[KernelHash.Read(assign.Shared.Span)];
        return await InBackgroundAsync(() =>
            Sandbox.Run(kernel, shared.Span, assign.Input.Span, assign.Fuel, (int)assign.OutputMax)
        );
    }

    /// <summary>Answers correctly.</summary>
    public async Task AnswerAsync(WorkAssign assign, byte park = 1)
    {
        var run = await ComputeAsync(assign);
        if (run.Fault == WorkFault.None)
        {
            Answer(assign.Lease, run.Output, run.Fuel, park);
        }
        else
        {
            Send(
                Kind.WorkFailure,
                new WorkFailure
                {
                    Lease = assign.Lease,
                    Code = run.Fault,
                    Fuel = run.Fuel,
                    Park = park,
                }
            );
        }
    }

    /// <summary>Answers with one bit of the output flipped, and everything else correct.</summary>
    public async Task AnswerWrongAsync(WorkAssign assign, byte park = 1)
    {
        var run = await ComputeAsync(assign);
        byte[] output = run.Output.Length == 0 ? [1] : [.. run.Output];
        output[^1] ^= 1;
        Answer(assign.Lease, output, run.Fuel, park);
    }

    /// <summary>Claims more fuel than the run used.</summary>
    public async Task AnswerOverchargedAsync(WorkAssign assign, byte park = 1)
    {
        var run = await ComputeAsync(assign);
        Answer(assign.Lease, run.Output, run.Fuel + 1, park);
    }

    /// <summary>Answers with a hash that does not match the output.</summary>
    public async Task AnswerForgedAsync(WorkAssign assign, byte park = 1)
    {
        var run = await ComputeAsync(assign);
        Send(
            Kind.WorkResult,
            new WorkResult
            {
                Lease = assign.Lease,
                Output = run.Output,
                Hash = new byte[32],
                Fuel = run.Fuel,
                RunUs = 1,
                Park = park,
            }
        );
    }

    /// <summary>
    /// Sends any answer under any lease: a repeated one, another helper's, or one that does not exist.
    /// </summary>
    public void Answer(ulong lease, byte[] output, ulong fuel, byte park = 0) =>
        Send(
            Kind.WorkResult,
            new WorkResult
            {
                Lease = lease,
                Output = output,
                Hash = SHA256.HashData(output),
                Fuel = fuel,
                RunUs = 1_000,
                Park = park,
            }
        );

    /// <summary>Sends the same answer many times.</summary>
    public void Flood(ulong lease, int times)
    {
        for (var i = 0; i < times; i++)
            Answer(lease, [0], 1);
    }

    /// <summary>Waits for the receipt of a lease with one of the given verdicts.</summary>
    public async Task<WorkReceipt> ReceiptAsync(ulong lease, params WorkVerdict[] verdicts)
    {
        while (true)
        {
            if (Receipts.Find(receipt => receipt.Lease == lease && verdicts.Contains(receipt.Verdict)) is { } found)
                return found;
            _read.Enqueue(await ReadAsync());
        }
    }

    /// <summary>Waits until the helper's reputation meets a condition.</summary>
    public async Task<WorkStanding> WaitForReputationAsync(Func<WorkStanding, bool> wanted)
    {
        while (!wanted(Reputation))
            _read.Enqueue(await ReadAsync());
        return Reputation;
    }

    public void Send<T>(Kind kind, T message)
        where T : class, IFlatTable<T>
    {
        if (!_socket.Send(kind, message))
            throw new InvalidOperationException("the socket's queue is full");
    }

    public async ValueTask DisposeAsync()
    {
        await _socket.DisposeAsync();
        _http.Dispose();
    }

    private static Task<KernelRun> InBackgroundAsync(Func<KernelRun> run)
    {
        var done = new TaskCompletionSource<KernelRun>(TaskCreationOptions.RunContinuationsAsynchronously);
        new Thread(() =>
        {
            // On Linux, 0 means the calling thread.
            _ = SetPriority(PriorityOfProcess, 0, Nice);
            try
            {
                done.SetResult(run());
            }
            catch (Exception e)
            {
                done.SetException(e);
            }
        })
        {
            IsBackground = true,
            Name = "liar",
        }.Start();
        return done.Task;
    }

    [LibraryImport("libc", EntryPoint = "setpriority")]
    private static partial int SetPriority(int which, int who, int priority);

    private async Task<(Kind Kind, byte[] Payload)> NextAsync(Func<Kind, bool> wanted)
    {
        for (var remaining = _read.Count; remaining > 0; remaining--)
        {
            var message = _read.Dequeue();
            if (wanted(message.Kind))
                return message;
            _read.Enqueue(message);
        }

        while (true)
        {
            var message = await ReadAsync();
            if (wanted(message.Kind))
                return message;
            _read.Enqueue(message);
        }
    }

    /// <summary>Reads the next message, and records any receipts and reputation updates that precede it.</summary>
    private async Task<(Kind Kind, byte[] Payload)> ReadAsync()
    {
        while (_batch.Count == 0)
            (await _socket.ReceiveAsync()).ForEach(_batch.Enqueue);
        var message = _batch.Dequeue();
        if (message.Kind == Kind.WorkReceipt)
            Receipts.Add(LendSocket.Parse<WorkReceipt>(message.Payload));
        else if (message.Kind == Kind.WorkStanding)
            Reputation = LendSocket.Parse<WorkStanding>(message.Payload);
        return message;
    }
}
