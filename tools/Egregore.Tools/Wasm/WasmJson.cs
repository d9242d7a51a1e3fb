using System.Globalization;
using System.Text.Json.Serialization;
using System.Text.RegularExpressions;
using Egregore.Sandbox;
using Egregore.Wasm;
using Egregore.Wasm.Inspection;

namespace Egregore.Tools;

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(WasmInspectCommand.Report), TypeInfoPropertyName = "WasmInspectCommandReport")]
[JsonSerializable(typeof(WasmValidateCommand.Report), TypeInfoPropertyName = "WasmValidateCommandReport")]
[JsonSerializable(typeof(WasmMeterCommand.Report), TypeInfoPropertyName = "WasmMeterCommandReport")]
[JsonSerializable(typeof(WasmRunCommand.Report), TypeInfoPropertyName = "WasmRunCommandReport")]
internal sealed partial class WasmJson : JsonSerializerContext;

/// <summary>An error of a module, as every command prints it.</summary>
/// <param name="Kind">malformed, invalid, limit, link or refused.</param>
/// <param name="Reason">What is wrong.</param>
/// <param name="Offset">The byte of the module where it is wrong, or null.</param>
/// <param name="Function">The function that is wrong, imports counted, or null.</param>
internal sealed partial record WasmProblem(string Kind, string Reason, int? Offset, int? Function)
{
    /// <summary>What is wrong with a module, or null where it is valid.</summary>
    /// <param name="module">The bytes.</param>
    /// <param name="summary">What it is made of, where that can be said.</param>
    public static WasmProblem? Find(ReadOnlySpan<byte> module, out ModuleSummary? summary)
    {
        summary = null;
        try
        {
            summary = ModuleSummary.Read(module);
        }
        catch (WasmException e)
        {
            return Of(e);
        }

        if (WasmtimeEngine.Validate(module) is not { } text)
            return null;
        var place = Place().Match(text);
        if (!place.Success)
            return new("invalid", text, null, null);
        var offset = int.Parse(place.Groups[1].ValueSpan, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture);
        var function = summary.Functions.FirstOrDefault(known =>
            offset >= known.BodyOffset && offset < known.BodyOffset + known.BodyBytes
        );
        return new("invalid", text[..place.Index], offset, function?.Index);
    }

    public static WasmProblem Of(WasmException error) =>
        error switch
        {
            MalformedModuleException e => new("malformed", e.Reason, e.Offset, null),
            InvalidModuleException e => new(
                "invalid",
                e.Reason,
                e.Offset,
                e.FunctionIndex < 0 ? null : e.FunctionIndex
            ),
            LimitException e => new(
                "limit",
                $"over the limit {e.Limit} = {e.Maximum}",
                e.Offset < 0 ? null : e.Offset,
                null
            ),
            _ => new("refused", error.Message, null, null),
        };

    public string Line(string path) =>
        $"{path}: {Kind}: "
        + $"{Reason}{(Function is { } function ? $", in function {function}" : "")}"
        + $"{(Offset is { } offset ? $", at byte {offset} (0x{offset:x})" : "")}";

    // Wasmtime ends its reason with the place.
    [GeneratedRegex(@" \(at offset 0x([0-9a-f]{1,8})\)$")]
    private static partial Regex Place();
}
