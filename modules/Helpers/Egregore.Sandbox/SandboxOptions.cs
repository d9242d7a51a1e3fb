using System.ComponentModel.DataAnnotations;

namespace Egregore.Sandbox;

/// <summary>The limits of untrusted kernels in the WebAssembly sandbox.</summary>
public sealed record SandboxOptions
{
    internal const int MemoryPagesDefault = 1_024;

    /// <summary>The memory limit of one run, in pages of 64 KiB.</summary>
    [Range(1, 65_536)]
    public int MemoryPagesMax { get; init; } = MemoryPagesDefault;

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
}
