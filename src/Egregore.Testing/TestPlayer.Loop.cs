using Egregore.Protocol;
using Egregore.World.Rollback;

namespace Egregore.Testing;

/// <content>Events and replays.</content>
public sealed partial class TestPlayer
{
    private const int EventsMax = 10_000;

    private readonly Queue<object> _events = new();
    private readonly Queue<object> _cancelledEvents = new();

    /// <summary>The events of one type among the last 10,000 that the player has played, oldest first.</summary>
    /// <remarks>An event is played when the rows of its transaction are drawn.</remarks>
    /// <exception cref="ArgumentException">The record is not an <c>[Event]</c> of the game or its modules.</exception>
    public IReadOnlyList<TEvent> Events<TEvent>()
        where TEvent : class, IFlatTable<TEvent> =>
        ClientCore.World.EventOf<TEvent>() is null
            ? throw new ArgumentException($"{ClientCore.World.Name} has no event {typeof(TEvent).Name}.")
            : Played<TEvent>(_events);

    /// <summary>
    /// Fetches a file with at least the last seconds of a rollback room's match, and advances time until it has
    /// arrived.
    /// </summary>
    /// <exception cref="InvalidOperationException">The room keeps no replay.</exception>
    public byte[] FetchReplay(uint seconds = uint.MaxValue)
    {
        byte[]? file = ClientCore.RequestReplay(seconds) ? null : [];
        ClientCore.ReplayReceived += Collect;
        _world.AdvanceUntil(() => file is not null, secondsMax: 60);
        ClientCore.ReplayReceived -= Collect;
        return file!.Length > 0
            ? file
            : throw new InvalidOperationException(
                "A replay needs Netcode.Rollback, ReplaySeconds, and SpectatorDelaySeconds that fit into its 1 MiB."
            );

        void Collect(byte[] bytes) => file = bytes;
    }

    /// <summary>
    /// The events of <see cref="Events{TEvent}"/> that were predicted and played, but have not happened.
    /// </summary>
    public IReadOnlyList<TEvent> CancelledEvents<TEvent>()
        where TEvent : class, IFlatTable<TEvent> => Played<TEvent>(_cancelledEvents);

    private TEvent[] Played<TEvent>(Queue<object> events)
    {
        Look();
        return [.. events.OfType<TEvent>()];
    }

    private void OnDesync(StateDifference difference)
    {
        var (_, expected, actual) = difference;
        var field =
            expected?.GetType() == actual?.GetType() && expected is not string
                ? expected
                    ?.GetType()
                    .GetProperties()
                    .FirstOrDefault(one => !Equals(one.GetValue(expected), one.GetValue(actual)))
                : null;
        var subject = field is null ? "The simulation" : $"{expected!.GetType().Name}.{field.Name}";
        throw new InvalidOperationException($"{subject} is not deterministic on the client of {Name}. {difference}");
    }

    private static void Collect<T>(Queue<T> newest, T value)
    {
        if (newest.Count == EventsMax)
            newest.Dequeue();
        newest.Enqueue(value);
    }
}
