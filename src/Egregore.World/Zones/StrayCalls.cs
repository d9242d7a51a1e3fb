using Egregore.Protocol;

namespace Egregore.World.Zones;

/// <summary>
/// Passes a scheduled call on to the zone in which it writes. It travels exactly once, in the handoff of a carrier:
/// a made-up player who owns nothing else. Each pair of zones reuses a few carriers, since each costs a row for good.
/// </summary>
internal sealed class StrayCalls(Transactor transactor, ZoneMap map, PlayerHandoffs players)
{
    /// <summary>A call that comes to one zone more often goes in circles, because it writes in two.</summary>
    private const int VisitsMax = 4;

    private const int CarriersMax = 16;

    /// <summary>While it cannot leave, the call is tried here again after this time.</summary>
    private const int RetryMs = 1_000;

    /// <summary>Starts a carrier's handoff.</summary>
    public Action<PeerId, ZoneId> Send { get; set; } = static (_, _) => { };

    /// <summary>False for a carrier that the next zone has lately refused.</summary>
    public Func<PeerId, bool> MayLeave { get; set; } = static _ => false;

    /// <param name="call">A call that has failed at a border.</param>
    /// <param name="zone">Where it wanted to write.</param>
    /// <param name="isEarly">Whether the rows are still on their way there, so that it would come back.</param>
    /// <returns>None, or why the call stays as it is. Unless storage has failed, it can run nowhere.</returns>
    public RefusalCode Forward(ScheduledCall call, ZoneId zone, bool isEarly)
    {
        var here = BitsOf(map.Here);
        var path =
            isEarly ? [here]
            : call.Path is [.., var last] && last == here ? call.Path
            : [.. call.Path, here];
        if (path.Count(one => one == here) > VisitsMax)
            return RefusalCode.Rejected;
        var carriers = Enumerable.Range(0, isEarly ? 0 : CarriersMax).Select(number => CarrierTo(zone, number));
        var carrier = carriers.FirstOrDefault(IsFree);
        var outcome = transactor.Write(() =>
        {
            transactor.Db.Unschedule(ScheduledCalls.IdOf(call));
            if (!carrier.IsNone)
                players.Put(carrier, players.WhereIs(carrier)?.Number ?? 0, zone: "");
            var atMs = carrier.IsNone ? transactor.WorldTimeMs + RetryMs : call.At;
            transactor.Context.AddCall(call with { At = atMs, Path = path }, carrier);
        });
        if (outcome.Code == RefusalCode.None && !carrier.IsNone)
            Send(carrier, zone);
        return outcome.Code;
    }

    private static uint BitsOf(ZoneId zone) => ((uint)(ushort)zone.X << 16) | (ushort)zone.Z;

    private PeerId CarrierTo(ZoneId zone, int number) => Residents.IdIn(map.Here, ((ulong)number << 32) | BitsOf(zone));

    private bool IsFree(PeerId carrier) => players.WhereIs(carrier) is not { Handoff.Length: > 0 } && MayLeave(carrier);
}
