using Egregore.Client.Core;
using Egregore.World;
using Egregore.World.Rollback;

namespace Egregore.Tools.Bench.Lines;

/// <summary>Finds the frame in which one Football player's state first includes each change of a rival.</summary>
internal sealed class Screen
{
    private readonly ClientCore _core;
    private readonly Dictionary<PeerId, Rival> _rivals;
    private readonly List<(InputChange Change, bool IsFromLink)> _undrawn = [];

    public Screen(ClientCore core, IEnumerable<LinesPlayer> players)
    {
        _core = core;
        _rivals = players.Where(one => one.Core != core).ToDictionary(one => one.Core.Self, one => new Rival(one));
        var discs = (TableDefinition<Movement.Disc, int>)core.Cache.Db.Table<Movement.Disc, int>().Definition;
        if (core.Rollback is { } rollback)
            rollback.Replica.Stepped += (player, state, _) => OnStepped(rollback.Replica, player, state);
        else
            core.Cache.Watch(discs, OnDisc);
    }

    public List<Outcome> Outcomes { get; } = [];

    public void Draw(long nowUs)
    {
        foreach (var (change, isFromLink) in _undrawn)
            Outcomes.Add(new Outcome(change.PressedUs, (nowUs - change.PressedUs) / 1_000.0, isFromLink));
        _undrawn.Clear();
    }

    private void OnStepped(Replica replica, PeerId player, byte[] state)
    {
        if (!_rivals.TryGetValue(player, out var rival))
            return;
        var (tick, input) = (replica.Tick, LinesPlayer.Pack(state.AsSpan(^_core.Rules.InputSizeBytes)));
        rival.Inputs[tick % rival.Inputs.Length] = input;
        if (input == rival.Inputs[(tick - 1) % rival.Inputs.Length])
            return;
        for (var count = rival.Player.CountUpTo(rival.Seen, tick, input); rival.Seen < count; rival.Seen++)
            _undrawn.Add((rival.Player.Changes[rival.Seen], rival.Seen == count - 1 && tick > replica.ConfirmedTick));
    }

    private void OnDisc(Movement.Disc? before, Movement.Disc? disc)
    {
        // A predicted disc moves without news from the server.
        if (disc?.Player == _core.Self || _core.Cache.Predictor.Linked.Exists(seat => seat.Id == disc?.Player))
            return;
        var tick = _core.Clock.TickAt(_core.Cache.Timing.AtMs);
        foreach (var rival in _rivals.Values)
        {
            var changes = rival.Player.Changes;
            for (; rival.Seen < changes.Count && changes[rival.Seen].RanTick <= tick; rival.Seen++)
                _undrawn.Add((changes[rival.Seen], false));
        }
    }

    private sealed record Rival(LinesPlayer Player)
    {
        /// <summary>The inputs with which the newest ticks have last run.</summary>
        public UInt128[] Inputs { get; } = new UInt128[InputHistory.TicksMax];

        public int Seen { get; set; }
    }
}

/// <summary>One change, as one rival saw it.</summary>
/// <param name="PressedUs">When the player made it.</param>
/// <param name="DelayMs">The time until the rival's frame.</param>
/// <param name="IsFromLink">Whether the rival ran it before the server's copy had arrived.</param>
internal readonly record struct Outcome(long PressedUs, double DelayMs, bool IsFromLink);
