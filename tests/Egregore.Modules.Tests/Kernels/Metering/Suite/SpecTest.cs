using Wasmtime;

namespace Egregore.Sandbox.Tests.Suite;

/// <summary>The module "spectest" that the suite's modules import from.</summary>
internal static class SpecTest
{
    public static void Define(Linker linker, Store store)
    {
        const string Module = "spectest";
        void Print(string name, Function function) => linker.Define(Module, name, function);
        Print("print", Function.FromCallback(store, () => { }));
        Print("print_i32", Function.FromCallback(store, (int _) => { }));
        Print("print_i64", Function.FromCallback(store, (long _) => { }));
        Print("print_f32", Function.FromCallback(store, (float _) => { }));
        Print("print_f64", Function.FromCallback(store, (double _) => { }));
        Print("print_i32_f32", Function.FromCallback(store, (int _, float _) => { }));
        Print("print_f64_f64", Function.FromCallback(store, (double _, double _) => { }));
        void Define(string name, ValueKind kind, object value) =>
            linker.Define(Module, name, new Global(store, kind, value, Mutability.Immutable));
        Define("global_i32", ValueKind.Int32, 666);
        Define("global_i64", ValueKind.Int64, 666L);
        Define("global_f32", ValueKind.Float32, 666.6f);
        Define("global_f64", ValueKind.Float64, 666.6);
        linker.Define(Module, "table", new Table(store, TableKind.FuncRef, null, 10, 20));
        linker.Define(Module, "memory", new Memory(store, 1, 2, false));
    }
}
