using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text.Json;
using Egregore.Cluster.Failovers;
using Egregore.Cluster.Players;
using Egregore.Cluster.Storage;
using Egregore.Protocol;
using Egregore.Server;
using Egregore.Server.Core.Lifecycle;
using Egregore.Server.Core.Sessions;
using Egregore.Server.Nodes;
using Egregore.Server.Rooms;
using Egregore.Server.Sqlite;
using Egregore.World.Journal;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;
using Npgsql;
using Orleans.Dashboard;

namespace Egregore.Cluster.Worlds;

/// <summary>Implements the server's requests to the cluster, with Orleans' grains and the database.</summary>
internal sealed class ClusterNodes(
    IGrainFactory grains,
    IClusterMembershipService membership,
    CrashDetector crashes,
    NodeRoster roster,
    NpgsqlDataSource data,
    RedoLog redo,
    GroupCommitter committer,
    ClusterLogins logins,
    ServerOptions server,
    ClusterOptions options
) : INodes
{
    /// <summary>The time after which a call to another node is retried.</summary>
    public const int CallMs = 1_000;

    /// <summary>How long a player waits for a node to start a world.</summary>
    private const int FindMs = 8_000;

    private const int RetryMs = 100;
    private const int ListMs = 250;

    // One search for each world that a request is waiting for. Each lasts at most FindMs.
    private readonly ConcurrentDictionary<string, Lazy<Task<Uri>>> _searches = new(StringComparer.Ordinal);

    private readonly Lock _gate = new();
    private Task<IReadOnlyList<RoomInfo>>? _list;
    private long _listedAt;

    public string Here => options.NodeUrl;

    public IRoomStore Rooms =>
        field ??= new PgRoomStore(
            redo,
            options,
            server,
            () => [.. All.Select(node => node.OriginalString)],
            OpenJournal
        );

    // A silo's name is its node's address.
    public IReadOnlyList<Uri> All =>
        [
            .. Members
                .Where(member => member.Status == SiloStatus.Active)
                .Select(member => member.Name)
                .Order(StringComparer.Ordinal)
                .Select(name => new Uri(name)),
        ];

    public SqlDatabase OpenDatabase(string name, TimeProvider time) => SqlDatabase.InPostgres(data, name, time, redo);

    public bool HasServed(string origin) =>
        Members.Any(member => string.Equals(member.Name, origin, StringComparison.OrdinalIgnoreCase));

    private IEnumerable<ClusterMember> Members => membership.CurrentSnapshot.Members.Values;

    private ILobbyGrain Lobby => grains.GetGrain<ILobbyGrain>(0);

    // After a failover, all players of a world ask at once, so they share one search.
    public Task<Uri> FindAsync(string world, CancellationToken cancel) =>
        _searches.GetOrAdd(world, name => new(() => SearchAsync(name))).Value.WaitAsync(cancel);

    // No retry: the sender handles a missing answer.
    public Task<byte[]> TellAsync(string world, byte[] message) =>
        grains.GetGrain<IWorldGrain>(world).TellAsync(message).WaitAsync(TimeSpan.FromMilliseconds(FindMs));

    // Every page that shows the list polls once a second, so they share a cached result.
    public Task<IReadOnlyList<RoomInfo>> RoomsAsync(CancellationToken cancel)
    {
        lock (_gate)
        {
            if (_list is null || (_list.IsCompleted && Stopwatch.GetElapsedTime(_listedAt).TotalMilliseconds > ListMs))
                (_list, _listedAt) = (Task.Run(ListAsync, CancellationToken.None), Stopwatch.GetTimestamp());
            return _list.WaitAsync(cancel);
        }
    }

    public async Task<NodesReport> LookAsync(CancellationToken cancel)
    {
        var players = await RetryAsync(() => Lobby.WorldsAsync(), cancel);
        return await ClusterReport.ReadAsync(data, players.ToDictionary(), cancel);
    }

    public async Task<byte[]> CallAsync(string world, string reducer, byte[] arguments)
    {
        await FindAsync(world, CancellationToken.None);
        try
        {
            var answer = grains.GetGrain<IWorldGrain>(world).CallAsync(reducer, arguments);
            return await answer.WaitAsync(TimeSpan.FromMilliseconds(FindMs));
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            throw new EgregoreEnvironmentException("The world's node has not answered", e);
        }
    }

    public Task<string?> FindPlayerAsync(PeerId player, CancellationToken cancel) =>
        RetryAsync(() => Lobby.FindAsync(player.High, player.Low), cancel);

    public async Task<IReadOnlyList<MatchVacancy>> VacanciesAsync() =>
        [
            .. (await RetryAsync(() => Lobby.VacanciesAsync(), CancellationToken.None))
                .Select(bytes => MatchVacancy.TryRead(bytes, out var vacancy) == VerifyError.None ? vacancy : null)
                .OfType<MatchVacancy>(),
        ];

    public Task<bool> AdmitsAsync(string room, PeerId player, int playersMax, CancellationToken cancel) =>
        RetryAsync(() => Lobby.AdmitsAsync(room, player.High, player.Low, playersMax), cancel);

    public async Task<bool> HasJournalAsync(string world, CancellationToken cancel) =>
        await data.QueryAsync<int>("SELECT 1 FROM world WHERE name = @world", new { world }, cancel) is not [];

    // The database lists a room only after it has started. A request that joins a pending lookup starts no room.
    public async Task<bool> IsAwakeAsync(string room, CancellationToken cancel)
    {
        const string Sql = "SELECT 1 FROM world WHERE name = @room AND idle_since = 0";
        return await data.QueryAsync<int>(Sql, new { room }, cancel) is not [] || _searches.ContainsKey(room);
    }

    public string? FindBuild(string build) => roster.Active.FirstOrDefault(node => node.Build == build)?.Address;

    public Task DrainAsync(IReadOnlyList<string> urls) => roster.DrainAsync(urls);

    public Task<(string Node, byte[]? Reply)[]> AskAllAsync(byte[] request) =>
        Task.WhenAll(
            Members
                .Where(member => member.Status == SiloStatus.Active)
                .OrderBy(member => member.Name, StringComparer.Ordinal)
                .Select(member => ConsoleGrain.AskAsync(grains, member, request))
        );

    public Task<long> RotateKeyAsync() => logins.RotateAsync();

    public IEndpointConventionBuilder MapDashboard(IEndpointRouteBuilder app, string path) =>
        app.MapOrleansDashboard(path);

    public IJournalStore OpenJournal(string world) =>
        new PgJournalStore(redo, world, options) { Committer = committer };

    private async Task<IReadOnlyList<RoomInfo>> ListAsync()
    {
        var reports = await RetryAsync(Lobby.ListAsync, CancellationToken.None);
        // Interleaving keeps each node's order. A room that has just moved is in two reports.
        return
        [
            .. reports
                .SelectMany(json => JsonSerializer.Deserialize<RoomInfo[]>(json)!.Index())
                .OrderBy(room => room.Index)
                .Select(room => room.Item)
                .DistinctBy(room => room.Room),
        ];
    }

    private async Task<Uri> SearchAsync(string world)
    {
        try
        {
            return new Uri(await RetryAsync(grains.GetGrain<IWorldGrain>(world).WhereAsync, CancellationToken.None));
        }
        finally
        {
            _searches.TryRemove(world, out _);
        }
    }

    /// <summary>
    /// Repeats a call to a grain. A call to a node that has just died gets no answer, and the next one finds the grain
    /// on its new node.
    /// </summary>
    private async Task<T> RetryAsync<T>(Func<Task<T>> call, CancellationToken cancel)
    {
        var started = Stopwatch.GetTimestamp();
        while (true)
        {
            try
            {
                var answer = call().WaitAsync(TimeSpan.FromMilliseconds(CallMs), cancel);
                await ((Task)answer)
                    .WaitAsync(TimeSpan.FromMilliseconds(RetryMs), cancel)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                if (!answer.IsCompletedSuccessfully)
                    crashes.Check();
                return await answer;
            }
            // Any failure of the network or of the other node may be over at the next attempt.
#pragma warning disable CA1031
            catch (Exception e) when (!cancel.IsCancellationRequested)
#pragma warning restore CA1031
            {
                if (Stopwatch.GetElapsedTime(started).TotalMilliseconds > FindMs)
                    throw new EgregoreEnvironmentException($"no node is responding: {e.Message}", e);
            }

            await Task.Delay(RetryMs, cancel);
        }
    }
}
