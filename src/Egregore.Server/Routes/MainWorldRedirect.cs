using Egregore.Server.Hosting;
using Egregore.Server.Nodes;
using Microsoft.AspNetCore.Http.Extensions;

namespace Egregore.Server.Routes;

/// <summary>Marks an endpoint that only the main world's node can serve.</summary>
internal sealed record MainWorldOnly;

/// <summary>The middleware that redirects requests for the main world to its node.</summary>
internal sealed class MainWorldRedirect(MainWorld main, INodes? nodes = null)
{
    public async Task RedirectAsync(HttpContext context, RequestDelegate next)
    {
        if (main.World is null && context.GetEndpoint()?.Metadata.GetMetadata<MainWorldOnly>() is not null)
        {
            if (nodes is null || main.IsHere)
            {
                await Problems.Elsewhere().ExecuteAsync(context);
                return;
            }

            var node = await nodes.FindAsync(HostedWorlds.Main, context.RequestAborted);
            if (main.World is null)
            {
                var target = new Uri(node, context.Request.GetEncodedPathAndQuery());
                context.Response.Redirect(target.ToString(), permanent: false, preserveMethod: true);
                return;
            }
        }

        await next(context);
    }
}
