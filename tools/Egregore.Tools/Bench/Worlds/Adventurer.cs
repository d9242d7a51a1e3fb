using Egregore.Client.Core;

namespace Egregore.Tools.Bench.Worlds;

/// <summary>
/// Plays Orchard as a person would: it walks to its hunting ground, clicks on a monster, strikes it and picks up the
/// gold. That makes about 44 calls a second for 100 players. <c>world-players.mjs</c> is its thin twin.
/// </summary>
/// <param name="core">Its client.</param>
/// <param name="index">Selects its hunting ground.</param>
/// <param name="call">Calls a reducer.</param>
internal sealed class Adventurer(ClientCore core, int index, Action<ReducerCall> call)
{
    private const int ClickMs = 100;

    public static readonly Position[] Lairs = [.. "sbwk".SelectMany(Valley.Map.Find)];

    private readonly Random _random = new(index);
    private (Position At, long UntilMs) _click;
    private long _decidesAtMs;
    private long _strikesAtMs;

    /// <summary>The hunting grounds are spread evenly over the valley.</summary>
    public static Position GroundOf(int index) => Lairs[index * 97 % Lairs.Length];

    /// <summary>Runs one frame, and returns the input.</summary>
    public ClickToMoveInput Frame(long nowMs)
    {
        if (nowMs >= _decidesAtMs && core.Player.HasBegun)
        {
            _decidesAtMs = nowMs + _random.Next(150, 350);
            Decide(nowMs);
        }

        return nowMs < _click.UntilMs ? ClickToMoveInput.To(_click.At) : default;
    }

    private void Decide(long nowMs)
    {
        var (here, ground, db) = (core.Player.Position, GroundOf(index), core.Cache.Db);
        var fighters = db.Table<Combat.Fighter, PeerId>();
        var prey = core
            .Neighbours.Where(other => other.IsBot && !other.Track.IsEmpty && fighters.Find(other.Peer)?.Health > 0)
            .Select(other => (other.Peer, At: core.World.Motion!.Position(other.Track.Newest)))
            .Where(other => other.At.DistanceTo(ground) < 20 && other.At.DistanceTo(here) < 16)
            .OrderBy(other => other.At.DistanceTo(here))
            .FirstOrDefault();
        if (!prey.Peer.IsNone && prey.At.DistanceTo(here) <= Orchard.Tuning.Strike.Reach)
        {
            if (nowMs < _strikesAtMs)
                return;
            _strikesAtMs = nowMs + Orchard.Tuning.Strike.WaitMs;
            var hero = db.Table<Adventuring.Hero, PeerId>().Find(core.Self);
            call(
                hero is { Apples: > 0 } && fighters.Find(core.Self) is { } own && own.Health < own.HealthMax / 2
                    ? Gathering.Calls.Eat()
                : hero is { Level: >= 2 } && hero.WhirlMs < nowMs + core.ServerOffsetMs ? Skills.Calls.Whirl()
                : Combat.Calls.Strike(prey.Peer)
            );
            return;
        }

        var goal = db.Table<Gathering.Purse, long>().Nearest(here, 8)?.At
            ?? (
                prey.Peer.IsNone
                    ? Position.At(ground.X + _random.Next(-15, 16), ground.Y + _random.Next(-15, 16))
                    : prey.At
            );
        var isWalking = System.Runtime.InteropServices.MemoryMarshal.Read<ClickToMoveState>(core.Player.Now).WayX != 0;
        if (isWalking && (prey.Peer.IsNone || goal.DistanceTo(_click.At) < Orchard.Tuning.Strike.Reach))
            return;
        // A player can click only on the screen.
        var part = Math.Min(1, 16 / Math.Max(1, goal.DistanceTo(here)));
        _click = (
            Position.At(here.X + ((goal.X - here.X) * part), here.Y + ((goal.Y - here.Y) * part)),
            nowMs + ClickMs
        );
    }
}
