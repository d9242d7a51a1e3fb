using System.Reflection;
using Egregore.Kernels;
using Egregore.Kernels.Work;
using Egregore.Sandbox;

namespace Egregore.Tasks;

/// <summary>Says whether an output can be right. It must be much cheaper than the kernel.</summary>
/// <param name="shared">The task's shared block; may be empty.</param>
/// <param name="input">The task's input.</param>
/// <param name="output">A helper's answer: untrusted bytes of any length.</param>
/// <returns>
/// False only for an output that the kernel cannot produce, because the helper loses its reputation. If it throws, the
/// server runs the task itself.
/// </returns>
public delegate bool KernelCheck(ReadOnlySpan<byte> shared, ReadOnlySpan<byte> input, ReadOnlySpan<byte> output);

/// <summary>A WebAssembly module that computes tasks: a standard kernel, or one of the game's own.</summary>
public sealed class Kernel
{
    // A helper's message also holds the lease and a hash.
    private const int OutputBytesLimit = WorkLimits.TaskBytesMax - 1_024;

    private readonly Lazy<(KernelManifest Manifest, ReadOnlyMemory<byte> Module)> _loaded;

    /// <summary>Names one of the game's own kernels. The server validates and meters it at its first task.</summary>
    /// <param name="assembly">
    /// The assembly of the project that has <c>NAME.kernel.ts</c> or <c>NAME.kernel.wasm</c>.
    /// </param>
    /// <param name="name">That file's name without <c>.kernel</c> and the extension.</param>
    public Kernel(Assembly assembly, string name) => _loaded = new(() => Load(assembly, name));

    private Kernel(KernelManifest manifest) => _loaded = new((manifest, KernelModules.Get(manifest.Name)));

    /// <summary>
    /// Checks each result of a helper. With it, only a sample of a trusted helper's tasks is computed twice. Default
    /// null: every result needs a second helper or the server to agree.
    /// </summary>
    public KernelCheck? Check { get; init; }

    /// <summary>
    /// The fuel limit of one task, 1 to 2^40. Default 2 billion, about a third of a second on one core.
    /// </summary>
    public long FuelMax
    {
        get;
        init => field = value is >= 1 and <= 1L << 40 ? value : throw OutOfRange(nameof(FuelMax), value, "1 to 2^40");
    } = 2_000_000_000;

    /// <summary>The size limit of a task's output, 1 to 1,047,552 bytes. Default 262,144.</summary>
    public int OutputBytesMax
    {
        get;
        init =>
            field = value is >= 1 and <= OutputBytesLimit
                ? value
                : throw OutOfRange(nameof(OutputBytesMax), value, $"1 to {OutputBytesLimit}");
    } = 256 * 1024;

    /// <summary>Its hash, limits and check. The first use of this or of <see cref="Module"/> loads it.</summary>
    /// <exception cref="KernelRefusedException">The resource is missing, or is not a kernel.</exception>
    public KernelManifest Manifest => _loaded.Value.Manifest;

    /// <summary>The metered module.</summary>
    public ReadOnlyMemory<byte> Module => _loaded.Value.Module;

    /// <summary>Returns a standard kernel.</summary>
    /// <param name="name">Such as <c>voxel-mesh</c>.</param>
    /// <exception cref="ArgumentException">No standard kernel has this name.</exception>
    public static Kernel Standard(string name) =>
        new(
            StandardKernels.All.FirstOrDefault(manifest => manifest.Name == name)
                ?? throw new ArgumentException($"There is no standard kernel named '{name}'.", nameof(name))
        );

    internal static ArgumentOutOfRangeException OutOfRange(string name, object value, string range) =>
        new(name, value, $"It must be {range}.");

    private (KernelManifest, ReadOnlyMemory<byte>) Load(Assembly assembly, string name)
    {
        using var resource = assembly.GetManifestResourceStream($"{name}.kernel.wasm")
            ?? throw new KernelRefusedException(
                $"{assembly.GetName().Name} has no kernel {name}: add {name}.kernel.ts or .kernel.wasm to the project"
            );
        var module = new byte[resource.Length];
        resource.ReadExactly(module);
        var metered = KernelModule.Meter(module);
        var manifest = new KernelManifest
        {
            Hash = KernelHash.Of(metered),
            Name = name.ToLowerInvariant(),
            FuelMax = (ulong)FuelMax,
            InputBytesMax = WorkLimits.TaskBytesMax,
            OutputBytesMax = OutputBytesMax,
            Invariant = Check is null ? null : new Invariant(Check),
        };
        return (manifest, metered);
    }

    private sealed class Invariant(KernelCheck check) : IInvariant
    {
        public InvariantVerdict Check(ReadOnlySpan<byte> shared, ReadOnlySpan<byte> input, ReadOnlySpan<byte> output)
        {
            try
            {
                return check(shared, input, output)
                    ? InvariantVerdict.Held
                    : InvariantVerdict.Broken("the game's check failed");
            }
            catch (Exception e) when (e is not OutOfMemoryException)
            {
                return InvariantVerdict.Doubted("the game's check threw an exception");
            }
        }
    }
}
