using Egregore.Kernels.Work;
using Egregore.Protocol;
using Wasmtime;

namespace Egregore.Sandbox;

/// <summary>
/// Runs untrusted kernels on untrusted input, in Wasmtime. Each run has a new instance, and limits on fuel, memory,
/// time and output. The class is thread-safe. A run blocks its thread.
/// </summary>
public sealed class KernelSandbox : IDisposable
{
    /// <summary>The number of loaded kernels. The one least recently loaded or run is evicted first.</summary>
    public const int KernelsMax = 32;

    private readonly Lock _gate = new();
    private readonly OrderedDictionary<KernelHash, Lazy<Module>> _kernels = [];
    private readonly SandboxOptions _options;
    private readonly TimeProvider _time;
    private readonly ICompiledKernels? _compiled;

    /// <param name="options">The limits; null for the defaults.</param>
    /// <param name="time">The clock for <see cref="SandboxOptions.RunTimeMax"/>.</param>
    /// <param name="compiled">The cache of compiled kernels; null for the folder in the options.</param>
    public KernelSandbox(SandboxOptions? options, TimeProvider time, ICompiledKernels? compiled = null)
    {
        _options = options ?? new SandboxOptions();
        _time = time;
        _compiled = compiled ?? (_options.CompiledFolder is { Length: > 0 } path ? new CompiledKernels(path) : null);
    }

    /// <summary>Whether a kernel is loaded.</summary>
    public bool Holds(KernelHash kernel)
    {
        lock (_gate)
            return _kernels.TryGetValue(kernel, out var module) && module.IsValueCreated;
    }

    /// <summary>Checks a metered module against its hash and the ABI, and compiles it, unless it is loaded.</summary>
    /// <exception cref="KernelRefusedException">A check failed, or Wasmtime's native library is missing.</exception>
    public void Load(KernelHash kernel, ReadOnlySpan<byte> metered)
    {
        if (Use(kernel) is not null)
            return;
        if (WasmtimeEngine.LoadError is { } error)
            throw new KernelRefusedException(error);
        if (KernelHash.Of(metered) != kernel)
            throw new KernelRefusedException($"the bytes do not match the hash of kernel {kernel}");
        KernelModule.Check(metered, _options);
        var bytes = metered.ToArray();
        Lazy<Module>? module;
        lock (_gate)
        {
            if (!_kernels.TryGetValue(kernel, out module))
            {
                // A running instance keeps its module alive, so eviction is always safe.
                if (_kernels.Count == KernelsMax)
                    _kernels.RemoveAt(0);
                _kernels.Add(kernel, module = new Lazy<Module>(() => Compile(kernel, bytes)));
            }
        }

        try
        {
            // Concurrent callers for the same kernel wait here; callers for other kernels do not.
            _ = module.Value;
        }
        catch (WasmtimeException e)
        {
            lock (_gate)
                _kernels.Remove(kernel);
            throw new KernelRefusedException(
                $"kernel {kernel} does not compile: {WasmtimeEngine.OneLine(e.Message)}",
                e
            );
        }
    }

    /// <summary>Runs a kernel on the shared block followed by the input. Failures are returned, not thrown.</summary>
    /// <param name="kernel">A loaded kernel; otherwise the fault is <see cref="WorkFault.Missing"/>.</param>
    /// <param name="shared">The shared block, which may be empty.</param>
    /// <param name="input">The input.</param>
    /// <param name="fuel">The fuel limit.</param>
    /// <param name="outputMax">The output limit, in bytes.</param>
    /// <param name="cancel">Ends the run with <see cref="WorkFault.TooLate"/>.</param>
    public KernelRun Run(
        KernelHash kernel,
        ReadOnlySpan<byte> shared,
        ReadOnlySpan<byte> input,
        ulong fuel,
        int outputMax,
        CancellationToken cancel = default
    )
    {
        if (Use(kernel) is not { } module)
            return KernelCall.Failed(WorkFault.Missing, 0, $"kernel {kernel} is not loaded");
        var engine = WasmtimeEngine.Shared;
        using var timeout = new CancellationTokenSource(_options.RunTimeMax, _time);
        using var store = new Store(engine);
        var memoryBytesMax = (long)_options.MemoryPagesMax * Memory.PageSize;
        store.SetLimits(memoryBytesMax, KernelModule.TableEntriesMax, instances: 1, tables: null, memories: 1);
        // A new epoch interrupts all runs of the engine. Each then checks its own tokens, and continues or ends.
        store.SetEpochDeadline(1);
        store.SetEpochDeadlineCallback(_ =>
            cancel.IsCancellationRequested ? throw new OperationCanceledException("it was cancelled")
            : timeout.IsCancellationRequested
                ? throw new OperationCanceledException(
                    $"it took more than {(long)_options.RunTimeMax.TotalMilliseconds} ms"
                )
            : 1UL
        );
        using var onCancel = cancel.Register(engine.IncrementEpoch);
        using var onTimeout = timeout.Token.Register(engine.IncrementEpoch);
        try
        {
            return KernelCall.Run(
                new Instance(store, module),
                shared,
                input,
                (long)Math.Min(fuel, long.MaxValue),
                outputMax
            );
        }
        catch (TrapException e)
        {
            return KernelCall.Failed(WorkFault.Trapped, 0, $"it trapped: {WasmTrap.Of(e)}");
        }
        catch (WasmtimeException e)
        {
            return KernelCall.Failed(WorkFault.Internal, 0, WasmtimeEngine.OneLine(e.Message));
        }
    }

    /// <summary>Creates an instance of a loaded, trusted kernel that serves any number of calls.</summary>
    /// <exception cref="KernelRefusedException">The kernel is not loaded.</exception>
    public ResidentInstance Open(KernelHash kernel) =>
        new(Use(kernel) ?? throw new KernelRefusedException($"kernel {kernel} is not loaded"));

    /// <summary>Unloads all kernels. Runs in progress finish.</summary>
    public void Dispose()
    {
        lock (_gate)
            _kernels.Clear();
    }

    /// <summary>Returns a loaded kernel, and makes it the most recently used.</summary>
    private Module? Use(KernelHash kernel)
    {
        lock (_gate)
        {
            if (!_kernels.Remove(kernel, out var module))
                return null;
            _kernels.Add(kernel, module);
            return module.IsValueCreated ? module.Value : null;
        }
    }

    private Module Compile(KernelHash kernel, byte[] metered)
    {
        if (_compiled?.Read(kernel) is { IsEmpty: false } cached)
        {
            try
            {
                return Module.Deserialize(WasmtimeEngine.Shared, "kernel", cached.Span);
            }
            catch (WasmtimeException)
            {
                // It was compiled for another processor.
            }
        }

        var module = Module.FromBytes(WasmtimeEngine.Shared, "kernel", metered);
        _compiled?.Write(kernel, module.Serialize());
        return module;
    }
}
