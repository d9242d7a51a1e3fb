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
            .WithSummary($"The newest {LinesMax} entries of the audit log of API key use")
            .Produces(StatusCodes.Status200OK, contentType: "application/jsonl")
            .ProducesProblem(StatusCodes.Status403Forbidden);
        audit.RequireApiKey(ApiRoles.Auditor);
    }
}
