using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using System.Text;
using Egregore.Sandbox;
using Egregore.Wire;
using Egregore.Work;

namespace Egregore.Helpers.Worker;

/// <summary>
/// The process in which untrusted kernels run. It reads frames from its standard input and answers on its standard
/// output. It opens no file and no socket, and exits when its input ends. <c>egregore lend</c> isolates it, and kills
/// it when a task takes too long.
/// </summary>
internal static class LendWorker
{
    private const int Failed = 1;
    private const int StackBytes = 64 << 20;
    private const int KernelsMax = 32;

    // What one frame brings waits here for the one before; the helper sends one task at a time.
    private const int WaitingMax = 64;

    /// <param name="arguments">The pages of 64 KiB that a run's memory may have.</param>
    private static int Main(string[] arguments)
    {
        if (
            arguments.Length != 1
            || !int.TryParse(arguments[0], NumberStyles.None, CultureInfo.InvariantCulture, out var pages)
            || pages is < 1 or > 65_536
        )
        {
            Console.Error.WriteLine(
                "error: this program is started by egregore lend, with the pages of memory that a run may have"
            );
            return Failed;
        }

        using var input = Console.OpenStandardInput();
        using var output = Console.OpenStandardOutput();
        using var frames = new BlockingCollection<(FrameType, byte[])>(WaitingMax);
        var compiled = new HandedKernels();
        using var sandbox = new KernelSandbox(
            new SandboxOptions { MemoryPagesMax = pages, KernelsMax = KernelsMax },
            TimeProvider.System,
            compiled
        );
        // Kernels run on a thread of their own: the end of the input is noticed while one runs, and ends the process
        // whatever it does.
        var running = new Thread(() => Serve(sandbox, compiled, frames, output), StackBytes)
        {
            IsBackground = true,
            Name = "kernel",
        };
        running.Start();
        Send(output, FrameType.Ready, [WorkerFrames.Version], default);
        try
        {
            while (WorkerFrames.ReadAsync(input, CancellationToken.None).GetAwaiter().GetResult() is { } frame)
                frames.Add(frame);
        }
        catch (Exception e) when (e is InvalidDataException or EndOfStreamException or IOException)
        {
            return Failed;
        }

        return 0;
    }

    private static void Serve(
        KernelSandbox sandbox,
        HandedKernels compiled,
        BlockingCollection<(FrameType Type, byte[] Body)> frames,
        Stream output
    )
    {
        try
        {
            foreach (var (type, body) in frames.GetConsumingEnumerable())
            {
                if (type == FrameType.Load && body.Length >= KernelHash.Size)
                    Load(sandbox, body, output);
                else if (type == FrameType.Compiled && body.Length >= KernelHash.Size)
                    compiled.Take(KernelHash.Read(body.AsSpan(0, KernelHash.Size)), body.AsMemory(KernelHash.Size));
                else if (type == FrameType.GiveCompiled && body.Length == KernelHash.Size)
                    Send(output, FrameType.HasCompiled, body, compiled.Give(KernelHash.Read(body)));
                else if (type == FrameType.Run && body.Length >= WorkerFrames.RunHead)
                    RunTask(sandbox, body, output);
                else
                    Environment.Exit(Failed);
            }
        }
        catch (Exception e) when (e is IOException or OutOfMemoryException)
        {
            // Nobody reads any more, or the memory that it was given is used up: a new process begins anew.
            Environment.Exit(Failed);
        }
    }

    private static void Load(KernelSandbox sandbox, byte[] body, Stream output)
    {
        var problem = "";
        try
        {
            sandbox.Load(KernelHash.Read(body.AsSpan(0, KernelHash.Size)), body.AsSpan(KernelHash.Size));
        }
        catch (KernelRefusedException e)
        {
            problem = e.Message;
        }

        Send(output, FrameType.Loaded, body[..KernelHash.Size], Encoding.UTF8.GetBytes(problem));
    }

    private static void RunTask(KernelSandbox sandbox, byte[] body, Stream output)
    {
        var sharedLength = BinaryPrimitives.ReadUInt32LittleEndian(body.AsSpan(48));
        if (sharedLength > (uint)(body.Length - WorkerFrames.RunHead))
            Environment.Exit(Failed);
        var shared = body.AsSpan(WorkerFrames.RunHead, (int)sharedLength);
        var input = body.AsSpan(WorkerFrames.RunHead + (int)sharedLength);
        var started = Stopwatch.GetTimestamp();
        var run = sandbox.Run(
            KernelHash.Read(body.AsSpan(4, KernelHash.Size)),
            shared,
            input,
            BinaryPrimitives.ReadUInt64LittleEndian(body.AsSpan(36)),
            (int)Math.Min(int.MaxValue, BinaryPrimitives.ReadUInt32LittleEndian(body.AsSpan(44)))
        );
        var took = Stopwatch.GetElapsedTime(started).TotalMicroseconds;
        var text = Encoding.UTF8.GetBytes(run.Text ?? "");
        var head = new byte[WorkerFrames.RanHead + text.Length];
        body.AsSpan(0, 4).CopyTo(head);
        head[4] = (byte)run.Fault;
        BinaryPrimitives.WriteUInt64LittleEndian(head.AsSpan(5), run.Fuel);
        BinaryPrimitives.WriteUInt32LittleEndian(head.AsSpan(13), (uint)Math.Clamp(took, 1, uint.MaxValue));
        BinaryPrimitives.WriteInt32LittleEndian(head.AsSpan(17), text.Length);
        text.CopyTo(head.AsSpan(WorkerFrames.RanHead));
        Send(output, FrameType.Ran, head, run.Output);
    }

    private static void Send(Stream output, FrameType type, byte[] head, ReadOnlyMemory<byte> body) =>
        WorkerFrames.WriteAsync(output, type, head, body, default, CancellationToken.None).GetAwaiter().GetResult();
}
