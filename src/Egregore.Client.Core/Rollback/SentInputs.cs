using Egregore.Internal;

namespace Egregore.Client.Core;

/// <summary>The inputs that a seat has sent, for as long as an honest server may still run them.</summary>
/// <remarks>
/// A late input counts from a later tick, and <see cref="InputLatch"/> may then combine the fields of several. So a
/// tick's input need not be that tick's, but each of its fields comes from one that the server has not replaced yet.
/// </remarks>
internal sealed class SentInputs(Prediction seat, IMotion motion)
{
    // A connection that delivers nothing is dropped sooner.
    private const int KeptSeconds = 16;

    // The client's estimate of the server's clock may be this much behind.
    private const int ClockErrorMs = 500;

    private readonly Run[] _runs = new Run[KeptSeconds * motion.TickRateHz];
    private readonly byte[] _inputs = new byte[KeptSeconds * motion.TickRateHz * motion.InputSizeBytes];
    private long _count;
    private long _replaced;
    private long _recordedTick;

    private long Oldest => Math.Max(0, _count - _runs.Length);

    /// <summary>The ticks after this one will be sent, perhaps for the second time.</summary>
    public void Restart(long tick) => _recordedTick = tick;

    public void OnSent(long first, long last)
    {
        for (var tick = Math.Max(first, _recordedTick + 1); tick <= last; tick++)
        {
            var input = seat.InputAt(tick);
            if (_count == 0 || !input.SequenceEqual(InputOf(_count - 1)))
                input.CopyTo(InputOf(_count++));
            RunOf(_count - 1) = new Run { LastTick = tick, ExpiryTick = long.MaxValue };
            _recordedTick = tick;
        }
    }

    /// <summary>By its tick <paramref name="nowTick"/>, the server has the inputs up to another.</summary>
    public void OnAcknowledged(long tick, long nowTick)
    {
        // A server that lags acknowledges inputs before it has run the ticks that precede their arrival.
        var expiry = Math.Max(nowTick, seat.Tick) + InputLatch.PendingMax + (ClockErrorMs * motion.TickRateHz / 1_000);
        _replaced = Math.Max(_replaced, Oldest);
        while (_replaced < _count - 1 && RunOf(_replaced).LastTick < tick)
            RunOf(_replaced++).ExpiryTick = expiry;
    }

    /// <summary>
    /// For how many ticks a field has not had its value in an input; null if no input that may still run has it.
    /// </summary>
    public long? AgeOf(MotionField field, ReadOnlySpan<byte> input, long tick)
    {
        var value = Read(field, input);
        var unseenBits = ulong.MaxValue;
        for (var run = _count - 1; run >= Oldest && RunOf(run).ExpiryTick >= tick; run--)
        {
            var differing = value ^ Read(field, InputOf(run));
            // Each flag is latched on its own.
            unseenBits = field.IsFlags ? unseenBits & differing : differing;
            if (unseenBits == 0)
                return run == _count - 1 ? 0 : tick - RunOf(run).LastTick;
        }

        // The latch releases a field between two presses, and a new connection starts with nothing pressed.
        return (field.IsFlags ? value & unseenBits : value) == 0 ? long.MaxValue : null;
    }

    public static ulong Read(MotionField field, ReadOnlySpan<byte> input)
    {
        var value = 0UL;
        foreach (var one in input.Slice(field.Offset, field.SizeBytes))
            value = (value << 8) | one;
        return value;
    }

    private ref Run RunOf(long run) => ref _runs[run % _runs.Length];

    private Span<byte> InputOf(long run) =>
        _inputs.AsSpan((int)(run % _runs.Length) * motion.InputSizeBytes, motion.InputSizeBytes);

    /// <summary>Consecutive ticks with the same input.</summary>
    private struct Run
    {
        public long LastTick;

        /// <summary>The last tick in which the server may use its fields.</summary>
        public long ExpiryTick;
    }
}
