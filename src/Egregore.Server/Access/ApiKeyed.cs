using System.Net;
using Egregore.Server.Telemetry;
using Egregore.Wire;

namespace Egregore.Server.Access;

/// <summary>Endpoints for those who may do more than players.</summary>
internal static class ApiKeyed
{
    /// <summary>
    /// Answers only requests with an API key of that role (<c>Authorization: Bearer KEY</c>), and notes who asked. The
    /// key is looked at before a byte of the body is read: bodies are large, and strangers many.
    /// </summary>
    /// <param name="endpoints">What is kept from others.</param>
    /// <param name="role">What the key must be good for.</param>
    /// <param name="orAtTheServer">Whether requests from the server's own machine need no key.</param>
    public static void Need(this IEndpointConventionBuilder endpoints, ApiRoles role, bool orAtTheServer = false) =>
        endpoints.Add(endpoint =>
        {
            var handle = endpoint.RequestDelegate!;
            var what = endpoint.DisplayName ?? "";
            endpoint.RequestDelegate = context =>
            {
                var services = context.RequestServices;
                var key = services.GetRequiredService<ApiKeyring>().Find(KeyOf(context.Request));
                var isAtTheServer = orAtTheServer && key is null && IsAtTheServer(context);
                var isAllowed = isAtTheServer || (key is not null && key.Roles.HasFlag(role));
                services
                    .GetRequiredService<AuditLog>()
                    .Note(
                        key?.Name ?? (isAtTheServer ? AuditLog.ThisMachine : null),
                        context.Connection.RemoteIpAddress?.ToString() ?? "",
                        // What a stranger writes into an address does not get into the log.
                        isAllowed ? $"{context.Request.Method} {context.Request.Path}" : what,
                        isAllowed
                    );
                return isAllowed ? handle(context) : RefuseAsync(context, key, role, orAtTheServer);
            };
        });

    private static Task RefuseAsync(HttpContext context, ApiKey? key, ApiRoles role, bool orAtTheServer)
    {
        var code = key is null && !orAtTheServer ? RefusalCode.Unauthenticated : RefusalCode.Forbidden;
        ServerMeter.Refused(code);
        context.Response.Headers.Connection = "close";
        return TypedResults
            .Problem(
                key is not null ? $"The API key of {key.Name} is not for this: its role would be {role}."
                    : orAtTheServer
                        ? "To look inside, come from the server's own machine, by http://localhost, or give an API key."
                    : "This needs an API key of this server: Authorization: Bearer KEY.",
                statusCode: code == RefusalCode.Unauthenticated
                    ? StatusCodes.Status401Unauthorized
                    : StatusCodes.Status403Forbidden
            )
            .ExecuteAsync(context);
    }

    private static string? KeyOf(HttpRequest request)
    {
        var header = request.Headers.Authorization.ToString();
        return header.StartsWith("Bearer ", StringComparison.OrdinalIgnoreCase) ? header[7..].Trim() : null;
    }

    /// <summary>
    /// Neither a player behind a proxy on this machine, nor a page of another site whose name leads here.
    /// </summary>
    private static bool IsAtTheServer(HttpContext context) =>
        context.Connection.RemoteIpAddress is { } address
        && IPAddress.IsLoopback(address)
        && (
            context.Request.Host.Host == "localhost"
            || (IPAddress.TryParse(context.Request.Host.Host, out var host) && IPAddress.IsLoopback(host))
        )
        && !context.Request.Headers.ContainsKey("X-Forwarded-For")
        // Where all of that header was believed, ASP.NET Core has replaced it by this one.
        && !context.Request.Headers.ContainsKey("X-Original-For")
        && !context.Request.Headers.ContainsKey("Forwarded");
}
