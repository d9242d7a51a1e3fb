using Egregore.Server.Access;

namespace Egregore.Cli;

/// <summary>The server's API keys, from the environment: a command line is seen by everybody on the machine.</summary>
internal static class ApiKeys
{
    private const string Variable = "EGREGORE_API_KEYS";

    /// <exception cref="EgregoreEnvironmentException">An entry is not NAME=SECRET or NAME:ROLE=SECRET.</exception>
    public static IReadOnlyList<ApiKey> FromEnvironment()
    {
        var text = Environment.GetEnvironmentVariable(Variable) ?? "";
        try
        {
            return
            [
                .. text.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
                    .Select(ApiKey.Parse),
            ];
        }
        catch (EgregoreEnvironmentException e)
        {
            throw new EgregoreEnvironmentException($"{Variable}: {e.Message}", e);
        }
    }
}
