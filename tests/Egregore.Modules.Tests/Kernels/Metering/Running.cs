using Wasmtime;

namespace Egregore.Sandbox.Tests;

/// <summary>
/// Runs metered modules in Wasmtime with the sandbox's settings, except that optimisation is off: thousands of small
/// modules run once each, so compile time matters most.
/// </summary>
internal static class Running
{
    public static Engine Engine { get; } = WasmtimeEngine.Create(OptimizationLevel.None);

    public static Store Store()
    {
        var store = new Store(Engine);
        store.SetEpochDeadline(1);
        return store;
    }

    /// <summary>
    /// Instantiates a module. Its import <c>host.call</c>, if any, returns its argument with two bits flipped.
    /// </summary>
    public static Instance Instantiate(byte[] bytes)
    {
        using var module = Wasmtime.Module.FromBytes(Engine, "test", bytes);
        return Instantiate(module);
    }

    /// <inheritdoc cref="Instantiate(byte[])"/>
    public static Instance Instantiate(Wasmtime.Module module, Action<int>? host = null)
    {
        var store = Store();
        using var linker = new Linker(Engine);
        linker.Define("host", "call", Function.FromCallback(store, (int x) =>
            {
                host?.Invoke(x);
                return x ^ 5;
            }));
        return linker.Instantiate(store, module);
    }

    public static Span<byte> Memory(this Instance instance)
    {
        var memory = instance.GetMemory("memory")!;
        return memory.GetSpan(0, (int)memory.GetLength());
    }
}
