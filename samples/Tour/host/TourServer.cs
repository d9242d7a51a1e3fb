using Egregore.Server.Access;
using Microsoft.AspNetCore.Routing;

namespace Tour.Host;

/// <summary>The tour's routes. Scenes and buttons need the key from the printed link.</summary>
internal sealed class TourServer : ServerModule
{
    public override void Map(IEndpointRouteBuilder routes)
    {
        routes.MapGet("/guide/{**path}", Guides.Serve);

        var tour = routes.MapGroup("/tour");
        tour.RequireApiKey(ApiRoles.Host);
        tour.MapPost("/scenes/{name}", (string name, Stage stage, HttpContext http) => stage.ShowAsync(name, http));
        tour.MapPost("/buttons/{button}/{value:int}", (string button, int value, Stage stage) =>
            stage.Scene?.Press(button, value) == true
                ? Results.NoContent()
                : Results.Problem("This scene is not running.", statusCode: StatusCodes.Status409Conflict)
        );
    }
}
