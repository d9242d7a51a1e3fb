using System.CommandLine;
using Egregore.Kernels.Work;
using Egregore.Sandbox;
using Egregore.Sandbox.Wasm;
using Egregore.Server;
using Wasmtime;

namespace Egregore.Tools;

/// <summary><c>egregore wasm</c>: inspects, validates, meters and runs WebAssembly modules.</summary>
internal sealed class WasmCommand : Command
{
    public WasmCommand()
        : base("wasm", "Inspect, validate, meter and run WebAssembly modules")
    {
        Add(new Inspect());
        Add(new Validate());
        Add(new MeterModule());
        Add(new WasmRunCommand());
    }

    private sealed class Validate() : WasmFileCommand("validate", "Check that a module is valid WebAssembly 2.0")
    {
        protected override int Run(byte[] bytes, ParseResult result)
        {
            Console.WriteLine($"valid ({bytes.Length} bytes)");
            return ExitCodes.Success;
        }
    }

    private sealed class Inspect() : WasmFileCommand("inspect", "List a module's imports and exports")
    {
        protected override int Run(byte[] bytes, ParseResult result)
        {
            using var engine = WasmtimeEngine.Create(OptimizationLevel.None);
            using var module = Wasmtime.Module.FromBytes(engine, "module", bytes);
            foreach (var import in module.Imports)
                Print($"import {import.ModuleName}.{import.Name}");
            foreach (var export in module.Exports)
                Print($"export {export.Name}  {TypeOf(export)}");
            return ExitCodes.Success;
        }

        private static string TypeOf(Export export) =>
            export switch
            {
                FunctionExport function => Signature(function),
                MemoryExport memory => $"memory of {memory.Minimum}..{memory.Maximum} pages",
                GlobalExport => "global",
                _ => "table",
            };

        // A name may contain terminal escape sequences.
        private static void Print(string line) => Console.WriteLine(string.Concat(line.Where(c => !char.IsControl(c))));
    }

    private sealed class MeterModule : WasmFileCommand
    {
        private readonly Option<string> _output = new("--output", "-o")
        {
            Description = "The file to write",
            Required = true,
        };
        private readonly Option<bool> _nan = new("--canonicalize-nan")
        {
            Description = "Give computed NaNs the same bits on every processor",
        };
        private readonly Option<long?> _fuel = FuelOption(
            "The fuel of a new instance; hosts usually set the global instead"
        );
        private readonly Option<int?> _depth = DepthOption();

        public MeterModule()
            : base("meter", $"Write a module that counts its own fuel in the exported global \"{Meter.FuelName}\"")
        {
            Add(_output);
            Add(_fuel);
            Add(_depth);
            Add(_nan);
        }

        protected override int Run(byte[] bytes, ParseResult result)
        {
            var options = new MeterOptions
            {
                InitialFuel = result.GetValue(_fuel) ?? 0,
                CallDepthMax = result.GetValue(_depth),
                CanonicalizeNaN = result.GetValue(_nan),
            };
            var (path, metered) = (result.GetValue(_output)!, Meter.Instrument(bytes, options));
            File.WriteAllBytes(path, metered);
            Console.WriteLine($"{path}: {metered.Length} bytes, sha256 {KernelHash.Of(metered)}");
            return ExitCodes.Success;
        }
    }
}

/// <summary>A command whose first argument is a module, which it reads and validates.</summary>
internal abstract class WasmFileCommand : Command
{
    protected WasmFileCommand(string name, string description)
        : base(name, description)
    {
        var file = new Argument<string>("file") { Description = "The module (.wasm)" };
        Add(file);
        SetAction(result =>
        {
            try
            {
                var bytes = File.ReadAllBytes(result.GetValue(file)!);
                return WasmtimeEngine.Validate(bytes) is { } problem ? Fail($"invalid: {problem}") : Run(bytes, result);
            }
            catch (Exception e) when (e is KernelRefusedException or WasmtimeException)
            {
                return Fail($"refused: {e.Message}");
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                throw new EgregoreEnvironmentException(e.Message, e);
            }
        });
    }

    protected static Option<long?> FuelOption(string description)
    {
        var option = new Option<long?>("--fuel") { Description = description };
        option.Validators.Add(result =>
        {
            if (result.GetValue(option) < 0)
                result.AddError("--fuel must be at least 0");
        });
        return option;
    }

    protected static Option<int?> DepthOption()
    {
        var option = new Option<int?>("--depth") { Description = "The maximum call depth; unlimited by default" };
        option.Validators.Add(result =>
        {
            if (result.GetValue(option) < 1)
                result.AddError("--depth must be at least 1");
        });
        return option;
    }

    /// <summary>For example, <c>(i32, i32) -> (i64)</c>.</summary>
    protected static string Signature(FunctionExport function) =>
        $"({string.Join(", ", function.Parameters)}) -> ({string.Join(", ", function.Results)})"
            .ToLowerInvariant()
            .Replace("int", "i", StringComparison.Ordinal)
            .Replace("float", "f", StringComparison.Ordinal);

    protected static int Fail(string message, int exitCode = ExitCodes.Failed)
    {
        Console.Error.WriteLine(message);
        return exitCode;
    }

    /// <summary>Returns the exit code.</summary>
    protected abstract int Run(byte[] bytes, ParseResult result);
}
