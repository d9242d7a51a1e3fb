using Egregore.Protocol;
using Egregore.Server.Core.Telemetry;

namespace Egregore.Server.Access;

/// <summary>Restricts endpoints to the holders of an API key.</summary>
public static class ApiKeyed
{
    /// <summary>A request is audited, and a refusal closes its connection; see <see cref="RouteLimits"/>.</summary>
    private const int Cost = 10;

    /// <summary>
    /// Accepts only requests with an API key of that role (<c>Authorization: Bearer KEY</c>), and audits them. The key
    /// is checked before the body is read, so unauthenticated clients cannot make the server read large bodies.
    /// </summary>
    /// <param name="endpoints">The endpoints to protect.</param>
    /// <param name="role">The required role.</param>
    /// <param name="takesCookie">
    /// Whether a GET may carry the key in a cookie instead: for third-party pages that cannot send the header.
    /// </param>
    /// <remarks>A request's address grants nothing: behind a proxy, every visitor comes from this machine.</remarks>
    public static void RequireApiKey(
        this IEndpointConventionBuilder endpoints,
        ApiRoles role,
        bool takesCookie = false
    ) =>
        endpoints.Add(endpoint =>
        {
            // First, so that a cost which the route states takes precedence.
            endpoint.Metadata.Insert(0, new RouteCost(Cost));
            var handle = endpoint.RequestDelegate!;
            var method = endpoint.Metadata.OfType<HttpMethodMetadata>().FirstOrDefault()?.HttpMethods[0];
            var endpointName = $"{method} {(endpoint as RouteEndpointBuilder)?.RoutePattern.RawText}";
            endpoint.RequestDelegate = async context =>
            {
                var (services, request) = (context.RequestServices, context.Request);
                var key = services.GetRequiredService<ApiKeyring>().Find(KeyOf(request, role, takesCookie));
                var (audit, from) = (services.GetRequiredService<AuditLog>(), $"{context.Connection.RemoteIpAddress}");
                context.Features.Set(key);
                if (key is null || !key.Roles.HasFlag(role))
                {
                    // The path of an unauthorized request is untrusted, so it is not logged.
                    audit.Record(key?.Name, from, endpointName, RefusalStatus(key));
                    await RefuseAsync(context, key, role);
                    return;
                }

                var (what, status) = ($"{request.Method} {request.Path}", StatusCodes.Status500InternalServerError);
                var isRead = HttpMethods.IsGet(request.Method);
                if (isRead)
                    audit.Record(key.Name, from, what, status: 0);
                try
                {
                    await handle(context);
                    status = context.Response.StatusCode;
                }
                finally
                {
                    if (!isRead)
                        audit.Record(key.Name, from, what, status, context.Features.Get<AuditDetail>()?.Text ?? "");
                }
            };
        });

    /// <summary>Adds the reason or the arguments of an action to its entry in the audit log.</summary>
    internal static void Audit(this HttpContext context, string detail) =>
        context.Features.Set(new AuditDetail(detail));

    internal static int RefusalStatus(ApiKey? key) =>
        key is null ? StatusCodes.Status401Unauthorized : StatusCodes.Status403Forbidden;

    private static Task RefuseAsync(HttpContext context, ApiKey? key, ApiRoles role)
    {
        ServerMeter.Refused(key is null ? RefusalCode.Unauthenticated : RefusalCode.Forbidden);
        context.Response.Headers.Connection = "close";
        return TypedResults
            .Problem(
                key is not null
                    ? $"The API key of {key.Name} lacks the required role {role}."
                    : "This needs an API key: send Authorization: Bearer KEY, or add #key=KEY to a page's address. "
                        + "Keys come from the options ApiKeys and ApiKeysFile. Without any, 'serve' prints a link.",
                statusCode: RefusalStatus(key)
            )
            .ExecuteAsync(context);
    }

    private static string? KeyOf(HttpRequest request, ApiRoles role, bool acceptsCookie)
    {
        // Many services can be given only a URL to call.
        if (role == ApiRoles.Webhook && request.Query["key"] is [{ } inUrl])
            return inUrl;
        var header = request.Headers.Authorization.ToString();
        return header.StartsWith("Bearer ", StringComparison.OrdinalIgnoreCase) ? header[7..].Trim()
            : acceptsCookie && HttpMethods.IsGet(request.Method) ? request.Cookies["egregore-key"]
            : null;
    }

    private sealed record AuditDetail(string Text);
}
