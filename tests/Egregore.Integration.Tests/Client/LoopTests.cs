using Egregore.Server.Core.Tests.Support;

namespace Egregore.Client.Tests;

/// <summary>Events, smoothed rows and the server's time in a native client.</summary>
public sealed class LoopTests
{
    [Fact]
    public async Task A_client_gets_typed_events_and_rows_between_two_runs_of_the_loop()
    {
        // A long delay, so that a busy machine still has rows to interpolate.
        await using var server = await GameServer.StartAsync(() => new Horde { DelayMs = 500 });
        await using var ada = await server.JoinAsync("Ada");
        List<string> texts = [];
        var stop = ada.On<Horde.Bang>(bang => texts.Add(bang.Text));
        Assert.Throws<ArgumentException>(() => ada.On<Horde.Monster>(_ => { }));
        _ = ada.CallAsync(Horde.Calls.Spawn(1));
        _ = ada.CallAsync(Horde.Calls.Record("count", 0));
        await GameServer.UntilAsync(() => texts is ["count"], [ada]);

        stop();
        var call = ada.CallAsync(Horde.Calls.Record("find", 0));
        await GameServer.UntilAsync(() => call.IsCompleted && Ahead() % Horde.Stride > 0, [ada]);
        Assert.Equal(["count"], texts);
        Assert.InRange(ada.TimeMs - ada.Table<Horde.Beat, int>().Find(0)!.LastMs, -30_000, 30_000);

        // The table has the last version that is due, from which the smoothed row moves on.
        int Ahead() => ada.Smoothed<Horde.Monster, int>()[0].At.RawX - ada.Table<Horde.Monster, int>().Find(0)!.At.RawX;
    }
}
