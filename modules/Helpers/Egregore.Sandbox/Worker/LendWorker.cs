using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text;
using Egregore.Kernels.Work;
using Egregore.Protocol;

namespace Egregore.Sandbox.Worker;

/// <summary>
/// The process in which untrusted kernels run. It answers the frames on its standard input, opens no file or socket,
/// and exits when its input ends. <c>egregore lend</c> isolates it, and kills it when a task takes too long.
/// </summary>
internal sealed class LendWorker : ICompiledKernels
{
    private const int StackBytes = 64 << 20;

    // The worker has no files, so the helper stores its compiled kernels: they arrive with Load, and leave with Loaded.
    private ReadOnlyMemory<byte> _cached;
    private ReadOnlyMemory<byte> _compiled;

    ReadOnlyMemory<byte> ICompiledKernels.Read(KernelHash kernel) => _cached;

    void ICompiledKernels.Write(KernelHash kernel, ReadOnlyMemory<byte> compiled) => _compiled = compiled;

    private static async Task<int> Main(string[] arguments)
    {
        if (arguments is not [var text] || !int.TryParse(text, out var pages) || pages is < 1 or > 65_536)
        {
            Console.Error.WriteLine(
                "error: egregore lend starts this program, with the memory limit of a run in pages"
            );
            return 1;
        }

        // Kernels run on a thread of their own, so that the end of the input stops even an endless loop.
        var requests = new BlockingCollection<WorkerFrame>(boundedCapacity: 1);
        new Thread(() => new LendWorker().Serve(requests, pages), StackBytes) { IsBackground = true }.Start();
        try
        {
            for (var input = Console.OpenStandardInput(); ; )
                requests.Add(await WorkerFrame.ReadAsync(input));
        }
        catch (IOException)
        {
            return 0;
        }
    }

    private static WorkerFrame Run(KernelSandbox sandbox, WorkerFrame request)
    {
        WorkAssign.TryRead(request.Body.Span, VerifyLimits.OfSize(WorkerFrame.BytesMax), out var task);
        var (kernel, outputMax) = (KernelHash.Read(task!.Kernel.Span), (int)Math.Min(int.MaxValue, task.OutputMax));
        var started = Stopwatch.GetTimestamp();
        var run = sandbox.Run(kernel, request.Attachment.Span, task.Input.Span, task.Fuel, outputMax);
        var runUs = (uint)Math.Clamp(Stopwatch.GetElapsedTime(started).TotalMicroseconds, 1, uint.MaxValue);
        return run.Fault == WorkFault.None
            ? new(FrameType.Result, new WorkResult { Fuel = run.Fuel, RunUs = runUs }.ToArray(), run.Output)
            : new(
                FrameType.Failure,
                new WorkFailure
                {
                    Code = run.Fault,
                    Fuel = run.Fuel,
                    Text = run.Text!,
                }.ToArray()
            );
    }

    private void Serve(BlockingCollection<WorkerFrame> requests, int pages)
    {
        using var output = Console.OpenStandardOutput();
        using var sandbox = new KernelSandbox(new() { MemoryPagesMax = pages }, TimeProvider.System, this);
        try
        {
            for (var reply = new WorkerFrame(FrameType.Ready); ; )
            {
                reply.WriteAsync(output).GetAwaiter().GetResult();
                var request = requests.Take();
                reply = request.Type == FrameType.Load ? Load(sandbox, request) : Run(sandbox, request);
            }
        }
        catch (Exception e) when (e is IOException or OutOfMemoryException)
        {
            // The helper is gone, or will start a new worker.
            Environment.Exit(1);
        }
    }

    private WorkerFrame Load(KernelSandbox sandbox, WorkerFrame request)
    {
        try
        {
            _cached = request.Attachment;
            sandbox.Load(KernelHash.Of(request.Body.Span), request.Body.Span);
            return new(FrameType.Loaded, Attachment: _compiled);
        }
        catch (KernelRefusedException e)
        {
            return new(FrameType.Loaded, Encoding.UTF8.GetBytes(e.Message));
        }
        finally
        {
            _cached = _compiled = default;
        }
    }
}
