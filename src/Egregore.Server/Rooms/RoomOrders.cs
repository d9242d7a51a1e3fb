using Egregore.Protocol;
using Egregore.Server.Core.Lifecycle;
using Egregore.Server.Core.Matchmaking;
using Egregore.Server.Core.Sessions;
using Egregore.Server.Nodes;
using Egregore.Server.Regions;
using Egregore.Server.Takeovers;

namespace Egregore.Server.Rooms;

/// <summary>Creates rooms and sends them commands, on this server or on any node. Thread-safe.</summary>
internal sealed partial class RoomOrders(
    GameRooms rooms,
    RoomWaker waker,
    HostedWorlds worlds,
    TimeProvider time,
    ILogger<RoomOrders> log,
    Succession? succession = null,
    INodes? nodes = null,
    SharedRooms? shared = null,
    GameRegions? regions = null
) : IMatchmakerContext, IDisposable
{
    /// <summary>A round can form thousands of matches, and each opens a journal.</summary>
    private const int PlacementsAtOnceMax = 8;

    private static readonly TimeSpan LobbyTimeout = TimeSpan.FromSeconds(2);

    private readonly SemaphoreSlim _placements = new(PlacementsAtOnceMax);

    /// <summary>A code for a new room of this region.</summary>
    public string NewName(bool isPrivate) => waker.NewName(isPrivate, regions?.Here);

    /// <summary>Creates a room whose name the server has generated.</summary>
    public async Task<RoomRefusal> CreateAsync(string name, string address, CancellationToken cancel) =>
        shared is null ? rooms.Create(name, address) : await shared.CreateAsync(name, address, cancel);

    /// <summary>Starts a room that exists, and sends it a command. A delivery failure becomes a refusal.</summary>
    public async Task<RoomAnswer> SendAsync(string room, RoomOrder order)
    {
        try
        {
            var predecessor = succession?.Running(room);
            if (nodes is null && predecessor is null && !await Task.Run(() => rooms.TryWake(room)))
                return Failure("the room cannot be opened; the server's log says why");
            var reply = predecessor is null
                ? await (nodes?.TellAsync(room, order.ToArray()) ?? worlds.TellAsync(room, order.ToArray()))
                : await succession!.TellAsync(predecessor.Port, room, order.ToArray());
            return RoomAnswer.TryRead(reply, out var answer) == VerifyError.None
                ? answer!
                : Failure("the room's node runs another version");
        }
        // The room may be moving, or its node may be gone.
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            LogUnanswered(log, room, e.Message);
            return Failure("the room does not answer");
        }
    }

    /// <inheritdoc cref="IMatchmakerContext.ListVacancies"/>
    public async Task<IReadOnlyList<MatchVacancy>> ListVacanciesAsync()
    {
        try
        {
            return nodes is null
                ? [.. rooms.Matches().Select(match => match.Seats.Vacancy).OfType<MatchVacancy>()]
                : await nodes.VacanciesAsync().WaitAsync(LobbyTimeout, time);
        }
        catch (Exception e) when (e is EgregoreEnvironmentException or TimeoutException)
        {
            // The lobby is moving to another node. New matches can still be formed.
            return [];
        }
    }

    public void Dispose() => _placements.Dispose();

    void IMatchmakerContext.After(int delayMs, Action action) => Watch(AfterAsync(delayMs, action));

    void IMatchmakerContext.ListVacancies(Action<IReadOnlyList<MatchVacancy>> done) => Watch(ListAsync(done));

    void IMatchmakerContext.Place(string? room, string[] addresses, RoomOrder order, Action<string, RoomAnswer> done) =>
        Watch(PlaceAsync(room, addresses, order, done));

    private static RoomAnswer Failure(string reason) => new() { Code = (int)RefusalCode.Overloaded, Text = reason };

    private void Watch(Task work) =>
        _ = work.ContinueWith(
            failed => LogFault(log, failed.Exception!),
            CancellationToken.None,
            TaskContinuationOptions.OnlyOnFaulted,
            TaskScheduler.Default
        );

    private async Task AfterAsync(int delayMs, Action action)
    {
        await Task.Delay(TimeSpan.FromMilliseconds(delayMs), time).ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        if (!worlds.IsStopping)
            action();
    }

    private async Task ListAsync(Action<IReadOnlyList<MatchVacancy>> done) => done(await ListVacanciesAsync());

    private async Task PlaceAsync(string? room, string[] addresses, RoomOrder order, Action<string, RoomAnswer> done)
    {
        var name = room ?? waker.NewMatchName(regions?.Here);
        RoomAnswer answer;
        await _placements.WaitAsync();
        try
        {
            // An address that has used up its rooms must not keep the other players from their match.
            var refusal = room is null ? RoomRefusal.TooMany : RoomRefusal.None;
            for (var i = 0; i < addresses.Length && refusal == RoomRefusal.TooMany; i++)
                refusal = await CreateAsync(name, addresses[i], CancellationToken.None);
            answer =
                refusal == RoomRefusal.None ? await SendAsync(name, order) : Failure(RoomRefusals.Describe(refusal));
        }
        catch (EgregoreEnvironmentException)
        {
            answer = Failure("the cluster does not answer");
        }
        finally
        {
            _placements.Release();
        }

        done(name, answer);
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "room {Room} does not answer: {Why}")]
    private static partial void LogUnanswered(ILogger log, string room, string why);

    [LoggerMessage(Level = LogLevel.Critical, Message = "matchmaking has failed")]
    private static partial void LogFault(ILogger log, Exception exception);
}
