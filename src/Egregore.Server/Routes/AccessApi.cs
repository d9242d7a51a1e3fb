using Egregore.Server.Access;

namespace Egregore.Server.Routes;

/// <summary><c>GET /api/audit</c>: who used which API key.</summary>
internal static class AccessApi
{
    public static void Map(RouteGroupBuilder api) =>
        api.MapGet("/audit", (AuditLog log, string? who, bool reads = false, long before = long.MaxValue) =>
                log.ReadAsync(reads, who, before)
            )
            .WithTags("access")
            .WithSummary(
                $"The newest {AuditLog.PageMax} actions and refusals in the audit log, or with `reads` its reads"
            )
            .WithCost(ConsoleRequests.QueryCost)
            .AddEndpointFilter(ConsoleRequests.AnswerRefusalsAsync)
            .RequireApiKey(ApiRoles.Auditor);
}
