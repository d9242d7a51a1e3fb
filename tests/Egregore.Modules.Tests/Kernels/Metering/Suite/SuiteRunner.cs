using System.Text.Json;
using Egregore.Sandbox.Wasm;
using Wasmtime;

namespace Egregore.Sandbox.Tests.Suite;

/// <summary>Meters the modules of one suite file, and runs its commands.</summary>
internal sealed class SuiteRunner : IDisposable
{
    private static readonly MeterOptions Options = new()
    {
        InitialFuel = 1L << 60,
        CallDepthMax = 1_000_000,
        CanonicalizeNaN = true,
    };

    private readonly Dictionary<string, byte[]> _contents;
    private readonly Store _store = Running.Store();
    private readonly Linker _linker = new(Running.Engine) { AllowShadowing = true };
    private readonly Dictionary<string, Instance> _named = new(StringComparer.Ordinal);
    private Instance? _current;

    public SuiteRunner(Dictionary<string, byte[]> contents)
    {
        _contents = contents;
        SpecTest.Define(_linker, _store);
    }

    public int Passed { get; private set; }

    /// <summary>The number of skipped commands. They test the text format or invalid modules, not the meter.</summary>
    public int Others { get; private set; }

    public List<string> Failures { get; } = [];

    public void Run(string file)
    {
        using var document = JsonDocument.Parse(_contents[file + ".json"]);
        foreach (var command in document.RootElement.GetProperty("commands").EnumerateArray())
        {
            if (command.GetProperty("type").GetString() is "assert_invalid" or "assert_malformed")
            {
                Others++;
                continue;
            }

            string? failure;
            try
            {
                failure = Run(command);
            }
            catch (Exception e) when (e is not OutOfMemoryException)
            {
                failure = $"{e.GetType().Name}: {e.Message} {e.StackTrace?.Split('\n').FirstOrDefault()}";
            }

            if (failure is null)
            {
                Passed++;
            }
            else
            {
                Failures.Add(
                    $"line {command.GetProperty("line").GetInt32()} {command.GetProperty("type").GetString()}: "
                        + $"{failure}"
                );
            }
        }
    }

    public void Dispose()
    {
        _linker.Dispose();
        _store.Dispose();
    }

    private string? Run(JsonElement command)
    {
        switch (command.GetProperty("type").GetString())
        {
            case "module":
                _current = null;
                _current = Instantiate(command);
                if (command.TryGetProperty("name", out var name))
                    _named[name.GetString()!] = _current;
                return null;
            case "register":
                _linker.DefineInstance(_store, command.GetProperty("as").GetString()!, Find(command));
                return null;
            case "action":
                RunAction(command.GetProperty("action"));
                return null;
            case "assert_return":
                return CheckReturn(command);
            case "assert_trap" or "assert_exhaustion":
                return CheckTrap(command, () => RunAction(command.GetProperty("action")));
            case "assert_uninstantiable":
                return CheckTrap(command, () => Instantiate(command));
            case "assert_unlinkable":
                return Record.Exception(() => Instantiate(command)) is WasmtimeException and not TrapException
                    ? null
                    : "it links";
            case string other:
                return $"unknown command {other}";
            default:
                return "no type";
        }
    }

    private Instance Instantiate(JsonElement command)
    {
        var metered = Meter.Instrument(_contents[command.GetProperty("filename").GetString()!], Options);
        using var module = Wasmtime.Module.FromBytes(Running.Engine, "suite", metered);
        return _linker.Instantiate(_store, module);
    }

    private Instance Find(JsonElement element) =>
        element.TryGetProperty("name", out var name) ? _named[name.GetString()!]
        : element.TryGetProperty("module", out var module) ? _named[module.GetString()!]
        : _current!;

    private object?[] RunAction(JsonElement action)
    {
        var instance = Find(action);
        var field = action.GetProperty("field").GetString()!;
        if (action.GetProperty("type").GetString() == "get")
            return [instance.GetGlobal(field)!.GetValue()];
        var function = instance.GetFunction(field)!;
        var answer = function.Invoke([.. action.GetProperty("args").EnumerateArray().Select(SuiteValue.Parse)]);
        return function.Results.Count switch
        {
            0 => [],
            1 => [answer],
            _ => (object?[])answer!,
        };
    }

    private string? CheckReturn(JsonElement command)
    {
        var results = RunAction(command.GetProperty("action"));
        JsonElement[] expected = [.. command.GetProperty("expected").EnumerateArray()];
        if (expected.Length != results.Length)
            return $"{results.Length} results for {expected.Length}";
        for (var i = 0; i < results.Length; i++)
        {
            if (!SuiteValue.Matches(expected[i], results[i]))
                return $"{command.GetProperty("action")}: result {i} is {results[i]}, expected {expected[i]}";
        }

        return null;
    }

    private static string? CheckTrap(JsonElement command, Action action)
    {
        var expected = command.GetProperty("text").GetString()!;
        try
        {
            action();
            return $"no trap, expected {expected}";
        }
        catch (TrapException e)
        {
            // Some expected messages have a suffix that is not part of the trap ("uninitialized element 2").
            var text = WasmTrap.Of(e);
            return
                expected.StartsWith(text, StringComparison.Ordinal) || text.Contains(expected, StringComparison.Ordinal)
                ? null
                : $"{text}, expected {expected}";
        }
    }
}
