using System.Text.Json;
using Egregore.Server.Core.Immunity;
using Egregore.Server.Hosting;
using Egregore.Server.Nodes;
using Egregore.Server.Operations;
using Egregore.Server.Rooms;
using Egregore.Server.Takeovers;
using Microsoft.AspNetCore.Http.Features;

namespace Egregore.Server.Routes;

/// <summary>The middleware that answers the <see cref="Succession"/> of another process, on the private port.</summary>
/// <remarks>Its services open stores, so it must not be created before the server has taken the data folder.</remarks>
internal sealed class TakeoverApi(
    RequestDelegate next,
    Succession succession,
    Listeners listeners,
    HostedWorlds worlds,
    GameRooms rooms,
    WorldCalls calls,
    SharedTablesService shared,
    NodeAgent agent,
    NodeDrain drain,
    IReputationLog reputation
)
{
    public Task InvokeAsync(HttpContext context) =>
        succession.ActionOf(context) is { } action ? ServeAsync(context, action) : next(context);

    private async Task ServeAsync(HttpContext context, string action)
    {
        context.Features.Get<IHttpMaxRequestBodySizeFeature>()!.MaxRequestBodySize = null;
        var request = (await JsonSerializer.DeserializeAsync<TakeoverRequest>(context.Request.Body))!;
        try
        {
            await context.Response.Body.WriteAsync(await AnswerAsync(action, request));
        }
        catch (Exception e) when (e is RoomNotFoundException or InvalidOperationException or TimeoutException)
        {
            context.Response.StatusCode =
                e is RoomNotFoundException ? StatusCodes.Status404NotFound : StatusCodes.Status409Conflict;
            await context.Response.WriteAsync(e.Message);
        }
    }

    private async Task<byte[]> AnswerAsync(string action, TakeoverRequest request)
    {
        switch (action)
        {
            case "call":
                var call = new ReducerCall(request.Reducer!, request.Bytes);
                var room = request.World == HostedWorlds.Main ? null : request.World;
                // A draining server does not pass a call on, so a call cannot circle.
                return drain.IsDraining
                    ? await worlds.CallAsync(request.World, call)
                    : CallOutcomes.Encode(await calls.CallAsync(call, room, request.Creates));
            case "tell":
                return await worlds.TellAsync(request.World, request.Bytes!);
            case "console":
                return await agent.AnswerAsync(request.Bytes!);
            case "drain":
                shared.BeginSharing();
                await worlds.DrainAsync();
                break;
            case "unbind":
                await listeners.UnbindPublicAsync();
                worlds.ExitWhenEmpty();
                break;
        }

        if (request.Bytes is not null)
            reputation.Import(request.Bytes);
        if (request.Port != 0)
            succession.OnSuccessorListening(request.Port);
        var held = rooms.Held().ToDictionary(room => room.Room, room => room.Players.Select(id => $"{id}").ToArray());
        return JsonSerializer.SerializeToUtf8Bytes(
            new Predecessor(succession.Port, worlds.Build, drain.IsDraining, drain.IsDraining ? held : [])
            {
                Ports = listeners.Ports,
                Sanctions = drain.IsDraining ? reputation.ExportChanges(all: false) : null,
            }
        );
    }
}
