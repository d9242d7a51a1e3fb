namespace Egregore.Sandbox;

/// <summary>What strangers' kernels may cost a host.</summary>
public sealed record SandboxOptions
{
    /// <summary>Bytes of a kernel's metered module. They bound the time that its compilation takes.</summary>
    public int ModuleBytesMax { get; init; } = 8 << 20;

    /// <summary>Kernels held at one time; the one that was used longest ago goes when another comes.</summary>
    public int KernelsMax { get; init; } = 64;

    /// <summary>Pages of 64 KiB that a run's memory may have.</summary>
    public int MemoryPagesMax { get; init; } = 1_024;

    /// <summary>Entries of each table of a run, which may have ten.</summary>
    public int TableEntriesMax { get; init; } = 100_000;

    /// <summary>Calls inside one another, the meter's count. Far below what any engine bears.</summary>
    public int CallDepthMax { get; init; } = 1_000;

    /// <summary>
    /// Time that one run may take, at least 1 ms; it is then ended with <see cref="Wire.WorkFault.TooLate"/>. Fuel is
    /// the bound that every host agrees on; this one frees the thread of a host that is slow or busy.
    /// </summary>
    public TimeSpan RunTimeMax { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>
    /// A folder of this user's own for compiled kernels, made where it is missing, so that the next process need not
    /// compile them. Nothing but sandboxes may write there. Null: none is kept. Default <c>egregore/kernels</c> in the
    /// user's folder for caches.
    /// </summary>
    public string? CompiledFolder { get; init; } = CompiledKernels.UserFolder;

    /// <summary>Bytes that <see cref="CompiledFolder"/> may take; what was used longest ago goes first.</summary>
    public long CompiledBytesMax { get; init; } = 256 << 20;
}
