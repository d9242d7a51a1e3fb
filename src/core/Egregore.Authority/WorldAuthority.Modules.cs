using System.Text.Json;
using System.Text.Json.Serialization;
using Egregore.Wire;

namespace Egregore.Authority;

internal sealed partial class WorldAuthority
{
    private static readonly JsonSerializerOptions ReportJson = new(JsonSerializerDefaults.Web)
    {
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        NumberHandling = JsonNumberHandling.AllowNamedFloatingPointLiterals,
    };

    private TokenBucket _moduleLines = new(1, 10, 0);

    /// <summary>Whether the loop is in its last iteration.</summary>
    public bool IsFinishing => _host.IsFinishing;

    public RandomSource Random => _random;

    /// <summary>The dashboard reports of the world's modules, by name. For the world's loop only.</summary>
    public Dictionary<string, JsonElement> ModuleReports(long nowMs)
    {
        var reports = new Dictionary<string, JsonElement>();
        foreach (var module in _modules)
            AddReport(reports, module.ModuleName, () => module.Report(nowMs));
        return reports;
    }

    /// <summary>Logs a module's exception. The lines are rate limited, because players can provoke them.</summary>
    public void ModuleFailed(string module, string member, Exception exception)
    {
        if (_moduleLines.TryTake(1, NowMs))
            LogModule(_log, module, member, exception);
    }

    /// <summary>If both parts of a module report, the host's part is listed as <c>NAME-server</c>.</summary>
    private Dictionary<string, JsonElement> Reports(IReadOnlyList<HostReport> ofHost, long nowMs)
    {
        var reports = ModuleReports(nowMs);
        foreach (var (name, report) in ofHost)
        {
            AddReport(reports, reports.ContainsKey(name) ? name + "-server" : name, () =>
                report(_sessions.Count, nowMs)
            );
        }
        return reports;
    }

    // Serialized on the loop: a report may refer to its module's state, and must not break the other reports.
    private void AddReport(Dictionary<string, JsonElement> reports, string name, Func<object?> create)
    {
        try
        {
            if (create() is { } report)
                reports[name] = JsonSerializer.SerializeToElement(report, ReportJson);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            ModuleFailed(name, "Report", e);
        }
    }

    private void StopModules()
    {
        foreach (var module in _modules)
            module.Stop();
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "module {Module} failed in {Member}")]
    private static partial void LogModule(ILogger log, string module, string member, Exception exception);
}
