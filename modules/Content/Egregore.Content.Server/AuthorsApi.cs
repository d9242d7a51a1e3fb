using Egregore.Server;
using static Egregore.Content.ContentModule;

namespace Egregore.Content.Server;

/// <summary>The names of authors. A name is stored with each asset, so a takedown removes it too.</summary>
internal static class AuthorsApi
{
    private const int IdsMax = 100;
    private const int CostUnits = 20;

    public static void Map(IEndpointRouteBuilder routes) =>
        routes.MapGet("/api/content/authors", List).WithCost(CostUnits);

    /// <summary>The name under which a player has last shared an asset; empty if there is none.</summary>
    public static string NameOf(EgregoreWorlds worlds, PeerId author) =>
        worlds.ReadShared(db =>
            db.Table<ContentAsset, ulong>()
                .Where("author", author)
                .Where(asset => asset.AuthorName is not "")
                .MaxBy(asset => asset.AtMs)
                ?.AuthorName
            ?? ""
        );

    /// <summary>Answers ids, separated by commas, with the names of those that have one.</summary>
    private static IResult List(EgregoreWorlds worlds, string? ids)
    {
        var (asked, names) = ((ids ?? "").Split(','), new Dictionary<string, string>());
        foreach (var id in asked)
        {
            if (asked.Length > IdsMax || !PeerId.TryParse(id, out var author))
            {
                return Results.Problem(
                    $"ids must be 1 to {IdsMax} ids of players, separated by commas.",
                    statusCode: StatusCodes.Status400BadRequest
                );
            }
            if (NameOf(worlds, author) is not "" and var name)
                names[id] = name;
        }
        return Results.Ok(names);
    }
}
