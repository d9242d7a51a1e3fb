using Egregore.Server.Hosting;
using Egregore.Server.Sessions;
using Egregore.Server.Sockets;
using Egregore.Wire;
using Egregore.World.Journal;

namespace Egregore.Server.Rooms;

/// <summary>
/// One room: a world of the server's game. Awake it runs on threads that it shares with other rooms; asleep it is its
/// journal alone. Any thread.
/// </summary>
/// <param name="name">Its name, also its code.</param>
/// <param name="address">Of whoever asked for it first; empty: an earlier run of the server, or another node.</param>
/// <param name="waker">Starts its world.</param>
/// <param name="usedMs">When somebody was in it last, where there is a journal; null: the room is new.</param>
/// <param name="nowMs">Now.</param>
internal sealed class GameRoom(string name, string address, RoomWaker waker, long? usedMs, long nowMs)
{
    /// <summary>A place that was promised by a match is kept for so long.</summary>
    private const int PromiseMs = 10_000;

    private readonly Lock _gate = new();
    private readonly List<long> _promisedUntilMs = [];
    private Awake? _awake;
    private int _visitors;
    private long _emptySinceMs = usedMs ?? nowMs;
    private bool _wasUsed = usedMs is not null;
    private bool _isGone;

    /// <summary>Its name, also its code.</summary>
    public string Name { get; } = name;

    /// <summary>The address whose share of rooms it is in.</summary>
    public string Address { get; } = address;

    /// <summary>Whether its world runs.</summary>
    public bool IsAwake => World is not null;

    /// <summary>Its world while it runs, or null.</summary>
    public WorldHost? World => Volatile.Read(ref _awake) is { World: { HasFaulted: false } world } ? world : null;

    /// <summary>Players in it, those whose connection broke a moment ago included.</summary>
    public int Players => Volatile.Read(ref _awake)?.Sessions.Count ?? 0;

    /// <summary>Who they are.</summary>
    public PeerId[] Peers => Volatile.Read(ref _awake)?.Sessions.Peers ?? [];

    /// <summary>Wakes it if need be, for somebody who will enter soon.</summary>
    /// <exception cref="JournalStoreException">Its journal cannot be opened.</exception>
    public void Wake(long nowMs)
    {
        lock (_gate)
        {
            if (_awake is not null && !IsAwake)
                Stop();
            _awake ??= waker.Wake(Name);
            _emptySinceMs = nowMs;
        }
    }

    /// <summary>
    /// Wakes it if need be, and keeps it awake until <see cref="Leave"/>; null: it was taken away meanwhile, or only
    /// <see cref="Wake"/> may wake it.
    /// </summary>
    /// <exception cref="JournalStoreException">Its journal cannot be opened.</exception>
    public MessageRouter? Enter(long nowMs)
    {
        lock (_gate)
        {
            if (_isGone || (!IsAwake && !waker.IsAlone))
                return null;
            Wake(nowMs);
            _visitors++;
            if (_promisedUntilMs.Count > 0)
                _promisedUntilMs.RemoveAt(0);
            return _awake!.Router;
        }
    }

    /// <summary>The other end of <see cref="Enter"/>.</summary>
    public void Leave(long nowMs)
    {
        lock (_gate)
        {
            _visitors--;
            _emptySinceMs = nowMs;
        }
    }

    /// <summary>Its world if it runs, which then stays awake for a while.</summary>
    public WorldHost? Visit(long nowMs)
    {
        lock (_gate)
        {
            _emptySinceMs = nowMs;
            return World;
        }
    }

    /// <summary>Promises a place to somebody who will enter soon; false: it has none left.</summary>
    public bool TryPromise(int playersMax, long nowMs)
    {
        lock (_gate)
        {
            _promisedUntilMs.RemoveAll(until => until < nowMs);
            if (_isGone || Math.Max(Players, _visitors) + _promisedUntilMs.Count >= playersMax)
                return false;
            _promisedUntilMs.Add(nowMs + PromiseMs);
            return true;
        }
    }

    /// <summary>
    /// Lets it sleep, and then end, when nobody was in it for some time. One that nobody ever used ends at once.
    /// </summary>
    /// <param name="sleepAfterMs">How long until it sleeps.</param>
    /// <param name="endAfterMs">How long until it ends.</param>
    /// <param name="nowMs">Now.</param>
    /// <returns>Whether it has ended: nobody can enter it again, and its journal is of no use.</returns>
    public bool Rest(long sleepAfterMs, long endAfterMs, long nowMs)
    {
        lock (_gate)
        {
            _promisedUntilMs.RemoveAll(until => until < nowMs);
            if (!IsAwake)
                Stop();
            var emptyMs = nowMs - _emptySinceMs;
            if (_visitors > 0 || Players > 0 || _promisedUntilMs.Count > 0 || emptyMs < sleepAfterMs)
                return false;
            _wasUsed |= _awake is { Sessions.WasUsed: true };
            Stop();
            _isGone = !GameRooms.IsZone(Name) && (!_wasUsed || emptyMs >= endAfterMs);
            return _isGone;
        }
    }

    /// <summary>The server stops: sessions are told, the journal takes what is left.</summary>
    public void Stop()
    {
        lock (_gate)
        {
            _awake?.Dispose();
            _awake = null;
        }
    }

    /// <summary>What a room has while its world runs.</summary>
    public sealed class Awake(WorldHost host, IJournalStore store, SessionTable sessions, MessageRouter router)
        : IDisposable
    {
        public WorldHost World { get; } = host;

        public SessionTable Sessions { get; } = sessions;

        public MessageRouter Router { get; } = router;

        public void Dispose()
        {
            World.Dispose();
            store.Dispose();
        }
    }
}
