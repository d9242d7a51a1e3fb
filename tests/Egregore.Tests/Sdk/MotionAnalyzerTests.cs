using System.Globalization;
using Egregore.Generator;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Egregore.Tests;

public sealed class MotionAnalyzerTests
{
    [Theory]
    [InlineData("char Key", "Pad.Key is a char")]
    [InlineData("int? Slot", "Pad.Slot is a int?")]
    [InlineData("(int, byte) Pair", "Pad.Pair is")]
    [InlineData("TimeSpan Held", "Pad.Held is")]
    [InlineData("byte A, Vector4 B, Vector4 C, Vector4 D, Vector3 E", "have 76 bytes")]
    public async Task The_build_refuses_an_input_that_cannot_be_sent(string fields, string message) =>
        Assert.Contains(message, Assert.Single(await AnalyzeAsync(fields)), StringComparison.Ordinal);

    [Fact]
    public async Task Nested_structs_and_padding_are_allowed() =>
        Assert.Empty(await AnalyzeAsync("bool A, Vector2 B, Stick C, Aim D, DayOfWeek E, Position F, double G"));

    private static async Task<IEnumerable<string>> AnalyzeAsync(string fields)
    {
        var code = $"using System.Numerics; record struct Pad({fields}); class C {{ object M = new Controls<Pad>(); }}";
        var errors = await GameCompilation.Of(code).WithAnalyzers([new MotionAnalyzer()]).GetAnalyzerDiagnosticsAsync();
        return errors.Select(error => error.GetMessage(CultureInfo.InvariantCulture));
    }
}
