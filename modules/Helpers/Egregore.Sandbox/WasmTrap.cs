using Wasmtime;

namespace Egregore.Sandbox;

/// <summary>Descriptions of traps, in the words of the WebAssembly specification's test suite.</summary>
public static class WasmTrap
{
    /// <summary>A metered module used all its fuel.</summary>
    public const string OutOfFuel = "out of fuel";

    /// <summary>The call depth limit or the thread's stack was exceeded.</summary>
    public const string CallStackExhausted = "call stack exhausted";

    /// <summary>Describes a trap. For a metered module, use <see cref="FuelGauge.TrapOf"/>.</summary>
    public static string Of(TrapException trap) =>
        trap.Type switch
        {
            TrapCode.Unreachable => "unreachable",
            TrapCode.MemoryOutOfBounds => "out of bounds memory access",
            // Wasmtime does not distinguish a table access from an indirect call.
            TrapCode.TableOutOfBounds => "undefined element: out of bounds table access",
            TrapCode.IndirectCallToNull => "uninitialized element",
            TrapCode.BadSignature => "indirect call type mismatch",
            TrapCode.IntegerDivisionByZero => "integer divide by zero",
            TrapCode.IntegerOverflow => "integer overflow",
            TrapCode.BadConversionToInteger => "invalid conversion to integer",
            TrapCode.StackOverflow => CallStackExhausted,
            var other => other.ToString(),
        };
}
