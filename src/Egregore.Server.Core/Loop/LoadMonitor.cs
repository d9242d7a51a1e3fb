using Egregore.Server.Core.Sessions;
using Egregore.Server.Core.Telemetry;
using Egregore.Server.Core.Zones;
using Egregore.World;

namespace Egregore.Server.Core.Loop;

/// <summary>Measures how busy a world's loop is, and passes that to the parts that shed load.</summary>
/// <remarks>Belongs to the world's loop.</remarks>
internal sealed class LoadMonitor(
    WorldSettings settings,
    Transactor transactor,
    WorldLoop loop,
    SessionTable sessions,
    LoadShedder shedder,
    ZoneRunner? zone,
    RoomPace? pace,
    WorldLog log
)
{
    private int _lateTicks;

    public void TickDone() => _lateTicks += loop.Clock.IsDue ? 1 : 0;

    /// <summary>Call it once a second.</summary>
    public void Measure(long nowMs)
    {
        var percent = loop.TakeLoadPercent();
        var before = shedder.Step;
        var players = zone?.CountPlayers(nowMs) ?? sessions.Count;
        shedder.Measure(percent, players, latePercent: 100 * _lateTicks / settings.Options.TickRateHz);
        _lateTicks = 0;
        transactor.Replicator.DistantRowsMs = shedder.DistantMs;
        zone?.Load.Report(players, nowMs);
        pace?.Update(percent, nowMs);

        var step = shedder.Step;
        if (step > LoadStep.Normal)
            ServerMeter.SheddingSeconds.Add(1);
        if (step == before)
            return;
        ServerMeter.ZoneSteps.Add(1, new KeyValuePair<string, object?>("step", step.ToString()));
        var level = step > before ? LogLevel.Warning : LogLevel.Information;
        log.LogStep(level, settings.Name, shedder.LoadPercent, before, step);
    }
}
