using Egregore.Simulator.Checkers;

namespace Egregore.Simulator;

/// <summary>Plays a script on the production cores, and checks every <see cref="Property"/>.</summary>
internal sealed class Run
{
    // Longer than any timeout, grace period or timer that a script can have started. The longest is the minute for
    // which a player stays in its zone after the next one has refused it.
    private const double SettleSecondsMax = 70;
    private const double CheckEverySeconds = 0.25;

    // Longer than any series of timers, and than a room is stored after that.
    private const int LastDays = 200;

    private readonly Stage _stage;
    private readonly RunLog _log;
    private readonly DeterministicRandom _random;

    private Run(Script script, RunLog log)
    {
        _stage = new Stage(script.Seed, script.Features, log);
        _log = log;
        _random = new(script.Seed);
    }

    /// <summary>The same script always gives the same log.</summary>
    public static RunLog Play(Script script)
    {
        var log = new RunLog();
        foreach (var feature in Matrix.Each.Where(feature => script.Features.Has(feature)))
            log.Count($"runs with {feature}");
        try
        {
            new Run(script, log).Play(script.Steps);
        }
#pragma warning disable CA1031 // Any exception is a result.
        catch (Exception exception)
#pragma warning restore CA1031
        {
            log.Fail(Failure.Of(exception));
        }

        return log;
    }

    private void Play(Step[] steps)
    {
        foreach (var step in steps.TakeWhile(_ => _log.Failure is null))
            step.Action.Play(new Turn(_stage, _stage.Devices[step.Device], new DeterministicRandom(step.Seed)));
        if (_log.Failure is null)
            Finish();
    }

    private void Finish()
    {
        var server = new ServerRows(_stage.World, _stage.EndedRooms);
        var agreement = new AgreementChecker(_stage.World, _stage.Features, _stage.Operator, server);
        _log.Tell("(the faults stop)");
        _stage.EndFaults();

        Eventually(() => server.FindClosedWorld() ?? FindLastingHandoff(server) ?? FindLastingTimer(server));
        foreach (var device in _stage.HonestDevices)
            Eventually(() => agreement.Check(device));
        if (_log.Failure is not null)
            return;
        _log.Tell("(everybody plays)");
        _stage.PlayOnce();
        Eventually(_stage.Ledger.FindUnansweredProbe);
        Eventually(new OperatorChecker(_stage, server).Check);
        Eventually(() =>
            SessionChecker.Check(server) ?? server.FindPlayerInTransit() ?? server.FindUnstoredTransaction()
        );
        Eventually(() => _stage.Machine.Overseas?.Compare(_stage.World));
        if (server.HasRefusedHandoffs)
            _log.Count("runs with a refused handoff");
        _log.Fail(_stage.Ledger.Check(server) ?? ArchiveChecker.Check(server) ?? server.FindDistantZone());
        if (_log.Failure is not null)
            return;
        ProbePromises(server, agreement);
        if (_log.Failure is not null)
            return;
        if (_stage.Features.Has(Features.Months))
            PassMonths(server);
        _log.Tell("(the last kill)");
        var before = server.DurableRows();
        _stage.Machine.Restart(kill: true, downSeconds: 0);
        _log.Fail(ReplayChecker.CheckRecovery(before, server) ?? ReplayChecker.CheckJournals(_stage.World));
    }

    /// <summary>These checks take time, so a run has only some of them.</summary>
    private void ProbePromises(ServerRows server, AgreementChecker agreement)
    {
        _log.Tell("(somebody chats)");
        _log.Fail(ChatChecker.Check(_stage, _random));
        if (_random.Chance(1, 2))
        {
            _log.Tell("(strangers break the protocol)");
            _log.Fail(ProtocolChecker.Check(_stage.World, room: "", _random));
            Eventually(() => SeatChecker.CheckCalm(server));
        }
        else
        {
            _log.Tell("(a planned stop)");
            var stop = new StopChecker(_stage, server);
            _stage.Machine.Restart(kill: false, downSeconds: 0);
            Eventually(stop.Check);
            foreach (var device in _stage.HonestDevices)
                Eventually(() => agreement.Check(device));
        }

        Eventually(() => server.FindPlayerInTransit() ?? server.FindUnstoredTransaction());
    }

    private void PassMonths(ServerRows server)
    {
        _log.Tell("(months pass)");
        _stage.Skip(TimeSpan.FromDays(LastDays));
        Eventually(server.FindAwakeRoom);
        _log.Fail(TimerChecker.CheckLongTimers(server));
        Eventually(() => server.FindPlayerInTransit() ?? server.FindUnstoredTransaction());
        _log.Fail(_stage.Ledger.Check(server));
    }

    /// <summary>A player whose key is taken in both zones has to wait, so the game gives that key up.</summary>
    private static Failure? FindLastingHandoff(ServerRows server)
    {
        foreach (var world in server.WorldsWithRefusedHandoffs)
            world.Parts.Accounts.CallAs(device: default, address: "", Mischief.Calls.Discard(), _ => { });
        return server.FindPlayerInTransit();
    }

    /// <summary>An effect that has failed waits for the operator.</summary>
    private Failure? FindLastingTimer(ServerRows server)
    {
        _stage.Operator.RetryEffects();
        return TimerChecker.Check(server);
    }

    /// <summary>Lets time pass until a check holds. Rules keep running, so it need not hold at every instant.</summary>
    private void Eventually(Func<Failure?> check)
    {
        for (var seconds = 0.0; _log.Failure is null && check() is { } failure; seconds += CheckEverySeconds)
        {
            if (seconds >= SettleSecondsMax)
                _log.Fail(failure);
            _stage.World.Advance(CheckEverySeconds);
        }
    }
}
