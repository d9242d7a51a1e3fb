using Egregore.Authority.Telemetry;
using Egregore.Wire;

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
            var endpointName = endpoint.DisplayName ?? "";
            endpoint.RequestDelegate = context =>
            {
                var services = context.RequestServices;
                var key = services.GetRequiredService<ApiKeyring>().Find(KeyOf(context.Request, role, takesCookie));
                var isAllowed = key is not null && key.Roles.HasFlag(role);
                services
                    .GetRequiredService<AuditLog>()
                    .Record(
                        key?.Name,
                        context.Connection.RemoteIpAddress?.ToString() ?? "",
                        // The path of an unauthorized request is untrusted, so it is not logged.
                        isAllowed ? $"{context.Request.Method} {context.Request.Path}" : endpointName,
                        isAllowed
                    );
                context.Features.Set(key);
                return isAllowed ? handle(context) : RefuseAsync(context, key, role);
            };
        });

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
                statusCode: key is null ? StatusCodes.Status401Unauthorized : StatusCodes.Status403Forbidden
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
}
