using Egregore.Wire;
using Egregore.World;

namespace Egregore.Peer;

/// <summary>
/// Draws a neighbour where it sees itself at this moment. The ticks that have not arrived yet are extrapolated with its
/// last input. If the neighbour did something else, the drawn position glides over to it.
/// </summary>
internal sealed class Interpolation(IMotion motion, MotionTrack track, Database world, PeerId player)
{
    /// <summary>The picture makes up for a lead that changed at this part of the time that passes.</summary>
    private const double LeadPace = 0.05;

    /// <summary>After this long, about a third of an error is left.</summary>
    private const double SlideMs = 50;

    /// <summary>An error of more than four units is a teleport, and is not smoothed.</summary>
    private const double SlideMax = 1_024;

    private const int AheadMsMax = 750;

    /// <summary>Two players' estimates of the server's clock may differ by this much.</summary>
    private const int AheadOfClockMsMax = 50;

    private readonly double _tickMs = 1000.0 / motion.TickRateHz;
    private readonly byte[] _shown = new byte[motion.StateSizeBytes];
    private byte[] _before = new byte[motion.StateSizeBytes];
    private byte[] _ahead = new byte[motion.StateSizeBytes];
    private uint _newest;
    private int _ticksAhead;
    private long _ownTick;
    private double _leadMs;
    private double _shownMs = double.NaN;
    private ShownPosition _off;

    /// <summary>The part of a smoothed error that is left after a time.</summary>
    public static double ErrorLeftAfter(double passedMs) => SlideMs / (SlideMs + passedMs);

    /// <summary>An error, or none if it is too large to glide over.</summary>
    public static ShownPosition Smoothed(ShownPosition error) => error.Length > SlideMax ? default : error;

    /// <summary>Where the neighbour is to be shown.</summary>
    /// <param name="nowMs">The host's clock.</param>
    /// <param name="lagMs">How long its states are under way.</param>
    /// <param name="ownTick">This player's newest tick.</param>
    /// <param name="place">Where.</param>
    /// <param name="state">
    /// The state that it is coming to, with interpolated <c>[Smooth]</c> fields; valid until the next call.
    /// </param>
    /// <returns>False while nothing is known.</returns>
    public bool TryShow(double nowMs, double lagMs, long ownTick, out ShownPosition place, out ReadOnlySpan<byte> state)
    {
        place = default;
        state = default;
        if (track.IsEmpty)
            return false;
        var passedMs = double.IsNaN(_shownMs) ? double.PositiveInfinity : Math.Max(0, nowMs - _shownMs);
        (_shownMs, _ownTick) = (nowMs, ownTick);
        var leadMs = Math.Clamp(lagMs, 0, ProtocolLimits.LeadMsMax);
        _leadMs += Math.Clamp(leadMs - _leadMs, -LeadPace * passedMs, LeadPace * passedMs);
        var tick = track.TickAt(nowMs) + (_leadMs / _tickMs) - 1;
        // A neighbour that sends one state early must not be extrapolated into the future.
        var present = (double)track.NewestTick + (int)((uint)ownTick - track.NewestTick);
        tick = Math.Min(tick, present + (AheadOfClockMsMax / _tickMs));

        ShownPosition? foretold =
            _ticksAhead > 0 && track.NewestTick != _newest && passedMs < AheadMsMax ? Extrapolate(tick) : null;
        if (track.NewestTick != _newest)
            (_newest, _ticksAhead) = (track.NewestTick, 0);
        place = tick > _newest ? Extrapolate(tick) : Between(tick);
        state = _shown;
        Slide(foretold, place, passedMs);
        place += _off;
        return true;
    }

    private ShownPosition Between(double tick)
    {
        track.Around(tick, out var older, out var newer, out var fraction);
        return Mix(older, newer, fraction);
    }

    /// <summary>
    /// Past the newest state, the game's rule goes on for a moment with that state's input; then the player stands
    /// still.
    /// </summary>
    private ShownPosition Extrapolate(double tick)
    {
        if (_ticksAhead == 0)
            track.Newest.CopyTo(_ahead);
        var ahead = tick - _newest;
        while (_ticksAhead < Math.Min(Math.Ceiling(ahead), AheadMsMax * motion.TickRateHz / 1_000))
        {
            _ticksAhead++;
            (_before, _ahead) = (_ahead, _before);
            var timeMs = new MotionClock(motion.TickRateHz).TimeOf(MotionClock.Expand(_newest, _ownTick) + _ticksAhead);
            try
            {
                using var scope = motion.BeginStep(world);
                var input = _before.AsSpan(^motion.InputSizeBytes..);
                motion.Step(_before, input, new StepContext(world, player, timeMs), _ahead);
            }
            // The state and the input are a stranger's. The server logs the exception.
            catch (Exception e) when (e is not OutOfMemoryException)
            {
                _before.CopyTo(_ahead, 0);
            }
        }

        return Mix(_before, _ahead, Math.Clamp(ahead - _ticksAhead + 1, 0, 1));
    }

    private void Slide(ShownPosition? foretold, ShownPosition place, double passedMs)
    {
        _off *= ErrorLeftAfter(passedMs);
        // In a long frame, most of the glide has passed already.
        if (foretold is { } was)
            _off += Smoothed(was - place) * ErrorLeftAfter(Math.Max(0, passedMs - SlideMs));
        _off = Smoothed(_off);
    }

    private ShownPosition Mix(ReadOnlySpan<byte> from, ReadOnlySpan<byte> to, double fraction)
    {
        to.CopyTo(_shown);
        motion.Interpolate(from, fraction, _shown);
        return ShownPosition.Between(motion.Position(from), motion.Position(to), fraction);
    }
}
