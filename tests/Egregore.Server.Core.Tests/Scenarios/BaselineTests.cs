using Egregore.Tools.Bench;

namespace Egregore.Server.Core.Tests;

public sealed class BaselineTests
{
    [Theory]
    [InlineData("fixed.value", 119, false, "ok")]
    [InlineData("fixed.value", 121, false, "WORSE")]
    [InlineData("fixed.value", 84, true, "ok")]
    [InlineData("fixed.value", 83, true, "WORSE")]
    [InlineData("fixed.ratio", 2, false, "ok")]
    [InlineData("fixed.ratio", 3, false, "WORSE")]
    [InlineData("fixed.gone", 1, false, "WORSE")]
    public async Task A_figure_that_is_a_fifth_worse_is_listed(string name, int figure, bool isLess, string verdict)
    {
        using var output = new StringWriter();

        var exit = await Baseline.CheckAsync(
            [new(name, figure, isLess)],
            [new FixedArea()],
            new("", _ => { }),
            output,
            default
        );

        Assert.StartsWith($"{verdict, -6}{name}", output.ToString(), StringComparison.Ordinal);
        Assert.Equal(verdict == "ok", exit == BenchRunner.ExitOk);
    }

    private sealed class FixedArea : IBenchArea
    {
        public string Name => "fixed";

        public AreaHelp Help => new("", "", 0);

        public IAsyncEnumerable<Measure> RunAsync(BenchContext context, CancellationToken cancellation) =>
            new Measure[]
            {
                new("fixed.value", "", 100, null, null, null, ""),
                new("fixed.ratio", "", 100, "peer", 50, 2, ""),
            }.ToAsyncEnumerable();
    }
}
