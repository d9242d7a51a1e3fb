using Egregore.Internal;
using Egregore.Modules;

namespace Egregore;

/// <summary>
/// Rounds the analog fields of a player's input, with hysteresis, because each change costs packets and rollbacks.
/// </summary>
/// <remarks>
/// Only the player's own client runs it, before the <see cref="InputLatch"/>, so the server and the peers take an input
/// as it was sent.
/// </remarks>
internal sealed class InputQuantizer(IMotion motion)
{
    private const int StickDirections = 16;
    private const int StickLengths = 3;

    // A stick moves to a point that is nearer by this much, of 127. A thumb must tremble as far to move it back.
    private const int StickMargin = 16;

    private const int FineDirections = 192;

    // A fine stick turns when the sample is this far to its side, of 127. That is 2 degrees at full tilt.
    private const double FineMargin = 4.5;

    // A stick starts at this tilt, and stops at half of it. It is small, since most devices add their own.
    private const int DeadZone = 8;

    // A smaller tilt is not rounded, so that a player can creep.
    private const int RoundedTiltMin = 32;

    private const int Turn = 65_536;
    private const int AimStep = Turn / 256;
    private const int LookStep = Turn / 2_048;

    private readonly MotionField[] _fields = [.. motion.InputFields];
    private readonly MotionNormalizer? _normalizer = MotionNormalizer.Of(
        motion.InputFields,
        motion.InputSizeBytes,
        isInput: true
    );
    private byte[] _held = new byte[motion.InputSizeBytes];
    private byte[] _next = new byte[motion.InputSizeBytes];

    // The last sample, and whether it has left the input as it was. Then it would do so again.
    private readonly byte[] _sample = new byte[motion.InputSizeBytes];
    private bool _isSettled;

    /// <summary>Returns the input to send for a sample. It is valid until the next call.</summary>
    public ReadOnlySpan<byte> Apply(ReadOnlySpan<byte> sample)
    {
        sample = sample[.._next.Length];
        if (_isSettled && sample.SequenceEqual(_sample))
            return _held;
        sample.CopyTo(_sample);
        sample.CopyTo(_next);
        _normalizer?.Apply(_next);
        var hasChanged = false;
        foreach (var field in _fields)
        {
            var (at, size) = (field.Offset, field.SizeBytes);
            if (field.Analog is AnalogKind.Axis or AnalogKind.Stick or AnalogKind.FineStick)
                RoundStick(at, field.Analog);
            if (!IsAngle(field))
                hasChanged |= !_next.AsSpan(at, size).SequenceEqual(_held.AsSpan(at, size));
        }

        // A change is sent anyway, so exact angles cost nothing then.
        foreach (var field in _fields)
        {
            if (!hasChanged && IsAngle(field))
                RoundAngle(field);
        }

        _isSettled = _next.AsSpan().SequenceEqual(_held);
        (_held, _next) = (_next, _held);
        return _held;
    }

    private static bool IsAngle(MotionField field) => field.Analog is AnalogKind.Aim or AnalogKind.Look;

    private void RoundStick(int at, AnalogKind kind)
    {
        var (hasY, isFine) = (kind != AnalogKind.Axis, kind == AnalogKind.FineStick);
        var sector = Math.Tau / (isFine ? FineDirections : StickDirections);
        var (sample, held) = (Read(_next), Read(_held));
        if (sample == held)
            return;
        var (x, y) = (sample.X, sample.Y);
        var scale = Math.Min(1, sbyte.MaxValue / Math.Sqrt((x * x) + (y * y)));
        var tilt = Distance(default);
        var length = Math.Round(tilt / sbyte.MaxValue * StickLengths) / StickLengths;
        var angle = Math.Round(DeterministicMath.Atan2(y, x) / sector) * sector;
        var stick = sample;
        if (tilt >= RoundedTiltMin)
            stick = Stick.Of(length * DeterministicMath.Cos(angle), length * DeterministicMath.Sin(angle));
        if (tilt < (held == default ? DeadZone : DeadZone / 2))
            stick = default;
        else if (held != default && Distance(held) <= Distance(stick) + StickMargin && !(isFine && HasTurned()))
            stick = held;
        _next[at] = (byte)stick.X;
        if (hasY)
            _next[at + 1] = (byte)stick.Y;

        Stick Read(byte[] input) => new((sbyte)input[at], hasY ? (sbyte)input[at + 1] : default);

        bool HasTurned()
        {
            var heldTilt = Math.Sqrt((held.X * held.X) + (held.Y * held.Y));
            return scale * Math.Abs((x * held.Y) - (y * held.X)) > FineMargin * heldTilt;
        }

        double Distance(Stick to)
        {
            var (dx, dy) = (to.X - (scale * x), to.Y - (scale * y));
            return Math.Sqrt((dx * dx) + (dy * dy));
        }
    }

    private void RoundAngle(MotionField field)
    {
        // An angle of 8 bits has only the high byte.
        var (low, high) = (field.Offset, field.Offset + field.SizeBytes - 1);
        var (sample, held) = (Read(_next), Read(_held));
        var step = field.Analog == AnalogKind.Aim ? AimStep : LookStep;
        // 0 is always exact, since it is the angle of a released input.
        var isHeld = sample != 0 && Math.Abs((int)(short)(sample - held)) <= step * 3 / 2;
        var angle = isHeld ? held : (sample + (step / 2)) & -step;
        _next[low] = (byte)angle;
        _next[high] = (byte)(angle >> 8);

        int Read(byte[] input) => (input[high] << 8) | (low < high ? input[low] : 0);
    }
}
