namespace Egregore.Kernels.Work;

/// <summary>A check of a kernel's output that is much cheaper than running the kernel.</summary>
/// <remarks>
/// The output is untrusted, and can have any length and content. An implementation is deterministic, never throws, and
/// takes time in proportion to its arguments' size.
/// </remarks>
public interface IInvariant
{
    /// <summary>Checks one result.</summary>
    /// <param name="shared">The task's shared block; may be empty.</param>
    /// <param name="input">The task's input.</param>
    /// <param name="output">The helper's output.</param>
    InvariantVerdict Check(ReadOnlySpan<byte> shared, ReadOnlySpan<byte> input, ReadOnlySpan<byte> output);
}

/// <summary>The outcome of an <see cref="IInvariant"/>.</summary>
/// <param name="Holds">Whether the result is plausible.</param>
/// <param name="Reason">A short text for the helper that names the violation; null if there is none.</param>
/// <param name="IsProof">Whether the violation proves the result wrong.</param>
public readonly record struct InvariantVerdict(bool Holds, string? Reason, bool IsProof = true)
{
    /// <summary>The result is plausible.</summary>
    public static InvariantVerdict Held { get; } = new(true, null);

    /// <summary>The result is wrong, and its helper is penalized.</summary>
    public static InvariantVerdict Broken(string reason) => new(false, reason);

    /// <summary>The result violates a rule that correct results rarely violate. The server's own run decides.</summary>
    public static InvariantVerdict Doubted(string reason) => new(false, reason, IsProof: false);
}
