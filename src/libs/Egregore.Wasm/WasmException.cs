namespace Egregore.Wasm;

/// <summary>
/// The base of every error that this library reports about a module.
/// </summary>
public abstract class WasmException : Exception
{
    private protected WasmException(string message, Exception? inner = null)
        : base(message, inner) { }
}

/// <summary>The bytes are not a WebAssembly 2.0 module (specification, chapter 5).</summary>
public sealed class MalformedModuleException : WasmException
{
    internal MalformedModuleException(string reason, int offset)
        : base($"{reason} (at byte {offset})")
    {
        Reason = reason;
        Offset = offset;
    }

    /// <summary>What is wrong, without the place.</summary>
    public string Reason { get; }

    /// <summary>Where in the module's bytes.</summary>
    public int Offset { get; }
}

/// <summary>
/// The module decodes, but names what it has not, or a bound that cannot be (specification, chapter 3). Types are not
/// looked at here.
/// </summary>
public sealed class InvalidModuleException : WasmException
{
    internal InvalidModuleException(string reason, int offset, int function = -1)
        : base(function < 0 ? $"{reason} (at byte {offset})" : $"{reason} (function {function}, at byte {offset})")
    {
        Reason = reason;
        Offset = offset;
        FunctionIndex = function;
    }

    /// <summary>What is wrong, without the place.</summary>
    public string Reason { get; }

    /// <summary>Where in the module's bytes.</summary>
    public int Offset { get; }

    /// <summary>The function whose body is wrong, imports counted, or -1.</summary>
    public int FunctionIndex { get; }
}

/// <summary>A module is over one of the <see cref="ModuleLimits"/>.</summary>
public sealed class LimitException : WasmException
{
    internal LimitException(string limit, long maximum, int offset = -1)
        : base(
            offset < 0
                ? $"over the limit {limit} = {maximum}"
                : $"over the limit {limit} = {maximum} (at byte {offset})"
        )
    {
        Limit = limit;
        Maximum = maximum;
        Offset = offset;
    }

    /// <summary>The name of the option in <see cref="ModuleLimits"/>.</summary>
    public string Limit { get; }

    /// <summary>The option's value, in its unit.</summary>
    public long Maximum { get; }

    /// <summary>Where in the module's bytes, or -1.</summary>
    public int Offset { get; }
}

/// <summary>A module that cannot be metered: it has one of the meter's names already.</summary>
public sealed class MeterRefusedException : WasmException
{
    internal MeterRefusedException(string message)
        : base(message) { }
}
