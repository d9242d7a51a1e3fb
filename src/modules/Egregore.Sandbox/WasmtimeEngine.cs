using System.Runtime.InteropServices;
using Wasmtime;

namespace Egregore.Sandbox;

/// <summary>The settings that WebAssembly runs with on every host: version 2.0 of it, and nothing newer.</summary>
public static class WasmtimeEngine
{
    /// <summary>
    /// What a call may take of its thread's stack, bytes. Tabs have about as much, and the smallest stack that .NET
    /// gives a thread has half as much again.
    /// </summary>
    private const int StackBytesMax = 1 << 20;

    /// <summary>
    /// Names <see cref="Create"/>'s settings, as compiled code depends on them: change it with them.
    /// </summary>
    internal const string Settings = "1";

    private static readonly Lazy<Engine> Validating = new(() => Create());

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
            : "Wasmtime's native library is missing, so no kernel can run here. The package Wasmtime has it for Linux "
                + "with glibc, macOS and Windows, on x64 and Arm64. This platform is "
                + RuntimeInformation.RuntimeIdentifier;

    /// <summary>
    /// A new engine. What runs in it can be ended by <see cref="Engine.IncrementEpoch"/>, so each store needs an epoch
    /// deadline.
    /// </summary>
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

    /// <summary>Why bytes are no valid module of WebAssembly 2.0, in one line, or null.</summary>
    public static string? Validate(ReadOnlySpan<byte> module) =>
        Module.Validate(Validating.Value, module) is { } problem ? OneLine(problem) : null;

    internal static string OneLine(string text) => text.ReplaceLineEndings(" ").Trim();
}
