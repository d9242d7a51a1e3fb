using System.CommandLine;
using System.Globalization;
using Egregore.Sandbox;
using Egregore.Sandbox.Wasm;
using Egregore.Server;
using Wasmtime;

namespace Egregore.Tools;

/// <summary>
/// <c>egregore wasm run FILE --invoke NAME ARGS</c>: calls an export of a module that has no imports.
/// </summary>
internal sealed class WasmRunCommand : WasmFileCommand
{
    private const long MemoryBytesMax = 1L << 30;

    private readonly Argument<string[]> _arguments = new("arguments")
    {
        Description = "The function's arguments, as decimal numbers; put -- before negative ones",
        Arity = ArgumentArity.ZeroOrMore,
    };
    private readonly Option<string?> _invoke = new("--invoke")
    {
        Description = "The exported function; optional if there is only one",
    };
    private readonly Option<long?> _fuel = FuelOption("The fuel limit; the module is metered first if necessary");

    public WasmRunCommand()
        : base("run", "Call an exported function and print its results, one per line")
    {
        Add(_arguments);
        Add(_invoke);
        Add(_fuel);
    }

    protected override int Run(byte[] bytes, ParseResult result)
    {
        var (fuel, name, texts) = (result.GetValue(_fuel), result.GetValue(_invoke), result.GetValue(_arguments) ?? []);
        if (fuel is not null && !Meter.IsMetered(bytes))
            bytes = Meter.Instrument(bytes, new MeterOptions { InitialFuel = fuel.Value });
        using var engine = WasmtimeEngine.Create();
        using var module = Wasmtime.Module.FromBytes(engine, "module", bytes);
        var functions = module.Exports.OfType<FunctionExport>().ToList();
        if (functions.FindAll(export => name is null || export.Name == name) is not [var function])
        {
            return Fail(
                $"error: pass --invoke with one of: {string.Join(", ", functions.Select(export => export.Name))}",
                ExitCodes.Usage
            );
        }
        var arguments = texts.Zip(function.Parameters, Parse).ToArray();
        if (texts.Length != function.Parameters.Count || arguments.Any(argument => argument is null))
            return Fail($"error: the arguments do not match {function.Name}{Signature(function)}", ExitCodes.Usage);

        using var store = new Store(engine);
        store.SetLimits(MemoryBytesMax, KernelModule.TableEntriesMax, instances: null, tables: null, memories: null);
        store.SetEpochDeadline(1);
        var instance = new Instance(store, module);
        var gauge = Meter.IsMetered(bytes) ? new FuelGauge(instance) : null;
        var limit = fuel ?? gauge?.Fuel ?? 0;
        gauge?.Fuel = limit;
        try
        {
            var returned = instance
                .GetFunction(function.Name)!
                .Invoke(Array.ConvertAll(arguments, value => value!.Value));
            foreach (var value in returned as object?[] ?? (returned is null ? [] : [returned]))
                Console.WriteLine(Convert.ToString(value, CultureInfo.InvariantCulture));
            return ExitCodes.Success;
        }
        catch (TrapException e)
        {
            return Fail($"trap: {gauge?.TrapOf(e) ?? WasmTrap.Of(e)}");
        }
        finally
        {
            if (gauge is not null)
                Console.Error.WriteLine($"fuel used: {limit - Math.Max(0, gauge.Fuel)}");
        }
    }

    private static ValueBox? Parse(string text, ValueKind kind)
    {
        var culture = CultureInfo.InvariantCulture;
        return kind switch
        {
            ValueKind.Int32 when int.TryParse(text, culture, out var value) => (ValueBox)value,
            ValueKind.Int64 when long.TryParse(text, culture, out var value) => (ValueBox)value,
            ValueKind.Float32 when float.TryParse(text, culture, out var value) => (ValueBox)value,
            ValueKind.Float64 when double.TryParse(text, culture, out var value) => (ValueBox)value,
            _ => default(ValueBox?),
        };
    }
}
