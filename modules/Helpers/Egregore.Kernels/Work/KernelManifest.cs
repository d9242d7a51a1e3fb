namespace Egregore.Kernels.Work;

/// <summary>A kernel's name, limits and price, and how its results are verified.</summary>
public sealed record KernelManifest
{
    /// <summary>SHA-256 of the metered module.</summary>
    public required KernelHash Hash { get; init; }

    /// <summary>A name such as "physics": lower case, digits and dashes, at most 32 characters.</summary>
    public required string Name { get; init; }

    /// <summary>Increases when its results change.</summary>
    public int Version { get; init; } = 1;

    /// <summary>How strictly its results are verified, unless a task asks for more.</summary>
    public VerificationClass Class { get; init; } = VerificationClass.Simulated;

    /// <summary>The fuel limit of one run.</summary>
    public ulong FuelMax { get; init; } = 2_000_000_000;

    /// <summary>The size limit of shared block and input together.</summary>
    public int InputBytesMax { get; init; } = 256 * 1024;

    /// <summary>The size limit of the output.</summary>
    public int OutputBytesMax { get; init; } = 256 * 1024;

    /// <summary>The limit of its memory, in pages of 64 KiB.</summary>
    public int MemoryPagesMax { get; init; } = 1024;

    /// <summary>The pay for a million units of fuel, in millionths of a credit.</summary>
    public long PricePerMegafuel { get; init; } = 1_000;

    /// <summary>Runs a kernel that is the game's own code. Null for a WebAssembly module.</summary>
    public Func<ReadOnlyMemory<byte>, (byte[] Output, ulong Fuel)>? GameCode { get; init; }

    /// <summary>The check of each result. Without one, results are only compared with each other.</summary>
    public IInvariant? Invariant { get; init; }
}
