using Egregore.Kernels.Work;

namespace Egregore.Sandbox;

/// <summary>
/// A thread-safe cache of compiled kernels. What it returns runs as native code, so it must return only what was
/// written to it.
/// </summary>
public interface ICompiledKernels
{
    /// <summary>The compiled kernel; empty if it is not cached.</summary>
    ReadOnlyMemory<byte> Read(KernelHash kernel);

    /// <summary>Caches a compiled kernel, if possible.</summary>
    void Write(KernelHash kernel, ReadOnlyMemory<byte> compiled);
}
