using Egregore.Protocol;

namespace Egregore.Client;

/// <content>The server's time, and events.</content>
public sealed partial class GameClient
{
    private readonly Queue<(object Value, bool IsCancelled)> _events = new();

    private event Action<object, bool>? Emitted;

    /// <summary>The estimated time of the server, in milliseconds since the Unix epoch.</summary>
    public double TimeMs => ClientCore.ServerClock.TimeMs;

    /// <summary>
    /// Calls a listener with each later event of one type, in <see cref="Update"/>, when the rows of its transaction
    /// are drawn.
    /// </summary>
    /// <param name="listener">Gets each event once. It may be a predicted one.</param>
    /// <param name="cancelled">Gets a predicted event again if it turns out not to have happened.</param>
    /// <returns>An action that removes the listener.</returns>
    /// <exception cref="ArgumentException">The record is not an <c>[Event]</c> of the game or its modules.</exception>
    public Action On<TEvent>(Action<TEvent> listener, Action<TEvent>? cancelled = null)
        where TEvent : class, IFlatTable<TEvent>
    {
        if (ClientCore.World.EventOf<TEvent>() is null)
            throw new ArgumentException($"{ClientCore.World.Name} has no event {typeof(TEvent).Name}.");
        Emitted += Filter;
        return () => Emitted -= Filter;

        void Filter(object value, bool isCancelled)
        {
            if (value is TEvent typed)
                (isCancelled ? cancelled : listener)?.Invoke(typed);
        }
    }

    private void RaiseEvents()
    {
        while (_events.TryDequeue(out var next))
            Emitted?.Invoke(next.Value, next.IsCancelled);
    }
}
