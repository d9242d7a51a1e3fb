using Egregore.Authority.Movement;
using Egregore.Testing;
using Egregore.Wire;
using Egregore.World;

namespace Egregore.Scenarios;

/// <summary>
/// Reads the steps that the server computes for one player. It checks them against the rules, and compares them with
/// the positions at which other players have drawn it.
/// </summary>
internal sealed class ServerPath(TestWorld world, IMotion rules)
{
    private readonly MotionClock _clock = new(rules.TickRateHz);
    private readonly byte[] _expected = new byte[rules.StateSizeBytes];
    private readonly Queue<(long Tick, Position? Drawn, Position Viewer, int ViewUnits)> _samples = [];
    private PlayerMotion? _motion;
    private long _tick;

    /// <summary>Called with the start and the end of each step, and the time at which it was due.</summary>
    public Action<PeerId, Position, Position, long>? Stepped { get; set; }

    /// <summary>Steps that do not follow from their input, or that are ahead of the server's clock.</summary>
    public int IllegalSteps { get; private set; }

    /// <summary>Steps at which the server put a batch that strayed too far back onto its dead reckoning.</summary>
    public int SnappedSteps { get; private set; }

    /// <summary>For each sample, the distance from the drawn position to the one that rules see, in units.</summary>
    public List<float> Errors { get; } = [];

    /// <summary>Samples in which the viewer did not draw the player at all.</summary>
    public int Unseen { get; private set; }

    /// <summary>Reads the new steps. Call it at least once a second, while the server runs.</summary>
    public void Follow(PeerId player)
    {
        var motion = world.World(null).Sessions.Find(player)?.Motion;
        if (_motion is not null)
            Read(_motion, player);
        if (motion == _motion)
            return;
        (_motion, _tick) = (motion, 0);
        _samples.Clear();
    }

    /// <summary>
    /// Notes where a viewer draws the player now. It counts if their true distance is within the view.
    /// </summary>
    public void Sample(TestPlayer viewer, TestPlayer player, int viewUnits)
    {
        // The server holds a player's ticks for its measured delay, and may get them a batch later.
        if (_motion is not null && player.IsConnected && viewer.IsConnected)
        {
            _samples.Enqueue(
                (_clock.TickAt(world.NowMs - _motion.Delay.Ms), viewer.Draws(player), viewer.Position, viewUnits)
            );
        }
    }

    /// <summary>Whether a state follows from an earlier one whose input was held.</summary>
    private bool IsReckoned(PlayerMotion motion, PeerId player, long tick)
    {
        for (var first = tick - 2; first >= motion.OldestTick; first--)
        {
            var state = motion.StateAt(first).ToArray();
            for (var next = first + 1; next <= tick; next++)
            {
                var step = new StepContext(world.World(null).Truth.Db, player, _clock.TimeOf(next));
                rules.Step(state, state.AsSpan(^rules.InputSizeBytes..), step, _expected);
                _expected.CopyTo(state, 0);
            }

            if (motion.StateAt(tick).SequenceEqual(state))
                return true;
        }

        return false;
    }

    private void Read(PlayerMotion motion, PeerId player)
    {
        IllegalSteps += motion.Tick > _clock.TickAt(world.NowMs) + Math.Max(1, rules.TickRateHz / 20) ? 1 : 0;
        for (_tick = Math.Max(_tick, motion.OldestTick); _tick < motion.Tick; _tick++)
        {
            var before = motion.StateAt(_tick);
            var after = motion.StateAt(_tick + 1);
            var (from, to) = (rules.Position(before), rules.Position(after));
            if (from == to || _tick + 1 == motion.TeleportTick)
                continue;
            var step = new StepContext(world.World(null).Truth.Db, player, _clock.TimeOf(_tick + 1));
            rules.Step(before, after[^rules.InputSizeBytes..], step, _expected);
            if (rules.Position(_expected) != to)
            {
                if (IsReckoned(motion, player, _tick + 1))
                    SnappedSteps++;
                else
                    IllegalSteps++;
            }

            Stepped?.Invoke(player, from, to, _clock.TimeOf(_tick + 1) + motion.Delay.Ms);
        }

        while (_samples.TryPeek(out var sample) && sample.Tick <= motion.Tick)
        {
            _samples.Dequeue();
            if (sample.Tick < motion.OldestTick)
                continue;
            var actual = rules.Position(motion.StateAt(sample.Tick));
            if (!actual.IsWithinRaw(sample.ViewUnits * 256, sample.Viewer))
                continue;
            if (sample.Drawn is { } drawn)
                Errors.Add((float)actual.DistanceTo(drawn));
            else
                Unseen++;
        }
    }
}
