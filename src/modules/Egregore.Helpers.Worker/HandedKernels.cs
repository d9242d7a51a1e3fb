using Egregore.Sandbox;
using Egregore.Work;

namespace Egregore.Helpers.Worker;

/// <summary>
/// A worker's compiled kernels. It has no files: the helper hands them over before the kernel's module, and asks for
/// what the worker had to compile itself. One of each waits at a time.
/// </summary>
internal sealed class HandedKernels : ICompiledKernels
{
    private (KernelHash Kernel, ReadOnlyMemory<byte> Compiled) _given;
    private (KernelHash Kernel, ReadOnlyMemory<byte> Compiled) _made;

    public void Take(KernelHash kernel, ReadOnlyMemory<byte> compiled) => _given = (kernel, compiled);

    public ReadOnlyMemory<byte> Give(KernelHash kernel)
    {
        var made = _made.Kernel == kernel ? _made.Compiled : default;
        _made = default;
        return made;
    }

    public ReadOnlyMemory<byte>? Read(KernelHash kernel)
    {
        var given = _given;
        _given = default;
        return given.Kernel == kernel && !given.Compiled.IsEmpty ? given.Compiled : null;
    }

    public void Write(KernelHash kernel, ReadOnlyMemory<byte> compiled) => _made = (kernel, compiled);
}
