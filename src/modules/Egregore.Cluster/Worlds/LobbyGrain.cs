using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Egregore.Authority.Sessions;
using Egregore.Wire;

namespace Egregore.Cluster.Worlds;

/// <summary>Knows in which worlds somebody is, on all nodes, and the seats of matches. There is one.</summary>
internal interface ILobbyGrain : IGrainWithIntegerKey
{
    /// <summary>A node says, once a second, who is in its worlds.</summary>
    /// <param name="worlds">Each with the ids of its players; null: the same as a second ago.</param>
    /// <returns>False: nothing is known of a second ago.</returns>
    Task<bool> ReportAsync((string World, byte[]? Players)[] worlds);

    /// <summary>A node reports its matches once a second, as the fields of <see cref="Occupancy"/>.</summary>
    Task ReportMatchesAsync((string Room, byte[] Players, byte[]? Members, byte[]? Vacancy)[] matches);

    /// <summary>False if a match is known to have no seat for a player, named by the two halves of the id.</summary>
    Task<bool> AdmitsAsync(string room, ulong high, ulong low, int playersMax);

    /// <summary>The world in which a player is, by the two halves of the id; null: in none.</summary>
    Task<string?> FindAsync(ulong high, ulong low);

    /// <summary>Worlds in which somebody is, by name.</summary>
    Task<(string World, int Players)[]> WorldsAsync();

    /// <summary>The matches that take waiting players, each as an encoded <see cref="MatchVacancy"/>.</summary>
    Task<byte[][]> VacanciesAsync();
}

/// <summary>It keeps nothing: after a move, the nodes' next reports tell it all again.</summary>
internal sealed class LobbyGrain(TimeProvider time) : Grain, ILobbyGrain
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

    public Task ReportMatchesAsync((string Room, byte[] Players, byte[]? Members, byte[]? Vacancy)[] matches)
    {
        foreach (var (name, players, members, vacancy) in matches)
        {
            var room = Find(name);
            room.Seats = new Occupancy(Ids(players), [], members is null ? null : Ids(members));
            room.Vacancy = vacancy;
            room.Told(players, NowMs);
        }

        return Task.CompletedTask;

        static PeerId[] Ids(byte[] bytes) => MemoryMarshal.Cast<byte, PeerId>(bytes).ToArray();
    }

    public Task<bool> AdmitsAsync(string room, ulong high, ulong low, int playersMax) =>
        Task.FromResult(_rooms.GetValueOrDefault(room)?.Seats?.Admits(new(high, low), "", playersMax) != false);

    public Task<byte[][]> VacanciesAsync()
    {
        Forget();
        return Task.FromResult(_rooms.Values.Select(room => room.Vacancy).OfType<byte[]>().ToArray());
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
            if (now - room.ToldMs > KeepMs)
                _rooms.Remove(name);
        }
    }

    private sealed class Room
    {
        private byte[] _players = [];

        public int Players => _players.Length / Unsafe.SizeOf<PeerId>();

        public long ToldMs { get; private set; }

        public Occupancy? Seats { get; set; }

        public byte[]? Vacancy { get; set; }

        public bool Has(PeerId player) => MemoryMarshal.Cast<byte, PeerId>(_players).Contains(player);

        public void Told(byte[]? players, long nowMs) => (_players, ToldMs) = (players ?? _players, nowMs);
    }
}
