using Egregore;
using Egregore.Physics;
using static Entrants;
using static Racing;

/// <summary>The level's areas: checkpoints, bounce pads, and the hazards that send a racer back.</summary>
public sealed class Triggers : GameSystem
{
    private const int BounceSpeed = 16;

    /// <summary>A bounced racer counts as long airborne, so that it cannot jump as well.</summary>
    private const int BounceAirMs = 1_000;

    protected override void OnEnter(ReducerContext ctx, Area area)
    {
        if (Racers.Find(ctx.Sender) is not { } racer || Races.Find(0) is not { } race)
            return;
        var checkpoint = Course.Of(race.Round).Checkpoints.IndexOf(area);
        if (checkpoint >= 0)
            Pass(ctx, race, racer, checkpoint);
        else if (area.Name.StartsWith("Pad", StringComparison.Ordinal))
            Bounce(ctx, racer);
        else
            Fall(ctx, racer);
    }

    private static void Pass(ReducerContext ctx, Race race, Racer racer, int checkpoint)
    {
        if (race.Phase != Phase.Running || checkpoint <= racer.Checkpoint)
            return;
        racer = racer with { Checkpoint = checkpoint };
        Racers.Put(racer);
        if (Course.Of(race.Round).IsFinish(checkpoint))
            Placings.CrossFinishLine(ctx, racer);
        else
            ctx.Emit(new Stunt(racer.Seat, Deed.Checkpoint));
    }

    private static void Bounce(ReducerContext ctx, Racer racer)
    {
        ctx.Emit(new Stunt(racer.Seat, Deed.Bounce));
        ctx.Change<CharacterState>(racer.Player, state =>
            state with
            {
                RawVelocityY = BounceSpeed * Position.RawPerUnit,
                AirMs = BounceAirMs,
            }
        );
    }

    private static void Fall(ReducerContext ctx, Racer racer)
    {
        ctx.Emit(new Stunt(racer.Seat, Deed.Fall));
        Racing.PutAtCheckpoint(ctx, racer);
    }
}
