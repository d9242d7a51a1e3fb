using Egregore.Server.Core;
using Egregore.Server.Core.Lifecycle;
using Egregore.Server.Hosting;
using Egregore.Server.Regions;
using Egregore.Server.Rooms;
using Egregore.Server.Takeovers;

namespace Egregore.Server.Nodes;

/// <summary>Routes an external reducer call to its world, on whichever node the world runs. Thread-safe.</summary>
internal sealed class WorldCalls(
    MainWorld main,
    GameRooms rooms,
    HostedWorlds here,
    NodeDrain drain,
    EndedCalls ended,
    Succession? succession = null,
    SharedRooms? shared = null,
    INodes? nodes = null,
    RoomLocator? locator = null
)
{
    public GameRooms Rooms => rooms;

    /// <summary>Completes when the call is refused or durable.</summary>
    /// <param name="call">The call.</param>
    /// <param name="room">The name or code of a room or zone; null for the main world.</param>
    /// <param name="creates">Whether a named room is created if it does not exist.</param>
    /// <exception cref="RoomNotFoundException">There is no such room.</exception>
    /// <exception cref="InvalidOperationException">The world is unavailable.</exception>
    /// <exception cref="EgregoreEnvironmentException">No node answers. The call may have run.</exception>
    /// <exception cref="TimeoutException">The world is stuck. The call may still run.</exception>
    public async Task<CallOutcome> CallAsync(ReducerCall call, string? room, bool creates)
    {
        var world = string.IsNullOrEmpty(room) ? HostedWorlds.Main : RoomNames.Normalize(room);
        try
        {
            return await RouteAsync(call, room, world, creates);
        }
        catch (RoomNotFoundException)
        {
            if (await ended.RecallAsync(world, call) is { } first)
                return first;
            throw;
        }
    }

    /// <summary>Starts a room that exists, on any node.</summary>
    /// <exception cref="RoomNotFoundException">There is no such room.</exception>
    public async Task WakeAsync(string room)
    {
        if (nodes is null)
        {
            Find(room, writes: false);
            return;
        }

        var refusal = await shared!.CheckAsync(room, StoredRoom.ServerAddress, CancellationToken.None, creates: false);
        if (refusal != RoomRefusal.None)
            throw ErrorOf(refusal);
        await nodes.FindAsync(room, CancellationToken.None);
    }

    /// <summary>A world that runs on this node. A room that sleeps is woken.</summary>
    public WorldAuthority Find(string? name, bool writes)
    {
        if (string.IsNullOrEmpty(name))
            return main.World ?? throw new InvalidOperationException("The main world does not run on this node now.");
        var room = RoomNames.Normalize(name);
        RoomVisit? visit = null;
        var refusal = rooms.Find(room, StoredRoom.ServerAddress, creates: writes);
        if (refusal == RoomRefusal.None)
            refusal = rooms.Enter(room, out visit);
        using (visit)
        {
            if (visit is null)
                throw ErrorOf(refusal);
            return writes || !visit.World.Status.IsBlank ? visit.World : throw ErrorOf(RoomRefusal.Unknown);
        }
    }

    private async Task<CallOutcome> RouteAsync(ReducerCall call, string? room, string world, bool creates)
    {
        if (locator is not null && await locator.FindElsewhereAsync(world) is { } region)
            throw new RoomNotFoundException($"The room is in the region {region.Name}; call it at {region.Url}");
        if (OwnerOf(world) is { } port)
            return CallOutcomes.Decode(await succession!.CallAsync(port, world, call, creates));
        if (nodes is null)
        {
            if (!creates)
                Find(room, writes: false);
            return await CallOutcomes.RunAsync(Find(room, writes: true), world, call, ended);
        }

        if (!string.IsNullOrEmpty(room))
        {
            var refusal = await shared!.CheckAsync(world, StoredRoom.ServerAddress, CancellationToken.None, creates);
            if (refusal != RoomRefusal.None)
                throw ErrorOf(refusal);
        }

        return CallOutcomes.Decode(await nodes.CallAsync(world, call.Reducer, call.Arguments.ToArray()));
    }

    /// <summary>During a takeover: the private port of a world's process; null if it belongs to this one.</summary>
    private int? OwnerOf(string world)
    {
        if (succession is null)
            return null;
        if (!drain.IsDraining)
            return succession.Running(world)?.Port;
        return succession.SuccessorPort == 0 || here.IsRunning(world) ? null : succession.SuccessorPort;
    }

    private static Exception ErrorOf(RoomRefusal refusal)
    {
        var text = $"The room cannot be opened: {RoomRefusals.Describe(refusal)}";
        return refusal is RoomRefusal.Unknown or RoomRefusal.BadName or RoomRefusal.NotOffered
            ? new RoomNotFoundException(text)
            : new InvalidOperationException(text);
    }
}
