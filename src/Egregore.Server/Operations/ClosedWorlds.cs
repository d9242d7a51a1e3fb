using Egregore.Server.Hosting;
using Egregore.Server.Nodes;
using Egregore.Server.Rooms;

namespace Egregore.Server.Operations;

/// <summary>A world that cannot open, or a room that cannot end.</summary>
/// <param name="Room">Its name, or <c>(main)</c>.</param>
/// <param name="Problem">What is wrong, and what to do about it.</param>
internal sealed record ClosedWorld(string Room, string Problem);

/// <summary>The worlds of all nodes that wait for an operator. Thread-safe.</summary>
internal sealed class ClosedWorlds(
    MainWorld main,
    GameRooms rooms,
    NodeRequests requests,
    WorldCalls calls,
    INodes? nodes = null
)
{
    public IReadOnlyList<ClosedWorld> List() =>
        [
            .. main.Problem is { } problem ? [new(HostedWorlds.Main, problem)] : Array.Empty<ClosedWorld>(),
            .. rooms.Troubled.Select(room => new ClosedWorld(room.Name, room.Problem!)),
        ];

    /// <summary>Opens a world without the transactions that its journal has lost.</summary>
    /// <exception cref="InvalidOperationException">It still cannot open.</exception>
    public async Task AcceptLossAsync(string world)
    {
        // Any node may get the world.
        await requests.AskAsync<bool>(new(NodeOperation.AcceptLoss, world));
        if (world != HostedWorlds.Main)
            await WakeAsync(world);
        else if (nodes is not null)
            await nodes.FindAsync(world, CancellationToken.None);
        else if (!await Task.Run(main.TryStart))
            throw new InvalidOperationException($"The main world stays closed: {main.Problem}");
    }

    private async Task WakeAsync(string room)
    {
        try
        {
            await calls.WakeAsync(room);
        }
        catch (RoomNotFoundException)
        {
            // Nothing was left of it, so its name is free.
        }
    }
}
