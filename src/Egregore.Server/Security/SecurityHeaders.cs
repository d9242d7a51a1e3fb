using Egregore.Server.Pages;
using Microsoft.AspNetCore.Http;
using Microsoft.Net.Http.Headers;

namespace Egregore.Server.Security;

/// <summary>A module's service: the other servers to which the game's pages may connect.</summary>
internal sealed record PageConnections(IEnumerable<Uri> Addresses);

/// <summary>
/// The security headers of every response. By default, pages may run WebAssembly and workers from blobs and talk to
/// their own server; nothing is loaded from elsewhere and no site may frame them. <c>connect-src 'self'</c> covers the
/// WebSocket of the same origin. The options widen this for the game's pages, never for the operator's or for a
/// module's protected pages.
/// </summary>
internal sealed class SecurityHeaders
{
    public const string Json = "application/json";

    private const string DefaultPolicy =
        "default-src 'self'; script-src 'self' 'wasm-unsafe-eval'; worker-src 'self' blob:; connect-src 'self'; "
        + "img-src 'self' data: blob:; "
        + "style-src 'self' 'unsafe-inline'; font-src 'self' data:; media-src 'self' blob:; object-src 'none'; "
        + "base-uri 'none'; form-action 'self'; frame-ancestors 'none'";

    /// <summary>
    /// In a cluster, a world may run on any node, so its page may connect to all servers: nodes come and go while it
    /// is open. Scripts still come from its own server only.
    /// </summary>
    private const string NodeSources = "connect-src http: https: ws: wss:";

    /// <summary>A feature that is not listed is allowed for the page's own origin.</summary>
    private const string Permissions = "camera=(), geolocation=(), payment=(), usb=()";

    private const string StrictPermissions = Permissions + ", microphone=()";

    private readonly string _strictPolicy;
    private readonly string _gamePolicy;
    private readonly bool _allowsFrames;
    private readonly bool _allowsMicrophone;
    private readonly string _resourcePolicy;
    private readonly HashSet<string> _protectedPages;

    public SecurityHeaders(ServerOptions options, ServerModules modules, bool isAlone, PageConnections? connections)
    {
        _protectedPages = new(
            ["console", .. modules.SelectMany(module => module.ProtectedPages)],
            StringComparer.OrdinalIgnoreCase
        );
        _allowsFrames = options.FrameAncestors.Count > 0;
        _allowsMicrophone = modules.Any(module => module.UsesMicrophone);
        _strictPolicy = ContentPolicy.Widen(DefaultPolicy, isAlone ? [] : [NodeSources]);
        _gamePolicy = ContentPolicy.Widen(
            _strictPolicy,
            [
                .. options.ContentSecurityPolicy,
                .. options.FrameAncestors.Select(one => $"{ContentPolicy.FrameAncestors} {one}"),
            ]
        );
        // Never in script-src: a browser cannot check the hash of an imported script.
        if (CdnFiles.OriginOf(options.Cdn) is { } cdn)
            _gamePolicy = ContentPolicy.Widen(_gamePolicy, [$"connect-src {cdn}"]);
        foreach (var address in connections?.Addresses ?? [])
        {
            var origin = $"{address.Scheme}://{address.IdnHost}:{address.Port}";
            _gamePolicy = ContentPolicy.Widen(_gamePolicy, [$"connect-src {origin}"]);
        }

        // To a page in a sandboxed frame, even its own style sheets and images are of another origin.
        _resourcePolicy = options.AllowedOrigins.Contains(OriginPolicy.Opaque) ? "cross-origin" : "same-origin";
    }

    public void Apply(HttpContext context)
    {
        var headers = context.Response.Headers;
        var isGames = context.GetEndpoint() is null && !IsProtectedPage(context.Request.Path);
        headers.ContentSecurityPolicy = isGames ? _gamePolicy : _strictPolicy;
        headers.XContentTypeOptions = "nosniff";
        if (!(isGames && _allowsFrames))
            headers.XFrameOptions = "DENY";
        headers["Referrer-Policy"] = "no-referrer";
        headers["Cross-Origin-Opener-Policy"] = "same-origin";
        headers["Cross-Origin-Resource-Policy"] = _resourcePolicy;
        headers["Permissions-Policy"] = isGames && _allowsMicrophone ? Permissions : StrictPermissions;
    }

    /// <summary>
    /// Removes the headers that apply only to documents from a file that can never be a document. A page loads dozens
    /// of them at its start, and the headers of each would be 500 bytes.
    /// </summary>
    /// <param name="response">A response that already has the security headers.</param>
    /// <param name="contentType">The file's content type. An unknown type keeps all headers.</param>
    public static void ReduceTo(HttpResponse response, string contentType)
    {
        var isScript = contentType.StartsWith("text/javascript", StringComparison.Ordinal);
        var isData = contentType is "application/wasm" or "application/octet-stream" or Json or AppManifest.ContentType;
        if (!isScript && !isData)
            return;
        var headers = response.Headers;
        headers.Remove(HeaderNames.XFrameOptions);
        headers.Remove("Cross-Origin-Opener-Policy");
        headers.Remove("Permissions-Policy");
        // A script may run as a worker, which uses the policies of its own response.
        if (isScript)
            return;
        headers.Remove(HeaderNames.ContentSecurityPolicy);
        headers.Remove("Referrer-Policy");
    }

    /// <summary>An endpoint filter that does the same for the JSON that a page waits for before it can play.</summary>
    public static ValueTask<object?> ReduceToJson(EndpointFilterInvocationContext call, EndpointFilterDelegate next)
    {
        ReduceTo(call.HttpContext.Response, Json);
        return next(call);
    }

    /// <summary>Whether a path is that of an operator's page, or of a module's protected page.</summary>
    public bool IsProtectedPage(PathString path) =>
        _protectedPages.Contains(Path.GetFileNameWithoutExtension(path.Value?.TrimEnd('/') ?? ""));
}
