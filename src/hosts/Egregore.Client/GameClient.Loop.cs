using Egregore.Peer;
using Egregore.Wire;

namespace Egregore.Client;

/// <content>The server's time, events and smoothed rows.</content>
public sealed partial class GameClient
{
    private readonly ServerClock _clock;
    private readonly SmoothRows _smooth;
    private readonly Queue<object> _events = new();

    private event Action<object>? Emitted;

    /// <summary>The estimated time of the server, in milliseconds since the Unix epoch.</summary>
    public double TimeMs => _clock.TimeMs;

    /// <summary>
    /// The rows of a table for drawing, in key order: its <c>[Smooth]</c> fields are interpolated, and all others are
    /// current. Call it in every frame. <see cref="Table{TRow, TKey}"/> has the newest values.
    /// </summary>
    /// <exception cref="KeyNotFoundException">The game has no such table.</exception>
    public IReadOnlyList<TRow> Smoothed<TRow, TKey>()
        where TRow : class, IFlatTable<TRow>
        where TKey : notnull, IComparable<TKey> => _smooth.Of<TRow, TKey>();

    /// <summary>
    /// Calls a listener with each later event of one type, in <see cref="Update"/>, after the rows of its transaction
    /// have arrived.
    /// </summary>
    /// <returns>An action that removes the listener.</returns>
    /// <exception cref="ArgumentException">The record is not an <c>[Event]</c> of the game or its modules.</exception>
    public Action On<TEvent>(Action<TEvent> listener)
        where TEvent : class, IFlatTable<TEvent>
    {
        if (ClientCore.World.EventOf<TEvent>() is null)
            throw new ArgumentException($"{ClientCore.World.Name} has no event {typeof(TEvent).Name}.");
        Emitted += Filter;
        return () => Emitted -= Filter;

        void Filter(object value)
        {
            if (value is TEvent typed)
                listener(typed);
        }
    }

    private void RaiseEvents()
    {
        while (_events.TryDequeue(out var value))
            Emitted?.Invoke(value);
    }
}
