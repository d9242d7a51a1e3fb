using System.Collections.Concurrent;
using Egregore.Server.Api;
using Egregore.Server.Core.Lifecycle;
using Egregore.Server.Nodes;
using Egregore.Server.Rooms;
using Egregore.Server.Security;
using Egregore.Server.Takeovers;

namespace Egregore.Server.Routes;

/// <summary>Where a world runs.</summary>
/// <param name="Node">
/// Address of its node. On a single server it is null, or during a takeover relative to the server's address.
/// </param>
/// <param name="Nodes">All nodes that are up; any of them can be asked.</param>
internal sealed record WorldLocation(Uri? Node, IReadOnlyList<Uri> Nodes);

/// <summary>
/// <c>GET /where</c> names the node of the main world, <c>GET /where/ROOM</c> that of a room: WebSockets do not follow
/// redirects, so players ask before they connect.
/// </summary>
internal sealed class WhereApi(
    GameRooms rooms,
    RoomLookup lookup,
    Succession? succession = null,
    INodes? nodes = null,
    SharedRooms? shared = null
)
{
    // A class that enters a room together has one address, which creates that room and pays for waking it only once.
    private readonly ConcurrentDictionary<(string Room, string Address), Lazy<Task<IResult?>>> _lookups = [];

    public static void Map(IEndpointRouteBuilder app)
    {
        var where = app.MapGroup("/where").ExcludeFromDescription();
        where.AddEndpointFilter(Problems.AnswerOutageAsync).AddEndpointFilter(SecurityHeaders.ReduceToJson);
        where.MapGet("", (HttpContext context, WhereApi self) => self.FindAsync(null, context));
        where.MapGet("/{room}", (string room, HttpContext context, WhereApi self) => self.FindAsync(room, context));
    }

    private async Task<IResult> FindAsync(string? room, HttpContext context)
    {
        var address = RateLimits.AddressOf(context);
        if (nodes is null)
            return await FindAloneAsync(room, address);
        if (room is null)
            return await LocateAsync(HostedWorlds.Main, context.RequestAborted);
        var pending = _lookups.GetOrAdd((RoomNames.Normalize(room), address), key => new(() => WakeAsync(key)));
        if (await pending.Value.WaitAsync(context.RequestAborted) is { } result)
            return result;
        await RateLimits.RefuseAsync(context);
        return TypedResults.Empty;
    }

    /// <summary>
    /// In a cluster, this request wakes the room, and not the socket. Null if its address cannot pay.
    /// </summary>
    private async Task<IResult?> WakeAsync((string Room, string Address) key)
    {
        var (room, address) = key;
        var cancel = CancellationToken.None;
        try
        {
            var refusal = await lookup.FindAsync(room, address, () => shared!.CheckAsync(room, address, cancel));
            if (refusal != RoomRefusal.None)
                return Problems.Of(refusal);
            var isPaid = await nodes!.IsAwakeAsync(room, cancel) || await lookup.TryPayForWakeAsync(address, cancel);
            return isPaid ? await LocateAsync(room, cancel) : null;
        }
        finally
        {
            _lookups.TryRemove(key, out _);
        }
    }

    private async Task<IResult> LocateAsync(string world, CancellationToken cancel) =>
        TypedResults.Ok(new WorldLocation(await nodes!.FindAsync(world, cancel), nodes.All));

    private async Task<IResult> FindAloneAsync(string? room, string address)
    {
        if (succession is not { Predecessors.Count: > 0 })
            return TypedResults.Ok(new WorldLocation(null, []));
        var name = RoomNames.Normalize(room ?? "");
        var predecessor = succession.Running(name);
        // The answer tells whether a code is right.
        var refusal = await lookup.FindAsync(name, address, () =>
            Task.FromResult(predecessor is null ? rooms.Find(name, "", creates: false) : RoomRefusal.None)
        );
        if (refusal == RoomRefusal.RateLimited)
            return Problems.Of(refusal);
        var node = predecessor is null ? new Uri("./", UriKind.Relative) : NodeProxy.AddressOf(predecessor);
        return TypedResults.Ok(new WorldLocation(node, []));
    }
}
