using Egregore.Server.Core.Immunity;
using Egregore.Server.Core.Inputs;
using Egregore.Server.Core.Links;
using Egregore.Server.Core.Replication;
using Egregore.Server.Core.Rollback;
using Egregore.Server.Core.Sessions;
using Egregore.Server.Core.Telemetry;
using Egregore.Server.Core.Zones;
using Egregore.World;

namespace Egregore.Server.Core.Movement;

/// <summary>Creates the parts of a world's netcode, each from those before it. No part takes this class.</summary>
internal sealed class MotionParts
{
    public MotionParts(
        WorldSettings settings,
        Transactor transactor,
        SessionTable sessions,
        SeatTable seats,
        SessionSender sender,
        LinkControl links,
        KickQueue kicks,
        Suspects suspects,
        LoadShedder shedder,
        Downtime downtime,
        WorldLog log,
        AuthorityServices services
    )
    {
        var simulation = transactor.Simulation;
        var time = services.Time;
        var botSeats = settings.Definition.Bot is null ? 0 : BotSeats.CountMax;
        ModuleBotsMax = settings.Game.ActiveModules.Sum(module => module.BotsMax);
        if (settings.IsRollback)
            ModuleBotsMax = Math.Min(ModuleBotsMax, RollbackMatch.BotsMax - botSeats);
        simulation.Tick = settings.Clock.TickAt(time.NowMs());
        simulation.StepFailed = exception => log.RuleFailed("the motion's step", exception);

        Bodies = new SeatBodies(settings, ModuleBotsMax + botSeats, transactor.Simulation, log, time);
        Positions = new PositionStore(settings, transactor);
        var changes = new SeatChanges(settings.Motion, Bodies, Positions, time);
        Moderation = new Moderation(transactor, sessions, services.Reputation, Bodies, changes, kicks, suspects);
        Inputs = new InputReceiver(settings, transactor, changes, Moderation, services.Random);
        Stepped = new SteppedSeats(settings, simulation, changes, Inputs, services.Budgets);
        Corrections = new Corrections(settings, transactor, Stepped, Inputs, Bodies, changes, Positions, log);
        Rewind = new LagCompensation(settings, simulation, sessions, seats);
        // In a rollback room, a player acts in the tick that it sees, so there is nothing to rewind.
        if (settings.IsRollback)
            Rollback = new RollbackMatch(settings, transactor, sessions, sender, Inputs, log, time);
        else
            simulation.Avatars.Rewind = Rewind;

        var pace = new UpdatePace(transactor);
        Neighbours = new NeighbourSender(settings, transactor, sessions, sender, Bodies, pace, links);
        Snapshots = new SnapshotSender(settings, simulation, sessions, Bodies, Inputs, Corrections, shedder);
        Levels = new PredictionLevels(sender, Bodies, pace, Neighbours, links, Rollback, time);
        Seating = new Seating(
            settings,
            transactor,
            sessions,
            seats,
            Bodies,
            Stepped,
            Positions,
            Neighbours,
            Corrections,
            Rollback,
            log,
            downtime
        );
    }

    /// <summary>The most bots that modules may add.</summary>
    public int ModuleBotsMax { get; }

    public SeatBodies Bodies { get; }

    public PositionStore Positions { get; }

    public Moderation Moderation { get; }

    public InputReceiver Inputs { get; }

    public SteppedSeats Stepped { get; }

    public Corrections Corrections { get; }

    public LagCompensation Rewind { get; }

    /// <summary>Null in a replicated world.</summary>
    public RollbackMatch? Rollback { get; }

    public NeighbourSender Neighbours { get; }

    public SnapshotSender Snapshots { get; }

    public PredictionLevels Levels { get; }

    public Seating Seating { get; }
}
