using Egregore.Kernels.Work;
using Egregore.Modules;
using Egregore.Sandbox;
using Egregore.Tasks.Work;

namespace Egregore.Tasks;

/// <summary>
/// A server's coordinator, for modules that need more control than a <see cref="TaskQueue"/> gives. Get it from
/// <see cref="IWorldModuleContext.Services"/>. On a server it is thread-safe, and all worlds share it.
/// </summary>
[TestService(TestHelpers.TypeName)]
[DeviceService("Egregore.Tasks.DeviceWork, Egregore.Tasks")]
public interface IWorkService
{
    /// <summary>The server's time, in milliseconds since the Unix epoch.</summary>
    long NowMs { get; }

    /// <summary>The number of connected helpers.</summary>
    int HelperCount { get; }

    /// <inheritdoc cref="WorkOptions.SendFuel"/>
    long SendFuel { get; }

    /// <inheritdoc cref="WorkCoordinator.FindHelpers"/>
    IReadOnlyList<HelperEntry> FindHelpers(IGameKernel kernel, IEnumerable<PeerId> owners);

    /// <summary>Registers a kernel, unless it is known, and returns its hash.</summary>
    /// <param name="kernel">The kernel.</param>
    /// <param name="sample">An input with which the server and helpers warm the kernel up, or null.</param>
    /// <exception cref="KernelRefusedException">It is invalid, or the server has too many kernels.</exception>
    KernelHash Use(Kernel kernel, byte[]? sample = null);

    /// <inheritdoc cref="WorkCoordinator.Submit"/>
    SubmitResult Submit(WorkTask task);

    /// <inheritdoc cref="WorkCoordinator.Cancel"/>
    void Cancel(TaskId task);
}
