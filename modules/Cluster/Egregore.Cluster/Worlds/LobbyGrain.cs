using System.Runtime.InteropServices;

namespace Egregore.Cluster.Worlds;

/// <summary>
/// The one grain that knows the players, matches and listed rooms of all nodes. Players are passed as the bytes of
/// their ids, or as the two halves of one id.
/// </summary>
internal interface ILobbyGrain : IGrainWithIntegerKey
{
    /// <summary>Replaces a node's previous report. Nodes call it once a second.</summary>
    /// <param name="node">The node's address.</param>
    /// <param name="worlds">The worlds that have players.</param>
    /// <param name="matches">The members are null unless the match is locked.</param>
    /// <param name="listed">Its part of the room list, as JSON.</param>
    Task ReportAsync(
        string node,
        (string World, byte[] Players)[] worlds,
        (string Room, byte[] Players, byte[]? Members, byte[]? Vacancy)[] matches,
        byte[] listed
    );

    /// <summary>False if a match is known to have no seat for a player.</summary>
    Task<bool> AdmitsAsync(string room, ulong high, ulong low, int playersMax);

    /// <summary>The world in which a player is, or null.</summary>
    Task<string?> FindAsync(ulong high, ulong low);

    /// <summary>The worlds that have players.</summary>
    Task<(string World, int Players)[]> WorldsAsync();

    /// <summary>The matches that accept waiting players, each as an encoded <c>MatchVacancy</c>.</summary>
    Task<byte[][]> VacanciesAsync();

    /// <summary>Each node's room list, the newest first.</summary>
    Task<byte[][]> ListAsync();
}

/// <summary>It stores nothing: after a failover, the nodes' next reports fill it again.</summary>
internal sealed class LobbyGrain(TimeProvider time) : Grain, ILobbyGrain
{
    private static readonly TimeSpan ReportLifetime = TimeSpan.FromSeconds(3);

    // The newest first, because a world that has just moved is in two reports.
    private readonly List<Report> _reports = [];

    private IEnumerable<Report> Recent => _reports.Where(report => time.GetElapsedTime(report.At) <= ReportLifetime);

    private IEnumerable<(string World, byte[] Players)> Worlds =>
        Recent.SelectMany(report => report.Worlds).DistinctBy(world => world.World);

    private IEnumerable<(string Room, byte[] Players, byte[]? Members, byte[]? Vacancy)> Matches =>
        Recent.SelectMany(report => report.Matches).DistinctBy(match => match.Room);

    public Task ReportAsync(
        string node,
        (string World, byte[] Players)[] worlds,
        (string Room, byte[] Players, byte[]? Members, byte[]? Vacancy)[] matches,
        byte[] listed
    )
    {
        _reports.RemoveAll(report => report.Node == node || time.GetElapsedTime(report.At) > ReportLifetime);
        _reports.Insert(0, new(node, time.GetTimestamp(), worlds, matches, listed));
        return Task.CompletedTask;
    }

    public Task<bool> AdmitsAsync(string room, ulong high, ulong low, int playersMax)
    {
        var (player, (found, players, members, _)) = (
            new PeerId(high, low),
            Matches.FirstOrDefault(one => one.Room == room)
        );
        return Task.FromResult(
            found is null
                || Ids(players).Contains(player)
                || (Ids(players).Length < playersMax && (members is null || Ids(members).Contains(player)))
        );
    }

    public Task<string?> FindAsync(ulong high, ulong low) =>
        Task.FromResult(
            Worlds
                .Where(world => Ids(world.Players).Contains(new PeerId(high, low)))
                .Select(world => world.World)
                .Min(StringComparer.Ordinal)
        );

    public Task<(string World, int Players)[]> WorldsAsync() =>
        Task.FromResult(Worlds.Select(world => (world.World, Ids(world.Players).Length)).ToArray());

    public Task<byte[][]> VacanciesAsync() =>
        Task.FromResult(Matches.Select(match => match.Vacancy).OfType<byte[]>().ToArray());

    public Task<byte[][]> ListAsync() => Task.FromResult(Recent.Select(report => report.Listed).ToArray());

    private static ReadOnlySpan<PeerId> Ids(byte[] bytes) => MemoryMarshal.Cast<byte, PeerId>(bytes);

    private sealed record Report(
        string Node,
        long At,
        (string World, byte[] Players)[] Worlds,
        (string Room, byte[] Players, byte[]? Members, byte[]? Vacancy)[] Matches,
        byte[] Listed
    );
}
