using Wasmtime;

namespace Egregore.Sandbox;

/// <summary>
/// An instance of a trusted kernel that is kept between calls. Only fuel limits them. Not thread-safe.
/// </summary>
public sealed class ResidentInstance : IDisposable
{
    private readonly Store _store = new(WasmtimeEngine.Shared);
    private readonly FuelGauge _gauge;
    private readonly Memory _memory;
    private readonly Func<int, int> _alloc;
    private readonly Func<int, int, long> _run;

    internal ResidentInstance(Module module)
    {
        _store.SetEpochDeadline(long.MaxValue);
        var instance = new Instance(_store, module);
        (_gauge, _memory) = (new FuelGauge(instance), instance.GetMemory("memory")!);
        (_alloc, _run) = (instance.GetFunction<int, int>("alloc")!, instance.GetFunction<int, int, long>("run")!);
    }

    /// <summary>Returns the output's length; -1 if the kernel refuses the input, traps or returns too much.</summary>
    public int Call(Span<byte> input, Span<byte> output, int fuel)
    {
        try
        {
            _gauge.Fuel = fuel;
            var start = _alloc(input.Length);
            if (start == 0)
                return -1;
            input.CopyTo(_memory.GetSpan(start, input.Length));
            var result = _run(start, input.Length);
            return result >= 0 && _memory.GetSpan(result >> 32, (int)result).TryCopyTo(output) ? (int)result : -1;
        }
        catch (TrapException)
        {
            return -1;
        }
    }

    /// <summary>Frees its memory at once, which the garbage collector would do later.</summary>
    public void Dispose() => _store.Dispose();
}
