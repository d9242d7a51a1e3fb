using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Egregore.Authority.Sessions;
using Egregore.Server;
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

    /// <summary>A node reports its matches once a second, as the fields of <see cref="Occupancy"/>.</summary>
    Task ReportMatchesAsync(
        (string Room, byte[] Players, string[] Addresses, byte[]? Members, int Connected)[] matches
    );

    /// <summary>False if a match is known to have no seat for a player, named by the two halves of the id.</summary>
    Task<bool> AdmitsAsync(string room, ulong high, ulong low, int playersMax);

    /// <summary>The world in which a player is, by the two halves of the id; null: in none.</summary>
    Task<string?> FindAsync(ulong high, ulong low);

    /// <summary>Worlds in which somebody is, by name.</summary>
    Task<(string World, int Players)[]> WorldsAsync();

    /// <summary>The fullest room of earlier matches that has a place left, or the name of a new one.</summary>
    Task<string> MatchAsync(string address, int playersMax);
}

/// <summary>It keeps nothing: after a move, the nodes' next reports tell it all again.</summary>
internal sealed class LobbyGrain(ServerOptions options, TimeProvider time) : Grain, ILobbyGrain
{
    /// <summary>A room is forgotten when no node has named it for so long.</summary>
    private const int KeepMs = 3_000;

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

    public Task ReportMatchesAsync(
        (string Room, byte[] Players, string[] Addresses, byte[]? Members, int Connected)[] matches
    )
    {
        foreach (var (name, players, addresses, members, connected) in matches)
        {
            var room = Find(name);
            room.Seats.Update(
                new Occupancy(Ids(players), addresses, members is null ? null : Ids(members)) { Connected = connected }
            );
            room.Told(players, NowMs);
        }

        return Task.CompletedTask;

        static PeerId[] Ids(byte[] bytes) => MemoryMarshal.Cast<byte, PeerId>(bytes).ToArray();
    }

    public Task<bool> AdmitsAsync(string room, ulong high, ulong low, int playersMax) =>
        Task.FromResult(
            _rooms.GetValueOrDefault(room)?.Seats.Occupancy?.Admits(new PeerId(high, low), playersMax) != false
        );

    public Task<string> MatchAsync(string address, int playersMax)
    {
        Forget();
        var now = NowMs;
        // A match of which only the players are known may be closed.
        var matches = _rooms
            .Where(room =>
                GameRooms.IsForMatch(room.Key) && (room.Value.Seats.Occupancy is not null || room.Value.ToldMs == 0)
            )
            .OrderByDescending(room => room.Value.Players + room.Value.Seats.Count(now));
        foreach (var (open, room) in matches)
        {
            if (room.Seats.TryReserve(address, playersMax, options, now))
                return Task.FromResult(open);
        }

        var name = GameRooms.NewMatchName();
        Find(name).Seats.TryReserve(address, playersMax, options, now);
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
            if (room.Seats.Count(now) == 0 && now - room.ToldMs > KeepMs)
                _rooms.Remove(name);
        }
    }

    private sealed class Room
    {
        private byte[] _players = [];

        public int Players => _players.Length / Unsafe.SizeOf<PeerId>();

        public long ToldMs { get; private set; }

        public SeatReservations Seats { get; } = new();

        public bool Has(PeerId player) => MemoryMarshal.Cast<byte, PeerId>(_players).Contains(player);

        public void Told(byte[]? players, long nowMs) => (_players, ToldMs) = (players ?? _players, nowMs);
    }
}
