using Egregore.World;

namespace Egregore.Client.Core;

/// <summary>The newest inputs that one peer has sent over its direct link.</summary>
internal sealed class InputStream(IMotion motion)
{
    // A signature covers two seconds, and takes a while to arrive.
    private const int HistorySeconds = 4;

    private readonly long[] _ticks = new long[HistorySeconds * motion.TickRateHz];
    private readonly byte[] _inputs = new byte[HistorySeconds * motion.TickRateHz * motion.InputSizeBytes];

    public long NewestTick { get; private set; }

    /// <summary>The inputs up to this tick are not shown again, since some were false.</summary>
    public long RefutedTick { get; set; }

    /// <summary>The oldest tick that the history can hold.</summary>
    public long OldestTick => NewestTick - _ticks.Length + 1;

    /// <summary>The input that the peer has sent for a tick; empty if it has not.</summary>
    public ReadOnlySpan<byte> At(long tick) =>
        tick > 0 && tick >= OldestTick && _ticks[tick % _ticks.Length] == tick ? Slot(tick) : [];

    /// <summary>The input for a tick, or else the last one before it; empty if there is none.</summary>
    public ReadOnlySpan<byte> HeldAt(long tick)
    {
        for (var earlier = Math.Min(tick, NewestTick); earlier >= OldestTick; earlier--)
        {
            if (At(earlier) is { IsEmpty: false } input)
                return input;
        }

        return [];
    }

    /// <summary>Adds the ticks of a message that are newer than all earlier ticks.</summary>
    /// <returns>The first of them whose input differs from the one before it; null if none does.</returns>
    public long? Add(InputReader message)
    {
        long? changedTick = null;
        while (message.MoveNext())
        {
            if (message.Tick <= NewestTick)
                continue;
            if (!message.Input.SequenceEqual(Slot(NewestTick)))
                changedTick ??= message.Tick;
            NewestTick = _ticks[message.Tick % _ticks.Length] = message.Tick;
            message.Input.CopyTo(Slot(NewestTick));
        }

        return changedTick;
    }

    /// <summary>Whether the peer has sent a different input for one of these ticks.</summary>
    public bool Contradicts(InputReader signed)
    {
        while (signed.MoveNext())
        {
            if (At(signed.Tick) is { IsEmpty: false } sent && !sent.SequenceEqual(signed.Input))
                return true;
        }

        return false;
    }

    private Span<byte> Slot(long tick) =>
        _inputs.AsSpan((int)(tick % _ticks.Length) * motion.InputSizeBytes, motion.InputSizeBytes);
}
