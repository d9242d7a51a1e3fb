using System.Diagnostics;
using System.Diagnostics.Metrics;
using Egregore.Server.Core.Telemetry;
using Egregore.Server.Tests.Support;

namespace Egregore.Server.Tests;

/// <summary>The gauges belong to the server that the process has started last.</summary>
[Collection(nameof(Alone))]
public sealed class RoomMetricsTests
{
    [Fact]
    public async Task Exported_metrics_count_the_players_traffic_and_errors_of_rooms()
    {
        await using var server = await TestServer.StartAsync(game: new StoreGame());
        await using var ada = await TestClient.JoinAsync(server, path: "/ws/red");
        await using var bob = await TestClient.JoinAsync(server, path: "/ws/blue");
        await Assert.ThrowsAsync<InvalidOperationException>(() =>
            server.Worlds.CallAsync(StoreGame.Calls.Fail(""), "red")
        );
        var values = new Dictionary<string, long>();
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument is { IsObservable: true, Meter.Name: ServerMeter.Name })
                listener.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<long>((instrument, value, _, _) => values[instrument.Name] = value);
        listener.Start();

        var since = Stopwatch.StartNew();
        do
        {
            Assert.True(since.Elapsed < TimeSpan.FromSeconds(30), string.Join(", ", values));
            await Task.WhenAll(ada.PingAsync(1), Task.Delay(50));
            listener.RecordObservableInstruments();
        } while (values["egregore.sessions"] < 2 || values["egregore.bytes.out"] == 0);
        Assert.Equal((2, 2, 1), (values["egregore.sessions"], values["egregore.rooms"], values["egregore.errors"]));
    }
}
