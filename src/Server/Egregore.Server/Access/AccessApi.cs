namespace Egregore.Server.Access;

/// <summary><c>GET /api/audit</c>: who used which API key.</summary>
internal static class AccessApi
{
    private const int LinesMax = 1_000;

    public static void Map(RouteGroupBuilder api)
    {
        var audit = api.MapGet("/audit", (AuditLog log) =>
                TypedResults.Text(string.Concat(log.Newest(LinesMax).Select(line => line + "\n")), "application/jsonl")
            )
            .WithTags("access")
            .WithSummary($"Who used which API key, and for what: the newest {LinesMax} lines of the audit log")
            .Produces(StatusCodes.Status200OK, contentType: "application/jsonl")
            .ProducesProblem(StatusCodes.Status403Forbidden);
        audit.RequireApiKey(ApiRoles.Auditor);
    }
}
