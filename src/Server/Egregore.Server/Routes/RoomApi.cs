using Egregore.Authority;
using Egregore.Authority.Routing;
using Egregore.Authority.Telemetry;
using Egregore.Server.Api;
using Egregore.Server.Identity;
using Egregore.Server.Nodes;
using Egregore.Server.Rooms;
using Egregore.Server.Sockets;
using Egregore.Server.Takeovers;
using Egregore.Wire;
using Microsoft.AspNetCore.Http.HttpResults;

namespace Egregore.Server.Routes;

/// <summary>The routes that list, find and enter rooms.</summary>
internal static class RoomApi
{
    /// <summary>
    /// What it costs to open a room's journal and run its world for a moment; see <see cref="RouteLimits"/>.
    /// </summary>
    public const int WakeCost = 300;

    // A network wakes one room at a time, since each takes a core for a moment. Networks are hashed to these.
    private static readonly SemaphoreSlim[] Wakes = [.. Enumerable.Range(0, 256).Select(_ => new SemaphoreSlim(1))];

    public static void Map(WebApplication app, RouteGroupBuilder api)
    {
        var rooms = api.MapGroup("/rooms").WithTags("rooms").AddEndpointFilter(NodeApi.AnswerOutageAsync);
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
        app.Map("/ws/{room}", EnterAsync).WithCost(SocketEndpoint.Cost).ExcludeFromDescription();
    }

    private static async Task<Ok<IReadOnlyList<RoomInfo>>> ListAsync(
        GameRooms rooms,
        HttpContext context,
        CancellationToken cancel
    ) =>
        TypedResults.Ok(
            rooms.Shortlist(
                context.RequestServices.GetService<INodes>() is { } nodes
                    ? await nodes.RoomsAsync(cancel)
                    : rooms.Listed()
            )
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
            : here.FindPlayer(player) ?? FindOnPredecessor(context, $"{player}");
        return world switch
        {
            null => TypedResults.Problem("that player is not online", statusCode: StatusCodes.Status404NotFound),
            _ when world == HostedWorlds.Main || RoomNames.IsZone(world) => TypedResults.Ok(new PlayerPlace("")),
            _ => TypedResults.Ok(new PlayerPlace(RoomNames.IsListed(world) ? world : null)),
        };
    }

    private static string? FindOnPredecessor(HttpContext context, string player) =>
        (context.RequestServices.GetService<Succession>()?.Predecessors ?? [])
            .SelectMany(predecessor => predecessor.Rooms)
            .FirstOrDefault(room => room.Value.Contains(player))
            .Key;

    private static async Task<IResult> FindOrCreateAsync(
        RoomRequest request,
        GameRooms rooms,
        HttpContext context,
        CancellationToken cancel
    )
    {
        var address = RateLimits.AddressOf(context);
        var shared = context.RequestServices.GetService<SharedRooms>();
        byte[][] keys = [new byte[EcdsaP256.PublicKeyBytes], new byte[PlayerKeys.CertifiedBytes]];
        var key = Array.Find(keys, bytes => FixedBase64.TryDecode(request.PublicKey, bytes));
        PeerId? player = key is null ? null : PeerId.FromPublicKey(key);
        var name = RoomNames.Normalize(request.Room ?? "");
        GameRoom? room = null;
        RoomRefusal refusal;
        if (!request.Private && !request.Create)
        {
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
                    ? room?.Seats?.Admits(asker, address, rooms.PlayersMax) != false
                    : await shared.AdmitsAsync(name, asker, cancel);
                refusal = isAdmitted ? RoomRefusal.None : RoomRefusal.Full;
            }
        }
        else
        {
            name = RoomNames.NewName(request.Private);
            refusal = await context.RequestServices.GetRequiredService<RoomOrders>().CreateAsync(name, address, cancel);
        }

        return refusal == RoomRefusal.None
            ? TypedResults.Ok(new RoomInfo(name, room?.Players ?? 0, rooms.PlayersMax))
            : Refuse(refusal);

        Task<RoomRefusal> FindRoomAsync(string wanted) =>
            LookUpAsync(wanted, context, async () => rooms.RunsOnPredecessor(wanted) ? RoomRefusal.None
                : shared is null ? rooms.Find(wanted, address, out room, creates: !request.Spectate)
                : await shared.CheckAsync(wanted, address, cancel, creates: !request.Spectate));
    }

    /// <summary>Looks a room up, and limits the wrong codes that an address tries. Every route has to use it.</summary>
    public static async Task<RoomRefusal> LookUpAsync(string name, HttpContext context, Func<Task<RoomRefusal>> find)
    {
        if (!RoomNames.IsPrivate(name) && !RoomNames.IsForMatch(name))
            return await find();
        var limits = context.RequestServices.GetRequiredService<RateLimits>();
        var address = RateLimits.AddressOf(context);
        if (!limits.MayTryCode(address))
        {
            ServerMeter.Refused(RefusalCode.RateLimited);
            return RoomRefusal.RateLimited;
        }

        var refusal = await find();
        // A node knows only its own rooms, so a socket at the wrong node counts as a wrong code.
        if (refusal is RoomRefusal.Unknown or RoomRefusal.Elsewhere)
            limits.CountWrongCode(address);
        return refusal;
    }

    private static async Task EnterAsync(
        string room,
        HttpContext context,
        GameRooms rooms,
        SocketEndpoint sockets,
        AuthorityServices services,
        TimeProvider time
    )
    {
        var name = RoomNames.Normalize(room);
        GameRoom? found = null;
        var refusal = await LookUpAsync(name, context, () =>
            Task.FromResult(rooms.Find(name, RateLimits.AddressOf(context), out found))
        );
        if (found is { IsUnavailable: false } && !SocketEndpoint.IsHandshake(context.Request))
        {
            // Only a WebSocket handshake wakes a room. Any other request is asking why a handshake failed.
            await sockets.ExplainAsync(context, services.Slots);
            return;
        }

        if (
            found is { IsAwake: false }
            && !await context
                .RequestServices.GetRequiredService<RateLimits>()
                .TryPayAsync(RateLimits.AddressOf(context), WakeCost, context.RequestAborted)
        )
        {
            await RateLimits.RefuseAsync(context);
            return;
        }

        var router = found is null ? null : await EnterInTurnAsync(found, RateLimits.AddressOf(context), time);
        if (router is null)
        {
            if (refusal == RoomRefusal.None)
            {
                refusal =
                    found!.IsUnavailable ? RoomRefusal.Unavailable
                    // It is restarting.
                    : found.IsAwake ? RoomRefusal.Elsewhere
                    : rooms.IsAlone && !context.RequestServices.GetRequiredService<NodeDrain>().IsDraining
                        ? RoomRefusal.Unknown
                    : RoomRefusal.Elsewhere;
            }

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

    public static ProblemHttpResult Refuse(RoomRefusal refusal)
    {
        if (refusal == RoomRefusal.Elsewhere)
            return NodeApi.Elsewhere();
        var (status, code) = refusal switch
        {
            RoomRefusal.BadName => (StatusCodes.Status400BadRequest, "bad-room-name"),
            RoomRefusal.NotOffered or RoomRefusal.Unknown => (StatusCodes.Status404NotFound, "room-not-found"),
            RoomRefusal.Full => (StatusCodes.Status409Conflict, "room-full"),
            RoomRefusal.RateLimited => (StatusCodes.Status429TooManyRequests, "rate-limited"),
            RoomRefusal.Unavailable => (StatusCodes.Status500InternalServerError, "room-unavailable"),
            _ => (StatusCodes.Status503ServiceUnavailable, "too-many-rooms"),
        };
        return Problem(status, code, RoomRefusals.Describe(refusal));
    }

    public static ProblemHttpResult Problem(int status, string code, string detail) =>
        TypedResults.Problem(detail, statusCode: status, extensions: [new("code", code)]);

    private static async Task<MessageRouter?> EnterInTurnAsync(GameRoom room, string address, TimeProvider time)
    {
        var turn = room.IsAwake ? null : Wakes[(uint)AddressPrefix.SiteOf(address).GetHashCode() % Wakes.Length];
        if (turn is not null)
            await turn.WaitAsync();
        try
        {
            return room.Enter(time.GetUtcNow().ToUnixTimeMilliseconds());
        }
        finally
        {
            turn?.Release();
        }
    }
}
