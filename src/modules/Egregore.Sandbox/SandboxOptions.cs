using System.ComponentModel.DataAnnotations;

namespace Egregore.Sandbox;

/// <summary>The limits of untrusted kernels in the WebAssembly sandbox.</summary>
public sealed record SandboxOptions
{
    /// <summary>
    /// The size limit of a kernel's metered WebAssembly module, in bytes. It bounds the compilation time.
    /// </summary>
    [Range(1, int.MaxValue)]
    public int ModuleBytesMax { get; init; } = 8 << 20;

    /// <summary>The number of kernels in memory. The least recently used one is evicted.</summary>
    [Range(1, int.MaxValue)]
    public int KernelsMax { get; init; } = 64;

    /// <summary>The memory limit of one run, in pages of 64 KiB.</summary>
    [Range(1, 65_536)]
    public int MemoryPagesMax { get; init; } = 1_024;

    /// <summary>The limit of entries in each of a run's tables, of which it may have ten.</summary>
    [Range(0, int.MaxValue)]
    public int TableEntriesMax { get; init; } = 100_000;

    /// <summary>The limit of a kernel's call depth. Keep it far below what any WebAssembly engine supports.</summary>
    [Range(1, int.MaxValue)]
    public int CallDepthMax { get; init; } = 1_000;

    /// <summary>
    /// The timeout of one run, as <c>HH:MM:SS</c>. Fuel is the limit that all machines agree on; the timeout only frees
    /// the thread of a slow machine.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00.001", "1.00:00:00")]
    public TimeSpan RunTimeMax { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>
    /// The cache of compiled kernels, created if it is missing. It holds native code, so only this user may write to
    /// it. Empty turns the cache off.
    /// </summary>
    /// <value><c>egregore/kernels</c> in the user's cache folder</value>
    public string? CompiledFolder { get; init; } = CompiledKernels.UserFolder;

    /// <summary>
    /// The size limit of <see cref="CompiledFolder"/>, in bytes. The least recently used kernels are deleted first.
    /// </summary>
    [Range(0, double.MaxValue)]
    public long CompiledBytesMax { get; init; } = 256 << 20;
}
