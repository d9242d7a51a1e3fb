using System.ComponentModel;

namespace Egregore.World.Rollback;

/// <summary>Receives the events of simulated code.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IPredictedEventListener
{
    /// <summary>Whether an event has to wait until its tick is confirmed.</summary>
    /// <param name="message">The payload of a <see cref="Protocol.Kind.Event"/>.</param>
    bool IsHeldBack(ReadOnlySpan<byte> message);

    /// <summary>Called once for each event. Returns a number for <see cref="Settle"/>, which is not 0.</summary>
    uint Play(ReadOnlySpan<byte> message);

    /// <summary>
    /// Called once for each played event: the server has confirmed it, or its prediction was wrong.
    /// </summary>
    void Settle(uint number, bool isConfirmed);
}

/// <summary>Plays each event of simulated code once, however often its tick is repeated.</summary>
/// <remarks>
/// A rollback leaves the events of the undone ticks unconfirmed. An equal event in the resimulated ticks counts as the
/// same event, even if a late input has moved it by a few ticks. The others are cancelled.
/// </remarks>
/// <param name="shiftTicks">How far an event may move.</param>
internal sealed class PredictedEvents(int shiftTicks)
{
    // In the order in which they were first emitted. The cap on prediction bounds them.
    private readonly List<Entry> _entries = [];

    public void Add(long tick, byte[] message)
    {
        foreach (var entry in _entries)
        {
            if (!entry.IsUndone || Math.Abs(entry.Tick - tick) > shiftTicks || !entry.Message.SequenceEqual(message))
                continue;
            entry.Tick = tick;
            entry.IsUndone = false;
            return;
        }

        _entries.Add(new Entry(message) { Tick = tick });
    }

    /// <summary>Marks the events of a tick and all later ticks as undone.</summary>
    public void Undo(long tick)
    {
        foreach (var entry in _entries)
            entry.IsUndone |= entry.Tick >= tick;
    }

    /// <summary>Plays the new events, and settles those whose outcome is known.</summary>
    public void Raise(IPredictedEventListener listener, long confirmedTick, long newestTick)
    {
        for (var i = 0; i < _entries.Count; i++)
        {
            var entry = _entries[i];
            var isSettled = entry.IsUndone ? entry.Tick + shiftTicks < newestTick : entry.Tick <= confirmedTick;
            if (entry is { Number: 0, IsUndone: false } && (isSettled || !listener.IsHeldBack(entry.Message)))
                entry.Number = listener.Play(entry.Message);
            if (!isSettled)
                continue;
            _entries.RemoveAt(i--);
            if (entry.Number != 0)
                listener.Settle(entry.Number, !entry.IsUndone);
        }
    }

    private sealed class Entry(byte[] message)
    {
        public byte[] Message => message;

        public long Tick { get; set; }

        public bool IsUndone { get; set; }

        /// <summary>0 until it is played.</summary>
        public uint Number { get; set; }
    }
}
