using Egregore;

/// <summary>Each player has one secret power-up, and gets another after a goal.</summary>
public sealed partial class Powers : GameSystem
{
    private const int DurationTicks = 5 * Football.TicksPerSecond;

    /// <summary>For a few seconds, a player runs faster, kicks harder, or is larger.</summary>
    public enum Power : byte
    {
        None,
        Sprint,
        Cannon,
        Giant,
    }

    /// <summary>Only its owner knows which power-up it has.</summary>
    [Table]
    public partial record PowerUp([Key, Owner] PeerId Player, Power Power);

    /// <summary>What a seat's last player has left behind, so that rejoining grants no new power-up.</summary>
    [Table(Private = true)]
    public partial record Locker([Key] int Seat, Power Power);

    public static void ReplaceUsed(ReducerContext ctx)
    {
        foreach (var used in PowerUps.Rows.Where(powerUp => powerUp.Power == Power.None))
            PowerUps.Put(used with { Power = Draw(ctx) });
    }

    protected override void OnJoin(ReducerContext ctx)
    {
        if (ctx.IsBot(ctx.Sender) || PowerUps.Contains(ctx.Sender))
            return;
        var locker = Lockers.Find(Seating.SeatOf(ctx.Sender));
        PowerUps.Put(new PowerUp(ctx.Sender, locker?.Power ?? Draw(ctx)));
    }

    protected override void OnLeave(ReducerContext ctx)
    {
        if (ctx.IsBot(ctx.Sender))
            return;
        Lockers.Put(new Locker(Seating.SeatOf(ctx.Sender), PowerUps.Find(ctx.Sender)!.Power));
        PowerUps.Delete(ctx.Sender);
    }

    /// <summary>It reads a secret, so it runs on the server, and clients get the changed disc.</summary>
    [Reducer]
    private void UsePower(ReducerContext ctx)
    {
        if (PowerUps.Find(ctx.Sender) is not { Power: not Power.None } owned)
            throw ctx.Reject("You get another power-up after the next goal.");
        PowerUps.Put(owned with { Power = Power.None });

        var disc = Movement.DiscOf(Seating.SeatOf(ctx.Sender));
        Movement.Discs.Put(disc with { Power = owned.Power, PowerTicks = DurationTicks });
    }

    private static Power Draw(ReducerContext ctx) => ctx.Random.Pick([Power.Sprint, Power.Cannon, Power.Giant]);
}
