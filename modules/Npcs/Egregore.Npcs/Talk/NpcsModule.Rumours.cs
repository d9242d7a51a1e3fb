namespace Egregore.Npcs;

/// <content>Rumours. They spread in a loop on the server, so no host can invent or withhold one.</content>
public sealed partial class NpcsModule
{
    private const int RumourIntervalMs = 1_000;
    private const int TellersPerRun = 16;
    private const int HearersMax = 4;
    private const int RumoursPerTeller = 2;

    // A reducer can read 256 positions. This leaves room for many listeners around the last NPC that passes on a
    // rumour.
    private const int PositionsPerRun = 64;

    /// <summary>How near two NPCs must come for a rumour to pass, in units. 0 turns rumours off. Default 4.</summary>
    public double RumourRange { get; init; } = 4;

    /// <summary>For how many seconds an NPC passes on what it has learned. Default 600.</summary>
    public int RumourSeconds { get; init; } = 600;

    /// <summary>An NPC that has news, and when it learned the latest.</summary>
    [Table(Private = true)]
    internal partial record NpcGossip([Key] PeerId Npc, long AtMs);

    [Reducer(EveryMs = RumourIntervalMs)]
    private void SpreadRumours(ReducerContext ctx)
    {
        if (NpcGossips.Count == 0)
            return;
        var sinceMs = ctx.WorldTimeMs - (RumourSeconds * 1_000L);
        var positions = 0;
        foreach (var teller in ctx.Random.Shuffle(NpcGossips.Rows).Take(TellersPerRun))
        {
            if (teller.AtMs < sinceMs || !(RumourRange > 0) || !ctx.IsNpc(teller.Npc))
            {
                NpcGossips.Delete(teller.Npc);
            }
            else if (positions++ < PositionsPerRun && ctx.PositionOf(teller.Npc) is { } at)
            {
                var near = ctx.PeersNear(at, RumourRange);
                positions += near.Count;
                var rumours = Deeds
                    .Of(ctx, teller.Npc)
                    .Where(deed => deed.AtMs >= sinceMs && Deeds.IsNotable(deed))
                    .ToArray();
                foreach (
                    var hearer in ctx
                        .Random.Shuffle(near.Where(id => id != teller.Npc && ctx.IsNpc(id)))
                        .Take(HearersMax)
                )
                {
                    foreach (var deed in ctx.Random.Shuffle(rumours).Take(RumoursPerTeller))
                        Deeds.PassOn(ctx, hearer, deed);
                }
            }
        }
    }
}
