using Egregore.Modules;
using Egregore.Sandbox;
using Egregore.Work;

namespace Egregore.Tasks;

/// <summary>The coordinator of a server or of a test, as its worlds use it. On a server, it is thread-safe.</summary>
[TestService(TestHelpers.TypeName)]
internal interface IWorkHost
{
    /// <summary>The bits of a task's tag that its submitter chooses.</summary>
    const ulong KeyMask = (1UL << 40) - 1;

    /// <summary>Shared block and input of any task.</summary>
    const int TaskBytesMax = 1 << 20;

    /// <summary>All worlds of a server share one account with the coordinator.</summary>
    static WorldId World => new(1);

    long NowMs { get; }

    int HelperCount { get; }

    /// <summary>Makes a kernel known, unless it is, and returns its hash.</summary>
    /// <param name="kernel">The kernel.</param>
    /// <param name="sample">A task with which the server and helpers prepare for it, or null.</param>
    /// <exception cref="KernelRefusedException">It is no kernel, or there is no room for it.</exception>
    KernelHash Use(Kernel kernel, byte[]? sample = null);

    /// <summary>Registers a receiver of settlements, and returns the upper bits of its tasks' tags.</summary>
    ulong Listen(ISettlements listener);

    void StopListening(ulong tag);

    bool AddBlock(ReadOnlySpan<byte> content, out KernelHash hash);

    /// <summary>The deadline of a task that is due at this time of the world.</summary>
    long DeadlineUs(long atMs);

    SubmitResult Submit(in WorkTask task);

    void Cancel(TaskId task);
}
