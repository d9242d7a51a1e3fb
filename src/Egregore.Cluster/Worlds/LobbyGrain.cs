using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Egregore.Server.Rooms;
using Egregore.Wire;

namespace Egregore.Cluster.Worlds;

/// <summary>Knows in which worlds somebody is, on all nodes, and fills the rooms of matches. There is one.</summary>
internal interface ILobbyGrain : IGrainWithIntegerKey
{
    /// <summary>A node says, once a second, who is in its worlds.</summary>
    /// <param name="worlds">Each with the ids of its players; null: the same as a second ago.</param>
    /// <returns>False: nothing is known of a second ago.</returns>
    Task<bool> ReportAsync((string World, byte[]? Players)[] worlds);

    /// <summary>The world in which a player is, by the two halves of the id; null: in none.</summary>
    Task<string?> FindAsync(ulong high, ulong low);

    /// <summary>Worlds in which somebody is, by name.</summary>
    Task<(string World, int Players)[]> WorldsAsync();

    /// <summary>The fullest room of earlier matches that has a place left, or the name of a new one.</summary>
    Task<string> MatchAsync(int playersMax);
}

/// <summary>It keeps nothing: after a move, the nodes' next reports tell it all again.</summary>
internal sealed class LobbyGrain(TimeProvider time) : Grain, ILobbyGrain
{
    /// <summary>A room is forgotten when no node has named it for so long.</summary>
    private const int KeepMs = 3_000;

    /// <summary>A place that was promised by a match is kept for so long.</summary>
    private const int PromiseMs = 10_000;

    private readonly SortedDictionary<string, Room> _rooms = new(StringComparer.Ordinal);

    public Task<bool> ReportAsync((string World, byte[]? Players)[] worlds)
    {
        var isKnown = true;
        foreach (var (name, players) in worlds)
        {
            var room = Find(name);
            // A match may have promised a place in a room of which no node has told yet.
            isKnown &= players is not null || room.ToldMs > 0;
            room.Told(players, NowMs);
        }

        Forget();
        return Task.FromResult(isKnown);
    }

    public Task<string?> FindAsync(ulong high, ulong low)
    {
        Forget();
        var player = new PeerId(high, low);
        return Task.FromResult<string?>(_rooms.FirstOrDefault(room => room.Value.Has(player)).Key);
    }

    public Task<(string World, int Players)[]> WorldsAsync()
    {
        Forget();
        return Task.FromResult(
            _rooms.Where(room => room.Value.Players > 0).Select(room => (room.Key, room.Value.Players)).ToArray()
        );
    }

    public Task<string> MatchAsync(int playersMax)
    {
        Forget();
        var name = _rooms
            .Where(room => GameRooms.IsForMatch(room.Key) && room.Value.Taken < playersMax)
            .OrderByDescending(room => room.Value.Taken)
            .Select(room => room.Key)
            .FirstOrDefault(GameRooms.NewMatchName());
        Find(name).PromisedUntilMs.Add(NowMs + PromiseMs);
        return Task.FromResult(name);
    }

    private long NowMs => time.GetUtcNow().ToUnixTimeMilliseconds();

    private Room Find(string name)
    {
        if (!_rooms.TryGetValue(name, out var room))
            _rooms.Add(name, room = new Room());
        return room;
    }

    private void Forget()
    {
        var now = NowMs;
        foreach (var (name, room) in _rooms.ToArray())
        {
            room.PromisedUntilMs.RemoveAll(until => until < now);
            if (room.PromisedUntilMs.Count == 0 && now - room.ToldMs > KeepMs)
                _rooms.Remove(name);
        }
    }

    private sealed class Room
    {
        private byte[] _players = [];

        public int Players => _players.Length / Unsafe.SizeOf<PeerId>();

        public long ToldMs { get; private set; }

        public List<long> PromisedUntilMs { get; } = [];

        public int Taken => Players + PromisedUntilMs.Count;

        public bool Has(PeerId player) => MemoryMarshal.Cast<byte, PeerId>(_players).Contains(player);

        public void Told(byte[]? players, long nowMs)
        {
            var before = Players;
            (_players, ToldMs) = (players ?? _players, nowMs);
            // Whoever has come needs no promise any more.
            PromisedUntilMs.RemoveRange(0, Math.Clamp(Players - before, 0, PromisedUntilMs.Count));
        }
    }
}
