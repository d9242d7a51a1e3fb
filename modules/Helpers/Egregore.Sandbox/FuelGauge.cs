using Egregore.Sandbox.Wasm;
using Wasmtime;

namespace Egregore.Sandbox;

/// <summary>The fuel and call depth counters of an instance of a metered module.</summary>
/// <param name="instance">The instance. If it is not metered, <see cref="ArgumentException"/> is thrown.</param>
public sealed class FuelGauge(Instance instance)
{
    private readonly Global.Accessor<int>? _depth = instance.GetGlobal(Meter.DepthName)?.Wrap<int>();
    private readonly Global.Accessor<long> _fuel = instance.GetGlobal(Meter.FuelName)?.Wrap<long>()
        ?? throw new ArgumentException($"The instance does not export \"{Meter.FuelName}\".", nameof(instance));

    /// <summary>The remaining fuel; negative after it ran out.</summary>
    public long Fuel
    {
        get => _fuel.GetValue();
        set => _fuel.SetValue(value);
    }

    /// <summary>How many more calls may be nested; negative after the limit was hit, null without a limit.</summary>
    public int? CallsLeft => _depth?.GetValue();

    /// <summary>Describes a trap. The engine reports the meter's traps as <c>unreachable</c>.</summary>
    public string TrapOf(TrapException trap) =>
        trap.Type switch
        {
            TrapCode.Unreachable when Fuel < 0 => WasmTrap.OutOfFuel,
            TrapCode.Unreachable when CallsLeft < 0 => WasmTrap.CallStackExhausted,
            _ => WasmTrap.Of(trap),
        };
}
