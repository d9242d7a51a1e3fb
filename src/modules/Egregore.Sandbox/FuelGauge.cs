using Egregore.Wasm.Metering;
using Wasmtime;

namespace Egregore.Sandbox;

/// <summary>The fuel and the call depth of an instance of a metered module, for its host.</summary>
public sealed class FuelGauge
{
    private static readonly MeterOptions Names = new();

    private readonly Global.Accessor<long> _fuel;
    private readonly Global.Accessor<int>? _depth;

    /// <param name="instance">An instance of a module that <see cref="Meter.Instrument"/> wrote.</param>
    /// <exception cref="ArgumentException">The instance does not export the fuel.</exception>
    public FuelGauge(Instance instance)
    {
        ArgumentNullException.ThrowIfNull(instance);
        _fuel = instance.GetGlobal(Names.FuelName)?.Wrap<long>()
            ?? throw new ArgumentException($"The instance does not export \"{Names.FuelName}\".", nameof(instance));
        _depth = instance.GetGlobal(Names.DepthName)?.Wrap<int>();
    }

    /// <summary>Fuel left; negative after a trap for want of it.</summary>
    public long Fuel
    {
        get => _fuel.GetValue();
        set => _fuel.SetValue(value);
    }

    /// <summary>
    /// Calls that may still be nested, negative after a trap for want of them; null where the module does not count
    /// them. A trap leaves it where it was.
    /// </summary>
    public int? CallsLeft => _depth?.GetValue();

    /// <summary>Why a call into the instance trapped: the meter's own traps are an <c>unreachable</c> to the
    /// engine.</summary>
    public WasmTrap TrapOf(TrapException trap)
    {
        ArgumentNullException.ThrowIfNull(trap);
        if (trap.Type != TrapCode.Unreachable)
            return WasmTrap.Of(trap);
        return Fuel < 0 ? WasmTrap.OutOfFuel
            : CallsLeft < 0 ? WasmTrap.CallStackExhausted
            : WasmTrap.Of(trap);
    }
}
