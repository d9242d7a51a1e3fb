using System.Runtime.InteropServices;
using Wasmtime;

namespace Egregore.Sandbox;

/// <summary>Wasmtime's settings on every host: WebAssembly 2.0, and no later proposals.</summary>
public static class WasmtimeEngine
{
    /// <summary>
    /// The stack that a call may use, in bytes. Browsers allow about as much, and .NET's smallest thread stack is
    /// 1.5 MiB.
    /// </summary>
    private const int StackBytesMax = 1 << 20;

    /// <summary>Part of the key of cached native code. Change it whenever <see cref="Create"/> changes.</summary>
    internal const string Settings = "1";

    // Lazy, so that a host that runs no kernel does not load Wasmtime.
    private static readonly Lazy<Engine> SharedEngine = new(() => Create());

    private static readonly Lazy<bool> IsLoaded = new(() =>
        NativeLibrary.TryLoad("wasmtime", typeof(Engine).Assembly, searchPath: null, out _)
    );

    /// <summary>
    /// Why no WebAssembly can run in this process and what to do about it, in one line; null if it can. The first use
    /// loads Wasmtime's native library.
    /// </summary>
    public static string? LoadError =>
        IsLoaded.Value
            ? null
            : "Wasmtime's native library is missing, so no kernel can run here. The Wasmtime package has it for Linux "
                + "with glibc, macOS and Windows, on x64 and Arm64. This platform is "
                + RuntimeInformation.RuntimeIdentifier;

    internal static Engine Shared => SharedEngine.Value;

    /// <summary>A new engine with epoch interruption, so each of its stores needs an epoch deadline.</summary>
    /// <exception cref="DllNotFoundException">The native library is missing; see <see cref="LoadError"/>.</exception>
    public static Engine Create(OptimizationLevel optimization = OptimizationLevel.Speed)
    {
        if (LoadError is { } error)
            throw new DllNotFoundException(error);
        using var config = new Config()
            .WithOptimizationLevel(optimization)
            .WithEpochInterruption(true)
            .WithMaximumStackSize(StackBytesMax)
            .WithComponentModel(false)
            .WithExceptions(false)
            .WithFunctionReferences(false)
            .WithGc(false)
            .WithMemory64(false)
            .WithMultiMemory(false)
            .WithRelaxedSIMD(false, false)
            .WithTailCalls(false)
            .WithWasmThreads(false)
            .WithWideArithmetic(false);
        var engine = new Engine(config);
        DivisionSignal.UseThreadStack();
        return engine;
    }

    /// <summary>Why the bytes are not a valid WebAssembly 2.0 module, in one line; null if they are.</summary>
    public static string? Validate(ReadOnlySpan<byte> module) =>
        Module.Validate(Shared, module) is { } problem ? OneLine(problem) : null;

    internal static string OneLine(string text) => text.ReplaceLineEndings(" ").Trim();
}
