using System.Diagnostics.Metrics;
using System.Text.RegularExpressions;
using Egregore.EndToEnd.Tests;
using Egregore.Server.Core.Telemetry;

namespace Egregore.Server.Tests;

/// <summary>
/// The alerts and the Grafana dashboard in the <c>deploy</c> folder query only metrics that the server exports.
/// </summary>
public sealed partial class DashboardFilesTests
{
    [Theory]
    [InlineData("alerts.yaml")]
    [InlineData("grafana.json")]
    public void Metrics_have_the_names_that_prometheus_gives_them(string file)
    {
        var sent = new HashSet<string>();
        using var listener = new MeterListener
        {
            InstrumentPublished = (instrument, _) =>
            {
                if (instrument.Meter.Name == ServerMeter.Name)
                    sent.UnionWith(NamesOf(instrument));
            },
        };
        Assert.NotNull(ServerMeter.Meter);
        Assert.NotNull(Payments.Server.Upkeep.OpenAlerts);
        listener.Start();

        var referenced = Figure().Matches(File.ReadAllText(Path.Combine(Guide.Root(), "deploy", file)));
        Assert.True(referenced.Count >= 4);
        Assert.All(referenced, match => Assert.Contains(match.Value, sent));
    }

    /// <summary>Translates OpenTelemetry's names and units as Prometheus does.</summary>
    private static IEnumerable<string> NamesOf(Instrument instrument)
    {
        var unit = Annotation().Replace(instrument.Unit ?? "", "");
        var name =
            instrument.Name.Replace('.', '_')
            + unit switch
            {
                "s" => "_seconds",
                "ms" => "_milliseconds",
                "%" => "_percent",
                "By" => "_bytes",
                "By/s" => "_bytes_per_second",
                "/s" => "_per_second",
                _ => "",
            };
        return instrument switch
        {
            Counter<long> or ObservableCounter<long> or ObservableCounter<double> => [name + "_total"],
            Histogram<double> => [name + "_bucket"],
            _ => [name],
        };
    }

    [GeneratedRegex(@"\begregore_\w+")]
    private static partial Regex Figure();

    [GeneratedRegex(@"\{.*?\}")]
    private static partial Regex Annotation();
}
