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
        var cancel = context.RequestAborted;
        if (room is not null)
        {
            room = RoomNames.Normalize(room);
            var refusal = await lookup.FindAsync(room, address, () => shared!.CheckAsync(room, address, cancel));
            if (refusal != RoomRefusal.None)
                return Problems.Of(refusal);
            // In a cluster, this request wakes the room, and not the socket.
            if (!await nodes.IsAwakeAsync(room, cancel) && !await lookup.TryPayForWakeAsync(address, cancel))
            {
                await RateLimits.RefuseAsync(context);
                return TypedResults.Empty;
            }
        }

        var node = await nodes.FindAsync(room ?? HostedWorlds.Main, cancel);
        return TypedResults.Ok(new WorldLocation(node, nodes.All));
    }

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
