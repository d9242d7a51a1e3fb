using Egregore.Peer;
using Egregore.Wire;

namespace Egregore.Testing;

/// <content>Events and smoothed rows.</content>
public sealed partial class TestPlayer
{
    private const int EventsMax = 10_000;

    private readonly ServerClock _clock;
    private readonly SmoothRows _smooth;
    private readonly Queue<object> _events = new();

    /// <summary>The events of one type among the last 10,000 that the player has received, oldest first.</summary>
    /// <exception cref="ArgumentException">The record is not an <c>[Event]</c> of the game or its modules.</exception>
    public IReadOnlyList<TEvent> Events<TEvent>()
        where TEvent : class, IFlatTable<TEvent> =>
        ClientCore.World.EventOf<TEvent>() is null
            ? throw new ArgumentException($"{ClientCore.World.Name} has no event {typeof(TEvent).Name}.")
            : [.. _events.OfType<TEvent>()];

    /// <summary>
    /// The rows of a table as the player draws them now, with interpolated <c>[Smooth]</c> fields. Interpolation starts
    /// with the first call for a table.
    /// </summary>
    /// <exception cref="KeyNotFoundException">The game has no such table.</exception>
    public IReadOnlyList<TRow> Smoothed<TRow, TKey>()
        where TRow : class, IFlatTable<TRow>
        where TKey : notnull, IComparable<TKey>
    {
        _clock.Advance(Client.NowMs);
        return _smooth.Of<TRow, TKey>();
    }

    private void OnEvent(int index, object value, byte[] bytes) => Keep(_events, value);

    private static void Keep<T>(Queue<T> newest, T value)
    {
        if (newest.Count == EventsMax)
            newest.Dequeue();
        newest.Enqueue(value);
    }
}
