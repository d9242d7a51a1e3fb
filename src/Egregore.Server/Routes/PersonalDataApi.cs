using System.Text.Json;
using Egregore.Server.Operations;
using Egregore.Server.Regions;
using Egregore.Server.Seams;
using Microsoft.AspNetCore.Http.HttpResults;
using static Egregore.Server.Routes.ConsoleRequests;

namespace Egregore.Server.Routes;

/// <summary>An operator's export of a player.</summary>
/// <param name="Player">Its name, rooms, sanctions and account-scoped rows, including private ones.</param>
/// <param name="Modules">What modules have, such as its <c>account</c> and its <c>wallet</c>.</param>
internal sealed record PlayerExport(PlayerDetails Player, IReadOnlyDictionary<string, JsonElement> Modules);

/// <summary>Lets an operator export and delete a player, who may have asked by mail.</summary>
internal static class PersonalDataApi
{
    public static void Map(RouteGroupBuilder repairs)
    {
        repairs
            .MapGet("/players/{player}/export", ExportAsync)
            .WithCost(QueryCost)
            .WithSummary("A player's account, wallet, sanctions and account rows, including private ones");
        repairs
            .MapDelete("/players/{player}", DeleteAsync)
            .WithCost(QueryCost)
            .WithSummary("Deletes a player's account, account rows and name, and withdraws its listings");
    }

    private static async Task<PlayerExport> ExportAsync([AsParameters] PlayerLookup lookup, HttpContext context)
    {
        Dictionary<string, JsonElement> modules = [];
        foreach (var module in ModulesOf(context))
            modules[module.Name] = await module.ExportAsync(lookup.Id);
        return new PlayerExport(await lookup.DescribeAsync(hasEngineRows: true), modules);
    }

    private static async Task<NoContent> DeleteAsync([AsParameters] PlayerLookup lookup, HttpContext context)
    {
        foreach (var module in ModulesOf(context))
            await module.CloseAsync(lookup.Id);
        var kick = new NodeRequest(NodeOperation.Kick) { Player = $"{lookup.Id}", Text = "Your data was deleted." };
        await lookup.Nodes.GatherAsync<PlayerLocation>(kick);
        await lookup.Worlds.DeleteAccountRowsAsync(lookup.Id);
        return TypedResults.NoContent();
    }

    private static IEnumerable<IPlayerData> ModulesOf(HttpContext context) =>
        context.RequestServices.GetService<HomeRegion>() is { } home
            ? throw new ConsoleRefusalException(
                StatusCodes.Status409Conflict,
                $"Only the home region has all of a player's data. Use the console at {home.Url}"
            )
            : context.RequestServices.GetServices<IPlayerData>();
}
