using Egregore.Kernels.Work;

namespace Egregore.Kernels;

/// <summary>The metered modules of the standard kernels, which this assembly embeds.</summary>
public static class KernelModules
{
    private static readonly Module[] All = [.. typeof(KernelModules).Assembly.GetManifestResourceNames().Select(Load)];

    /// <summary>Returns a module's bytes.</summary>
    /// <param name="name">The kernel's name, such as <c>grid-path</c>.</param>
    /// <exception cref="ArgumentException">No standard kernel has this name.</exception>
    public static ReadOnlyMemory<byte> Get(string name) => Find(name).Bytes;

    /// <summary>Returns the SHA-256 of a module, which identifies the kernel.</summary>
    /// <exception cref="ArgumentException">No standard kernel has this name.</exception>
    public static KernelHash HashOf(string name) => Find(name).Hash;

    internal static bool TryGet(KernelHash hash, out ReadOnlyMemory<byte> module)
    {
        module = Array.Find(All, known => known.Hash == hash)?.Bytes;
        return !module.IsEmpty;
    }

    private static Module Find(string name) =>
        Array.Find(All, known => known.Name == name)
        ?? throw new ArgumentException($"There is no standard kernel named '{name}'.", nameof(name));

    private static Module Load(string resource)
    {
        using var stream = typeof(KernelModules).Assembly.GetManifestResourceStream(resource)!;
        var bytes = new byte[stream.Length];
        stream.ReadExactly(bytes);
        return new(Path.GetFileNameWithoutExtension(resource), KernelHash.Of(bytes), bytes);
    }

    private sealed record Module(string Name, KernelHash Hash, byte[] Bytes);
}
