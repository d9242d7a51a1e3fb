using System.Net.Http.Json;
using Egregore.Server;
using Egregore.Server.Core.Telemetry;
using Egregore.Server.Core.Tests.Support;
using Egregore.Server.Core.Zones;

namespace Egregore.Client.Tests;

/// <summary>A zone of a single server sheds load while people play.</summary>
public sealed class BusyZoneTests
{
    [Fact]
    [Trait("Suite", "Full")]
    public async Task A_zone_whose_thread_is_busy_slows_its_time()
    {
        var load = new LoadOptions { BusyPercent = 10, BusySeconds = 1 };
        await using var server = await GameServer.StartAsync(
            () => new Quarry(),
            options => options with { ZoneLoad = load }
        );
        await using var ada = await server.JoinAsync("Ada");

        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        while (await ZonesAsync(server) is not [{ Step: nameof(LoadStep.TimeDilation), LagMs: > 400 }, ..])
        {
            limit.Token.ThrowIfCancellationRequested();
            var toil = Task.WhenAll(ada.CallAsync(Quarry.Calls.Toil()), ada.CallAsync(Quarry.Calls.Toil()));
            await GameServer.UntilAsync(() => toil.IsCompleted, [ada]);
        }

        // A reducer that runs later reads an earlier time.
        var calledMs = 0L;
        await GameServer.UntilAsync(() => WageOf(ada) is not null, [ada]);
        for (var stones = 1; WageOf(ada)!.PaidMs >= calledMs - 300; stones++)
        {
            limit.Token.ThrowIfCancellationRequested();
            calledMs = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
            var carry = ada.CallAsync(Quarry.Calls.Carry(1));
            await GameServer.UntilAsync(
                () => carry.IsCompleted && ada.ClientCore.Cache.PendingCount == 0 && WageOf(ada)!.Stones == stones,
                [ada]
            );
        }
    }

    private static Quarry.Wage? WageOf(GameClient client) => client.Table<Quarry.Wage, PeerId>().Find(client.Self);

    private static async Task<ZoneInfo[]> ZonesAsync(GameServer server)
    {
        using var http = server.NewOperator();
        return (await http.GetFromJsonAsync<ZoneInfo[]>("api/zones"))!;
    }
}
