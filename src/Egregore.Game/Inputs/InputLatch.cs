namespace Egregore;

/// <summary>
/// Turns inputs that change at any time into one input for each tick, without losing a press. A client feeds it the
/// samples between two ticks, and the server feeds it the inputs that arrived too late for their tick.
/// </summary>
/// <remarks>
/// A field is pressed while it is not 0, and each bit of an enum of flags is tracked separately. Every change between
/// pressed and released lasts for at least one tick, so two taps within a tick become press, release, press. Signed
/// fields are axes: a tap counts there too, but a short release does not, since it would delay a change of direction.
/// Pages do the same in <c>web/src/client/latch.ts</c>.
/// </remarks>
internal sealed class InputLatch
{
    /// <summary>Further taps would take effect too long after they were made.</summary>
    public const int PendingMax = 16;

    private readonly Lane[] _lanes;
    private readonly byte[] _newest;
    private readonly byte[] _pressed;

    public InputLatch(IMotion motion)
    {
        (_newest, _pressed) = (new byte[motion.InputSizeBytes], new byte[motion.InputSizeBytes]);
        List<Lane> lanes = [];
        foreach (var field in motion.InputFields)
        {
            if (!field.IsFlags)
                lanes.Add(new Lane(field.Offset, field.SizeBytes, byte.MaxValue, field.IsSigned));
            for (var bit = 0; field.IsFlags && bit < 8 * field.SizeBytes; bit++)
                lanes.Add(new Lane(field.Offset + (bit / 8), 1, (byte)(1 << (bit % 8)), isAxis: false));
        }

        _lanes = [.. lanes];
    }

    /// <summary>Records what the player holds down now.</summary>
    public void Sample(ReadOnlySpan<byte> input)
    {
        if (input.SequenceEqual(_newest))
            return;
        input.CopyTo(_newest);
        foreach (var lane in _lanes)
        {
            var isDown = lane.IsDownIn(input);
            if (isDown)
                lane.Copy(input, _pressed);
            if (isDown == lane.IsDown)
                continue;
            lane.IsDown = isDown;
            lane.Pending =
                lane.IsAxis && isDown ? (lane.WasDown ? 0 : 1)
                : lane.Pending < PendingMax ? lane.Pending + 1
                : lane.Pending - 1;
        }
    }

    /// <summary>Writes the input for the next tick.</summary>
    public void Next(Span<byte> input)
    {
        _newest.CopyTo(input);
        foreach (var lane in _lanes)
        {
            if (lane.Pending == 0)
                continue;
            (lane.Pending, lane.WasDown) = (lane.Pending - 1, !lane.WasDown);
            lane.Copy(lane.WasDown ? _pressed : [], input);
        }
    }

    /// <summary>One field, or one bit of it.</summary>
    private sealed class Lane(int offset, int bytes, byte mask, bool isAxis)
    {
        public bool IsAxis => isAxis;

        /// <summary>Whether it is pressed in the newest sample.</summary>
        public bool IsDown { get; set; }

        /// <summary>Whether it was pressed in the last tick.</summary>
        public bool WasDown { get; set; }

        /// <summary>The changes that no tick has shown yet.</summary>
        public int Pending { get; set; }

        public bool IsDownIn(ReadOnlySpan<byte> input)
        {
            var bits = 0;
            foreach (var one in input.Slice(offset, bytes))
                bits |= one & mask;
            return bits != 0;
        }

        /// <summary>An empty source releases the lane.</summary>
        public void Copy(ReadOnlySpan<byte> source, Span<byte> input)
        {
            for (var i = offset; i < offset + bytes; i++)
                input[i] = (byte)((input[i] & ~mask) | (source.IsEmpty ? 0 : source[i] & mask));
        }
    }
}
