using Egregore.Work;

namespace Egregore.Sandbox;

/// <summary>
/// Where compiled kernels are kept, so that the next process need not compile them. What is read runs as machine code:
/// only what was written here may come back. Used from several threads.
/// </summary>
public interface ICompiledKernels
{
    /// <summary>What was written for a kernel, or null.</summary>
    ReadOnlyMemory<byte>? Read(KernelHash kernel);

    /// <summary>Keeps a compiled kernel, or does not.</summary>
    void Write(KernelHash kernel, ReadOnlyMemory<byte> compiled);
}
