using Wasmtime;

namespace Egregore.Sandbox;

/// <summary>Why WebAssembly stopped.</summary>
/// <param name="Code">A name for programs.</param>
/// <param name="Text">The specification's words for it.</param>
public sealed record WasmTrap(string Code, string Text)
{
    /// <summary>A metered module used all that it was given.</summary>
    public static WasmTrap OutOfFuel { get; } = new("OutOfFuel", "out of fuel");

    /// <summary>The call depth or the thread's stack ran out.</summary>
    public static WasmTrap CallStackExhausted { get; } = new("CallStackExhausted", "call stack exhausted");

    /// <summary>
    /// What Wasmtime says of a trap. Where the module is metered, ask <see cref="FuelGauge.TrapOf"/>.
    /// </summary>
    public static WasmTrap Of(TrapException trap) =>
        trap.Type switch
        {
            TrapCode.Unreachable => new("Unreachable", "unreachable"),
            TrapCode.MemoryOutOfBounds => new("MemoryOutOfBounds", "out of bounds memory access"),
            // An access to a table, or an indirect call past its end: Wasmtime does not tell them apart.
            TrapCode.TableOutOfBounds => new("TableOutOfBounds", "undefined element: out of bounds table access"),
            TrapCode.IndirectCallToNull => new("IndirectCallToNull", "uninitialized element"),
            TrapCode.BadSignature => new("IndirectCallTypeMismatch", "indirect call type mismatch"),
            TrapCode.IntegerDivisionByZero => new("IntegerDivideByZero", "integer divide by zero"),
            TrapCode.IntegerOverflow => new("IntegerOverflow", "integer overflow"),
            TrapCode.BadConversionToInteger => new("InvalidConversionToInteger", "invalid conversion to integer"),
            TrapCode.StackOverflow => CallStackExhausted,
            TrapCode.Interrupt => new("Interrupt", "ended from outside"),
            var other => new(other.ToString(), other.ToString()),
        };
}
