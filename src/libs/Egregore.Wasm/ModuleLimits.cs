namespace Egregore.Wasm;

/// <summary>
/// What a module may consist of. What goes over a limit is refused with a <see cref="LimitException"/> before anything
/// is allocated for it.
/// </summary>
public sealed record ModuleLimits
{
    /// <summary>Bytes of a module.</summary>
    public int ModuleBytesMax { get; init; } = 64 << 20;

    /// <summary>Types.</summary>
    public int TypesMax { get; init; } = 100_000;

    /// <summary>Parameters of a function type, and results of one, each.</summary>
    public int TypeValuesMax { get; init; } = 1_000;

    /// <summary>Functions, imported ones counted.</summary>
    public int FunctionsMax { get; init; } = 100_000;

    /// <summary>Imports.</summary>
    public int ImportsMax { get; init; } = 10_000;

    /// <summary>Exports.</summary>
    public int ExportsMax { get; init; } = 100_000;

    /// <summary>Globals, imported ones counted.</summary>
    public int GlobalsMax { get; init; } = 10_000;

    /// <summary>Tables, imported ones counted.</summary>
    public int TablesMax { get; init; } = 100;

    /// <summary>Element segments, and data segments, each.</summary>
    public int SegmentsMax { get; init; } = 100_000;

    /// <summary>Custom sections.</summary>
    public int CustomSectionsMax { get; init; } = 1_000;

    /// <summary>Locals of a function, parameters counted.</summary>
    public int LocalsMax { get; init; } = 50_000;

    /// <summary>Blocks inside one another in a function.</summary>
    public int NestingMax { get; init; } = 1_000;

    /// <summary>Bytes of a function's body. Compiling takes time and memory in proportion.</summary>
    public int FunctionBytesMax { get; init; } = 2 << 20;

    /// <summary>The defaults.</summary>
    public static ModuleLimits Default { get; } = new();
}
