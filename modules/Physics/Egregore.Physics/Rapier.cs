using System.Buffers;
using System.Runtime.InteropServices;
using Egregore.Modules;
using Egregore.Physics.Internal;
using Egregore.Protocol;
using Egregore.World;

namespace Egregore.Physics;

#pragma warning disable EGGAME103, EGGAME105, EGGAME108 // Every host runs the same kernel, and its meshes are a cache.
#pragma warning disable EGGAME107 // The kernel gets the bytes of bodies and meshes that are validated.

/// <summary>
/// A thread's instance of the physics kernel. It only caches meshes and results, so all worlds share it, and
/// there is nothing in it to roll back, store or send.
/// </summary>
internal sealed class Rapier
{
    private const string Name = "physics";
    private const string Path = $"/modules/physics/{Name}.wasm";

    // Native AOT keeps the types and methods that constants name.
    private const string ResidentsType = "Egregore.Sandbox.StandardResidents, Egregore.Sandbox";
    private const string InstanceType = "Egregore.Sandbox.ResidentInstance, Egregore.Sandbox";
    private const int DefineCall = 0x51000001;

    // About a second of work. A level's meshes take less.
    private const int FuelMax = int.MaxValue;

    // Beyond these, the instance is replaced. Each leaves room for one more level.
    private const int KeptMeshesMax = Level.MeshesMax;
    private const int KeptTrianglesMax = CollisionMesh.TrianglesMax;

    [ThreadStatic]
    private static Rapier? s_own;

    private readonly ResidentKernel _kernel = Open();
    private readonly Dictionary<CollisionMesh, int> _numbers = [];

    // A server repeats no tick.
    private readonly RecentCalls? _recent = OperatingSystem.IsBrowser() ? new() : null;
    private byte[] _output = [];
    private int _triangles;

    /// <summary>Declares that the game's clients run the kernel.</summary>
    public static void LoadInClients(WorldBuilder world, PredictionLevel levelWithout) =>
        world.LoadInClients(Path, new(Load, levelWithout));

    /// <summary>Returns an instance that has the meshes of some bodies, and writes their numbers into these.</summary>
    public static Rapier With(Scene scene, List<(int Body, CollisionMesh Mesh)> meshes)
    {
        var own = s_own;
        if (own is null || own._numbers.Count > KeptMeshesMax || own._triangles > KeptTrianglesMax)
            s_own = own = new();
        for (var i = 0; i < meshes.Count; i++)
            scene[meshes[i].Body].Mesh = own.NumberOf(meshes[i].Mesh);
        return own;
    }

    public static void Write(CollisionMesh mesh, ArrayBufferWriter<byte> to)
    {
        to.Write(MemoryMarshal.AsBytes<int>([mesh.Vertices.Length, mesh.Indices.Length / 3]));
        to.Write(MemoryMarshal.AsBytes(mesh.Vertices));
        to.Write(MemoryMarshal.AsBytes(mesh.Indices));
    }

    /// <summary>Returns the output, which is valid until the next call.</summary>
    public ReadOnlySpan<byte> Call(Span<byte> input, int outputBytesMax)
    {
        if (_recent is null || input.Length > RecentCalls.InputBytesMax)
            return Run(input, outputBytesMax);
        var entry = _recent.EntryOf(input);
        if (!entry.IsFor(input))
            entry.Set(input, Run(input, outputBytesMax));
        return entry.Output;
    }

    private ReadOnlySpan<byte> Run(Span<byte> input, int outputBytesMax)
    {
        if (_output.Length < outputBytesMax)
            _output = new byte[2 * outputBytesMax];
        if (_kernel(input, _output, FuelMax) is >= 0 and var length)
            return _output.AsSpan(0, length);
        s_own = null;
        throw new InvalidOperationException(
            "The physics kernel has failed. Check for a flat hull, and for hundreds of bodies in the same place."
        );
    }

    private static ResidentKernel Open()
    {
        if (ResidentKernels.OpenInBrowser is { } open)
            return open(Path) ?? throw Missing();
        var instance = OpenNative() ?? throw Missing();
        return Type.GetType(InstanceType)!.GetMethod("Call")!.CreateDelegate<ResidentKernel>(instance);
    }

    private static void Load()
    {
        using var instance = OpenNative()
            ?? throw new NotSupportedException("The program has no Egregore.Sandbox.dll.");
    }

    private static IDisposable? OpenNative()
    {
        // This lets the trimmer drop the sandbox from a hosting browser's program.
        if (OperatingSystem.IsBrowser())
            return null;
        return Type.GetType(ResidentsType)?.GetMethod("Open")!.CreateDelegate<Func<string, IDisposable>>()(Name);
    }

    private static NotSupportedException Missing() =>
        new(
            "This client has no physics kernel. Browsers and exports get it only with Netcode.Rollback or a Character; "
                + "without those, cast rays in a reducer that is not predicted. A .NET program needs "
                + "Egregore.Sandbox.dll, which comes with the package Egregore.Physics."
        );

    private int NumberOf(CollisionMesh mesh)
    {
        if (_numbers.TryGetValue(mesh, out var number))
            return number;
        var input = new ArrayBufferWriter<byte>();
        input.Write(MemoryMarshal.AsBytes<int>([DefineCall]));
        Write(mesh, input);
        Run(MemoryMarshal.AsMemory(input.WrittenMemory).Span, 0);
        _triangles += mesh.Indices.Length / 3;
        return _numbers[mesh] = _numbers.Count + 1;
    }
}
