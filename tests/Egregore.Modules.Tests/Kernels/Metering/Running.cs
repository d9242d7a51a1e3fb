using Wasmtime;

namespace Egregore.Sandbox.Tests;

/// <summary>
/// Metered modules in Wasmtime, with the sandbox's settings but for one: thousands of small modules run once each, so
/// they are compiled quickly and not optimised.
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

    /// <summary>An instance; its import <c>host.call</c>, where it has one, gives its number with two bits
    /// turned.</summary>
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
