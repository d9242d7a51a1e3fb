using Egregore.Wire;
using Wasmtime;

namespace Egregore.Sandbox;

/// <summary>
/// One instance of a kernel, whose memory lives on from run to run. One thread at a time may use it. Where a run
/// trapped, or was ended, the memory is in disorder: <see cref="IsBroken"/> says so, and another instance has to be
/// opened.
/// </summary>
public sealed class KernelInstance : IDisposable
{
    private readonly KernelSandbox _sandbox;
    private readonly Store _store;
    private readonly Memory _memory;
    private readonly Func<int, int> _alloc;
    private readonly Func<int, int, long> _run;
    private readonly FuelGauge _gauge;
    private CancellationToken _cancel;
    private CancellationToken _late;
    private bool _isDisposed;

    /// <exception cref="WasmtimeException">Its memory or tables cannot be had, or its segments do not fit.</exception>
    internal KernelInstance(KernelSandbox sandbox, Engine engine, Module module, SandboxOptions options)
    {
        _sandbox = sandbox;
        _store = new Store(engine);
        try
        {
            _store.SetLimits(
                (long)options.MemoryPagesMax * Memory.PageSize,
                (uint)options.TableEntriesMax,
                instances: 1,
                tables: null,
                memories: 1
            );
            _store.SetEpochDeadline(1);
            _store.SetEpochDeadlineCallback(GoOn);
            var instance = new Instance(_store, module);
            _memory = instance.GetMemory("memory")!;
            _alloc = instance.GetFunction<int, int>("alloc")!;
            _run = instance.GetFunction<int, int, long>("run")!;
            _gauge = new FuelGauge(instance);
        }
        catch
        {
            _store.Dispose();
            throw;
        }
    }

    /// <summary>Whether a run trapped or was ended, so that no other can follow.</summary>
    public bool IsBroken { get; private set; }

    /// <summary>Bytes that its memory has now.</summary>
    public long MemoryBytes => _memory.GetLength();

    /// <summary>Runs the kernel on a task's bytes: its shared block with the input behind it.</summary>
    /// <param name="shared">The shared block; may be empty.</param>
    /// <param name="input">The input.</param>
    /// <param name="fuel">What this run may use.</param>
    /// <param name="outputMax">Bytes it may answer.</param>
    /// <param name="cancel">Ends the run with <see cref="WorkFault.TooLate"/>.</param>
    /// <exception cref="InvalidOperationException">An earlier run broke the instance.</exception>
    public KernelRun Run(
        ReadOnlySpan<byte> shared,
        ReadOnlySpan<byte> input,
        ulong fuel,
        int outputMax,
        CancellationToken cancel = default
    )
    {
        ObjectDisposedException.ThrowIf(_isDisposed, this);
        if (IsBroken)
            throw new InvalidOperationException("An earlier run broke the instance: open another one.");
        var given = (long)Math.Min(fuel, long.MaxValue);
        _gauge.Fuel = given;
        using var late = _sandbox.Limit();
        (_cancel, _late) = (cancel, late.Token);
        // Each token triggers the interrupt callback, which works out which run it applies to.
        using var onCancel = cancel.UnsafeRegister(_sandbox.Interrupt, null);
        using var onLate = late.Token.UnsafeRegister(_sandbox.Interrupt, null);
        IsBroken = true;
        try
        {
            var run = Call(given, shared, input, outputMax);
            IsBroken = false;
            return run;
        }
        catch (WasmtimeException e) when (e.InnerException is OperationCanceledException ended)
        {
            return Faulty(WorkFault.TooLate, Used(given), ended.Message);
        }
        catch (TrapException e)
        {
            return Trapped(e, given);
        }
        catch (WasmtimeException e)
        {
            return Faulty(WorkFault.Internal, Used(given), WasmtimeEngine.OneLine(e.Message));
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        if (_isDisposed)
            return;
        _isDisposed = true;
        _store.Dispose();
        _sandbox.Closed();
    }

    internal static KernelRun Faulty(WorkFault fault, long used, string text) =>
        new(fault, [], (ulong)Math.Max(0, used), text);

    private KernelRun Call(long given, ReadOnlySpan<byte> shared, ReadOnlySpan<byte> input, int outputMax)
    {
        var length = shared.Length + input.Length;
        var at = (uint)_alloc(length);
        var size = _memory.GetLength();
        if (at + (long)length > size)
        {
            return Faulty(
                WorkFault.Trapped,
                Used(given),
                $"alloc({length}) answered {at}, which is outside its memory of {size} bytes"
            );
        }

        var task = _memory.GetSpan(at, length);
        shared.CopyTo(task);
        input.CopyTo(task[shared.Length..]);
        var answer = _run((int)at, length);
        var used = Used(given);
        if (answer < 0)
        {
            return Faulty(WorkFault.Trapped, used, $"it refused its input with code {-answer}") with
            {
                RefusalCode = -answer,
            };
        }

        var start = answer >> 32;
        var count = (uint)answer;
        size = _memory.GetLength();
        if (count > (ulong)outputMax)
            return Faulty(WorkFault.TooLarge, used, $"it answered {count} bytes; at most {outputMax} are taken");
        return start + count > size
            ? Faulty(
                WorkFault.Trapped,
                used,
                $"its answer of {count} bytes at {start} is outside its memory of {size} bytes"
            )
            : new KernelRun(WorkFault.None, _memory.GetSpan(start, (int)count).ToArray(), (ulong)used, null);
    }

    private KernelRun Trapped(TrapException exception, long given)
    {
        var trap = _gauge.TrapOf(exception);
        return trap == WasmTrap.OutOfFuel
            ? Faulty(WorkFault.OutOfFuel, given, $"it used all of its {given} fuel")
            : Faulty(WorkFault.Trapped, Used(given), $"it trapped: {trap.Text}");
    }

    private long Used(long given) => given - Math.Max(0, _gauge.Fuel);

    /// <summary>
    /// Called in the run when the engine's epoch moves on, which it does for each run that has to end.
    /// </summary>
    private ulong GoOn(Store store)
    {
        if (_cancel.IsCancellationRequested)
            throw new OperationCanceledException("it was ended from outside");
        if (_late.IsCancellationRequested)
            throw new OperationCanceledException(_sandbox.LateText);
        return 1;
    }
}
