using Egregore.World;

namespace Egregore.Peer;

/// <summary>
/// Shows a neighbour where it sees itself at this moment, although its states were under way for a while. What has not
/// arrived yet, the game's rule foretells from what the player held down; if the player did something else, the picture
/// slides over to it.
/// </summary>
/// <remarks>The host's thread, as for <see cref="ClientCore"/>.</remarks>
public sealed class Interpolation(IMotion motion, MotionTrack track, Database world)
{
    /// <summary>Whose states take longer than this is shown in the past.</summary>
    private const double LeadMsMax = 100;

    /// <summary>The picture makes up for a lead that changed at this part of the time that passes.</summary>
    private const double LeadPace = 0.05;

    /// <summary>After so long, about a third of a wrong foretelling is left.</summary>
    private const double SlideMs = 50;

    /// <summary>Who is more than four blocks off was put there, and does not slide.</summary>
    private const double SlideMax = 1_024;

    private const int AheadMsMax = 750;

    private readonly double _tickMs = 1000.0 / motion.TickRateHz;
    private byte[] _before = new byte[motion.StateSizeBytes];
    private byte[] _ahead = new byte[motion.StateSizeBytes];
    private uint _newest;
    private int _ticksAhead;
    private double _leadMs;
    private double _shownMs = double.NaN;
    private ShownPosition _off;

    /// <summary>Where the neighbour is to be shown.</summary>
    /// <param name="nowMs">The host's clock.</param>
    /// <param name="lagMs">How long its states are under way, as <see cref="ClientCore.LagMs"/> says.</param>
    /// <param name="place">Where.</param>
    /// <param name="state">The state that it is coming to; valid until the next call.</param>
    /// <returns>False while nothing is known.</returns>
    public bool TryShow(double nowMs, double lagMs, out ShownPosition place, out ReadOnlySpan<byte> state)
    {
        place = default;
        state = default;
        if (track.IsEmpty)
            return false;
        var passedMs = double.IsNaN(_shownMs) ? double.PositiveInfinity : Math.Max(0, nowMs - _shownMs);
        _shownMs = nowMs;
        var leadMs = Math.Clamp(lagMs, 0, LeadMsMax);
        _leadMs += Math.Clamp(leadMs - _leadMs, -LeadPace * passedMs, LeadPace * passedMs);
        var tick = track.TickAt(nowMs) + (_leadMs / _tickMs) - 1;

        ShownPosition? foretold = _ticksAhead > 0 && track.NewestTick != _newest ? Extrapolate(tick, out _) : null;
        if (track.NewestTick != _newest)
            (_newest, _ticksAhead) = (track.NewestTick, 0);
        place = tick > _newest ? Extrapolate(tick, out state) : Between(tick, out state);
        Slide(foretold, place, passedMs);
        place += _off;
        return true;
    }

    private ShownPosition Between(double tick, out ReadOnlySpan<byte> state)
    {
        track.Around(tick, out var older, out state, out var fraction);
        return Mix(older, state, fraction);
    }

    /// <summary>
    /// Past the newest state, the game's rule goes on for a moment with that state's input; then the player stands
    /// still.
    /// </summary>
    private ShownPosition Extrapolate(double tick, out ReadOnlySpan<byte> state)
    {
        if (_ticksAhead == 0)
            track.Newest.CopyTo(_ahead);
        var ahead = tick - _newest;
        while (_ticksAhead < Math.Min(Math.Ceiling(ahead), AheadMsMax * motion.TickRateHz / 1_000))
        {
            _ticksAhead++;
            (_before, _ahead) = (_ahead, _before);
            motion.Step(_before, _before.AsSpan(^motion.InputSizeBytes..), world, _ahead);
        }

        state = _ahead;
        return Mix(_before, _ahead, Math.Clamp(ahead - _ticksAhead + 1, 0, 1));
    }

    private void Slide(ShownPosition? foretold, ShownPosition place, double passedMs)
    {
        var left = SlideMs / (SlideMs + passedMs);
        _off *= left;
        if (foretold is { } was)
            _off += was - place;
        if (_off.Length > SlideMax)
            _off = default;
    }

    private ShownPosition Mix(ReadOnlySpan<byte> from, ReadOnlySpan<byte> to, double fraction) =>
        ShownPosition.Between(motion.Position(from), motion.Position(to), fraction);
}
