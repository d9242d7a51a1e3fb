using Egregore.Protocol;
using Egregore.Server.Api;
using Egregore.Server.Core;
using Egregore.Server.Core.Identity;
using Egregore.Server.Core.Lifecycle;
using Egregore.Server.Core.Routing;
using Egregore.Server.Identity;
using Egregore.Server.Nodes;
using Egregore.Server.Rooms;
using Egregore.Server.Sockets;
using Egregore.Server.Takeovers;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Mvc;

namespace Egregore.Server.Routes;

/// <summary>The routes that list, find and enter rooms.</summary>
internal static class RoomApi
{
    // A network wakes one room at a time, since each takes a core for a moment. Networks are hashed to these.
    private static readonly SemaphoreSlim[] Wakes = [.. Enumerable.Range(0, 256).Select(_ => new SemaphoreSlim(1))];

    public static void Map(WebApplication app, RouteGroupBuilder api)
    {
        var rooms = api.MapGroup("/rooms").WithTags("rooms").AddEndpointFilter(Problems.AnswerOutageAsync);
        rooms.MapGet("", ListAsync).WithSummary("Public rooms that have players");
        rooms
            .MapPost("", FindOrCreateAsync)
            .WithSummary("Finds or creates a room to enter")
            .WithCost(20)
            .Produces<RoomInfo>()
            .ProducesProblem(StatusCodes.Status400BadRequest)
            .ProducesProblem(StatusCodes.Status404NotFound)
            .ProducesProblem(StatusCodes.Status409Conflict)
            .ProducesProblem(StatusCodes.Status429TooManyRequests)
            .ProducesProblem(StatusCodes.Status503ServiceUnavailable);
        api.MapGet("/players/{id}", FindAsync)
            .WithTags("rooms")
            .WithSummary("Finds a player's room by the player's id")
            .Produces<PlayerPlace>()
            .ProducesProblem(StatusCodes.Status404NotFound);
        // A client that enters may wake a room.
        app.Map("/ws/{room}", EnterAsync)
            .WithCost(SocketEndpoint.Cost)
            .ExcludeFromDescription()
            .AddEndpointFilter(Problems.AnswerOutageAsync);
    }

    private static async Task<Ok<IReadOnlyList<RoomInfo>>> ListAsync(
        GameRooms rooms,
        [FromServices] INodes? nodes,
        CancellationToken cancel
    ) => TypedResults.Ok(rooms.Shortlist(nodes is null ? rooms.Listed() : await nodes.RoomsAsync(cancel)));

    private static async Task<IResult> FindAsync(
        string id,
        HostedWorlds here,
        [FromServices] INodes? nodes,
        [FromServices] Succession? succession,
        CancellationToken cancel
    )
    {
        string? world = null;
        if (PeerId.TryParse(id, out var player))
        {
            world = nodes is null
                ? here.FindPlayer(player) ?? succession?.FindPlayer(player)
                : await nodes.FindPlayerAsync(player, cancel);
        }

        return world switch
        {
            null => TypedResults.Problem("that player is not online", statusCode: StatusCodes.Status404NotFound),
            _ when world == HostedWorlds.Main || RoomNames.IsZone(world) => TypedResults.Ok(new PlayerPlace("")),
            _ => TypedResults.Ok(new PlayerPlace(RoomNames.IsListed(world) ? world : null)),
        };
    }

    private static async Task<IResult> FindOrCreateAsync(
        RoomRequest request,
        GameRooms rooms,
        RoomOrders orders,
        RoomLookup lookup,
        [FromServices] SharedRooms? shared,
        HttpContext context,
        CancellationToken cancel
    )
    {
        var address = RateLimits.AddressOf(context);
        byte[][] keys = [new byte[EcdsaP256.PublicKeyBytes], new byte[PlayerKeys.CertifiedBytes]];
        var key = Array.Find(keys, bytes => FixedBase64.TryDecode(request.PublicKey, bytes));
        PeerId? player = key is null ? null : PeerId.FromPublicKey(key);
        var name = request.Instance is { Length: > 0 } instance
            ? InstanceRooms.OpenNameOf(instance)
            : RoomNames.Normalize(request.Room ?? "");
        RoomRefusal refusal;
        if (!request.Private && !request.Create)
        {
            if (await lookup.FindRegionAsync(name) is { } region)
                return TypedResults.Ok(new RoomInfo(name, 0, rooms.PlayersMax) { Region = region });
            // A game may give its own rooms names that look like codes, so a name without such a room stays a name.
            var code = RoomNames.AsPrivateCode(name);
            refusal = code is null ? RoomRefusal.Unknown : await FindRoomAsync(code);
            if (refusal == RoomRefusal.Unknown)
                refusal = await FindRoomAsync(name);
            else
                name = code!;
            if (refusal == RoomRefusal.None && player is { } asker)
            {
                var isAdmitted = shared is null
                    ? rooms.SeatsOf(name)?.Admits(asker, address, rooms.PlayersMax) != false
                    : await shared.AdmitsAsync(name, asker, cancel);
                refusal = isAdmitted ? RoomRefusal.None : RoomRefusal.Full;
            }
        }
        else
        {
            name = orders.NewName(request.Private);
            refusal = await orders.CreateAsync(name, address, cancel);
        }

        return refusal == RoomRefusal.None
            ? TypedResults.Ok(new RoomInfo(name, rooms.SeatsOf(name)?.Players.Length ?? 0, rooms.PlayersMax))
            : Problems.Of(refusal);

        Task<RoomRefusal> FindRoomAsync(string wanted) => lookup.FindAsync(wanted, address, async () =>
            {
                if (rooms.RunsOnPredecessor(wanted))
                    return RoomRefusal.None;
                return shared is null
                    ? rooms.Find(wanted, address, creates: !request.Spectate)
                    : await shared.CheckAsync(wanted, address, cancel, creates: !request.Spectate);
            });
    }

    private static async Task EnterAsync(
        string room,
        HttpContext context,
        GameRooms rooms,
        RoomLookup lookup,
        SocketEndpoint sockets,
        AuthorityServices services
    )
    {
        var name = RoomNames.Normalize(room);
        var address = RateLimits.AddressOf(context);
        var refusal = await lookup.FindAsync(name, address, () => Task.FromResult(rooms.Find(name, address)));
        if (refusal != RoomRefusal.None)
        {
            await Problems.Of(refusal).ExecuteAsync(context);
            return;
        }

        if (!SocketEndpoint.IsHandshake(context.Request) && !rooms.IsTroubled(name))
        {
            // Only a WebSocket handshake wakes a room. Any other request is asking why a handshake failed.
            await sockets.ExplainAsync(context, services.Slots);
            return;
        }

        if (!rooms.IsAwake(name) && !await lookup.TryPayForWakeAsync(address, context.RequestAborted))
        {
            await RateLimits.RefuseAsync(context);
            return;
        }

        (refusal, var visit) = await EnterInTurnAsync(rooms, name, address);
        using (visit)
        {
            if (visit is null)
                await Problems.Of(refusal).ExecuteAsync(context);
            else
                await sockets.HandleAsync(context, visit.World.Router);
        }
    }

    private static async Task<(RoomRefusal, RoomVisit?)> EnterInTurnAsync(GameRooms rooms, string name, string address)
    {
        var turn = rooms.IsAwake(name) ? null : Wakes[(uint)AddressPrefix.SiteOf(address).GetHashCode() % Wakes.Length];
        if (turn is not null)
            await turn.WaitAsync();
        try
        {
            return (rooms.Enter(name, out var visit), visit);
        }
        finally
        {
            turn?.Release();
        }
    }
}
