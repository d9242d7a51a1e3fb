using Egregore.Server.Api;
using Egregore.Server.Nodes;
using Egregore.Server.Sockets;
using Egregore.Wire;
using Microsoft.AspNetCore.Http.HttpResults;

namespace Egregore.Server.Rooms;

/// <summary>Asks for a room: by name or code, a new private one, or any that has a place.</summary>
/// <param name="Room">Name of a public room, made where it is missing, or the code of a private one.</param>
/// <param name="Private">True: a new room that only its code opens.</param>
/// <param name="Match">True: a room in which others wait, or a new one.</param>
public sealed record RoomRequest(string? Room = null, bool Private = false, bool Match = false);

/// <summary>A room; its WebSocket is <c>/ws/NAME</c>.</summary>
/// <param name="Room">Its name, also its code.</param>
/// <param name="Players">Who is in it now.</param>
/// <param name="PlayersMax">Who may be.</param>
public sealed record RoomInfo(string Room, int Players, int PlayersMax);

/// <summary>Where a player is.</summary>
/// <param name="Room">
/// The public room, to be entered by that name; empty: the server's own world; null: a private room or a match, which
/// only those who are in it can tell.
/// </param>
public sealed record PlayerPlace(string? Room);

/// <summary>The lobby, and the way into a room.</summary>
internal static class RoomApi
{
    public static void Map(WebApplication app, RouteGroupBuilder api)
    {
        var rooms = api.MapGroup("/rooms").WithTags("rooms");
        rooms
            .MapGet("", ListAsync)
            .WithSummary("Public rooms in which somebody is")
            .WithMetadata(new RateLimited(RateOf.Api));
        rooms
            .MapPost("", AskAsync)
            .WithSummary("A room to enter")
            .WithMetadata(new RateLimited(RateOf.Identity))
            .Produces<RoomInfo>()
            .ProducesProblem(StatusCodes.Status400BadRequest)
            .ProducesProblem(StatusCodes.Status404NotFound)
            .ProducesProblem(StatusCodes.Status503ServiceUnavailable);
        api.MapGet("/players/{id}", FindAsync)
            .WithTags("rooms")
            .WithSummary("Where a player is, by id")
            .WithMetadata(new RateLimited(RateOf.Api))
            .Produces<PlayerPlace>()
            .ProducesProblem(StatusCodes.Status404NotFound);
        // Whoever enters may wake a room.
        app.Map("/ws/{room}", EnterAsync).WithMetadata(new RateLimited(RateOf.Way)).ExcludeFromDescription();
    }

    private static async Task<Ok<IEnumerable<RoomInfo>>> ListAsync(
        GameRooms rooms,
        HttpContext context,
        CancellationToken cancel
    ) =>
        TypedResults.Ok(
            context.RequestServices.GetService<INodes>() is { } nodes
                ? (await nodes.RoomsAsync(cancel)).Select(room => new RoomInfo(
                    room.Room,
                    room.Players,
                    rooms.PlayersMax
                ))
                : rooms.Lobby().Select(room => Describe(rooms, room))
        );

    private static async Task<IResult> FindAsync(
        string id,
        HostedWorlds here,
        HttpContext context,
        CancellationToken cancel
    )
    {
        var world =
            !PeerId.TryParse(id, out var player) ? null
            : context.RequestServices.GetService<INodes>() is { } nodes ? await nodes.FindPlayerAsync(player, cancel)
            : here.FindPlayer(player);
        return world switch
        {
            null => TypedResults.Problem("that player is not here", statusCode: StatusCodes.Status404NotFound),
            _ when world == HostedWorlds.Main || GameRooms.IsZone(world) => TypedResults.Ok(new PlayerPlace("")),
            _ => TypedResults.Ok(new PlayerPlace(GameRooms.IsMadeByServer(world) ? null : world)),
        };
    }

    private static async Task<IResult> AskAsync(
        RoomRequest request,
        GameRooms rooms,
        HttpContext context,
        CancellationToken cancel
    )
    {
        var address = RateLimits.AddressOf(context);
        if (context.RequestServices.GetService<SharedRooms>() is { } shared)
        {
            var (no, name) = await shared.AskAsync(request, address, cancel);
            return no == RoomRefusal.None ? TypedResults.Ok(new RoomInfo(name, 0, rooms.PlayersMax)) : Refuse(no);
        }

        var refusal =
            request.Match ? rooms.Match(address, out var room)
            : request.Private ? rooms.Invite(address, out room)
            : rooms.Find(request.Room ?? "", address, out room);
        return refusal == RoomRefusal.None ? TypedResults.Ok(Describe(rooms, room!)) : Refuse(refusal);
    }

    private static async Task EnterAsync(
        string room,
        HttpContext context,
        GameRooms rooms,
        SocketEndpoint sockets,
        MessageRouter main,
        TimeProvider time
    )
    {
        var refusal = rooms.Find(room, RateLimits.AddressOf(context), out var found);
        if (found is not null && !SocketEndpoint.IsHandshake(context.Request))
        {
            // Only a socket wakes a room. Anything else asks why it got none, and the main world knows as well.
            await sockets.HandleAsync(context, main);
            return;
        }

        var router = found?.Enter(time.GetUtcNow().ToUnixTimeMilliseconds());
        if (router is null)
        {
            if (refusal == RoomRefusal.None)
                refusal = rooms.IsAlone ? RoomRefusal.Unknown : RoomRefusal.Elsewhere;
            await Refuse(refusal).ExecuteAsync(context);
            return;
        }

        try
        {
            await sockets.HandleAsync(context, router);
        }
        finally
        {
            found!.Leave(time.GetUtcNow().ToUnixTimeMilliseconds());
        }
    }

    private static RoomInfo Describe(GameRooms rooms, GameRoom room) => new(room.Name, room.Players, rooms.PlayersMax);

    public static ProblemHttpResult Refuse(RoomRefusal refusal) =>
        refusal switch
        {
            RoomRefusal.BadName => TypedResults.Problem(
                $"a room's name has 1 to {GameRooms.NameMax} lower-case letters, digits and hyphens",
                statusCode: StatusCodes.Status400BadRequest
            ),
            RoomRefusal.NotOffered => TypedResults.Problem(
                "this game has no rooms",
                statusCode: StatusCodes.Status404NotFound
            ),
            RoomRefusal.Unknown => TypedResults.Problem(
                "there is no such room (any more)",
                statusCode: StatusCodes.Status404NotFound
            ),
            RoomRefusal.Elsewhere => NodeApi.Elsewhere(),
            _ => TypedResults.Problem(
                "the server has no place for another room",
                statusCode: StatusCodes.Status503ServiceUnavailable
            ),
        };
}
