using System.Collections.Immutable;
using System.Runtime.InteropServices;
using Egregore.Protocol;

namespace Egregore.Client.Core;

/// <summary>Decides at which time each neighbour is drawn, and reports those times for lag compensation.</summary>
internal sealed class NeighbourView(
    ClientContext context,
    ServerSession server,
    NeighbourTable neighbours,
    InputExchanges? exchanges,
    OwnMotion own,
    RollbackClient? rollback
)
{
    // A game without lag compensation extrapolates other players over at most this long, in milliseconds.
    private const int ExtrapolatedMsMax = 150;

    // Without lag compensation, a replicated world sends near players this often.
    private const int NearIntervalMs = 250;

    // A player walks a small part of its width in this time.
    private const int SoonerToleranceMs = 8;

    /// <summary>How far behind the server's clock a player without a link is drawn, in milliseconds.</summary>
    public double UnlinkedDelayMs => DrawDelayMs(linkedMs: double.PositiveInfinity, isBot: false);

    private bool HasLagCompensation => context.Motion.RewindMs > 0 && !context.World.IsRollback;

    /// <inheritdoc cref="ClientCore.TryShow"/>
    public bool TryShow(Neighbour neighbour, double nowMs, out ShownPosition position, out ReadOnlySpan<byte> state)
    {
        position = default;
        state = default;
        if (neighbour.Track.IsEmpty)
            return false;
        var offsetMs = context.IsRollback ? rollback!.DrawnOffsetMs(nowMs) : server.OffsetMs - DrawDelayMs(neighbour);
        position = neighbour.Track.Show(nowMs, offsetMs, out state);
        return true;
    }

    /// <summary>How far behind the server's clock a neighbour is drawn, in milliseconds.</summary>
    /// <remarks>
    /// A shot is tested against the server's history. So with lag compensation, a neighbour is drawn with the delay at
    /// which its authoritative states arrive, up to the server's rewind limit. Other games extrapolate players to the
    /// present.
    /// </remarks>
    private double DrawDelayMs(Neighbour neighbour, bool usesLink = true)
    {
        var isLinked = usesLink && neighbour.Exchange == ExchangeState.Ahead;
        var linkedMs = isLinked ? exchanges!.Find(neighbour.Peer)!.ArrivalMs : double.PositiveInfinity;
        return DrawDelayMs(linkedMs, neighbour.IsBot);
    }

    /// <param name="linkedMs">How long after their tick the player's inputs arrive over a link.</param>
    /// <param name="isBot">A bot is not extrapolated.</param>
    private double DrawDelayMs(double linkedMs, bool isBot)
    {
        var tickMs = 1_000.0 / context.Motion.TickRateHz;
        var knownMs =
            Math.Max(0, server.RttMs / 2)
            + (Math.Ceiling((double)context.Motion.TickRateHz / server.SendRateHz) * tickMs);
        // The peer chooses when its inputs arrive, so that can only shorten the delay.
        knownMs = Math.Min(knownMs, linkedMs + tickMs);
        knownMs += ProtocolLimits.JitterMs + server.PauseMs;
        if (context.Budget.Level != PredictionLevel.Full && !HasLagCompensation)
            return knownMs + (context.World.IsRollback ? 0 : NearIntervalMs);
        var leadMs = own.Lead.OffsetMs - server.OffsetMs;
        return Math.Max(
            0,
            context.Motion.RewindMs > 0
                ? Math.Min(knownMs, context.Motion.RewindMs - leadMs)
                : knownMs - (isBot ? 0 : ExtrapolatedMsMax)
        );
    }

    /// <summary>For shots that are inputs: how much sooner than the server each link shows its player.</summary>
    public ImmutableArray<SeenPlayer> LinkedPlayers()
    {
        if (!HasLagCompensation)
            return [];
        List<SeenPlayer> linked = [];
        foreach (var neighbour in neighbours.All)
        {
            var soonerMs = neighbour.ReportedSoonerMs = SoonerMs(neighbour);
            if (soonerMs > 0 && linked.Count < ProtocolLimits.SeenPlayersMax)
                linked.Add(new SeenPlayer(neighbour.Handle, soonerMs));
        }

        return [.. linked];
    }

    /// <summary>Whether <see cref="LinkedPlayers"/> is stale. A rival could cause that, to make shots miss.</summary>
    public bool HaveLinksChanged()
    {
        for (var i = 0; HasLagCompensation && i < neighbours.All.Count; i++)
        {
            if (Math.Abs(SoonerMs(neighbours.All[i]) - neighbours.All[i].ReportedSoonerMs) > SoonerToleranceMs)
                return true;
        }

        return false;
    }

    private short SoonerMs(Neighbour neighbour)
    {
        if (neighbour is { Exchange: ExchangeState.None, ReportedSoonerMs: 0 })
            return 0;
        var drawnMs = (server.OffsetMs - neighbour.Track.DrawnOffsetMs) ?? DrawDelayMs(neighbour);
        return (short)Math.Clamp(DrawDelayMs(neighbour, usesLink: false) - drawnMs, 0, context.Motion.RewindMs);
    }

    /// <summary>
    /// For lag compensation: the moments at which the last frame showed the players that a call names, and the nearest.
    /// </summary>
    public ImmutableArray<SeenPlayer> DrawnPlayers(ReducerCall call, long nowMs, int delayMs)
    {
        const int FrameMsMax = 100;
        if (!HasLagCompensation)
            return [];
        var seen = new List<(double Distance, SeenPlayer Player)>();
        foreach (var neighbour in neighbours.All)
        {
            var track = neighbour.Track;
            if (
                neighbour.Handle == 0
                || (track.DrawnMs(nowMs - FrameMsMax) is null && !TryShow(neighbour, nowMs, out _, out _))
            )
            {
                continue;
            }
            var agoMs = context.Clock.TimeOf(own.Tick + 1) - track.DrawnMs(0)!.Value;
            // Nearer players must not push the target out of the list.
            var isNamed = call.Arguments.Span.IndexOf(MemoryMarshal.AsBytes([neighbour.Peer.Low])) >= 0;
            var distance = isNamed ? -1 : own.Position.DistanceTo(context.Motion.Position(track.Newest));
            var index = seen.FindIndex(other => other.Distance > distance);
            var player = Seen(neighbour.Handle, agoMs);
            seen.Insert(index < 0 ? seen.Count : index, (distance, player));
        }

        // Handle 0 stands for the rows.
        var rowsAgoMs = context.Clock.TimeOf(own.Tick + 1) - (nowMs + server.OffsetMs) + (server.RttMs / 2) + delayMs;
        return [Seen(0, rowsAgoMs), .. seen.Take(ProtocolLimits.SeenPlayersMax - 1).Select(one => one.Player)];

        static SeenPlayer Seen(ushort handle, double agoMs) =>
            new(handle, (short)Math.Clamp(Math.Round(agoMs), 0, short.MaxValue));
    }
}
