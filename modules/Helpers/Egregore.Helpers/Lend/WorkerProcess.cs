using System.Collections.Concurrent;
using System.ComponentModel;
using System.Diagnostics;
using System.Text;
using Egregore.Kernels.Work;
using Egregore.Protocol;
using Egregore.Sandbox;
using Egregore.Sandbox.Worker;

namespace Egregore.Helpers.Lend;

/// <summary>The outcome of a task: an output, or a fault with its reason.</summary>
internal sealed record WorkerRun(
    WorkFault Fault,
    string Text,
    ulong Fuel = 0,
    uint RunUs = 0,
    ReadOnlyMemory<byte> Output = default
)
{
    public static WorkerRun TooLate { get; } = new(WorkFault.TooLate, "its deadline has passed");
}

/// <summary>A worker has exited, timed out or broken the protocol, and must be replaced.</summary>
internal sealed class WorkerException(string message, Exception? inner = null) : Exception(message, inner);

/// <summary>
/// The helper's end of a worker process. It makes one request at a time, and trusts no reply, because a kernel may have
/// taken the worker over. All methods throw <see cref="WorkerException"/>.
/// </summary>
internal sealed class WorkerProcess : IDisposable
{
    public static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(20);

    private const int TextBytesMax = 2_000;
    private static readonly Lazy<BlockingCollection<Task>> Starts = new(StartParentThread);

    private readonly Process _process;
    private readonly Task<string> _errors;

    // For each kernel that was sent: the reason why the worker refused it, or null.
    private readonly Dictionary<KernelHash, string?> _kernels = [];
    private bool _hasRun;

    private WorkerProcess(Process process)
    {
        _process = process;
        _errors = ReadErrorsAsync(process.StandardError.BaseStream);
    }

    /// <summary>The id of the outermost process, which may be bubblewrap.</summary>
    public int Id => _process.Id;

    /// <summary>Starts a worker, and waits until it is ready.</summary>
    public static async Task<WorkerProcess> StartAsync(
        ProcessStartInfo start,
        TimeSpan timeout,
        CancellationToken cancel
    )
    {
        var worker = new WorkerProcess(await SpawnAsync(start));
        try
        {
            var ready = await worker.ExchangeAsync(null, timeout, cancel);
            return ready.Type == FrameType.Ready ? worker : throw Malformed();
        }
        catch
        {
            worker.Dispose();
            throw;
        }
    }

    /// <summary>
    /// Starts a process from a thread that never ends. With bubblewrap's <c>--die-with-parent</c>, a process dies with
    /// the thread that started it (PR_SET_PDEATHSIG in prctl(2)), and pool threads come and go.
    /// </summary>
    public static async Task<Process> SpawnAsync(ProcessStartInfo start)
    {
        var spawn = new Task<Process>(() => Process.Start(start)!, TaskCreationOptions.RunContinuationsAsynchronously);
        Starts.Value.Add(spawn);
        try
        {
            return await spawn;
        }
        catch (Exception e) when (e is Win32Exception or InvalidOperationException)
        {
            throw new WorkerException($"cannot start {start.FileName}: {e.Message}", e);
        }
    }

    public bool Knows(KernelHash kernel) => _kernels.ContainsKey(kernel);

    /// <summary>Sends a kernel, unless the worker knows it. Returns why the worker refuses it, or null.</summary>
    public async Task<string?> LoadAsync(
        KernelHash kernel,
        ReadOnlyMemory<byte> module,
        ICompiledKernels? cache,
        TimeSpan timeout,
        CancellationToken cancel
    )
    {
        if (_kernels.TryGetValue(kernel, out var known))
            return known;
        // The worker evicts its least recently used kernel, so a list of no more than its limit stays accurate.
        if (_kernels.Count == KernelSandbox.KernelsMax)
            _kernels.Clear();
        var cached = await Task.Run(() => cache?.Read(kernel) ?? default, cancel);
        var reply = await ExchangeAsync(new(FrameType.Load, module, cached), timeout, cancel);
        if (reply.Type != FrameType.Loaded)
            throw Malformed();
        // A kernel that has escaped the sandbox could forge machine code for other workers.
        if (!_hasRun && !reply.Attachment.IsEmpty)
            await Task.Run(() => cache?.Write(kernel, reply.Attachment), cancel);
        return _kernels[kernel] = reply.Body.IsEmpty ? null : Text(reply.Body.Span);
    }

    public async Task<WorkerRun> RunAsync(
        WorkAssign task,
        ReadOnlyMemory<byte> shared,
        TimeSpan timeout,
        CancellationToken cancel
    )
    {
        _hasRun = true;
        var request = new WorkerFrame(FrameType.Run, (task with { SharedBytes = default }).ToArray(), shared);
        var (type, body, output) = await ExchangeAsync(request, timeout, cancel);
        if (
            type == FrameType.Result
            && output.Length <= task.OutputMax
            && WorkResult.TryRead(body.Span, out var result) == VerifyError.None
        )
        {
            return new(WorkFault.None, "", Math.Min(task.Fuel, result!.Fuel), result.RunUs, output);
        }
        if (type != FrameType.Failure || WorkFailure.TryRead(body.Span, out var failure) != VerifyError.None)
            throw Malformed();
        return failure!.Code is > WorkFault.None and <= WorkFault.Internal
            ? new(failure.Code, failure.Text, Math.Min(task.Fuel, failure.Fuel))
            : throw Malformed();
    }

    public void Dispose()
    {
        Kill();
        _process.Dispose();
    }

    private static WorkerException Malformed() => new("a worker's reply is malformed");

    private static string Text(ReadOnlySpan<byte> bytes) =>
        Encoding.UTF8.GetString(bytes[..Math.Min(bytes.Length, TextBytesMax)]).ReplaceLineEndings(" ").Trim();

    private static BlockingCollection<Task> StartParentThread()
    {
        // Each slot has at most one start in the queue.
        var starts = new BlockingCollection<Task>();
        new Thread(() =>
        {
            foreach (var start in starts.GetConsumingEnumerable())
                start.RunSynchronously(TaskScheduler.Default);
        })
        {
            IsBackground = true,
        }.Start();
        return starts;
    }

    /// <summary>Returns the beginning of the error output, and discards the rest.</summary>
    private static async Task<string> ReadErrorsAsync(Stream errors)
    {
        await using var _ = errors;
        var first = new byte[TextBytesMax];
        var length = await errors.ReadAtLeastAsync(first, first.Length, throwOnEndOfStream: false);
        await errors.CopyToAsync(Stream.Null);
        return Text(first.AsSpan(0, length));
    }

    private async Task<WorkerFrame> ExchangeAsync(WorkerFrame? request, TimeSpan timeout, CancellationToken cancel)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        limit.CancelAfter(timeout);
        try
        {
            // Not every platform can cancel I/O on a pipe. It ends when the caller disposes of the worker.
            if (request is not null)
                await request.WriteAsync(_process.StandardInput.BaseStream, limit.Token).WaitAsync(limit.Token);
            return await WorkerFrame.ReadAsync(_process.StandardOutput.BaseStream, limit.Token).WaitAsync(limit.Token);
        }
        catch (OperationCanceledException e) when (!cancel.IsCancellationRequested)
        {
            throw new WorkerException($"a worker did not respond within {timeout.TotalSeconds:0.#} s", e);
        }
        catch (IOException e)
        {
            await Task.WhenAny(_errors, Task.Delay(1_000, cancel));
            throw new WorkerException(
                $"a worker has exited. {(_errors.IsCompletedSuccessfully ? await _errors : "")}".Trim(),
                e
            );
        }
    }

    private void Kill()
    {
        try
        {
            _process.Kill(entireProcessTree: true);
        }
        catch (Exception e) when (e is InvalidOperationException or Win32Exception or AggregateException)
        {
            // It has exited already.
        }
    }
}
