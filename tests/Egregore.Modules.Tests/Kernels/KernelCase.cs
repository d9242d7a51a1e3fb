using Egregore.Kernels.Rays;
using Egregore.Kernels.Work;

namespace Egregore.Kernels.Tests;

/// <summary>Describes a standard kernel for the tests that apply to all kernels.</summary>
/// <param name="Name">The kernel's name.</param>
/// <param name="Make">Generates a random task of a given size, from 0 (small) to 3 (about 20 ms of work).</param>
/// <param name="Parse">Parses a task with the binding, and returns its fuel bound.</param>
internal sealed record KernelCase(string Name, Func<Random, int, KernelTask> Make, Func<byte[], byte[], ulong> Parse)
{
    public static IReadOnlyList<KernelCase> All { get; } =
    [
        new("flow-field", Scenes.FlowField, (_, input) => new FlowFieldInput(input).FuelMax),
        new("fluid", Scenes.Fluid, (_, input) => new FluidInput(input).FuelMax),
        new("grid-path", Scenes.GridPath, (shared, input) => new GridPathInput(shared, input).FuelMax),
        new("npc-decide", Scenes.NpcDecide, (_, input) => new NpcDecideInput(input).FuelMax),
        new("ray-tile", Scenes.RayTile, (shared, input) => RayView.Decode(input).FuelIn(new RayScene(shared))),
        new("sight", Scenes.LineOfSight, (_, input) => new SightInput(input).FuelMax),
        new("voxel-light", Scenes.Light, (_, input) => new LightInput(input).FuelMax),
        new("voxel-mesh", Scenes.Mesh, (_, input) => new MeshInput(input).FuelMax),
        new("voxel-terrain", Scenes.Terrain, (_, input) =>
            (ulong)TerrainChunk.Decode(input).Sum(chunk => (long)chunk.FuelMax)
        ),
    ];

    public static TheoryData<string> Names => new(All.Select(kernel => kernel.Name));

    public static KernelCase Of(string name) => All.Single(kernel => kernel.Name == name);

    public static IInvariant Invariant(string name, int salt = 0) =>
        StandardKernels.Salted((ulong)salt).Single(manifest => manifest.Name == name).Invariant!;

    /// <summary>The task's fuel bound; null if the binding refuses the task.</summary>
    public ulong? FuelMax(byte[] shared, byte[] input)
    {
        try
        {
            return Parse(shared, input);
        }
        catch (ArgumentException e) when (e is not ArgumentOutOfRangeException)
        {
            return null;
        }
    }

    public KernelManifest Manifest { get; } = StandardKernels.All.Single(manifest => manifest.Name == Name);
}

/// <summary>A task's two parts, which the kernel receives as one block.</summary>
internal sealed record KernelTask(byte[] Shared, byte[] Input)
{
    public KernelTask(byte[] input)
        : this([], input) { }

    public byte[] Bytes => [.. Shared, .. Input];
}
