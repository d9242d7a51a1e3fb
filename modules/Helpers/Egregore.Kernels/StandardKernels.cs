using Egregore.Kernels.Physics;
using Egregore.Kernels.Rays;
using Egregore.Kernels.Work;

namespace Egregore.Kernels;

/// <summary>
/// The manifests of the standard kernels. Their byte layouts are in <c>modules/Helpers/kernels/NAME/README.md</c>.
/// </summary>
public static class StandardKernels
{
    /// <summary>No task of a standard kernel gets more fuel than this.</summary>
    internal const ulong FuelMax = 4_000_000_000;

    internal const string MalformedOutput = "the output is malformed";

    /// <summary>Returns why an output is wrong, or null. It throws only if the task itself is malformed.</summary>
    internal delegate string? OutputCheck(
        ReadOnlySpan<byte> shared,
        ReadOnlySpan<byte> input,
        ReadOnlySpan<byte> output,
        ulong salt
    );

    /// <summary>All manifests, without a salt: a helper can predict which samples their invariants check.</summary>
    public static IReadOnlyList<KernelManifest> All { get; } = Salted(0);

    /// <summary>All manifests, with invariants whose samples cannot be predicted without the salt.</summary>
    /// <param name="salt">A random secret. Change it periodically.</param>
    public static IReadOnlyList<KernelManifest> Salted(ulong salt) =>
        [
            FlowFieldInput.Manifest(salt),
            FluidInput.Manifest(salt),
            GridPathInput.Manifest(salt),
            NpcDecideInput.Manifest(salt),
            PhysicsTask.Manifest(),
            RayTile.Manifest(salt),
            SightInput.Manifest(salt),
            LightInput.Manifest(salt),
            MeshInput.Manifest(salt),
            TerrainChunk.Manifest(salt),
        ];

    /// <summary>Finds the metered module of a standard kernel by its hash.</summary>
    public static bool TryGetModule(KernelHash hash, out ReadOnlyMemory<byte> module) =>
        KernelModules.TryGet(hash, out module);

    internal static KernelManifest Manifest(string name, OutputCheck check, ulong salt, bool hasShared = false) =>
        new()
        {
            Name = name,
            Hash = KernelModules.HashOf(name),
            Invariant = new Invariant(check, salt, hasShared),
        };

    private sealed class Invariant(OutputCheck check, ulong salt, bool hasShared) : IInvariant
    {
        public InvariantVerdict Check(ReadOnlySpan<byte> shared, ReadOnlySpan<byte> input, ReadOnlySpan<byte> output)
        {
            try
            {
                LayoutReader.Require(hasShared || shared.IsEmpty, "It accepts no shared block.");
                return check(shared, input, output, salt) is { } problem
                    ? InvariantVerdict.Broken(problem)
                    : InvariantVerdict.Held;
            }
            catch (ArgumentException e) when (e is not ArgumentOutOfRangeException)
            {
                return InvariantVerdict.Broken($"the kernel refuses this task: {e.Message}");
            }
        }
    }
}
