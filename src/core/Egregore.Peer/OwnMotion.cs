namespace Egregore.Peer;

/// <summary>The player's own motion, ahead of the server: the game's rule over the input, tick by tick.</summary>
/// <remarks>The host's thread, as for <see cref="ClientCore"/>.</remarks>
public sealed class OwnMotion(IMotion motion, ClientCore core)
{
    private const int CatchUpMsMax = 500;

    /// <summary>
    /// An update may be delayed while the others' extrapolation error is at most this: a tenth of a unit, in 1/256.
    /// </summary>
    private const long ExtrapolationErrorMax = 26;

    private readonly double _tickMs = 1000.0 / motion.TickRateHz;
    private byte[] _before = new byte[motion.StateSizeBytes];
    private byte[] _now = new byte[motion.StateSizeBytes];
    private byte[] _extrapolated = new byte[motion.StateSizeBytes];
    private byte[] _extrapolatedBefore = new byte[motion.StateSizeBytes];
    private double _nextTickMs;

    /// <summary>Whether the player has a place.</summary>
    public bool HasBegun { get; private set; }

    /// <summary>The newest state.</summary>
    public ReadOnlySpan<byte> Now => _now;

    /// <summary>The player is put here; where the server does not know them, the game says where they begin.</summary>
    public void Begin(ReadOnlySpan<byte> state)
    {
        if (state.Length == _now.Length)
            state.CopyTo(_now);
        else
            motion.Start(core.Self, _now);
        _now.CopyTo(_before, 0);
        core.Motion.WasPut = true;
        HasBegun = true;
    }

    /// <summary>Runs the ticks that are due, each with the same input, and sends their states.</summary>
    /// <param name="nowMs">The host's clock, with fractions where it has them.</param>
    /// <param name="input">What the player holds down, <see cref="IMotion.InputSizeBytes"/> bytes.</param>
    public void Advance(double nowMs, ReadOnlySpan<byte> input)
    {
        if (!HasBegun)
        {
            _nextTickMs = nowMs;
            return;
        }

        for (var ticks = 0; _nextTickMs <= nowMs; ticks++)
        {
            if (ticks == CatchUpMsMax * motion.TickRateHz / 1_000)
            {
                // The program slept: the time is gone, and nobody moves faster to make up for it.
                _nextTickMs = nowMs + _tickMs;
                break;
            }

            _nextTickMs += _tickMs;
            (_before, _now) = (_now, _before);
            motion.Step(_before, input, core.Cache.Db, _now);
            core.SendMotion(_now, (long)nowMs, IsExtrapolated());
            if (!core.Mesh.IsMotionWaiting)
                _now.CopyTo(_extrapolated, 0);
        }
    }

    /// <summary>
    /// Whether others, who go on with the input that was told last (<see cref="Interpolation"/>), show the player about
    /// here.
    /// </summary>
    private bool IsExtrapolated()
    {
        (_extrapolatedBefore, _extrapolated) = (_extrapolated, _extrapolatedBefore);
        var input = _extrapolatedBefore.AsSpan(^motion.InputSizeBytes..);
        motion.Step(_extrapolatedBefore, input, core.Cache.Db, _extrapolated);
        var (there, here) = (motion.Position(_extrapolated), motion.Position(_now));
        var (x, y, z) = ((long)there.X - here.X, (long)there.Y - here.Y, (long)there.Z - here.Z);
        return (x * x) + (y * y) + (z * z) <= ExtrapolationErrorMax * ExtrapolationErrorMax;
    }

    /// <summary>Where the player sees itself at this moment: on the way to <see cref="Now"/>.</summary>
    public ShownPosition Place(double nowMs) =>
        ShownPosition.Between(
            motion.Position(_before),
            motion.Position(_now),
            Math.Clamp(1 - ((_nextTickMs - nowMs) / _tickMs), 0, 1)
        );
}
