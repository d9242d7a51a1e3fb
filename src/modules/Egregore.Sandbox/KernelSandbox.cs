using System.Globalization;
using Egregore.Wire;
using Egregore.Work;
using Wasmtime;

namespace Egregore.Sandbox;

/// <summary>
/// Runs kernels of strangers on bytes of strangers, in Wasmtime. A kernel is checked against its hash and the ABI when
/// it is loaded; every run has an instance of its own, fuel, a bound on memory, on time and on what it answers, and
/// sees nothing of the runs before it. Safe to use from several threads; a run holds its thread until it ends.
/// </summary>
public sealed class KernelSandbox : IDisposable
{
    private readonly Lock _gate = new();
    private readonly Dictionary<KernelHash, Loaded> _kernels = [];
    private readonly SandboxOptions _options;
    private readonly TimeProvider _time;

    // A host that runs no kernel loads no Wasmtime.
    private readonly Lazy<Engine> _engine = new(() => WasmtimeEngine.Create());
    private readonly ICompiledKernels? _compiled;
    private long _uses;
    private int _open;
    private bool _isDisposed;

    /// <param name="options">Its bounds; null: the defaults.</param>
    /// <param name="time">The clock that bounds runs.</param>
    /// <param name="compiled">Where compiled kernels are kept; null: where the options say.</param>
    public KernelSandbox(SandboxOptions? options, TimeProvider time, ICompiledKernels? compiled = null)
    {
        _options = options ?? new SandboxOptions();
        _time = time;
        _compiled = compiled
            ?? (
                _options.CompiledFolder is { Length: > 0 } f ? new CompiledKernels(f, _options.CompiledBytesMax) : null
            );
        LateText = string.Create(
            CultureInfo.InvariantCulture,
            $"it took more than {_options.RunTimeMax.TotalMilliseconds:0} ms"
        );
        Interrupt = _ => _engine.Value.IncrementEpoch();
    }

    internal string LateText { get; }

    /// <summary>Has every run look whether it has to end.</summary>
    internal Action<object?> Interrupt { get; }

    /// <summary>Whether a kernel is loaded.</summary>
    public bool Holds(KernelHash kernel)
    {
        lock (_gate)
            return _kernels.TryGetValue(kernel, out var loaded) && loaded.Module.IsValueCreated;
    }

    /// <summary>Loads a kernel, once; a second time does nothing.</summary>
    /// <param name="kernel">Its name.</param>
    /// <param name="metered">Its bytes.</param>
    /// <exception cref="KernelRefusedException">The bytes are not those of that name or are no kernel, or Wasmtime's
    /// native library is missing.</exception>
    public void Load(KernelHash kernel, ReadOnlySpan<byte> metered)
    {
        if (Holds(kernel))
            return;
        if (WasmtimeEngine.LoadError is { } error)
            throw new KernelRefusedException(error);
        if (KernelHash.Of(metered) != kernel)
            throw new KernelRefusedException($"the bytes are not those of kernel {kernel}");
        KernelModule.Check(metered, _options);
        var bytes = metered.ToArray();
        Loaded? loaded;
        lock (_gate)
        {
            if (_isDisposed)
                throw new KernelRefusedException("the sandbox is closed");
            _open++;
            if (!_kernels.TryGetValue(kernel, out loaded))
            {
                // An instance holds what it runs, so the least recently used module can go at any time.
                while (_kernels.Count >= _options.KernelsMax)
                    _kernels.Remove(_kernels.MinBy(known => known.Value.Used).Key);
                loaded = new Loaded(new Lazy<Module>(() => Compile(kernel, bytes))) { Used = ++_uses };
                _kernels.Add(kernel, loaded);
            }
        }

        try
        {
            // Concurrent callers for the same kernel wait here; callers for other kernels do not.
            _ = loaded.Module.Value;
        }
        catch (WasmtimeException e)
        {
            lock (_gate)
            {
                if (_kernels.GetValueOrDefault(kernel) == loaded)
                    _kernels.Remove(kernel);
            }

            throw new KernelRefusedException($"kernel {kernel} is not taken: {WasmtimeEngine.OneLine(e.Message)}", e);
        }
        finally
        {
            Closed();
        }
    }

    /// <summary>Runs a kernel on a task's bytes, in an instance of its own.</summary>
    /// <param name="kernel">A kernel that is loaded; if it is not, the fault is
    /// <see cref="WorkFault.Missing"/>.</param>
    /// <param name="shared">The shared block; may be empty.</param>
    /// <param name="input">The input.</param>
    /// <param name="fuel">What it may use.</param>
    /// <param name="outputMax">Bytes it may answer.</param>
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
        try
        {
            using var instance = Open(kernel);
            return instance is null
                ? KernelInstance.Faulty(WorkFault.Missing, 0, $"kernel {kernel} is not here")
                : instance.Run(shared, input, fuel, outputMax, cancel);
        }
        catch (TrapException e)
        {
            return KernelInstance.Faulty(WorkFault.Trapped, 0, $"it trapped: {WasmTrap.Of(e).Text}");
        }
        catch (WasmtimeException e)
        {
            return KernelInstance.Faulty(WorkFault.Internal, 0, WasmtimeEngine.OneLine(e.Message));
        }
    }

    /// <summary>An instance of a kernel that lives on between runs, until it is disposed.</summary>
    /// <param name="kernel">A kernel that is loaded.</param>
    /// <returns>Null where the kernel is not loaded.</returns>
    /// <exception cref="WasmtimeException">It cannot be had: no memory, or segments that do not fit.</exception>
    public KernelInstance? Open(KernelHash kernel)
    {
        Loaded? loaded;
        lock (_gate)
        {
            if (!_kernels.TryGetValue(kernel, out loaded) || !loaded.Module.IsValueCreated)
                return null;
            loaded.Used = ++_uses;
            _open++;
        }

        try
        {
            return new KernelInstance(this, _engine.Value, loaded.Module.Value, _options);
        }
        catch
        {
            Closed();
            throw;
        }
    }

    /// <summary>Lets go of all kernels; instances that are open live until they are disposed.</summary>
    public void Dispose()
    {
        lock (_gate)
        {
            if (_isDisposed)
                return;
            _isDisposed = true;
            _kernels.Clear();
            _open++;
        }

        Closed();
    }

    internal CancellationTokenSource Limit() => new(_options.RunTimeMax, _time);

    internal void Closed()
    {
        lock (_gate)
        {
            if (--_open > 0 || !_isDisposed)
                return;
        }

        if (_engine.IsValueCreated)
            _engine.Value.Dispose();
    }

    private Module Compile(KernelHash kernel, byte[] metered)
    {
        if (_compiled?.Read(kernel) is { } kept)
        {
            try
            {
                return Module.Deserialize(_engine.Value, "kernel", kept.Span);
            }
            catch (WasmtimeException)
            {
                // Of another processor after all.
            }
        }

        var module = Module.FromBytes(_engine.Value, "kernel", metered);
        _compiled?.Write(kernel, module.Serialize());
        return module;
    }

    private sealed class Loaded(Lazy<Module> module)
    {
        public Lazy<Module> Module { get; } = module;

        public long Used { get; set; }
    }
}
