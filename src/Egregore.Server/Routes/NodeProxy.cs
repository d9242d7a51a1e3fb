using Egregore.Server.Nodes;
using Egregore.Server.Pages;
using Egregore.Server.Security;
using Egregore.Server.Takeovers;
using Microsoft.AspNetCore.Http.Features;
using Yarp.ReverseProxy.Forwarder;

namespace Egregore.Server.Routes;

/// <summary>Forwards the requests that belong to another version of the game, while that version still runs.</summary>
/// <remarks>
/// <para>
/// A page names the version of its world in a cookie, and its files then come from a server of that version. So a
/// reloaded page, and a script that loads late, fit the running match. Vercel's skew protection works the same way.
/// </para>
/// <para>
/// On one machine, a draining server has no public port. Its players reach it as the node <c>_node/PORT/</c>.
/// </para>
/// </remarks>
internal sealed class NodeProxy(
    IHttpForwarder forwarder,
    GameFiles game,
    PageFiles pages,
    SecurityHeaders headers,
    Succession? succession = null,
    INodes? nodes = null
) : IDisposable
{
    private const string Prefix = "/_node";
    private const string BuildCookie = "egregore-build";

    /// <summary>With this query parameter, a server describes its own version, whatever the cookie says.</summary>
    private const string OwnParameter = "own";

    private const int ConnectMs = 2_000;

    private readonly HttpMessageInvoker _http = new(
        new SocketsHttpHandler
        {
            UseProxy = false,
            UseCookies = false,
            AllowAutoRedirect = false,
            ConnectTimeout = TimeSpan.FromMilliseconds(ConnectMs),
        }
    );

    /// <summary>A predecessor's address, relative to this server's.</summary>
    public static Uri AddressOf(Predecessor predecessor) => new($".{Prefix}/{predecessor.Port}/", UriKind.Relative);

    public async Task ForwardAsync(HttpContext context, RequestDelegate next)
    {
        var request = context.Request;
        if (request.Path.StartsWithSegments(Prefix))
        {
            foreach (var predecessor in succession?.Predecessors ?? [])
            {
                if (
                    request.Path.StartsWithSegments($"{Prefix}/{predecessor.Port}", out var rest)
                    && await TrySendAsync(context, Loopback(predecessor), rest)
                )
                {
                    return;
                }
            }

            await Problems.Elsewhere().ExecuteAsync(context);
        }
        else if (FindPinnedNode(context) is not { } node || !await TrySendAsync(context, node, request.Path))
        {
            // Behind a load balancer, a newcomer's page and its scripts could come from nodes of different versions.
            if (
                nodes is not null
                && request.Headers["Sec-Fetch-Dest"] == "document"
                && !headers.IsProtectedPage(request.Path)
            )
            {
                context.Response.Cookies.Append(BuildCookie, game.Build, new() { SameSite = SameSiteMode.Lax });
            }
            await next(context);
        }
    }

    public void Dispose() => _http.Dispose();

    private static string Loopback(Predecessor predecessor) => $"http://127.0.0.1:{predecessor.Port}";

    private string? FindPinnedNode(HttpContext context)
    {
        var request = context.Request;
        if (context.GetEndpoint() is not null || request.Cookies[BuildCookie] is not { } build || build == game.Build)
            return null;
        // The operator's pages belong to the current version.
        if (
            request.Query.ContainsKey(OwnParameter)
            || headers.IsProtectedPage(request.Path)
            || pages.HasHashed(request.Path)
        )
        {
            return null;
        }
        return succession?.Predecessors.FirstOrDefault(one => one.Build == build) is { } predecessor
            ? Loopback(predecessor)
            : nodes?.FindBuild(build);
    }

    /// <summary>Returns false if the node did not answer. The response is then as it was before.</summary>
    private async Task<bool> TrySendAsync(HttpContext context, string node, PathString path)
    {
        // The node applies its own limits, and sets its own headers.
        if (context.Features.Get<IHttpMaxRequestBodySizeFeature>() is { IsReadOnly: false } limit)
            limit.MaxRequestBodySize = null;
        var own = context.Response.Headers.ToArray();
        context.Response.Headers.Clear();
        var error = await forwarder.SendAsync(
            context,
            node,
            _http,
            ForwarderRequestConfig.Empty,
            new Transformer(path)
        );
        if (error == ForwarderError.None || context.Response.HasStarted)
            return true;
        context.Response.Clear();
        Array.ForEach(own, context.Response.Headers.Add);
        return false;
    }

    private sealed class Transformer(PathString path) : HttpTransformer
    {
        public override async ValueTask TransformRequestAsync(
            HttpContext httpContext,
            HttpRequestMessage proxyRequest,
            string destinationPrefix,
            CancellationToken cancellationToken
        )
        {
            await base.TransformRequestAsync(httpContext, proxyRequest, destinationPrefix, cancellationToken);
            proxyRequest.RequestUri = RequestUtilities.MakeDestinationAddress(
                destinationPrefix,
                path,
                httpContext.Request.QueryString
            );
            proxyRequest.Headers.Remove("X-Forwarded-For");
            proxyRequest.Headers.Add("X-Forwarded-For", $"{httpContext.Connection.RemoteIpAddress}");
        }

        public override ValueTask<bool> TransformResponseAsync(
            HttpContext httpContext,
            HttpResponseMessage? proxyResponse,
            CancellationToken cancellationToken
        )
        {
            // A WebSocket counts against the node's limit of sessions instead.
            if (proxyResponse?.StatusCode == System.Net.HttpStatusCode.SwitchingProtocols)
                httpContext.Features.Get<HttpConnections.Slot>()?.Leave();
            return base.TransformResponseAsync(httpContext, proxyResponse, cancellationToken);
        }
    }
}
