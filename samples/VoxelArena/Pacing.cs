using Egregore;

namespace VoxelArena;

/// <summary>Limits how often a player can dig, build, throw and blast.</summary>
public sealed partial class Pacing : GameSystem
{
    /// <summary>
    /// A player's rate limits. Each action advances a timestamp, and is rejected if that gets too far ahead of the
    /// current time.
    /// </summary>
    [Table(Private = true)]
    public partial record Pace(
        [Key] PeerRef Peer,
        long BusyUntil = 0,
        long CratesUntil = 0,
        long BlastsUntil = 0,
        long BuildingUntil = 0
    );

    /// <inheritdoc/>
    protected override void OnLeave(ReducerContext ctx) => Paces.Delete(ctx.Sender);

    public static Pace PaceOf(ReducerContext ctx) => Paces.Find(ctx.Sender) ?? new Pace(ctx.Sender);

    public static void StorePace(ReducerContext ctx, Pace pace)
    {
        if (!ctx.IsPrediction)
            Paces.Put(pace);
    }

    // Rate-limits a player's actions. Each has a time cost, and unused time allows a burst: a block costs 0.1 s, with a
    // burst of one second.
    public static long BusyUntil(ReducerContext ctx, long busyUntil, long costMs, long burstMs)
    {
        busyUntil = Math.Max(ctx.WorldTimeMs, busyUntil) + costMs;
        if (busyUntil > ctx.WorldTimeMs + burstMs)
            ctx.Reject("Not so fast.");
        return busyUntil;
    }
}
