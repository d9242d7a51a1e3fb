using Egregore.Npcs;

namespace Tour.Host;

/// <summary>Puts bees into a room, and reports where each of them thought last.</summary>
internal sealed class NpcsScene(EgregoreWorlds worlds, string room) : IScene
{
    private const int ReportMs = 250;

    private static readonly string[] Names = ["Amber", "Buzz", "Clover", "Dot"];

    public async Task RunAsync(Func<object, Task> report, CancellationToken cancel)
    {
        try
        {
            foreach (var name in Names)
                await worlds.CallAsync(TourGame.Calls.AddBee(name), room);
            while (true)
            {
                var minds = await worlds.RowsAsync<NpcsModule.NpcStatus>(room);
                await report(new { room, Hosts = minds.ToDictionary(mind => $"{mind.Id}", mind => mind.Host) });
                await Task.Delay(ReportMs, cancel);
            }
        }
        finally
        {
            await worlds.CallAsync(TourGame.Calls.RemoveBees(), room);
        }
    }
}
