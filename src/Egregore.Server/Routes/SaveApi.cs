using Egregore.Protocol;
using Egregore.Server.Access;
using Egregore.Server.Api;
using Egregore.Server.Core.Lifecycle;
using Egregore.Server.Core.Sessions;
using Egregore.Server.Hosting;
using Egregore.Server.Identity;
using Egregore.Server.Rooms;
using Egregore.World.Journal;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Http.HttpResults;

namespace Egregore.Server.Routes;

/// <summary>A used save slot.</summary>
/// <param name="Slot">Its number, from 0.</param>
/// <param name="Id">Random, and below 2^53.</param>
/// <param name="Owner">The player's id.</param>
/// <param name="Title">What the game has called the save.</param>
/// <param name="SavedAtMs">Milliseconds since the Unix epoch.</param>
internal sealed record SlotInfo(int Slot, long Id, string Owner, string Title, long SavedAtMs);

/// <summary>The private room that was started from a save.</summary>
internal sealed record LoadedRoom(string Room);

/// <summary>Save slots and files. Players send a new ticket in a header, and operators an API key.</summary>
internal static class SaveApi
{
    private const string TicketHeader = "Egregore-Ticket";
    private const string FileType = "application/octet-stream";

    public static void Map(RouteGroupBuilder api)
    {
        var saves = api.MapGroup("/saves")
            .WithTags("saves")
            .WithCost(10)
            .AddEndpointFilter(Problems.AnswerOutageAsync)
            .AddEndpointFilter(ExplainAsync);
        saves.MapGet("", ListAsync).WithSummary("The player's save slots").Produces<SlotInfo[]>();
        saves.MapGet("/{slot:int}", DownloadAsync).WithSummary("Downloads a save slot as a sealed file");
        saves
            .MapPost("/load", LoadAsync)
            .WithCost(300)
            .WithSummary("Starts a private room from a save slot, or from the sealed file in the body")
            .Produces<LoadedRoom>();
        saves
            .MapGet("/rooms/{room}", async (string room, RoomSaves rooms, CancellationToken cancel) =>
                TypedResults.Bytes(await rooms.SaveAsync(room, cancel), FileType)
            )
            .WithSummary("A room as a plain file, with its hidden and private rows")
            .RequireApiKey(ApiRoles.Auditor);
        saves
            .MapPost("/rooms", async (HttpContext context, EgregoreWorlds worlds, ServerOptions options) =>
                TypedResults.Ok(
                    new LoadedRoom(
                        await worlds.LoadRoomAsync(
                            await BodyAsync(context, options.SaveFileBytesMax),
                            context.RequestAborted
                        )
                    )
                )
            )
            .WithSummary("Starts a private room from the plain or sealed file in the body")
            .RequireApiKey(ApiRoles.Host);
    }

    private static async Task<IResult> ListAsync(HttpContext context, PlayerLogins logins, SharedTablesService shared)
    {
        var (player, _, refusal) = await logins.RedeemAsync(context.Request.Headers[TicketHeader]);
        return refusal
            ?? TypedResults.Ok(
                SaveImage
                    .SlotsOf(player, shared.Data)
                    .Select(save => new SlotInfo(save.Slot, save.Id, player.ToString(), save.Title, save.SavedAt))
            );
    }

    private static async Task<IResult> DownloadAsync(
        int slot,
        HttpContext context,
        Game game,
        PlayerLogins logins,
        SharedTablesService shared,
        SaveFormat format
    )
    {
        var (player, _, refusal) = await logins.RedeemAsync(context.Request.Headers[TicketHeader]);
        context.Response.Headers.CacheControl = "no-store";
        return refusal
            ?? (
                game.AllowsSaveFiles
                    ? TypedResults.Bytes(format.Seal(SlotOf(player, slot, shared).ToArray()), FileType)
                    : NoFiles()
            );
    }

    private static async Task<IResult> LoadAsync(
        int? slot,
        HttpContext context,
        Game game,
        PlayerLogins logins,
        SharedTablesService shared,
        SaveFormat format,
        RoomSaves rooms
    )
    {
        var (player, device, refusal) = await logins.RedeemAsync(context.Request.Headers[TicketHeader]);
        if (refusal is not null || (slot is null && !game.AllowsSaveFiles))
            return refusal ?? NoFiles();
        var save = slot is { } number
            ? SlotOf(player, number, shared)
            : format.Read(await BodyAsync(context, game.SaveBytesMax + SaveFormat.OverheadBytes), acceptsPlain: false);
        var room = await rooms.LoadAsync(save, device, RateLimits.AddressOf(context), context.RequestAborted);
        return TypedResults.Ok(new LoadedRoom(room));
    }

    private static SaveFile SlotOf(PeerId player, int slot, SharedTablesService shared) =>
        SaveImage.SlotsOf(player, shared.Data).FirstOrDefault(save => save.Slot == slot)
        ?? throw new InvalidDataException($"Save slot {slot} is empty.");

    private static ProblemHttpResult NoFiles() =>
        Problems.Of(StatusCodes.Status403Forbidden, "rejected", "This game does not allow save files.");

    private static async Task<byte[]> BodyAsync(HttpContext context, int bytesMax)
    {
        if (context.Request.ContentLength is not { } length || length > bytesMax)
            throw new InvalidDataException($"A save needs a Content-Length, of at most {bytesMax} bytes.");
        if (context.Features.Get<IHttpMaxRequestBodySizeFeature>() is { IsReadOnly: false } limit)
            limit.MaxRequestBodySize = bytesMax;
        // It grows with the bytes that arrive, and not with what the header claims.
        using var body = new MemoryStream();
        await context.Request.Body.CopyToAsync(body, context.RequestAborted);
        return body.ToArray();
    }

    private static async ValueTask<object?> ExplainAsync(
        EndpointFilterInvocationContext invocation,
        EndpointFilterDelegate next
    )
    {
        try
        {
            return await next(invocation);
        }
        catch (Exception e) when (e is InvalidDataException or BadHttpRequestException or ReducerRejectedException)
        {
            return Problems.Of(
                StatusCodes.Status400BadRequest,
                e is ReducerRejectedException ? "rejected" : "bad-save",
                e.Message
            );
        }
        catch (RoomNotFoundException)
        {
            return Problems.Of(RoomRefusal.Unknown);
        }
        catch (InvalidOperationException e)
        {
            return Problems.Of(StatusCodes.Status503ServiceUnavailable, "room-unavailable", e.Message);
        }
        catch (JournalStoreException)
        {
            return Problems.Of(
                StatusCodes.Status503ServiceUnavailable,
                "storage-unavailable",
                "The saves cannot be read now."
            );
        }
    }
}
